// What changes something: it needs the token, and is tried as a dry run before it is done.
import { $, button, replace } from "./dom.js";
import { session } from "./api.js";

const commands = {
  leave: { title: (v) => `Stop ${v.at}`, about: "The node hands off its entities, leaves the cluster and stops.", go: "Leave" },
  drain: { title: (v) => `Drain ${v.at}`, about: "Use this to remove a machine permanently. The node copies its replicas to other nodes, and then leaves. Closing this dialog earlier cancels the drain.", go: "Drain" },
  down: { title: (v) => `Remove ${v.member}`, about: "Use this for a failed node. Its in-memory state is lost. If its process is still running, it stops or rejoins.", go: "Remove" },
  loglevel: { title: (v) => `Log level of ${v.at}`, about: "The level applies until the node restarts.", go: "Set" },
  finalize: { title: () => "Finalize the upgrade", about: "Nodes can then no longer roll back to the previous release.", go: "Finalize" },
  recover: { title: () => "Continue without a quorum", about: "Use this only if the unreachable members are permanently lost.", go: "Recover" },
  yield: { title: () => "Join the other cluster", about: "Use this to merge two clusters of the same name. This cluster dissolves, and its in-memory state is lost.", go: "Join" },
  retry: { title: () => "Retry the parked send", about: "It goes to the same handler. If it fails, it is parked again.", go: "Retry" },
  discard: { title: () => "Discard the parked send", about: "It will never be handled. This cannot be undone.", go: "Discard" },
  cancel: { title: (v) => `Cancel ${v.name}`, about: "A timer is removed. A task is not retried, but its outcome handler still runs.", go: "Confirm" },
  delete: { title: (v) => `Delete ${v.kind}/${v.id}`, about: "No handler runs. This cannot be undone.", go: "Delete" },
  "drop-projection": { title: (v) => `Drop the projection ${v.name}`, about: "It stops receiving events, and its position is deleted.", go: "Drop" },
  shutdown: { title: () => "Stop the whole cluster", about: "All nodes stop their entities and shut down.", go: "Stop all" },
};

// The commands for the whole cluster, each with the code of the problem that calls for it.
const clusterCommands = [
  { name: "finalize", text: "Finalize the upgrade", problem: "not_finalized", needsData: true },
  { name: "recover", text: "Recover from a lost quorum", problem: "quorum_lost" },
  { name: "yield", text: "Join another cluster", problem: "separate_cluster" },
  { name: "shutdown", text: "Stop the whole cluster" },
];

export class Command {
  constructor(done) {
    this.done = done;
    for (const c of clusterCommands) $("whole").appendChild(this.button(c)).classList.toggle("needs-data", Boolean(c.needsData));
    $("cancel").addEventListener("click", () => $("command").close());
    $("go").addEventListener("click", (event) => event.detail > 1 && event.preventDefault()); // a double click must not confirm its own preview
    $("command-form").addEventListener("submit", (event) => { event.preventDefault(); this.next(); });
    $("command-form").elements.level.addEventListener("change", () => this.ask());
  }

  // suggest offers the commands that the current problems call for.
  suggest(problems) {
    const suggested = clusterCommands.filter((c) => c.problem && problems.some((p) => p.code === c.problem));
    replace($("remedies"), ...suggested.map((c) => this.button(c)));
  }

  button({ name, text }) {
    return button(text + "…", text, () => this.open(name, {}));
  }

  open(name, values) {
    [this.name, this.values] = [name, values];
    $("command-title").textContent = commands[name].title(values);
    $("command-about").textContent = commands[name].about;
    $("command-level").hidden = name !== "loglevel";
    this.ask();
    $("token").value ||= session.token;
    $("command").showModal();
    $("token").focus();
  }

  // ask begins anew: what was tried is not what would be done now.
  ask() {
    this.tried = false;
    this.question = Symbol();
    $("effect").hidden = true;
    $("go").textContent = "Preview";
    $("go").classList.remove("danger");
  }

  async next() {
    const [dry, question] = [!this.tried, this.question];
    $("go").disabled = true;
    const answer = await (this.name === "drain" && !dry ? this.drain() : this.post(this.name, dry));
    $("go").disabled = false;
    if (question !== this.question) { // the dialog is about something else by now
      if (!dry) this.done(answer);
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
    this.done(answer);
  }

  // drain shows the progress for as long as the dialog stays open, and then makes the node leave.
  async drain() {
    const [question, address] = [this.question, this.values.at];
    const open = () => question === this.question && $("command").open;
    let first;
    while (open()) {
      const progress = await this.post("drain", false);
      if (progress.error) return progress;
      if (!open()) break;
      first ??= progress;
      if (progress.keep_directory && !first.keep_directory) return { error: `The drain cannot continue: ${progress.text}` };
      if (progress.done) {
        const left = await this.post("leave", false);
        return left.error ? left : { text: `${progress.text}; ${left.text}` };
      }
      $("effect").className = "";
      $("effect").textContent = `${progress.text}.`;
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
    return { text: `the drain of ${address} was canceled; the node keeps running` };
  }

  async post(name, dry) {
    const body = new URLSearchParams({ ...this.values, "dry-run": dry });
    if (name === "loglevel") body.set("level", $("command-form").elements.level.value);
    try {
      const response = await fetch(name, { method: "POST", body, headers: { Authorization: `Bearer ${$("token").value}` } });
      return await response.json();
    } catch {
      return { error: "The node did not respond. The command may or may not have taken effect." };
    }
  }
}
