// The panel of stored work that has failed or waited for too long.
import { $, count, duration, element, hint, replace } from "./dom.js";
import { entityLink, kindName } from "./names.js";

export function drawOverdue({ count: total = 0, oldest = [], earlier_nodes: earlier } = {}) {
  $("overdue-panel").hidden = total === 0;
  $("overdue-count").textContent = (oldest.length > 0 && total > oldest.length ? `${oldest.length} of ` : "") + total.toLocaleString("en");
  replace($("overdue"), earlier && hint(`Overdue work is not reported by ${count(earlier, "node")} of an earlier release.`, "warning"),
    oldest.length === 0 && hint("Enter the admin token to see the entities and reasons."), ...oldest.map(work));
}

function work(w) {
  const facts = [`${w.class} ${w.label ?? ""}`, w.method !== w.label && w.method, `due ${duration(w.seconds)} ago`, `on ${w.node}`];
  return element("div", { class: "handler" }, w.kind && w.id ? entityLink(w) : element("b", {}, kindName(w.kind) + w.id),
    element("span", {}, facts.filter(Boolean).join(" · ")), reason(w.reason));
}

export const reason = (text) => element("div", { class: "reason" }, text);
