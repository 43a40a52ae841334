// The table row of one instance, and its square in the card's heading. Both are updated in place.

import { commandButton } from "./commands.js";
import { element, patch, setText } from "./dom.js";
import { duration } from "./format.js";

const MAX_SHOWN_LETTERS = 80;
const MAX_SHOWN_ENTRIES = 6;
// The registry uses a lease of 100 years for an instance that needs no heartbeats.
const UNLIMITED_MILLIS = 36500 * 86400000;

export const COLUMNS = ["instance", "status", "version", "where", "weight", "lease", "age", "metadata", "change"];

export class InstanceRow {
  // The ARIA roles are explicit, because the style sheet lays the table out as a grid.
  element = element("tr", { role: "row" });
  square = element("i", {});
  instance;

  #fill = element("i", {});
  #bar = element("span", { class: "bar", "aria-hidden": "true" }, this.#fill);
  #timeLeft = element("span", {});
  #lastContact = element("small", {});
  #age = cell("age", {});
  #cells = [];
  #json = "";
  #revealedSearch = "";

  constructor(instance, isHighlighted) {
    this.update(instance);
    const lease = element("span", { class: "left" }, this.#bar, this.#timeLeft);
    const [metadata, buttons] = this.#cells.slice(-2);
    const leaseCell = cell("lease", { class: "lease" }, lease, this.#lastContact);
    this.element.append(...this.#cells.slice(0, -2), leaseCell, this.#age, metadata, buttons);
    this.element.classList.toggle("new", isHighlighted);
  }

  /** Shows an instance, which also has the flags `isDrained` and `hasLease`. */
  update(instance) {
    const json = JSON.stringify(instance);
    if (json === this.#json) {
      return;
    }
    this.#json = json;
    this.instance = instance;
    this.#cells = renderCells(instance).map((template, i) =>
      this.#cells[i] ? patch(this.#cells[i], template) : template,
    );
    this.#age.title = `generation ${instance.generation}`;
    this.square.className = instance.status;
    this.square.title = `${instance.instanceId} ${instance.status}${instance.suspect ? ", suspect" : ""}`;
  }

  /** Shows the values that change each second. The lease is undefined if the registry has not sent it. */
  showLease(lease, defaultTiming) {
    const { ttlMillis, lateMillis } = leaseTiming(this.instance.metadata, defaultTiming);
    const expires = this.instance.hasLease && ttlMillis < UNLIMITED_MILLIS;
    const isLate = expires && lease?.silentMillis > lateMillis;
    this.element.classList.toggle("late", isLate);
    this.square.classList.toggle("late", isLate);
    this.#bar.hidden = !expires;
    if (!expires) {
      setText(this.#timeLeft, "never expires");
      setText(this.#lastContact, "");
    } else if (lease) {
      this.#fill.style.width = `${Math.min(100, (100 * lease.leftMillis) / ttlMillis)}%`;
      setText(this.#timeLeft, `${duration(lease.leftMillis)} left`);
      const contact = `${lease.restored ? "restored" : "heartbeat"} ${duration(lease.silentMillis)} ago`;
      setText(this.#lastContact, isLate ? `late: ${contact}` : contact);
    }
    setText(this.#age, age(this.instance.timestamp));
  }

  /** Expands the collapsed values that contain a word, once per search, so that the user can collapse them again. */
  reveal(words) {
    if (this.#revealedSearch === words.join(" ")) {
      return;
    }
    this.#revealedSearch = words.join(" ");
    for (const details of this.element.querySelectorAll("details")) {
      details.open = words.some((word) => details.textContent.toLowerCase().includes(word));
    }
  }
}

function cell(column, attributes, ...children) {
  return element("td", { role: "cell", "data-name": column, ...attributes }, ...children);
}

function renderCells(instance) {
  const { version = "", env = "", zone = "", weight = "", ...otherMetadata } = instance.metadata;
  const defaultWeight = element("span", { class: "soft", title: "default" }, "100");
  return [
    element(
      "th",
      { scope: "row", role: "rowheader" },
      renderValue(instance.instanceId),
      element("small", {}, renderValue(address(instance))),
    ),
    renderStatus(instance),
    cell("version", {}, version !== "" && renderValue(version)),
    cell("where", {}, env !== "" && renderValue(env), zone !== "" && element("small", {}, renderValue(zone))),
    cell("weight", {}, weight || defaultWeight, weight === "0" && element("small", {}, "no new calls")),
    cell("metadata", { class: "more" }, ...renderEntries(otherMetadata)),
    cell("change", { class: "act" }, ...renderButtons(instance)),
  ];
}

function renderStatus({ status, suspect = false, isDrained }) {
  const drainHint = "This ID stays DRAINING until it is resumed, even if it registers again.";
  return cell(
    "status",
    { class: "status" },
    element("span", { class: `badge ${status}` }, status),
    suspect && element("small", { "data-key": "suspect" }, "suspect"),
    isDrained && element("small", { title: drainHint }, "by operator"),
  );
}

/** Isolates a value, so that right-to-left characters cannot reorder the surrounding text. A long value is collapsed. */
function renderValue(value) {
  const isolate = (text) => element("bdi", {}, text);
  const letters = value.length <= MAX_SHOWN_LETTERS ? [] : [...value];
  if (letters.length <= MAX_SHOWN_LETTERS) {
    return isolate(value);
  }
  const start = letters.slice(0, MAX_SHOWN_LETTERS / 2).join("");
  return element("details", {}, element("summary", {}, isolate(start), "…"), isolate(value));
}

function renderEntries(metadata) {
  const entries = Object.entries(metadata).map(([key, value]) =>
    element("span", { class: "entry", "data-key": key }, renderValue(key), "=", element("wbr", {}), renderValue(value)),
  );
  const hiddenEntries = entries.splice(MAX_SHOWN_ENTRIES);
  if (hiddenEntries.length > 0) {
    entries.push(element("details", {}, element("summary", {}, `and ${hiddenEntries.length} more`), ...hiddenEntries));
  }
  return entries;
}

function renderButtons({ serviceName, instanceId, isDrained }) {
  const path = `page/services/${encodeURIComponent(serviceName)}/instances/${encodeURIComponent(instanceId)}`;
  const button = (verb, result) => {
    const label = `${verb} ${instanceId} of ${serviceName}`;
    return element(
      "button",
      commandButton(label, "PUT", `${path}/${verb.toLowerCase()}`, `${instanceId} ${result}`),
      verb,
    );
  };
  return [
    isDrained ? button("Resume", "is no longer drained") : button("Drain", "is draining"),
    button("Expire", "has expired"),
  ];
}

function address({ secure, ip, port }) {
  return `${secure ? "https://" : ""}${ip.includes(":") ? `[${ip}]` : ip}:${port}`;
}

/** A client can send any timestamp, so an implausible one is shown as a date. */
function age(timestamp) {
  const millis = Date.now() - timestamp;
  return millis > -5000 && millis < 1e12 ? duration(millis) : new Date(timestamp).toLocaleString("en-GB");
}

/**
 * Returns the TTL of an instance, and the time without a heartbeat after which it is late. Eureka, Consul and Nacos
 * clients choose their own timing, which the registry stores in the metadata.
 */
function leaseTiming(metadata, defaults) {
  const number = (key) => (/^\d{1,13}$/.test(metadata[key]) ? Number(metadata[key]) : 0);
  const ttlMillis = number("lease.ttlMillis");
  if (!ttlMillis) {
    return { ttlMillis: defaults.ttlMillis, lateMillis: 1.5 * defaults.heartbeatMillis };
  }
  const heartbeatMillis =
    1000 * number("eureka.renewalIntervalInSecs") || number("preserved.heart.beat.interval") || Infinity;
  return { ttlMillis, lateMillis: Math.min(ttlMillis, 1.5 * heartbeatMillis) };
}
