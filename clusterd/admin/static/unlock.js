// The form that asks for the admin token.
import { $, hint, replace } from "./dom.js";
import { query, session } from "./api.js";

export class Unlock {
  constructor(unlocked) {
    this.unlocked = unlocked;
    $("unlock").addEventListener("submit", (event) => { event.preventDefault(); this.submit($("unlock-token").value.trim()); });
    $("lock").addEventListener("click", () => location.reload());
  }

  async submit(token) {
    $("unlock-token").value = "";
    const sendable = /^[!-~]+$/.test(token);
    const { error } = sendable ? await query("parked", { scope: "node" }, token) : { error: "a token is ASCII text without spaces" };
    replace($("unlock-error"), error && hint(`The token was not accepted: ${error}`, "warning"));
    if (error) return;
    session.token = token;
    [$("unlock").hidden, $("lock").hidden] = [true, false];
    this.unlocked();
  }
}
