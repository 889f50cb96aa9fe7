// Parked sends, projections and stored types.
import { $, button, count, duration, element, hint, moment, replace, table } from "./dom.js";
import { query, session } from "./api.js";
import { reason } from "./failures.js";
import { entityLink, gaps, isBuiltIn, kindName } from "./names.js";
import { lock } from "./unlock.js";
import { valueText } from "./values.js";

// show fills a panel, or hides it if there is nothing to show.
export function show(id, ...children) {
  $(id).parentElement.hidden = !children.some(Boolean);
  replace($(id), ...children);
}

// load shows the response to a query in the panel of the same name, and returns it.
async function load(name, draw) {
  const response = await query(name);
  show(name, ...(response.error ? [hint(response.error, "warning")] : [gaps(response), ...draw(response)]));
  return response;
}

const badge = (text, kind = "") => element("span", { class: "badge " + kind }, text);

export const parkedSend = (command, { id, to, from, method, since, request, error }) => element("div", { class: "handler" },
  entityLink(to), element("span", {}, `${method} · from `, entityLink(from), " · since ", moment(since)), reason(error),
  element("code", {}, valueText(request)), element("div", { class: "buttons" },
    button("Retry…", `Retry ${id}`, () => command.open("retry", { id })), button("Discard…", `Discard ${id}`, () => command.open("discard", { id }))));

export async function loadParked(command) {
  if (!session.token) return;
  const response = await query("parked"), { sends, total } = response;
  if (response.status === 401) lock(); // the node has restarted with another token
  if (response.error) return; // the list of problems reports parked sends too
  show("parked", total > 0 && gaps(response), total > 0 && element("div", { class: "scroll" }, ...sends.map((s) => parkedSend(command, s))),
    total > sends.length && hint(`These are the oldest of ${count(total, "parked send")}. "pandoctl retry all" retries every one.`));
}

export async function loadProjections(command) {
  const kinds = { stopped: "bad", paused: "bad", building: "busy", dropped: "busy" };
  const row = (p) => [p.name, badge(p.status, kinds[p.status]), p.behind.toLocaleString("en"), p.lag_seconds ? duration(p.lag_seconds) : "none",
    p.status !== "dropped" && element("div", { class: "buttons" }, button("Drop…", `Drop ${p.name}`, () => command.open("drop-projection", { name: p.name })))];
  const response = await load("projections", ({ projections }) =>
    [projections.length > 0 && table(["Name", "Status", "#Events behind", "#Lag", ""], projections.map(row))]);
  if (response.error) return;
  show("failing-projections", ...response.projections.filter((p) => p.error).map((p) => element("div", { class: "handler" },
    element("b", {}, p.name), element("span", {}, `${p.status} · ${count(p.behind, "event")} behind`), reason(p.error))));
}

export function loadTypes() {
  const wanted = (t) => t.unknown_on || $("built-in").checked || !isBuiltIn(t.kind);
  replace($("types"), hint("Loading…"));
  return load("types", ({ types }) => [table(["Kind", "Stored name", "Status"], types.filter(wanted).map((t) =>
    [kindName(t.kind), element("code", {}, t.name), t.unknown_on ? badge("unknown on " + t.unknown_on.join(", "), "bad") : badge("known")]), "Nothing is stored.")]);
}
