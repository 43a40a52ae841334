// Runs the command of a button, and reports its result.

import { sendCommand } from "./api.js";
import { byId, keepingFocus, setText } from "./dom.js";

const DOUBLE_CLICK_MILLIS = 500;
const DOUBLE_CLICK_PIXELS = 10;

let lastClick = null;

/** Returns the attributes of a button that sends a request. Screen readers announce `result` after a success. */
export function commandButton(label, method, path, result) {
  return { type: "button", "aria-label": label, "data-method": method, "data-path": path, "data-result": result };
}

/** Shows a failure at the bottom of the window, wherever the user has scrolled to. */
export function reportFailure(action, failure) {
  byId("failure").hidden = false;
  setText(byId("failure-text"), `${action}: ${failure.message}`);
}

export function setUpCommands() {
  document.addEventListener("click", ignoreSecondClick, { capture: true });
  document.addEventListener("click", (event) => {
    if (event.target.matches("button[data-path]")) {
      run(event.target);
    }
  });
  byId("dismiss").addEventListener("click", () => keepingFocus(dismissFailure));
}

function dismissFailure() {
  byId("failure").hidden = true;
  setText(byId("failure-text"), "");
}

async function run(button) {
  const { method, path, result } = button.dataset;
  const label = button.ariaLabel;
  dismissFailure();
  try {
    await sendCommand(method, path);
    setText(byId("said"), result);
  } catch (failure) {
    reportFailure(`“${label}” failed`, failure);
  }
}

// The first click of a double click can move or change a button, so the second click could run another command.
function ignoreSecondClick(event) {
  const isFromKeyboard = event.detail === 0;
  if (isFromKeyboard || !event.target.matches("button[data-path], #fault .main")) {
    return;
  }
  const isRepeated =
    lastClick &&
    event.timeStamp - lastClick.timeStamp < DOUBLE_CLICK_MILLIS &&
    Math.hypot(event.clientX - lastClick.clientX, event.clientY - lastClick.clientY) < DOUBLE_CLICK_PIXELS;
  if (event.detail > 1 || isRepeated) {
    event.preventDefault();
    event.stopPropagation();
  }
  lastClick = event;
}
