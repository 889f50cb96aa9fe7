// Parked sends, projections and stored types.
import { $, button, count, duration, element, hint, moment, replace, table } from "./dom.js";
import { query, session } from "./api.js";
import { entityLink, gaps, kindName, valueText } from "./names.js";

// load shows the response to a query in the element of the same name.
async function load(name, draw) {
  const response = await query(name);
  replace($(name), ...(response.error ? [hint(response.error, "warning")] : [gaps(response), ...draw(response)]));
}

const badge = (text, kind = "") => element("span", { class: "badge " + kind }, text);

export function loadParked(command) {
  if (!session.token) return replace($("parked"), hint("Enter the admin token to list parked sends."));
  const actions = ({ id }) => element("div", { class: "buttons" },
    button("Retry…", `Retry ${id}`, () => command.open("retry", { id })), button("Discard…", `Discard ${id}`, () => command.open("discard", { id })));
  return load("parked", ({ sends, total }) => [
    table(["Since", "From", "To", "Method", "Request", "Error", ""], sends.map((s) =>
      [moment(s.since), entityLink(s.from), entityLink(s.to), s.method, element("code", {}, valueText(s.request)), element("span", { class: "wrap" }, s.error), actions(s)]),
    "No sends are parked."),
    total > sends.length && hint(`These are the oldest of ${count(total, "parked send")}. "pandoctl retry all" retries every one.`),
  ]);
}

export function loadProjections(command) {
  const kinds = { stopped: "bad", paused: "bad", building: "busy", dropped: "busy" };
  return load("projections", ({ projections }) => [
    table(["Name", "Status", "#Events behind", "#Lag", ""], projections.map((p) =>
      [p.name, badge(p.status, kinds[p.status]), p.behind.toLocaleString("en"), p.lag_seconds ? duration(p.lag_seconds) : "none",
        p.status !== "dropped" && element("div", { class: "buttons" }, button("Drop…", `Drop ${p.name}`, () => command.open("drop-projection", { name: p.name })))]),
    "There are no projections."),
    ...projections.filter((p) => p.error).map((p) => hint(`${p.name}: ${p.error}`, "warning")),
  ]);
}

export function loadTypes() {
  replace($("types"), hint("Loading…"));
  return load("types", ({ types }) => [table(["Kind", "Stored name", "Status"], types.map((t) =>
    [kindName(t.kind), element("code", {}, t.name), t.unknown_on ? badge("unknown on " + t.unknown_on.join(", "), "bad") : badge("known")]), "Nothing is stored.")]);
}
