// The live part of the entity view: stuck handlers, overdue work, rankings, and calls by method.
import { $, count, duration, element, hint, replace, short, table } from "./dom.js";
import { query, session } from "./api.js";
import { entityLink, gaps, kindName } from "./names.js";
import { drawOverdue } from "./overdue.js";

const shown = 8; // rows of each ranking

const keyOf = (h) => JSON.stringify([h.node, h.kind, h.id, h.method]);

export class Activity {
  constructor() {
    this.stacks = new Map();
    $("show-stacks").addEventListener("click", () => (session.token ? this.loadStacks() : $("unlock-token").reportValidity()));
  }

  async refresh() {
    const a = await query("entities");
    replace($("activity-gaps"), a.error ? hint(a.error + " These figures are out of date.", "warning") : gaps(a));
    if (a.error) return;
    this.latest = a;
    this.drawStuck();
    drawOverdue(a.overdue);
    ranking("busiest", a.busiest, (e) => e.calls_per_second, (n) => rate(n) + "/s", (e) => `${duration(e.mean_seconds)} per call`, "No recent calls.");
    ranking("slowest", a.slowest, (e) => e.seconds, duration, (e) => e.method.split(".").pop(), "No recent calls.");
    ranking("queues", a.queues, (e) => e.messages, (n) => n.toLocaleString("en"),
      (e) => (e.shard === undefined ? "" : `all of shard ${e.shard}`), "No messages are waiting.");
    replace($("methods"), table(["Kind", "Method or message", "#Calls/s", "#Rejected", "#Failed", "#Mean", "#p99", "#Max"],
      a.methods.map((m) => [kindName(m.kind), element("code", {}, m.method), rate(m.calls_per_second), errors(m.rejected, "busy"), errors(m.failed, "bad"),
        duration(m.mean_seconds), duration(m.p99_seconds), duration(m.max_seconds)]), "No recent calls."));
  }

  // loadStacks runs only on request, because a stack dump briefly pauses a node.
  async loadStacks() {
    const s = await query("stacks");
    this.stacks = new Map(s.stuck?.map((h) => [keyOf(h), h.stack]));
    this.stackGaps = s.error ? hint(s.error, "warning") : gaps(s);
    this.drawStuck();
  }

  drawStuck() {
    const { stuck, stuck_count: total } = this.latest, keys = stuck.map(keyOf);
    this.stacks = new Map([...this.stacks].filter(([key]) => keys.includes(key)));
    $("stuck-panel").hidden = total === 0;
    $("stuck-count").textContent = total > stuck.length ? `${stuck.length} of ${total}` : total;
    replace($("stuck"), this.stackGaps, ...stuck.map((h) => handler({ ...h, stack: this.stacks.get(keyOf(h)) })));
  }
}

export function handler(h) {
  const facts = [h.seconds >= 1 ? `running for ${duration(h.seconds)}` : "running", h.method && `in ${h.method}`,
    h.abandoned ? "abandoned" : `${count(h.queued, "message")} waiting`, h.shard !== undefined && `blocks shard ${h.shard}`, `on ${h.node}`];
  return element("div", { class: "handler" }, entityLink(h), element("span", {}, facts.filter(Boolean).join(" · ")),
    h.stack ? element("pre", { tabindex: 0 }, h.stack) : null);
}

const rate = (n) => (n > 0 && n < 0.1 ? "<0.1" : short(n));

const errors = (n, kind) => element("span", { class: n ? "badge " + kind : "none" }, short(n));

function ranking(id, rows, value, format, detail, empty) {
  replace($(id), rows.length === 0 ? hint(empty) : element("ol", {}, ...rows.slice(0, shown).map((e) => {
    const bar = element("i", {});
    bar.style.width = `${(100 * value(e)) / value(rows[0])}%`;
    return element("li", {}, entityLink(e), element("small", {}, detail(e)), element("b", {}, format(value(e))), bar);
  })));
}
