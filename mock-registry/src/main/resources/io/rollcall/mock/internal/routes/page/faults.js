// Lists the injected faults, and provides the dialog that injects one.

import { sendCommand } from "./api.js";
import { commandButton } from "./commands.js";
import { byId, element, patchChildren, setText } from "./dom.js";
import { plural } from "./format.js";

const OPERATIONS = [
  ["", "all"],
  ["HEARTBEAT", "heartbeats"],
  ["REGISTER", "registrations"],
  ["DEREGISTER", "deregistrations"],
  ["INSTANCES", "lists of instances"],
  ["EVENTS", "event streams"],
  ["SERVICES", "lists of services"],
  ["LEASES", "leases"],
];

// The third element lists the supported operations. An effect without that element supports all of them.
const EFFECTS = [
  ["RESPOND", "respond with a status"],
  ["DELAY", "delay the response"],
  ["RESET", "close the connection"],
  ["HANG", "never respond"],
  ["GARBAGE", "respond with malformed JSON"],
  ["TRUNCATE", "truncate the response", ["REGISTER", "INSTANCES", "SERVICES", "LEASES"]],
  ["EMPTY_LIST", "return an empty list", ["INSTANCES"]],
  ["STALE_REVISION", "respond with revision 0", ["INSTANCES"]],
  ["IGNORE", "report success but ignore the request", ["REGISTER", "HEARTBEAT", "DEREGISTER"]],
  ["LOSE_LEASE", "lose the lease", ["HEARTBEAT"]],
];

const ENDS = [
  ["times 1", "the next request"],
  ["times 10", "the next 10 requests"],
  ["seconds 10", "10 seconds"],
  ["seconds 60", "1 minute"],
  ["", "until cleared"],
];

let serviceNames = [];
let isInjecting = false;

export function showFaults({ incarnation, faults, names, controls }) {
  serviceNames = names;
  patchChildren(
    byId("ordered"),
    faults.map((fault) => renderFault(incarnation, fault)),
  );
  byId("well").hidden = faults.length > 0;
  byId("faults").hidden = !controls;
  if (!controls) {
    byId("fault").close();
  }
}

function renderFault(incarnation, { id, description, hits }) {
  const clear = commandButton(`Clear: ${description}`, "DELETE", `page/faults/${id}`, "the fault is cleared");
  return element(
    "li",
    { "data-key": `${incarnation} ${id}` },
    description,
    element("small", {}, `${plural(hits, "request")} so far`),
    element("button", clear, "Clear"),
  );
}

export function setUpFaultDialog() {
  setOptions(byId("operation"), OPERATIONS);
  setOptions(byId("end"), ENDS);
  offerEffects();
  byId("order").addEventListener("click", () => {
    setOptions(
      byId("names"),
      serviceNames.map((name) => [name, ""]),
    );
    byId("refused").hidden = true;
    byId("fault").showModal();
  });
  byId("operation").addEventListener("change", offerEffects);
  byId("effect").addEventListener("change", () => {
    offerEffects();
    if (byId("effect").value === "DELAY" && byId("delay").value === "0") {
      byId("delay").value = "1000";
    }
  });
  byId("cancel").addEventListener("click", () => byId("fault").close());
  byId("fault-form").addEventListener("submit", (event) => {
    event.preventDefault();
    if (!isInjecting) {
      inject();
    }
  });
}

function setOptions(list, options) {
  list.replaceChildren(...options.map(([value, name]) => element("option", { value }, name)));
}

function offerEffects() {
  const chosenEffect = byId("effect").value;
  const effects = EFFECTS.filter(([, , operations]) => !operations || operations.includes(byId("operation").value));
  setOptions(byId("effect"), effects);
  if (effects.some(([value]) => value === chosenEffect)) {
    byId("effect").value = chosenEffect;
  }
  const needsStatus = byId("effect").value === "RESPOND";
  byId("status-field").hidden = !needsStatus;
  byId("status").disabled = !needsStatus;
}

async function inject() {
  const [unit, amount] = byId("end").value.split(" ");
  const fault = {
    operation: byId("operation").value || null,
    service: byId("service").value,
    effect: byId("effect").value,
    status: Number(byId("status").value),
    delayMillis: Number(byId("delay").value),
    times: unit === "times" ? Number(amount) : 0,
    seconds: unit === "seconds" ? Number(amount) : 0,
  };
  isInjecting = true;
  try {
    await sendCommand("PUT", "page/faults", fault);
    byId("fault").close();
  } catch (failure) {
    setText(byId("refused"), failure.message);
    byId("refused").hidden = false;
  } finally {
    isInjecting = false;
  }
}
