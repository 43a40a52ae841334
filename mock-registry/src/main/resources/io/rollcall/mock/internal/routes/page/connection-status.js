// Shows whether the page is live, in the header, in a banner and in the browser's tab.

import { Rejection } from "./api.js";
import { byId, setText } from "./dom.js";
import { timeOfDay } from "./format.js";

const TITLE = "Rollcall registry";

export function showLive(summary) {
  showStatus("live", "live", "#2a5");
  byId("lost").hidden = true;
  document.title = `${summary} · ${TITLE}`;
}

export function showOutage(failure, hasState) {
  const isRejected = failure instanceof Rejection;
  const status = isRejected ? "rejected" : "connection lost";
  if (byId("state").textContent === status) {
    return; // The banner keeps the time at which the outage started.
  }
  showStatus(status, "lost", "#d33");
  const problem = isRejected
    ? `The registry rejects this page: ${failure.message}`
    : `The registry has not responded since ${timeOfDay(Date.now())}.`;
  const lastState = hasState ? " The last known state is shown below." : "";
  setText(byId("lost"), `${problem}${lastState} Retrying every second.`);
  byId("lost").hidden = false;
  document.title = `lost · ${TITLE}`;
}

export function showPaused() {
  if (byId("lost").hidden) {
    showStatus("paused", "", "none");
    document.title = TITLE;
  }
}

export function showLocked() {
  showStatus("locked", "locked", "none");
  byId("lost").hidden = true;
  document.title = TITLE;
}

function showStatus(text, className, color) {
  for (const name of ["live", "lost", "locked"]) {
    document.body.classList.toggle(name, name === className);
  }
  if (byId("state").textContent === text) {
    return;
  }
  setText(byId("state"), text);
  const icon = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 8 8"><circle cx="4" cy="4" r="4" fill="${color}"/></svg>`;
  document.querySelector("link[rel=icon]").href = `data:image/svg+xml,${encodeURIComponent(icon)}`;
}
