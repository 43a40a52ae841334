// Follows the registry's state, and reconnects after a failure.

import { request } from "./api.js";

const MAX_SILENCE_MILLIS = 5000;
const RETRY_MILLIS = 700;

export class StateStream {
  #listener;
  #connection = null;
  #failures = 0;

  /** The listener has the methods `onState`, `onOutage` and `onUnauthorized`. */
  constructor(listener) {
    this.#listener = listener;
  }

  /** Replaces the current stream with one for the given search and page. */
  async open(query) {
    this.close();
    const connection = new AbortController();
    this.#connection = connection;
    const failure = await this.#read(connection, query).catch((error) => error);
    if (connection !== this.#connection) {
      return;
    }
    if (failure?.status === 401) {
      this.#listener.onUnauthorized();
      return;
    }
    // One failure may only mean that the machine was asleep.
    this.#failures++;
    if (this.#failures > 1) {
      this.#listener.onOutage(failure);
    }
    setTimeout(() => connection === this.#connection && this.open(query), RETRY_MILLIS);
  }

  close() {
    this.#connection?.abort();
    this.#connection = null;
  }

  async #read(connection, query) {
    const startSilenceTimer = () => setTimeout(() => connection.abort(), MAX_SILENCE_MILLIS);
    let silenceTimer = startSilenceTimer();
    try {
      const response = await request(`page/state?${new URLSearchParams(query)}`, { signal: connection.signal });
      const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
      let unread = "";
      for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
        clearTimeout(silenceTimer);
        silenceTimer = startSilenceTimer();
        const events = (unread + chunk.value).split("\n\n");
        unread = events.pop();
        for (const event of events) {
          this.#deliver(connection, event);
        }
      }
    } finally {
      clearTimeout(silenceTimer);
      connection.abort();
    }
  }

  #deliver(connection, event) {
    const data = event.split("\n").find((line) => line.startsWith("data:"));
    if (data && connection === this.#connection) {
      this.#listener.onState(JSON.parse(data.slice("data:".length)));
      this.#failures = 0;
    }
  }
}
