// Small helpers to make elements. Text is always text: nothing here parses HTML.

export const $ = (id) => document.getElementById(id);

export const element = (tag, attributes, ...children) => fill(document.createElement(tag), attributes, children);

export const shape = (tag, attributes, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

function fill(node, attributes = {}, children) {
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children.filter((child) => child !== null && child !== undefined && child !== false));
  return node;
}

export const crown = (attributes = {}) =>
  shape("svg", { class: "crown", role: "img", "aria-label": "leads", ...attributes }, shape("use", { href: "#i-crown" }));

const units = ["", "k", "M", "G", "T"];

// short writes a number with three digits at most.
export function short(n) {
  let unit = 0;
  while (n >= 999.5 && unit < units.length - 1) [n, unit] = [n / 1000, unit + 1];
  return (n >= 9.95 || Number.isInteger(n) ? Math.round(n) : n.toFixed(1)) + (unit ? " " + units[unit] : "");
}

export const bytes = (n) => `${short(n)}${n >= 999.5 ? "" : " "}B`;

export const count = (n, one, many = one + "s") => `${n.toLocaleString("en")} ${n === 1 ? one : many}`;

// labels gives each address the shortest name that tells it from the others.
export function labels(addresses) {
  const parts = addresses.map((a) => [a.slice(0, a.lastIndexOf(":")), a.slice(a.lastIndexOf(":"))]);
  const sameHost = new Set(parts.map(([host]) => host)).size === 1;
  const hosts = parts.map(([host]) => (/^[\d.]+$/.test(host) ? "." + host.split(".").slice(-2).join(".") : host.split(".")[0]));
  const unique = new Set(hosts).size === hosts.length;
  const names = addresses.map((a, i) => (sameHost ? parts[i][1] : unique ? hosts[i] : hosts[i] + parts[i][1]));
  const distinct = new Set(names).size === names.length;
  return new Map(addresses.map((a, i) => [a, distinct ? names[i] : a]));
}

export function duration(seconds) {
  for (const [unit, size] of [["d", 86400], ["h", 3600], ["min", 60], ["s", 1], ["ms", 1e-3]]) {
    if (seconds >= size * 0.9995) return `${short(seconds / size)} ${unit}`;
  }
  return `${short(seconds * 1e6)} µs`;
}

// moment formats a timestamp in local time, with its date unless that is today.
export function moment(timestamp) {
  const at = new Date(timestamp);
  return element("time", { datetime: timestamp }, at.toDateString() === new Date().toDateString() ? at.toLocaleTimeString() : at.toLocaleString());
}

export function button(text, label, run) {
  const b = element("button", { type: "button", "aria-label": label }, text);
  b.addEventListener("click", run);
  return b;
}

export const hint = (text, kind = "") => element("p", { class: "hint " + kind }, text);

// table makes a table, or a hint if it has no rows. A heading that begins with # marks a column of numbers,
// and one with * the column that takes the remaining width.
export function table(headings, rows, empty) {
  if (!rows?.length) return hint(empty);
  const style = (i) => ({ class: { "#": "number", "*": "fill" }[headings[i][0]] ?? "" });
  return element("div", { class: "scroll" }, element("table", {},
    element("thead", {}, element("tr", {}, ...headings.map((h, i) => element("th", { scope: "col", ...style(i) }, h.replace(/^[#*]/, ""))))),
    element("tbody", {}, ...rows.map((row) => element("tr", {}, ...row.map((cell, i) => element("td", style(i), cell)))))));
}

// replace redraws a part of the page. It keeps the focus and scroll positions, and leaves selected text alone.
export function replace(parent, ...children) {
  const selection = getSelection();
  if (!selection.isCollapsed && parent.contains(selection.anchorNode)) return;
  const name = (e) => e.getAttribute("href") ?? e.getAttribute("aria-label");
  const focused = parent.contains(document.activeElement) && name(document.activeElement);
  const scrollers = () => [...parent.querySelectorAll(".scroll, pre")];
  const positions = scrollers().map((e) => [e.scrollLeft, e.scrollTop]);
  parent.replaceChildren(...children.filter(Boolean));
  scrollers().forEach((e, i) => positions[i] && e.scrollTo(...positions[i]));
  if (focused) [...parent.querySelectorAll("a, button")].find((e) => name(e) === focused)?.focus({ preventScroll: true });
}

// sparkline draws values from 0 to top.
export function sparkline(values, top, label) {
  const width = Math.max(values.length - 1, 1);
  const line = values.map((v, i) => `${i ? "L" : "M"}${i} ${(19 - (17 * v) / (top || 1)).toFixed(1)}`).join("");
  return shape("svg", { viewBox: `0 0 ${width} 20`, preserveAspectRatio: "none", role: "img", "aria-label": label },
    shape("path", { class: "area", d: `${line}V20H0z` }), shape("path", { d: line }));
}
