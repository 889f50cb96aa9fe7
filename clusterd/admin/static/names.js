// How the entity views show kinds, entities and incomplete responses.
import { count, element, hint } from "./dom.js";
import { entitiesHash } from "./route.js";

export const kindName = (kind) => kind.replace(/^typed:/, "");

export const isTyped = (kind) => kind.startsWith("typed:");

export const isBuiltIn = (kind) => kind.startsWith("typed:pando.");

// entitiesLabel says what the nodes' reports count. Those of a database's nodes omit what is not cached.
export const entitiesLabel = (nodes) => (nodes.some((n) => n.database) ? "Entities in memory" : "Entities");

// isCountable reports whether the nodes' reports cover all stored entities. Each counts only the shards whose
// primary it is.
export function isCountable({ nodes, shards: { shards = [] } }) {
  if (nodes.some((n) => n.database)) return true;
  const reporting = new Set(nodes.filter((n) => n.kinds && n.healthy).map((n) => n.address));
  if (shards.length === 0) return !nodes.some((n) => n.store);
  return shards.every((s) => reporting.has(s.primary));
}

export const entityLink = (e) =>
  element("a", { class: "entity", href: entitiesHash(e), title: `${e.kind}/${e.id}${e.node ? " on " + e.node : ""}` },
    element("span", {}, kindName(e.kind) + "/"), element("bdi", {}, e.id));

// gaps warns of the nodes and shards that a response does not cover.
export function gaps({ missing = [], coverage }) {
  const texts = missing.slice(0, 3).map((m) => `${m.node} is not included: ${m.error}.`);
  if (missing.length > 3) texts.push(`${count(missing.length - 3, "more node is", "more nodes are")} not included.`);
  if (coverage?.read < coverage?.shards) texts.push(`${count(coverage.shards - coverage.read, "shard")} could not be read.`);
  return texts.length > 0 && hint(texts.join(" "), "warning");
}
