// Shows the requests that the registry has received, newest first.

import { byId, element, isSelected, patchChildren, setText } from "./dom.js";
import { duration, lowerCaseWords, plural, timeOfDay } from "./format.js";

let shownRequests = [];

export function showRequests({ incarnation, requests }, search) {
  const words = lowerCaseWords(search);
  const matches = requests
    .filter((request) => words.every((word) => searchableText(request).includes(word)))
    .map((request) => ({ ...request, key: `${incarnation} ${request.number}` }));
  // A request whose text is selected stays until the user has copied it.
  const keys = new Set(matches.map(({ key }) => key));
  const rows = byId("received").children;
  const selected = shownRequests.filter(({ key }, i) => !keys.has(key) && isSelected(rows[i]));
  shownRequests = [...matches, ...selected].sort((a, b) => b.time - a.time || b.number - a.number);

  patchChildren(byId("received"), shownRequests.map(renderRow));
  const coverage = "The list and the search cover only the newest 100, and the newest 100 that failed.";
  setText(byId("covered"), `${plural(shownRequests.length, "request")}. ${coverage}`);
}

function target({ services, instance }) {
  return [services.join(", "), instance].filter(Boolean).join(" · ");
}

function searchableText(request) {
  return [request.operation, target(request), request.fault, request.status, request.client].join(" ").toLowerCase();
}

function renderRow(request) {
  const { key, time, operation, client, fault, status, millis } = request;
  const elapsed = millis < 10000 ? `${millis.toLocaleString("en", { maximumFractionDigits: 1 })} ms` : duration(millis);
  return element(
    "tr",
    { "data-key": key },
    element("td", {}, element("time", {}, timeOfDay(time))),
    element("td", {}, operation),
    element("td", {}, target(request), element("small", {}, `from ${client}`)),
    element("td", {}, fault),
    element("td", {}, element("span", { class: `badge ${colorClass(status)}` }, String(status || "–"))),
    element("td", {}, elapsed),
  );
}

function colorClass(status) {
  if (status === 0 || status >= 500) {
    return "DOWN";
  }
  return status >= 400 ? "DRAINING" : "UP";
}
