// Sends requests to the registry, with the token that this tab has stored.

const TOKEN_KEY = "token";

/** A response with an error status. */
export class Rejection extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

export const hasToken = () => sessionStorage.getItem(TOKEN_KEY) !== null;
export const setToken = (token) => sessionStorage.setItem(TOKEN_KEY, token);
export const removeToken = () => sessionStorage.removeItem(TOKEN_KEY);

/** Returns a successful response, or throws a Rejection or the browser's network error. */
export async function request(path, options = {}) {
  const headers = { ...authorization(), ...options.headers };
  const response = await fetch(path, { ...options, headers, cache: "no-store" });
  if (response.ok) {
    return response;
  }
  // A proxy's error has no problem details.
  const { detail = `status ${response.status}`, action = "" } = await response.json().catch(() => ({}));
  throw new Rejection(response.status, (detail.replace(/\.?$/, ". ") + action).trim());
}

export function sendCommand(method, path, body) {
  return request(path, { method, headers: { "Content-Type": "application/json" }, body: body && JSON.stringify(body) });
}

// Uses basic authentication, because a browser cannot send a bearer token with characters outside Latin-1.
function authorization() {
  if (!hasToken()) {
    return {};
  }
  const bytes = new TextEncoder().encode(`token:${sessionStorage.getItem(TOKEN_KEY)}`);
  return { Authorization: `Basic ${btoa(String.fromCharCode(...bytes))}` };
}
