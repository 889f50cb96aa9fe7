// How the entity views show kinds, entities and users' data.
import { bytes, count, element, hint } from "./dom.js";

export const kindName = (kind) => kind.replace(/^typed:/, "");

export const entityHash = ({ kind, id }) => "#entities?" + new URLSearchParams({ kind, id });

export const entityLink = (e) =>
  element("a", { class: "entity", href: entityHash(e), title: `${e.kind}/${e.id}${e.node ? " on " + e.node : ""}` },
    element("span", {}, kindName(e.kind) + "/"), element("bdi", {}, e.id));

export const valueText = (v) => v.text + (v.omitted_bytes ? `… (${bytes(v.omitted_bytes)} more)` : "");

// indent formats JSON without parsing it, which would round large numbers.
export function indent(json) {
  let depth = 0;
  const newline = () => "\n" + "  ".repeat(Math.min(Math.max(depth, 0), 16));
  return json.replace(/"(?:[^"\\]|\\.)*"?|\{\}|\[\]|[{}[\],:]\s*/g, (match) => {
    const token = match.trim();
    switch (token) {
      case "{": case "[": depth++; return token + newline();
      case "}": case "]": depth--; return newline() + token;
      case ",": return token + newline();
      case ":": return ": ";
    }
    return match;
  });
}

// gaps warns of the nodes and shards that a response does not cover.
export function gaps({ missing = [], coverage }) {
  const texts = missing.slice(0, 3).map((m) => `${m.node} is not included: ${m.error}.`);
  if (missing.length > 3) texts.push(`${count(missing.length - 3, "more node is", "more nodes are")} not included.`);
  if (coverage?.read < coverage?.shards) texts.push(`${count(coverage.shards - coverage.read, "shard")} could not be read.`);
  return texts.length > 0 && hint(texts.join(" "), "warning");
}
