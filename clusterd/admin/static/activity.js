// The rankings and the calls by method. Each panel is hidden while it is empty.
import { $, duration, element, replace, short, table } from "./dom.js";
import { entityLink, isBuiltIn, kindName } from "./names.js";

const shown = 8; // rows of each ranking

export function drawActivity(a) {
  const wanted = (rows) => rows.filter((row) => $("built-in").checked || !isBuiltIn(row.kind));
  const methods = wanted(a.methods);
  ranking("busiest", wanted(a.busiest), (e) => e.calls_per_second, (n) => rate(n) + "/s", (e) => `${duration(e.mean_seconds)} per call`);
  ranking("slowest", wanted(a.slowest), (e) => e.seconds, duration, (e) => e.method.split(".").pop());
  ranking("queues", a.queues, (e) => e.messages, (n) => n.toLocaleString("en"), (e) => (e.shard === undefined ? "" : `all of shard ${e.shard}`));
  $("idle").hidden = methods.length > 0;
  $("methods").parentElement.hidden = methods.length === 0;
  replace($("methods"), table(["Kind", "Method or message", "#Calls/s", "#Rejected", "#Failed", "#Mean", "#p99", "#Max"],
    methods.map((m) => [kindName(m.kind), element("code", {}, m.method), rate(m.calls_per_second), errors(m.rejected, "busy"), errors(m.failed, "bad"),
      duration(m.mean_seconds), duration(m.p99_seconds), duration(m.max_seconds)])));
}

const rate = (n) => (n > 0 && n < 0.1 ? "<0.1" : short(n));

const errors = (n, kind) => element("span", { class: n ? "badge " + kind : "none" }, short(n));

function ranking(id, rows, value, format, detail) {
  $(id).parentElement.hidden = rows.length === 0;
  replace($(id), element("ol", {}, ...rows.slice(0, shown).map((e) => {
    const bar = element("i", {});
    bar.style.width = `${(100 * value(e)) / value(rows[0])}%`;
    return element("li", {}, entityLink(e), element("small", {}, detail(e)), element("b", {}, format(value(e))), bar);
  })));
}
