// What changes something: it needs the token, and is tried as a dry run before it is done.
import { $, element } from "./dom.js";

const commands = {
  leave: { title: (v) => `Let ${v.at} leave`, about: "It hands over what it runs, leaves the cluster and ends.", go: "Leave" },
  down: { title: (v) => `Remove ${v.member}`, about: "For a node that is gone: what it had in memory is lost, and its process, if it lives, ends or joins anew.", go: "Remove" },
  loglevel: { title: (v) => `Log level of ${v.at}`, about: "Until its next start.", go: "Set" },
  finalize: { title: () => "Finalize the upgrade", about: "From then on no node can go back to the release before.", go: "Finalize" },
  recover: { title: () => "Go on without a quorum", about: "Only if the unreachable members are gone for good.", go: "Recover" },
  yield: { title: () => "Join the other cluster", about: "For two clusters of one name that have met: this one ends, and what its nodes have in memory is lost.", go: "Join" },
  shutdown: { title: () => "Stop the whole cluster", about: "All nodes stop what they run, and end.", go: "Stop all" },
};

export class Command {
  constructor(done) {
    this.done = done;
    for (const [name, text] of [["finalize", "Finalize the upgrade"], ["recover", "Recover from a lost quorum"],
      ["yield", "Join another cluster"], ["shutdown", "Stop the whole cluster"]]) {
      const b = element("button", { type: "button" }, text + "…");
      b.addEventListener("click", () => this.open(name, {}));
      $("whole").append(b);
    }
    $("cancel").addEventListener("click", () => $("command").close());
    $("command-form").addEventListener("submit", (event) => { event.preventDefault(); this.next(); });
    $("command-form").elements.level.addEventListener("change", () => this.ask());
  }

  open(name, values) {
    [this.name, this.values] = [name, values];
    $("command-title").textContent = commands[name].title(values);
    $("command-about").textContent = commands[name].about;
    $("command-level").hidden = name !== "loglevel";
    this.ask();
    $("command").showModal();
    $("token").focus();
  }

  // ask begins anew: what was tried is not what would be done now.
  ask() {
    this.tried = false;
    this.question = Symbol();
    $("effect").hidden = true;
    $("go").textContent = "Show what it does";
    $("go").classList.remove("danger");
  }

  async next() {
    const [dry, question] = [!this.tried, this.question];
    $("go").disabled = true;
    const answer = await this.post(dry);
    $("go").disabled = false;
    if (question !== this.question) { // the dialog is about something else by now
      if (!dry) this.done(answer.error ?? answer.text);
      return;
    }
    $("effect").hidden = false;
    $("effect").className = answer.error ? "bad" : "";
    $("effect").textContent = answer.error ?? (dry ? `This would happen: ${answer.text}.` : `Done: ${answer.text}.`);
    if (answer.error) return;
    this.tried = dry;
    if (dry) {
      $("go").textContent = commands[this.name].go;
      $("go").classList.add("danger");
      return;
    }
    $("command").close();
    this.done(answer.text);
  }

  async post(dry) {
    const body = new URLSearchParams({ ...this.values, "dry-run": dry });
    if (this.name === "loglevel") body.set("level", $("command-form").elements.level.value);
    try {
      const response = await fetch(this.name, { method: "POST", body, headers: { Authorization: `Bearer ${$("token").value}` } });
      return await response.json();
    } catch {
      return { error: "The node did not answer: whether it was done is not known." };
    }
  }
}
