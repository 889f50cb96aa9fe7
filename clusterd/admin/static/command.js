// What changes something: it needs the token, and is tried as a dry run before it is done.
import { $, button, hint, replace } from "./dom.js";
import { post, session } from "./api.js";
import { takeValue } from "./unlock.js";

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
  { name: "finalize", text: "Finalize the upgrade", problem: "finalization_needed", needsData: true },
  { name: "recover", text: "Recover from a lost quorum", problem: "quorum_lost" },
  { name: "yield", text: "Join another cluster", problem: "separate_cluster" },
  { name: "shutdown", text: "Stop the whole cluster" },
];

export class Command {
  constructor(unlock, done) {
    [this.unlock, this.done] = [unlock, done];
    for (const c of clusterCommands) $("whole").appendChild(this.button(c)).classList.toggle("needs-data", Boolean(c.needsData));
    $("cancel").addEventListener("click", () => $("command").close());
    $("command").addEventListener("close", () => takeValue($("token")));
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
    replace($("command-error"));
    this.ask();
    this.showToken();
    $("command").showModal();
    $(session.token ? "go" : "token").focus();
  }

  // showToken asks for the token only while the page is locked.
  showToken() { $("token").disabled = $("command-token").hidden = Boolean(session.token); }

  // ask begins anew: what was tried is not what would be done now.
  ask() {
    this.tried = false;
    this.question = Symbol();
    $("effect").hidden = true;
    $("go").disabled = false;
    $("go").textContent = "Preview";
    $("go").classList.remove("danger");
  }

  async next() {
    const { name, values, question } = this, dry = !this.tried;
    $("go").disabled = true;
    const answer = await (dry ? this.preview() : name === "drain" ? this.drain() : this.post(name, values, false));
    if (question === this.question && $("command").open) this.show(answer, dry);
    else if (answer.error && !dry) replace($("command-error"), hint(`${commands[name].title(values)}: ${answer.error}`, "warning"));
    if (!dry) this.done(answer, name, values);
  }

  async preview() {
    const { name, values } = this;
    const error = !session.token && await this.unlock.attempt(takeValue($("token")));
    return error ? { error } : this.post(name, values, true);
  }

  show({ error, text }, dry) {
    if (!error && !dry) return $("command").close();
    this.showToken();
    $("go").disabled = false;
    $("effect").hidden = false;
    $("effect").className = error ? "bad" : "";
    $("effect").textContent = error ?? `This would happen: ${text}.`;
    $(session.token ? "effect" : "token").focus(); // there, a repeated Enter confirms nothing
    if (error) return;
    this.tried = true;
    $("go").textContent = commands[this.name].go;
    $("go").classList.add("danger");
  }

  // drain shows the progress for as long as the dialog stays open, and then makes the node leave.
  async drain() {
    const { question, values } = this;
    const open = () => question === this.question && $("command").open;
    while (open()) {
      const progress = await this.post("drain", values, false);
      if (progress.error) return progress;
      if (!open()) break;
      if (progress.done) {
        const left = await this.post("leave", values, false);
        return left.error ? left : { text: `${progress.text}; ${left.text}` };
      }
      $("effect").className = "";
      $("effect").textContent = `${progress.text}.`;
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
    return { text: `the drain of ${values.at} was canceled; the node keeps running`, canceled: true };
  }

  async post(name, values, dry) {
    const level = name === "loglevel" && { level: $("command-form").elements.level.value };
    const answer = await post(name, { ...values, ...level, "dry-run": dry });
    if (answer.keep_directory) return { error: answer.text };
    return answer.status === 401 ? { error: "Wrong token. Press Lock, and enter the PANDO_TOKEN that all nodes must share." } : answer;
  }
}
