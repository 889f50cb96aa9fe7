// Small helpers to make elements. Text is always text: nothing here parses HTML.

export const $ = (id) => document.getElementById(id);

export function element(tag, attributes = {}, ...children) {
  return fill(document.createElement(tag), attributes, children);
}

export function shape(tag, attributes = {}, ...children) {
  return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

function fill(node, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) node.setAttribute(key, value);
  node.append(...children.filter((child) => child !== null && child !== undefined));
  return node;
}

export function icon(name, extra = "") {
  return shape("svg", { class: extra, "aria-hidden": "true" }, shape("use", { href: "#" + name }));
}

// hue gives each name a colour of its own, more or less.
export function hue(name) {
  let h = 2166136261;
  for (const c of name) h = Math.imul(h ^ c.codePointAt(0), 16777619);
  h ^= h >>> 15;
  return (h >>> 0) % 360;
}

export function avatar(name) {
  const letters = name.split(/[\s._-]+/).filter(Boolean).slice(0, 2).map((word) => [...word][0]).join("") || "?";
  const dot = element("span", { class: "avatar", "aria-hidden": "true" }, letters.toUpperCase());
  dot.style.setProperty("--hue", hue(name));
  return dot;
}

export const time = (date) => date.toLocaleTimeString([], { hour: "2-digit", minute: "2-digit" });

const host = (address) => address.slice(0, address.lastIndexOf(":"));
const port = (address) => address.slice(address.lastIndexOf(":"));

// shortHost returns the end of an IP address, or the first label of a host name.
function shortHost(address) {
  const name = host(address);
  if (name.startsWith("[")) return "…" + name.slice(name.lastIndexOf(":"), -1);
  return /^[\d.]+$/.test(name) ? "." + name.split(".").slice(-2).join(".") : name.split(".")[0];
}

// labels maps the members' addresses to short, distinct names.
export function labels(members) {
  const addresses = [...new Set(members.map((m) => m.address))];
  const count = (form) => new Set(addresses.map(form)).size;
  const forms = count(host) === 1 ? [port] : [shortHost, (a) => shortHost(a) + port(a), host, (a) => a];
  const form = forms.find((f) => count(f) === addresses.length);
  return new Map(addresses.map((a) => [a, form(a)]));
}
