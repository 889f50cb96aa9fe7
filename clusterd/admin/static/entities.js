// The views Entities and Activity, which share their queries. They poll only while one of them is shown.
import { $, hint, replace } from "./dom.js";
import { Poller, query } from "./api.js";
import { drawActivity } from "./activity.js";
import { Entity } from "./entity.js";
import { Failures } from "./failures.js";
import { Listing } from "./listing.js";
import { gaps, isBuiltIn, isTyped, kindName } from "./names.js";
import { route } from "./route.js";
import { loadParked, loadProjections, loadTypes } from "./stored.js";

export class Entities {
  constructor(command, pause) {
    const shown = () => !$("activity-view").hidden || !$("entities-view").hidden;
    const listsShown = () => shown() && ($("entities-view").hidden || !$("browse").hidden);
    const poller = (factor, wanted, poll) => new Poller(() => factor * pause(), () => wanted() && poll());
    [this.failures, this.listing, this.entity] = [new Failures(), new Listing(), new Entity(command)];
    this.pollers = [
      poller(1, shown, () => this.loadActivity()), // an entity's page also shows its warning
      poller(5, listsShown, () => loadParked(command)),
      poller(5, listsShown, () => loadProjections(command)),
    ];
    $("list-types").addEventListener("click", loadTypes);
    $("built-in").addEventListener("change", () => this.refresh());
  }

  // hasTyped is false for a program of actors, although its development node has the built-in kinds.
  get hasTyped() {
    const own = this.listing.hosted.filter((k) => !isBuiltIn(k));
    return (own.length ? own : this.listing.hosted).some(isTyped);
  }

  setNodes(nodes, countable) {
    Object.assign(this.listing, { nodes, countable }).drawCount();
    const kinds = [...new Set(nodes.flatMap((n) => n.kinds ?? []).map((k) => k.kind))].sort((a, b) => kindName(a).localeCompare(kindName(b)));
    if (String(kinds) === String(this.listing.hosted)) return;
    this.listing.hosted = kinds;
    this.listing.inMemory = new Set(nodes.flatMap((n) => n.kinds ?? []).filter((k) => !k.durable).map((k) => k.kind));
    this.open();
  }

  refresh() {
    for (const poller of this.pollers) poller.now();
  }

  // open shows the entity or the listing that the URL names.
  open() {
    const { kind, id } = route(), single = Boolean(kind && id);
    [$("browse").hidden, $("entity-page").hidden] = [single, !single];
    this.refresh();
    if ($("entities-view").hidden) return;
    if (single) this.entity.open({ kind: this.listing.storedName(kind), id });
    else this.listing.open();
  }

  async loadActivity() {
    const a = await query("entities");
    replace($("activity-gaps"), a.error ? hint(a.error + " These figures are out of date.", "warning") : gaps(a),
      a.ids_hidden && !$("activity-view").hidden && hint("Enter the admin token to see the busiest and slowest entities.", "note"));
    if (a.error) return;
    this.failures.draw(a);
    drawActivity(a);
  }
}
