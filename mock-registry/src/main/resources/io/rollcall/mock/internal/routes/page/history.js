// Shows "Recent changes". The lines of a run of the registry depend only on its events, not on when they arrive.
// The registry forgets its events at a restart, so this tab stores the lines of earlier runs.

import { byId, element, patchChildren, setText } from "./dom.js";
import { plural, timeOfDay } from "./format.js";

const STORAGE_KEY = "history";
const MAX_LINES = 50;
const MAX_SINGLE_LINES = 3;
const MAX_GAP_MILLIS = 2000;

let history = JSON.parse(sessionStorage.getItem(STORAGE_KEY));

export function showHistory({ incarnation, start, events }) {
  if (incarnation !== history?.incarnation) {
    history = { incarnation, isRestart: history !== null, earlierLines: history?.lines ?? [] };
  }
  const newLines = [...describeStart(start), ...describeGap(events), ...groupAlike(events).flatMap(describeGroup)];
  history.lines = [
    ...history.earlierLines,
    ...newLines.map((line) => ({ ...line, key: `${incarnation} ${line.key}` })),
  ].slice(-MAX_LINES);
  sessionStorage.setItem(STORAGE_KEY, JSON.stringify(history));

  patchChildren(byId("log"), history.lines.toReversed().map(renderLine));
  byId("lines").hidden = history.lines.length === 0;
  byId("quiet").hidden = history.lines.length > 0;
  setText(byId("quiet"), `Nothing has changed since ${timeOfDay(start.time)}.`);
}

function renderLine({ key, time, text }) {
  return element("li", { "data-key": key }, element("time", {}, timeOfDay(time)), text);
}

function describeStart({ time, restoredInstances }) {
  if (restoredInstances > 0) {
    return [
      { key: "start", time, text: `the registry restarted and restored ${plural(restoredInstances, "instance")}` },
    ];
  }
  return history.isRestart ? [{ key: "start", time, text: "the registry restarted" }] : [];
}

function describeGap([first]) {
  return first?.number > 1
    ? [{ key: "gap", time: first.time, text: `skipped ${plural(first.number - 1, "change")}` }]
    : [];
}

/** Groups the same change of different instances, if the changes follow each other closely. */
function groupAlike(events) {
  const groups = [];
  for (const event of events) {
    const group = groups.at(-1) ?? [];
    const previous = group.at(-1);
    const isAlike = previous?.service === event.service && previous.description === event.description;
    if (isAlike && event.time - previous.time <= MAX_GAP_MILLIS && group.every(({ id }) => id !== event.id)) {
      group.push(event);
    } else {
      groups.push([event]);
    }
  }
  return groups;
}

function describeGroup(group) {
  const { service, description } = group[0];
  if (group.length > MAX_SINGLE_LINES) {
    const text = `${service}: ${group.length} instances ${description}`;
    return [{ key: group[0].number, time: group.at(-1).time, text }];
  }
  return group.map(({ number, time, id }) => ({ key: number, time, text: `${service}: ${id} ${description}` }));
}
