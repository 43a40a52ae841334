// Shows one page of the services that the registry has found for the search.

import { hasToken } from "./api.js";
import { arrange, byId, setText } from "./dom.js";
import { lowerCaseWords, plural } from "./format.js";
import { ServiceCard } from "./service-card.js";

const SERVICES_PER_PAGE = 25;
const MAX_OPEN_CARDS = 12;

const cards = new Map();
/** Whether each card was open when it was last shown. A service can leave and return, as in a restart. */
const wasOpen = new Map();

export const countPages = (state) => Math.max(1, Math.ceil(state.found / SERVICES_PER_PAGE));

/** The instances in the first state of a stream are not new, so they are not highlighted. */
export function showServices(state, { find, page }, isFirstState) {
  const words = lowerCaseWords(find);
  const areFew = state.found <= MAX_OPEN_CARDS;
  for (const list of state.lists) {
    const name = list.snapshot.serviceName;
    if (!cards.has(name)) {
      cards.set(name, new ServiceCard(name, wasOpen.get(name) ?? areFew));
    }
    cards.get(name).setList(list, !isFirstState);
  }
  for (const [name, card] of cards) {
    if (state.names.includes(name)) {
      card.show(state, words);
    } else {
      wasOpen.set(name, card.element.open);
      cards.delete(name);
    }
  }
  arrange(
    byId("services"),
    state.names.filter((name) => cards.has(name)).map((name) => cards.get(name).element),
  );

  byId("pages").hidden = countPages(state) === 1;
  setText(byId("where"), `Page ${page + 1} of ${countPages(state)} · ${plural(state.found, "service")}`);
  byId("back").disabled = page === 0;
  byId("on").disabled = page >= countPages(state) - 1;
  byId("miss").hidden = state.services === 0 || state.found > 0;
  setText(byId("miss"), byId("miss").hidden ? "" : `No instance matches “${find.trim()}”.`);
  byId("none").hidden = state.services > 0;
  showFirstCommands();
}

/** Opens the cards of a new search's results, unless there are many. */
export function openFewCards(state) {
  for (const card of state.found <= MAX_OPEN_CARDS ? cards.values() : []) {
    card.element.open = true;
  }
}

/** The two commands register different ports, so that both work together. */
function showFirstCommands() {
  const registration = {
    serviceName: "hello-service",
    ip: "127.0.0.1",
    port: 8081,
    metadata: { version: "1.0.0", env: "dev" },
  };
  const options = `--port 8080 --version 1.0.0 --env dev --registry ${location.origin}`;
  const tokenOption = hasToken() ? ' --token-file "$ROLLCALL_TOKEN_FILE"' : "";
  const curlLines = [
    `curl -X POST ${location.origin}/services/register -H 'Content-Type: application/json'`,
    ...(hasToken() ? ['-H "Authorization: Bearer $(cat "$ROLLCALL_TOKEN_FILE")"'] : []),
    `-d '${JSON.stringify(registration)}'`,
  ];
  byId("token-hint").hidden = !hasToken();
  setText(byId("cli"), `./rollcall register hello-service ${options}${tokenOption}`);
  setText(byId("curl"), curlLines.join(" \\\n  "));
}
