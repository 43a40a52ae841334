// Asks for the registry's token, and sends it for the links that need it.

import { hasToken, removeToken, request, setToken } from "./api.js";
import { reportFailure } from "./commands.js";
import { byId } from "./dom.js";

export const isAskingForToken = () => !byId("login").hidden;

export function askForToken() {
  byId("denied").hidden = !hasToken();
  removeToken();
  byId("login").hidden = false;
  byId("token").focus();
}

export function setUpLogin(onToken) {
  byId("login").addEventListener("submit", (event) => {
    event.preventDefault();
    setToken(byId("token").value.trim());
    byId("token").value = "";
    byId("login").hidden = true;
    onToken();
  });
  for (const link of document.querySelectorAll("a.protected")) {
    link.addEventListener("click", openWithToken);
  }
}

// A link cannot send the token, so the page fetches the response and shows it as plain text.
async function openWithToken(event) {
  if (!hasToken()) {
    return;
  }
  event.preventDefault();
  try {
    const response = await request(event.target.href);
    location.assign(URL.createObjectURL(new Blob([await response.text()], { type: "text/plain;charset=utf-8" })));
  } catch (failure) {
    reportFailure("Failed to open the link", failure);
  }
}
