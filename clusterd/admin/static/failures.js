// The panels of failing work and stuck handlers. Each is hidden while it is empty.
import { $, count, duration, element, hint, replace } from "./dom.js";
import { query, session } from "./api.js";
import { entityLink, gaps, kindName } from "./names.js";

const keyOf = (h) => JSON.stringify([h.node, h.kind, h.id, h.method]);

const shownOf = (shown, total) => (shown > 0 && total > shown ? `${shown} of ` : "") + total.toLocaleString("en");

export class Failures {
  constructor() {
    this.stacks = new Map();
    $("show-stacks").addEventListener("click", () => (session.token ? this.loadStacks() : $("unlock-token").reportValidity()));
  }

  draw(activity) {
    this.latest = activity;
    drawWork(activity);
    this.drawStuck();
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
    $("stuck-count").textContent = shownOf(stuck.length, total);
    replace($("stuck"), stuck.length === 0 && hint("Enter the admin token to see the entities."), this.stackGaps, ...stuck.map((h) => handler({ ...h, stack: this.stacks.get(keyOf(h)) })));
  }
}

export function handler(h) {
  const facts = [h.seconds >= 1 ? `running for ${duration(h.seconds)}` : "running", h.method && `in ${h.method}`,
    h.abandoned ? "abandoned" : `${count(h.queued, "message")} waiting`, h.shard !== undefined && `blocks shard ${h.shard}`, `on ${h.node}`];
  return element("div", { class: "handler" }, entityLink(h), element("span", {}, facts.filter(Boolean).join(" · ")),
    h.stack ? element("pre", { tabindex: 0 }, h.stack) : null);
}

function drawWork({ overdue, failing }) {
  const total = overdue.count + failing.count;
  const rows = [...(overdue.oldest ?? []).map((w) => work(w, true)), ...(failing.oldest ?? []).map((w) => work(w, false))];
  $("failing-panel").hidden = total === 0;
  $("failing-count").textContent = shownOf(rows.length, total);
  replace($("failing"), rows.length === 0 ? hint("Enter the admin token to see the entities and reasons.") : element("div", { class: "scroll" }, ...rows));
}

function work(w, overdue) {
  const facts = [`${w.class} ${w.label ?? ""}`, w.method !== w.label && w.method, `due ${duration(Math.ceil(w.seconds))} ago`, `on ${w.node}`];
  return element("div", { class: "handler" }, w.kind && w.id ? entityLink(w) : element("b", {}, kindName(w.kind) + w.id),
    overdue && element("b", { class: "badge bad" }, "overdue"), element("span", {}, facts.filter(Boolean).join(" · ")), reason(w.reason));
}

export const reason = (text) => element("div", { class: "reason" }, text);
