// The form that asks for the admin token. The tab keeps the token until it is closed or locked.
import { $, hint, replace } from "./dom.js";
import { query, session } from "./api.js";

const wrongToken = "Wrong token. Use this node's PANDO_TOKEN.";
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
    $("unlock").addEventListener("submit", (event) => { event.preventDefault(); this.submit(takeValue($("unlock-token"))); });
    $("lock").addEventListener("click", lock);
  }

  // submit unlocks the page, or shows why it cannot.
  async submit(token) {
    const error = await this.attempt(token);
    replace($("unlock-error"), error && hint(error, "warning"));
  }

  // attempt unlocks the page, or returns why it cannot.
  async attempt(token) {
    const sendable = /^[ -~]+$/.test(token);
    const { error, status } = sendable ? await query("parked", { scope: "node" }, token) : { error: wrongToken, status: 401 };
    if (status === 401 && token === keptToken()) storage().removeItem(key);
    $("lock").hidden = Boolean(error) && !session.token && !keptToken();
    if (error) return status === 401 ? wrongToken : `The token cannot be checked: ${error}`;
    storage()?.setItem(key, token);
    session.token = token;
    $("unlock").hidden = true;
    this.unlocked();
  }
}

// takeValue empties a field, so that no token stays behind in it.
export function takeValue(input) {
  const value = input.value.trim();
  input.value = "";
  return value;
}
