// The form that asks for the admin token. The tab keeps the token until it is closed or locked.
import { $, hint, replace } from "./dom.js";
import { query, session } from "./api.js";

const key = "token " + location.pathname; // a proxy may serve several clusters at one origin

// storage returns undefined if the browser blocks it.
function storage() {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
}

export const keptToken = () => storage()?.getItem(key);

export function lock() {
  storage()?.removeItem(key);
  location.reload();
}

export class Unlock {
  constructor(unlocked) {
    this.unlocked = unlocked;
    $("unlock").addEventListener("submit", (event) => { event.preventDefault(); this.submit($("unlock-token").value.trim()); });
    $("lock").addEventListener("click", lock);
  }

  async submit(token) {
    $("unlock-token").value = "";
    const sendable = /^[!-~]+$/.test(token);
    const { error, status } = sendable ? await query("parked", { scope: "node" }, token) : { error: "a token is ASCII text without spaces" };
    replace($("unlock-error"), error && hint(`The token was not accepted: ${error}`, "warning"));
    if (status === 401 && token === keptToken()) storage().removeItem(key);
    if (error) return;
    storage()?.setItem(key, token);
    session.token = token;
    [$("unlock").hidden, $("lock").hidden] = [true, false];
    this.unlocked();
  }
}
