// Rates, which are the differences of what the nodes have counted, and their last minutes.
import { $, bytes, element, shape, short } from "./dom.js";
import { entitiesLabel } from "./names.js";

const [least, kept] = [15, 60]; // points for which a curve has room

const sum = (nodes, f) => nodes.reduce((all, n) => all + (f(n) ?? 0), 0);
const lost = (n) => Object.values(n.dead_letters ?? {}).reduce((a, b) => a + b, 0);
const perSecond = (n) => short(n) + "/s";

const curves = [
  { name: "Messages between nodes", show: perSecond, of: (now, rate) => rate((n) => n.traffic?.sent) },
  { name: "Bytes between nodes", show: (n) => bytes(n) + "/s", of: (now, rate) => rate((n) => n.traffic?.sent_bytes) },
  { name: "Slowest acknowledgement", show: (n) => `${(1000 * n).toFixed(1)} ms`, of: (now) => Math.max(0, ...now.map((n) => n.traffic?.ack_latency_seconds ?? 0)) },
  { name: "Entities", label: entitiesLabel, needsAll: true, show: short, of: (now) => sum(now, (n) => sum(n.kinds ?? [], (k) => k.entities)) },
  { name: "Waiting messages", show: short, of: (now) => sum(now, (n) => n.waiting_messages + (n.queued_messages ?? 0)) },
  { name: "Dead letters", show: perSecond, of: (now, rate) => rate(lost), alarm: true },
];

export class Rates {
  constructor() {
    this.before = new Map(); // a node's address and its last report
    this.members = new Map();
    this.points = curves.map(() => []);
    this.tiles = curves.map((c) => {
      const [name, value, line] = [element("dt", {}, c.name), element("dd", {}), shape("path")];
      const chart = shape("svg", { preserveAspectRatio: "none", "aria-hidden": "true" }, line);
      $("rates").append(element("div", { class: "rate" }, name, value, chart));
      return { name, value, line, chart };
    });
  }

  // add takes what the nodes report at a time in ms.
  add(nodes, at, countable) {
    const seconds = (at - this.at) / 1000;
    const told = nodes.filter((n) => n.kinds); // the others did not answer
    const gain = (n, f) => {
      const old = this.before.get(n.address);
      return old ? Math.max(0, (f(n) ?? 0) - (f(old) ?? 0)) / seconds : 0; // less than before: it has started again
    };
    const first = this.at === undefined;
    curves.forEach((c, i) => {
      const value = first ? c.of(told, () => 0) : c.of(told, (f) => sum(told, (n) => gain(n, f)));
      const unknown = c.needsAll && !countable;
      if (!unknown) this.points[i] = [...this.points[i], value].slice(-kept);
      if (c.label) this.tiles[i].name.textContent = c.label(told);
      this.tiles[i].value.textContent = unknown ? "unknown" : c.show(value);
      this.tiles[i].value.classList.toggle("bad", Boolean(c.alarm && value > 0));
      this.tiles[i].line.setAttribute("d", curve(this.points[i]));
      this.tiles[i].chart.setAttribute("viewBox", `0 0 ${Math.max(least, this.points[i].length) - 1} 20`);
    });
    this.members = new Map(first ? [] : told.filter((n) => this.before.has(n.address)).map((n) =>
      [n.address, { sent: gain(n, (r) => r.traffic?.sent), received: gain(n, (r) => r.traffic?.received) }]));
    this.before = new Map(told.map((n) => [n.address, n]));
    this.at = at;
  }

  of(address) { return this.members.get(address); }
}

function curve(points) {
  const top = Math.max(...points) || 1;
  return points.map((p, i) => `${i ? "L" : "M"}${i} ${(19 - (17 * p) / top).toFixed(1)}`).join("");
}
