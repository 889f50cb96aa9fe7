// The details of the entity that the URL names.
import { $, element, hint, moment, replace, table } from "./dom.js";
import { query, session } from "./api.js";
import { handler } from "./activity.js";
import { entityHash, indent, kindName, valueText } from "./names.js";
import { reason } from "./overdue.js";

export class Lookup {
  constructor() {
    $("lookup").addEventListener("submit", (event) => {
      event.preventDefault();
      const hash = entityHash({ kind: $("lookup-kind").value, id: $("lookup-id").value });
      if (location.hash === hash) this.refresh();
      else location.hash = hash;
    });
    $("entity-refresh").addEventListener("click", () => this.refresh());
  }

  setKinds(kinds) {
    const select = $("lookup-kind"), chosen = select.value;
    if (String(kinds) === String([...select.options].map((o) => o.value))) return;
    select.replaceChildren(...kinds.map((k) => element("option", { value: k }, kinds.includes(kindName(k)) ? k : kindName(k))));
    if (kinds.includes(chosen)) select.value = chosen;
  }

  async refresh() {
    const { kind, id } = Object.fromEntries(new URLSearchParams(location.hash.split("?")[1]));
    const current = this.current = Symbol();
    $("entity-panel").hidden = !kind || !id;
    if (!kind || !id) return;
    $("entity-name").textContent = `${kindName(kind)}/${id}`;
    $("entity").replaceChildren(hint("Loading…"));
    $("entity-panel").focus();
    const e = await query("entity", { kind, id, contents: Boolean(session.token) });
    if (current === this.current) replace($("entity"), ...(e.error ? [hint(e.error, "warning")] : details(e)));
  }
}

function details(e) {
  const facts = [["Node", e.node], ["API", e.api], ["Slot", e.slot], ["Shard", e.shard], ["Waiting messages", e.queued.toLocaleString("en")], ["State version", e.contents?.version]];
  return [
    element("dl", { class: "facts" }, ...facts.filter(([, value]) => value !== undefined)
      .map(([name, value]) => element("div", {}, element("dt", {}, name), element("dd", {}, value)))),
    ...(e.running ?? []).map(handler),
    ...(e.contents ? contents(e.contents) : [hint("Enter the admin token to see its state, timers, tasks and history.")]),
  ];
}

const due = (t) => element("div", {}, t.parked ? "parked" : moment(t.due), t.reason && reason(t.reason));

function contents({ state, timers, tasks, maps = [], history, notes = [] }) {
  const part = (title, body) => element("div", {}, element("h3", {}, title), body);
  return [
    element("div", { class: "contents" },
      state && part("State", element("pre", { tabindex: 0 }, valueText({ ...state, text: indent(state.text) }))),
      element("div", {},
        timers && part("Timers", table(["Name", "Method", "Due", "Repeats"], timers.map((t) => [t.name, t.method, due(t), t.repeats]))),
        tasks && part("Tasks", table(["Name", "Method", "Status", "Started"], tasks.map((t) => [t.name, t.method, t.reason ? reason(t.reason) : t.status, t.started && moment(t.started)]))),
        ...maps.map(({ name, count, items = [] }) => part(`Map ${name} (${count.toLocaleString("en")})`,
          table(["Key", "Value"], items.map((item) => [item.key, element("code", {}, valueText(item.value))])))),
        history && part("History", table(["#No.", "Time", "Event", "Data"],
          history.toReversed().map((v) => [v.number, v.time && moment(v.time), v.type, element("code", {}, valueText(v.data))]))))),
    ...notes.map((note) => hint(note, "sentence")),
  ];
}
