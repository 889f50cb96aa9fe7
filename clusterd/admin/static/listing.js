// The kinds, and the entities of the kind that the URL names. A listing asks every shard or host, so it is not polled.
import { $, element, hint, replace, table } from "./dom.js";
import { query, session } from "./api.js";
import { entityLink, gaps, isBuiltIn, isTyped, kindName } from "./names.js";
import { Pager } from "./pager.js";
import { entitiesHash, route } from "./route.js";
import { line } from "./values.js";

const pageSize = 20;
const typingPause = 300; // ms

export class Listing {
  constructor() {
    [this.hosted, this.stored, this.nodes] = [[], [], []];
    this.inMemory = new Set();
    $("search").addEventListener("submit", (event) => {
      event.preventDefault();
      if (this.listable) this.search();
      else location.hash = entitiesHash({ kind: this.kind, id: $("prefix").value });
    });
    $("prefix").addEventListener("input", () => {
      clearTimeout(this.timer);
      if (this.listable) this.timer = setTimeout(() => this.search(), typingPause);
    });
    addEventListener("hashchange", () => clearTimeout(this.timer));
    $("more-kinds").addEventListener("toggle", () => $("more-kinds").open && this.loadStoredKinds());
  }

  get listable() { return Boolean(session.token) && (isTyped(this.kind) || this.inMemory.has(this.kind)); }

  // storedName resolves a name in which the prefix of a typed kind may be omitted.
  storedName(name) { return isTyped(name) || this.hosted.includes(name) ? name : "typed:" + name; }

  open() {
    const { kind, prefix } = route(), own = this.hosted.filter((k) => !isBuiltIn(k));
    this.kind = kind ? this.storedName(kind) : own.find(isTyped) ?? own[0] ?? "";
    $("search").hidden = !this.kind;
    $("prefix").value = prefix;
    $("prefix").placeholder = $("prefix").ariaLabel = this.listable ? "ID or prefix" : "Exact ID";
    $("search-button").textContent = this.listable ? "Search" : "Look up";
    $("listing-title").textContent = kindName(this.kind) || "Entities";
    this.drawKinds();
    this.drawCount();
    $("ids").replaceChildren(this.listable ? this.list(this.kind, prefix) : hint(this.whyUnlisted(), "empty"));
  }

  search() {
    clearTimeout(this.timer);
    const kind = this.kind, prefix = $("prefix").value;
    history.replaceState(null, "", entitiesHash({ kind, prefix }));
    $("ids").replaceChildren(this.list(kind, prefix));
  }

  // list stays on its page if the search is the same, as it is when the user returns from an entity or reloads.
  list(kind, prefix) {
    if (this.pager?.values.kind === kind && this.pager.values.prefix === prefix) {
      this.pager.load();
    } else {
      const fallback = prefix && lookUp(kind, prefix);
      const values = { kind, prefix, limit: pageSize, [isTyped(kind) ? "states" : "running"]: true };
      const draw = (page) => (isTyped(kind) ? storedTable(kind, prefix, page) : runningTable(kind, prefix, page));
      const kept = history.state?.kind === kind && history.state.prefix === prefix;
      const moved = (cursors) => history.replaceState({ kind, prefix, cursors }, "");
      this.pager = new Pager({ path: "list", values, draw, fallback, moved, cursors: kept ? history.state.cursors : [] });
    }
    return this.pager.element;
  }

  whyUnlisted() {
    if (!this.kind) return "No member hosts entities.";
    if (isTyped(this.kind) || this.inMemory.has(this.kind)) return "Enter the admin token to list the IDs.";
    return "Durable entities cannot be listed here. Enter an exact ID, or find a busy entity under Activity.";
  }

  // loadStoredKinds runs only on request, because the nodes scan their data for it.
  async loadStoredKinds() {
    const response = await query("types");
    replace($("kinds-gaps"), response.error ? hint(response.error, "warning") : gaps(response));
    this.stored = [...new Set(response.types?.map((t) => t.kind))].filter(isTyped);
    this.drawKinds();
  }

  // drawCount sums the nodes' reports, which cover only their caches if the entities are in a database.
  drawCount() {
    const { nodes, countable } = this;
    const parts = nodes.flatMap((n) => n.kinds ?? []).filter((k) => k.kind === this.kind);
    const total = parts.reduce((sum, k) => sum + k.entities, 0).toLocaleString("en");
    const database = nodes.find((n) => n.database)?.database;
    const what = !parts[0]?.durable ? "running" : database ? `cached from ${database.system}` : "stored";
    const partial = what !== "stored" && !nodes.every((n) => n.kinds && n.healthy);
    $("kind-count").textContent = parts.length === 0 ? "" : what === "stored" && !countable ? "Count unavailable" : `${partial ? "at least " : ""}${total} ${what}`;
  }

  drawKinds() {
    const link = (kind) => element("a", { href: entitiesHash({ kind }), "aria-current": kind === this.kind },
      this.hosted.includes(kindName(kind)) ? kind : kindName(kind), !this.hosted.includes(kind) && element("small", {}, " retired"));
    const retired = this.stored.filter((k) => !this.hosted.includes(k));
    replace($("kinds"), ...this.hosted.filter((k) => !isBuiltIn(k)).map(link));
    replace($("other-kinds"), ...[...retired, ...this.hosted.filter(isBuiltIn)].map(link));
  }
}

const idLink = (kind, id) => element("a", { class: "key", href: entitiesHash({ kind, id }) }, element("bdi", {}, id));

function storedTable(kind, prefix, { ids, states = [] }) {
  if (!ids?.length) return hint(prefix ? `No ID starts with “${prefix}”.` : "No entity of this kind has stored anything.", "empty");
  const preview = (state) => state && (line(state) ?? element("small", {}, state.error ?? "no state"));
  return table(["ID", "*State"], ids.map((id, i) => [idLink(kind, id), preview(states[i])]));
}

function runningTable(kind, prefix, page) {
  const none = prefix ? `No running entity was found whose ID starts with “${prefix}”.` : "No running entity was found.";
  const rows = page.entities.map(({ id, node }) => [idLink(kind, id), element("code", {}, node)]);
  return element("div", {}, gaps(page), rows.length > 0 ? table(["ID", "*Node"], rows) : hint(none, "empty"), rows.length === 0 && prefix !== "" && lookUp(kind, prefix));
}

const lookUp = (kind, id) => element("p", { class: "hint" }, "Look up ", entityLink({ kind, id }));
