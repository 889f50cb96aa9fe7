// The cluster drawn: members on a ring, each with its share of the work around it, the
// leader's crown, and arrows where slots and shards go.
import { $, count, crown, labels, shape } from "./dom.js";

const middle = { x: 200, y: 168 };
const shown = 6000; // ms for which an arrow stays after slots have moved

export class Picture {
  constructor() {
    const svg = $("diagram");
    [this.edges, this.moves, this.nodes] = [0, 0, 0].map(() => svg.appendChild(shape("g")));
    this.drawn = new Map(); // by address
    this.recent = []; // arrows of slots that have moved
  }

  draw({ cluster, shards, nodes, problems }, work) {
    $("diagram").parentElement.hidden = cluster.members.length < 2;
    this.place(cluster.members);
    this.idle = new Set(nodes.filter((n) => !n.healthy).map((n) => n.address));
    this.unhealthy = new Set(problems.filter((p) => p.urgent).map((p) => p.member));
    const names = labels(cluster.members.map((m) => m.address));
    for (const [address, node] of this.drawn) {
      if (this.places.has(address)) continue;
      this.drawn.delete(address);
      node.classList.add("gone");
      setTimeout(() => node.remove(), 600);
    }
    for (const m of cluster.members) this.node(m, names.get(m.address), work);
    this.drawEdges(cluster.members);
    const now = Date.now();
    this.recent = this.recent.filter((a) => now - a.at < shown).concat(handedOver(this.before, work.slots, now));
    this.before = work.slots;
    this.drawMoves([...underWay(shards.shards ?? []), ...this.recent]);
    $("diagram-text").textContent = describe(cluster, work);
  }

  // place puts the members on a ring, by address.
  place(members) {
    const n = members.length;
    const ring = 112;
    this.size = Math.max(6, Math.min(31, (Math.PI * ring) / n - 9));
    const angle = (i) => -Math.PI / 2 + (2 * Math.PI * i) / n;
    const lowest = Math.max(...members.map((_, i) => Math.sin(angle(i))), 0);
    const centre = { x: middle.x, y: middle.y + (ring * (1 - lowest)) / 2 }; // a triangle is not as tall as its circle
    const before = [...(this.places?.keys() ?? [])].join();
    this.places = new Map(members.map((m, i) =>
      [m.address, { x: centre.x + ring * Math.cos(angle(i)), y: centre.y + ring * Math.sin(angle(i)) }]));
    if (before !== [...this.places.keys()].join()) { // lines come back once the members are in their new places
      $("diagram").classList.add("shifting");
      setTimeout(() => $("diagram").classList.remove("shifting"), 700);
    }
  }

  node(m, name, work) {
    let node = this.drawn.get(m.address);
    if (!node) {
      node = this.nodes.appendChild(shape("g", { class: "node" },
        shape("circle", { class: "track" }), shape("circle", { class: "share", pathLength: 100, transform: "rotate(-90)" }),
        shape("circle", { class: "disc" }), crown({ "aria-hidden": true, width: 24, height: 24, x: -12 }), shape("text"), shape("title")));
      this.drawn.set(m.address, node);
    }
    const at = this.places.get(m.address);
    node.style.transform = `translate(${at.x}px, ${at.y}px)`;
    const [track, share, disc, leads, text, title] = node.children;
    for (const circle of [track, share]) circle.setAttribute("r", this.size + 4);
    disc.setAttribute("r", this.size);
    leads.setAttribute("y", -this.size - 34);
    const part = (100 * (work.homes.get(m.address) ?? 0)) / Math.max(work.total, 1);
    share.setAttribute("stroke-dasharray", `${part} 100`);
    share.style.opacity = part ? 1 : 0; // else its round end would be a dot
    text.textContent = this.size > 15 ? fit(name) : "";
    title.textContent = `${m.address}: ${state(m)}`;
    const bad = !m.reachable || m.status === "down";
    node.classList.toggle("leader", m.leader);
    node.classList.toggle("bad", bad);
    node.classList.toggle("unhealthy", this.unhealthy.has(m.address));
    node.classList.toggle("busy", !bad && (m.status !== "up" || this.idle.has(m.address)));
  }

  drawEdges(members) {
    const lines = members.length > 8 ? [] : members.flatMap((a, i) => members.slice(i + 1).map((b) => {
      const [from, to] = [this.places.get(a.address), this.places.get(b.address)];
      return shape("line", { class: a.reachable && b.reachable ? "edge" : "edge cut", x1: from.x, y1: from.y, x2: to.x, y2: to.y });
    }));
    this.edges.replaceChildren(...lines);
  }

  drawMoves(moves) {
    const sums = new Map();
    for (const m of moves) {
      const key = JSON.stringify([m.from, m.to, m.what]);
      sums.set(key, { ...m, n: (sums.get(key)?.n ?? 0) + m.n });
    }
    const drawn = [...sums.values()].flatMap((m) => {
      const [a, b] = [this.places.get(m.from), this.places.get(m.to)];
      if (!a || !b) return [];
      const length = Math.hypot(b.x - a.x, b.y - a.y);
      const [dx, dy] = [(b.x - a.x) / length, (b.y - a.y) / length];
      const gap = this.size + 10;
      const bend = { x: (a.x + b.x) / 2 + dy * 26, y: (a.y + b.y) / 2 - dx * 26 };
      const [from, to] = [{ x: a.x + dx * gap, y: a.y + dy * gap }, { x: b.x - dx * gap, y: b.y - dy * gap }];
      const path = `M${from.x} ${from.y}Q${bend.x} ${bend.y} ${to.x} ${to.y}`;
      const near = (axis) => (4 * from[axis] + 4 * bend[axis] + to[axis]) / 9; // a third of the way: arrows cross in the middle
      return [[shape("path", { class: "move", d: path, "marker-end": "url(#tip)" }),
        shape("text", { class: "moved", x: near("x"), y: near("y") }, m.n, shape("title", {}, count(m.n, m.what)))]];
    });
    this.moves.replaceChildren(...drawn.map(([path]) => path), ...drawn.map(([, text]) => text)); // no arrow hides a number
  }
}

// underWay are the durable shards that are about to get another primary.
const underWay = (shards) => shards.filter((s) => s.moving_to && s.primary && s.moving_to !== s.primary)
  .map((s) => ({ from: s.primary, to: s.moving_to, what: "shard", n: 1 }));

// handedOver finds who gave slots to whom from how many each has now and had before.
function handedOver(before, now, at) {
  if (!before) return [];
  const change = [...new Set([...before.keys(), ...now.keys()])].map((a) => [a, (now.get(a) ?? 0) - (before.get(a) ?? 0)]);
  const [gave, got] = [change.filter(([, n]) => n < 0).map(([a, n]) => [a, -n]), change.filter(([, n]) => n > 0)];
  const arrows = [];
  while (gave.length && got.length) {
    const n = Math.min(gave[0][1], got[0][1]);
    arrows.push({ from: gave[0][0], to: got[0][0], what: "slot", n, at });
    for (const side of [gave, got]) if ((side[0][1] -= n) === 0) side.shift();
  }
  return arrows;
}

export const state = (m) => (m.reachable ? m.status : "unreachable");

const fit = (name) => ([...name].length > 8 ? [...name].slice(0, 7).join("") + "…" : name);

function describe(cluster, work) {
  const members = cluster.members.map((m) => `${m.address} is ${state(m)} and runs ${Math.round((100 * (work.homes.get(m.address) ?? 0)) / Math.max(work.total, 1))} % of the work`);
  return `${members.join(", ")}. ${cluster.leader || "Nobody"} leads.`;
}
