// A card for each member: its state, what it runs, and what an operator can do with it.
import { $, bytes, crown, duration, element, short, sparkline } from "./dom.js";
import { entitiesLabel } from "./names.js";
import { state } from "./picture.js";

const most = 200; // cards; more members are in pandoctl status
const mostKinds = 5; // on a card
const noLimit = 2 ** 60; // bytes free of a store that has no limit of its own

export class Members {
  constructor(command) {
    this.command = command;
    this.cards = new Map(); // by address; kept, so that a button keeps the focus
    this.history = new Map(); // by address
  }

  setHistory(nodes) {
    this.history = new Map(nodes.map((n) => [n.node, n]));
    for (const [address, card] of this.cards) card.querySelector(".load").replaceChildren(...loadOf(this.history.get(address)));
  }

  draw({ cluster, nodes, shards, problems }, work, rates) {
    const reports = new Map(nodes.map((n) => [n.address, n]));
    const members = cluster.members.slice(0, most);
    const outage = problems.some((p) => ["store_shards_without_primary", "ring_quorum_lost"].includes(p.code));
    for (const [address, card] of this.cards) {
      if (members.some((m) => m.address === address)) continue;
      card.remove();
      this.cards.delete(address);
    }
    members.forEach((m, i) => {
      let card = this.cards.get(m.address);
      if (!card) this.cards.set(m.address, card = this.card(m.address));
      if ($("members").children[i] !== card) $("members").insertBefore(card, $("members").children[i] ?? null);
      const bad = !m.reachable || m.status === "down";
      card.dataset.status = state(m);
      const [health, severity] = healthOf(reports.get(m.address), problems.filter((p) => p.member === m.address));
      const stranded = !severity && outage && (m.meta?.durable || m.meta?.ring || reports.get(m.address).database);
      card.classList.toggle("bad", bad || severity === "bad");
      const [top, tags, figures, , buttons] = card.children;
      top.replaceChildren(element("code", { title: `UID ${m.uid}` }, m.address), m.leader ? crown() : "",
        element("span", { class: "badge " + (bad ? "bad" : m.status === "up" ? "" : "busy") }, state(m)),
        bad ? "" : element("span", { class: "badge " + (stranded ? "bad" : severity) }, stranded ? "data unavailable" : health));
      tags.replaceChildren(...tagsOf(m, cluster).map((tag) => element("span", {}, tag)));
      figures.replaceChildren(...figuresOf(m.address, reports.get(m.address), shards, work, rates)
        .flatMap(([name, value]) => [element("dt", {}, name), element("dd", {}, value)]));
      const [leave, drain, remove, logLevel] = buttons.children;
      leave.hidden = !m.reachable;
      drain.hidden = !m.reachable || !(m.meta?.durable || m.meta?.ring);
      remove.hidden = m.reachable && m.status === "up" && !severity; // a healthy member leaves instead
      logLevel.hidden = !reports.get(m.address)?.log_level;
    });
    $("members-title").textContent = cluster.members.length > most ? `Members: the first ${most} of ${cluster.members.length}` : "Members";
  }

  card(address) {
    const button = (text, about, run) => {
      const b = element("button", { type: "button", "aria-label": `${text} ${address}`, title: about }, text + "…");
      b.addEventListener("click", run);
      return b;
    };
    return element("li", { class: "member", "data-testid": "member", "data-address": address },
      element("div", { class: "name" }), element("div", { class: "tags" }), element("dl", {}),
      element("div", { class: "load" }, ...loadOf(this.history.get(address))),
      element("div", { class: "buttons" },
        button("Leave", "Hand off its entities, leave the cluster and stop", () => this.command.open("leave", { at: address })),
        button("Drain", "Copy its replicas to other nodes, then leave", () => this.command.open("drain", { at: address })),
        button("Remove", "Forcibly remove it from the cluster", () => this.command.open("down", { member: address })),
        button("Log level", "Change the log level until the node restarts", () => this.command.open("loglevel", { at: address }))));
  }
}

function healthOf(report, problems) {
  if (!report || report.no_admin) return ["health unknown", "busy"];
  if (problems.some((p) => p.urgent)) return ["unhealthy", "bad"];
  if (!report.healthy) return ["not ready", "busy"];
  return problems.length ? ["degraded", "busy"] : ["healthy", ""];
}

// loadOf charts a node's samples of the last ten minutes.
function loadOf(history) {
  if (!history?.samples.length) return [];
  const chart = (name, key, format, least) => {
    const values = history.samples.map((s) => s[key]), peak = Math.max(...values), label = `${name}: peak ${format(peak)} in the last ten minutes`;
    return element("div", { class: "rate", title: label }, element("small", {}, name), element("b", {}, format(values.at(-1))),
      sparkline(values, Math.max(least, peak), label));
  };
  return [chart("CPU", "cpu_cores", (n) => `${Math.round(100 * n / history.cores)}%`, history.cores / 4),
    chart("Memory", "memory_bytes", bytes, 0), chart("Calls", "calls_per_second", (n) => short(n) + "/s", 1)];
}

function tagsOf(m, cluster) {
  return [
    m.address === cluster.node && "serves this page",
    m.leader && "leads",
    m.age_rank === 1 && "oldest",
    m.started && `up ${duration(Math.max(1, (Date.now() - new Date(m.started)) / 1000))}`,
    m.version && `version ${m.version}`,
    m.zone && `zone ${m.zone}`,
    m.roles?.join(", "),
  ].filter(Boolean);
}

function figuresOf(address, report, shards, work, rates) {
  const rows = [];
  const slots = work.slots.get(address);
  if (slots) rows.push(["Slots", short(slots)]);
  const durable = shards.shards ?? [];
  const copies = durable.filter((s) => s.replicas.includes(address)).length;
  const primaries = durable.filter((s) => s.primary === address).length;
  if (copies || primaries) rows.push(["Shards", `primary of ${primaries}` + (copies ? `, replica of ${copies}` : "")]);
  if (!report?.kinds) return rows; // it has told nothing of itself
  const entities = report.kinds.reduce((sum, k) => sum + k.entities, 0);
  const orphans = durable.some((s) => !s.primary && s.replicas.includes(address)); // nobody counts their entities
  if (report.kinds.length) rows.push([entitiesLabel([report]), orphans ? "count unavailable" : entities.toLocaleString("en")]);
  if (report.kinds.length > 1) rows.push(...report.kinds.filter((k) => !k.durable).slice(0, mostKinds).map((k) => ["· " + k.kind, k.entities.toLocaleString("en")]));
  const db = report.database;
  if (db) rows.push(["Database", `${db.system}, ${db.available ? "available" : "unavailable"}`], ["Cache", bytes(db.cached_bytes)]);
  for (const m of report.moves ?? []) rows.push(["Moves", `${short(m.slots_left)} of ${short(m.slots)} slots left`]);
  const rate = rates.of(address);
  if (rate) rows.push(["Messages", `${short(rate.sent)}/s out, ${short(rate.received)}/s in`]);
  const store = report.store;
  if (store) {
    rows.push(["Store", `${bytes(store.used_bytes)} used` + (store.free_bytes < noLimit ? `, ${bytes(store.free_bytes)} free` : "")]);
    if (store.lag >= 100) rows.push(["Replicas", `${short(store.lag)} changes behind`]); // some are always under way
  }
  return rows;
}
