// The collapsible card of one service.

import { arrange, element, setText } from "./dom.js";
import { plural } from "./format.js";
import { COLUMNS, InstanceRow } from "./instance-row.js";

const STATUSES = ["UP", "STARTING", "DRAINING", "DOWN"];
const INITIAL_MAX_ROWS = 200;

export class ServiceCard {
  element;

  #name;
  #count = element("span", { class: "soft" });
  #squares = element("div", { class: "fleet", role: "img" });
  #body = element("tbody", { role: "rowgroup" });
  #showAll = element("button", { class: "all", type: "button", hidden: "" });
  #maxRows = INITIAL_MAX_ROWS;
  #rows = new Map();
  #matchingRows = [];
  #state;
  #words = [];

  constructor(name, isOpen) {
    this.#name = name;
    const heading = element("summary", {}, element("h2", {}, name), this.#count, this.#squares);
    const table = element(
      "table",
      { class: "rows", role: "table", "aria-label": `Instances of ${name}` },
      element("thead", { role: "rowgroup" }, element("tr", { role: "row" }, ...COLUMNS.map(renderColumnHeader))),
      this.#body,
    );
    this.element = element("details", { class: "card" }, heading, table, this.#showAll);
    this.element.open = isOpen;
    this.element.addEventListener("toggle", () => this.#paint());
    this.#showAll.addEventListener("click", () => {
      this.#maxRows = Infinity;
      heading.focus({ preventScroll: true }); // The button disappears.
      this.#paint();
    });
  }

  /** Takes the instances that the registry has sent after a change. */
  setList({ snapshot, matchingIds, idsWithoutLease }, highlightsNewRows) {
    const withoutLease = new Set(idsWithoutLease);
    const oldRows = this.#rows;
    this.#rows = new Map();
    for (const listedInstance of snapshot.instances) {
      const id = listedInstance.instanceId;
      const isDrained = oldRows.get(id)?.instance.isDrained ?? false;
      const instance = { ...listedInstance, isDrained, hasLease: !withoutLease.has(id) };
      oldRows.get(id)?.update(instance);
      this.#rows.set(id, oldRows.get(id) ?? new InstanceRow(instance, highlightsNewRows));
    }
    this.#matchingRows = matchingIds ? matchingIds.map((id) => this.#rows.get(id)) : [...this.#rows.values()];
  }

  /** Takes the drains and leases, which the registry sends each second. */
  show(state, words) {
    this.#state = state;
    this.#words = words;
    const drainedIds = new Set(state.drained.filter(({ service }) => service === this.#name).map(({ id }) => id));
    for (const [id, row] of this.#rows) {
      if (row.instance.isDrained !== drainedIds.has(id)) {
        row.update({ ...row.instance, isDrained: drainedIds.has(id) });
      }
    }
    this.#paint();
  }

  #paint() {
    const rows = this.#matchingRows;
    const listedRows = rows.slice(0, this.#maxRows);
    const shownRows = this.element.open ? listedRows : [];
    const leases = new Map(this.#state.leases[this.#name]?.map((lease) => [lease.id, lease]));
    for (const row of listedRows) {
      row.showLease(leases.get(row.instance.instanceId), this.#state);
    }
    for (const row of shownRows) {
      row.reveal(this.#words);
    }
    arrange(
      this.#squares,
      listedRows.map((row) => row.square),
    );
    arrange(
      this.#body,
      shownRows.map((row) => row.element),
    );

    const statuses = countStatuses(rows.map((row) => row.instance));
    const matches = this.#words.length > 0 ? `${rows.length} of ` : "";
    setText(this.#count, `${matches}${plural(this.#rows.size, "instance")}: ${statuses}`);
    this.#squares.ariaLabel = `One square per instance: ${statuses}`;
    this.#showAll.hidden = !this.element.open || rows.length === listedRows.length;
    setText(this.#showAll, `Show all ${rows.length.toLocaleString("en")}`);
  }
}

function renderColumnHeader(column) {
  const className = { metadata: "hid", change: "act" }[column] ?? "";
  return element("th", { scope: "col", role: "columnheader", class: className }, column);
}

function countStatuses(instances) {
  const counts = STATUSES.map((status) => [status, instances.filter((instance) => instance.status === status).length]);
  counts.push(["suspect", instances.filter((instance) => instance.suspect).length]);
  return counts
    .filter(([, count]) => count > 0)
    .map(([status, count]) => `${count} ${status.toLowerCase()}`)
    .join(", ");
}
