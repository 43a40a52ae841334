// Connects the registry's state to the parts of the page, and switches between the views.

import { setUpCommands } from "./commands.js";
import { showLive, showLocked, showOutage, showPaused } from "./connection-status.js";
import { byId, keepingFocus, setText } from "./dom.js";
import { setUpFaultDialog, showFaults } from "./faults.js";
import { duration, plural } from "./format.js";
import { showHistory } from "./history.js";
import { askForToken, isAskingForToken, setUpLogin } from "./login.js";
import { showRequests } from "./requests.js";
import { countPages, openFewCards, showServices } from "./services.js";
import { StateStream } from "./state-stream.js";

const TYPING_PAUSE_MILLIS = 200;

const searches = { services: "", requests: "" };
let view = "services";
let query = { find: "", page: 0 };
let lastState = null;
let isFirstState = true;
let isNewSearch = false;
let typingTimer;

const stream = new StateStream({
  onState: (state) => keepingFocus(() => showState(state)),
  onOutage: (failure) => showOutage(failure, lastState !== null),
  onUnauthorized() {
    showLocked();
    askForToken();
  },
});

// A browser opens at most six connections to one server, so a hidden tab releases its stream.
function follow() {
  if (isAskingForToken()) {
    return;
  }
  if (document.hidden) {
    stream.close();
    showPaused();
  } else {
    stream.open(query);
  }
}

function showPage(page) {
  isNewSearch ||= searches.services !== query.find && searches.services.trim() !== "";
  isFirstState = true;
  query = { find: searches.services, page };
  follow();
}

function showState(state) {
  showServices(state, query, isFirstState || state.incarnation !== lastState?.incarnation);
  if (isNewSearch) {
    openFewCards(state);
  }
  isFirstState = false;
  isNewSearch = false;
  lastState = state;
  showLive(plural(state.instances, "instance"));
  showSummary(state);
  showHistory(state);
  showFaults(state);
  showView(state.controls ? view : "services");
  if (query.page >= countPages(state)) {
    showPage(countPages(state) - 1);
  }
}

function showSummary({ services, instances, ttlMillis, heartbeatMillis, preservedServices, controls }) {
  const counts = `${plural(services, "service")} · ${plural(instances, "instance")}`;
  const timing = `lease ${duration(ttlMillis)} · heartbeat ${duration(heartbeatMillis)}`;
  setText(byId("sum"), services === 0 ? "" : `${counts} · ${timing}`);
  document.body.classList.toggle("controls", controls);
  byId("tabs").hidden = !controls;
  byId("read-only").hidden = controls;
  byId("preserved").hidden = preservedServices === 0;
  setText(
    byId("preserved"),
    `Self-preservation has suspended expiry for ${plural(preservedServices, "service")}, because many heartbeats are missing. Instances without heartbeats stay listed as suspect.`,
  );
}

function showView(newView) {
  const showsRequests = newView === "requests";
  if (newView !== view) {
    view = newView;
    byId("find").value = searches[view];
    byId("find").placeholder = `Search, such as ${showsRequests ? "heartbeat" : "env=prod"}`;
    byId("see-services").ariaPressed = !showsRequests;
    byId("see-requests").ariaPressed = showsRequests;
    byId("service-view").hidden = showsRequests;
    byId("journal").hidden = !showsRequests;
  }
  if (showsRequests) {
    showRequests(lastState, searches.requests);
  }
}

function onSearchInput() {
  searches[view] = byId("find").value;
  if (view === "requests") {
    showRequests(lastState, searches.requests);
  } else {
    clearTimeout(typingTimer);
    typingTimer = setTimeout(() => showPage(0), TYPING_PAUSE_MILLIS);
  }
}

document.addEventListener("visibilitychange", follow);
byId("see-services").addEventListener("click", () => showView("services"));
byId("see-requests").addEventListener("click", () => showView("requests"));
byId("back").addEventListener("click", () => showPage(query.page - 1));
byId("on").addEventListener("click", () => showPage(query.page + 1));
byId("find").addEventListener("input", onSearchInput);
setUpCommands();
setUpFaultDialog();
setUpLogin(follow);
follow();
