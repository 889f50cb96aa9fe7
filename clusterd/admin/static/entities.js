// The entity view. It polls only while it is shown.
import { $, hint, replace } from "./dom.js";
import { Poller, query, session } from "./api.js";
import { Activity } from "./activity.js";
import { Lookup } from "./lookup.js";
import { loadParked, loadProjections, loadTypes } from "./stored.js";

export class Entities {
  constructor(command, pause) {
    const activity = new Activity();
    const poller = (factor, poll) => new Poller(() => factor * pause(), () => $("entities-view").hidden || poll());
    this.lookup = new Lookup();
    this.pollers = [poller(1, () => activity.refresh()), poller(5, () => loadParked(command)), poller(5, () => loadProjections(command))];
    $("list-types").addEventListener("click", loadTypes);
    $("unlock").addEventListener("submit", (event) => { event.preventDefault(); this.unlock(); });
    $("lock").addEventListener("click", () => location.reload());
  }

  setNodes(nodes) {
    this.lookup.setKinds([...new Set(nodes.flatMap((n) => n.kinds ?? []).map((k) => k.kind))].sort());
  }

  refresh() {
    for (const poller of this.pollers) poller.now();
  }

  open() {
    this.refresh();
    this.lookup.refresh();
  }

  async unlock() {
    session.token = $("unlock-token").value.trim();
    $("unlock-token").value = "";
    const { error } = await query("parked", { scope: "node" });
    replace($("unlock-error"), error && hint(`The token was not accepted: ${error}`, "warning"));
    [$("unlock").hidden, $("lock").hidden] = [!error, Boolean(error)];
    if (error) session.token = "";
    else this.open();
  }
}
