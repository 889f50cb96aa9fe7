// How the page shows states, items and events. A value has the fields text and omitted_bytes.
import { bytes, element } from "./dom.js";

const maxLength = 64 << 10; // characters of a record's value
const maxPreview = 300;

const omitted = (v) => (v.omitted_bytes ? `… (${bytes(v.omitted_bytes)} more)` : "");

export const valueText = (v) => v.text + omitted(v);

// recordValue returns the value of a record of GET /dump.
export function recordValue(record) {
  const text = record.json ?? (record.bytes ? "base64 " + record.bytes : "");
  return { text: text.slice(0, maxLength), omitted_bytes: new Blob([text.slice(maxLength)]).size };
}

export const block = (v) => element("pre", { class: "json", tabindex: 0 }, ...highlight(indent(v.text)), omitted(v));

// line shows the start of a value, and all of it after a click.
export function line(v) {
  if (!v.text) return null;
  const details = element("details", { class: "value" }, element("summary", { class: "json" }, ...highlight(v.text.slice(0, maxPreview))));
  details.addEventListener("toggle", () => details.append(block(v)), { once: true });
  return details;
}

// highlight splits JSON into text and elements for the names of its fields.
function highlight(json) {
  const parts = json.split(/("(?:[^"\\]|\\.)*"?:?)/);
  return parts.map((part, i) => (i % 2 && part.endsWith('":') ? element("span", {}, part) : part));
}

// indent formats JSON without parsing it, which would round large numbers.
function indent(json) {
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
