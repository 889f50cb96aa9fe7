// The page of one entity: a snapshot, so that it does not change while it is read.
// Failing work comes first, then its data, and last its place in the cluster.
import { $, button, count, element, hint, moment, table } from "./dom.js";
import { isTemporary, query, retryPause, session } from "./api.js";
import { handler, reason } from "./failures.js";
import { isTyped, kindName } from "./names.js";
import { Pager } from "./pager.js";
import { entitiesHash } from "./route.js";
import { parkedSend } from "./stored.js";
import { block, line, recordValue } from "./values.js";

const pageSize = 10;

export class Entity {
  constructor(command) {
    this.command = command;
    $("entity-delete").addEventListener("click", () => command.open("delete", { ...this.ref, kind: kindName(this.ref.kind) }));
    $("entity-refresh").addEventListener("click", () => this.open(this.ref));
  }

  open({ kind, id }) {
    $("entity-name").replaceChildren(element("a", { href: entitiesHash({ kind }) }, kindName(kind)), element("span", {}, "/"), element("bdi", {}, id));
    $("entity").replaceChildren(hint("Loading…"));
    $("entity-time").replaceChildren();
    $("entity-delete").hidden = true;
    $("entity-name").focus();
    this.load(this.ref = { kind, id });
  }

  async load(ref) {
    const repairable = session.token && isTyped(ref.kind);
    const e = await query("entity", { ...ref, contents: Boolean(session.token) });
    const retired = e.status === 404 && repairable && (await query("dump", { ...ref, limit: 1 })).records?.length > 0;
    if (ref !== this.ref) return;
    const parts = retired ? [storedRecords(ref)] : e.error ? [hint(e.error, "warning")] : details(ref, e, this.command);
    $("entity").replaceChildren(...parts.filter(Boolean));
    if (e.error && !retired) {
      if (isTemporary(e)) setTimeout(() => ref === this.ref && $("entity").checkVisibility() && this.load(ref), retryPause);
      return;
    }
    $("entity-time").replaceChildren("Snapshot from ", moment(new Date().toISOString()));
    $("entity-delete").hidden = !repairable;
    if (repairable) this.addParked(ref);
  }

  // addParked comes last, because it waits for all nodes.
  async addParked(ref) {
    const { sends = [], total } = await query("parked");
    const own = sends.filter((s) => [s.from, s.to].some((e) => e.kind === ref.kind && e.id === ref.id));
    if (ref !== this.ref) return;
    if (own.length > 0) $("entity").prepend(panel({ title: "Parked sends", style: "alarm" }, ...own.map((s) => parkedSend(this.command, s))));
    if (total > sends.length) $("entity").append(hint(`Only the oldest ${sends.length} of the cluster's ${count(total, "parked send")} were searched for this entity.`, "note"));
  }
}

function panel({ title, note, action, style = "" }, ...body) {
  return element("section", { class: "panel " + style, "aria-label": title },
    element("header", {}, element("h3", {}, title), note && element("small", {}, note), action), ...body);
}

function details(ref, e, command) {
  const { state, version, timers, tasks, maps = [], history, notes = [], failed } = e.contents ?? {};
  const typed = e.api === "typed";
  const cancel = ({ name }) => typed && button("Cancel…", `Cancel ${name}`, () => command.open("cancel", { ...ref, name }));
  return [
    e.running && panel({ title: "Running" }, ...e.running.map(handler)),
    delayedWork(tasks, timers),
    ...notes.filter((note) => !/^only the (newest|last) /.test(note)) // the pages below have all events and items
      .map((note) => hint(note, failed ? "sentence warning" : "sentence note")),
    !e.contents && hint("Enter the admin token to see its state, timers, tasks and history.", "note"),
    (state || tasks || timers) && element("div", { class: "columns" },
      state && panel({ title: "State", note: version && `version ${version}` }, block(state)),
      (tasks || timers) && element("div", { class: "stack" }, tasks && taskPanel(tasks, cancel), timers && timerPanel(timers, cancel))),
    ...maps.map((map) => mapPanel(ref, map)),
    history && panel({ title: "History", note: "newest first" }, typed ? pagedHistory(ref) : eventTable(history.toReversed())),
    placement(e),
  ];
}

function delayedWork(tasks = [], timers = []) {
  const rows = (type, all) => all.filter((t) => t.reason).map((t) =>
    element("div", { class: "handler" }, element("b", {}, `${type} ${t.name}`), element("span", {}, t.method), reason(t.reason)));
  const all = [...rows("task", tasks), ...rows("timer", timers)];
  return all.length > 0 && panel({ title: "Delayed work", style: "attention" }, element("div", { class: "scroll" }, ...all));
}

const work = (t, action, ...facts) => element("div", { class: "handler work" },
  element("b", {}, t.name), element("span", {}, `${t.method} · `, ...facts), element("div", { class: "buttons" }, action), t.request && line(t.request));

const taskPanel = (tasks, cancel) => panel({ title: "Tasks" }, element("div", { class: "scroll" }, ...tasks.map((t) =>
  work(t, cancel(t), element("span", { class: t.reason ? "badge busy" : "badge" }, t.status), ...(t.started ? [" · started ", moment(t.started)] : [])))));

const timerPanel = (timers, cancel) => panel({ title: "Timers" }, element("div", { class: "scroll" }, ...timers.map((t) =>
  work(t, cancel(t), t.parked ? "parked since " : "due ", moment(t.due), t.repeats && ` · repeats ${t.repeats}`))));

function pagedRecords(values, draw, options) {
  return new Pager({ path: "dump", values: { ...values, limit: pageSize }, draw: ({ records }) => draw(records ?? []), ...options }).element;
}

function mapPanel(ref, { name, count: total }) {
  const draw = (records) => itemTable(records.map((r) => ({ key: r.key, value: recordValue(r) })));
  let reverse = false;
  const pages = () => pagedRecords({ ...ref, map: name, reverse }, draw);
  const body = element("div", {}, pages());
  const action = total > pageSize && button("Reverse", "Reverse the order", () => {
    reverse = !reverse;
    body.replaceChildren(pages());
  });
  return panel({ title: `Map ${name}`, note: count(total, "item"), action }, body);
}

function pagedHistory(ref) {
  const draw = (records) => eventTable(records.map((r) => ({ number: r.key, time: r.time, type: r.name, data: recordValue(r) })));
  return pagedRecords({ ...ref, history: true, reverse: true }, draw, { labels: ["Newer", "Older"] });
}

function storedRecords(ref) {
  const draw = (records) => table(["Part", "Name", "Key", "*Value"], records.map((r) => [r.part, r.name, key(r.key), line(recordValue(r))]), "Nothing is stored.");
  return panel({ title: "Stored data", note: "no member hosts this kind" }, pagedRecords(ref, draw));
}

const key = (text) => element("bdi", { class: "key" }, text);

const itemTable = (items) => table(["Key", "*Value"], items.map((item) => [key(item.key), line(item.value)]), "There are no more items.");

const eventTable = (events) => table([events[0]?.time ? "Time" : "No.", "Event", "*Data"], events.map((e) =>
  [element("span", { title: `Event ${e.number}` }, e.time ? moment(e.time) : e.number), e.type, line(e.data)]), "There are no more events.");

function placement(e) {
  const facts = [`${e.api === "plain" ? "in-memory" : e.api} entity on ${e.node}`, e.shard !== undefined && `shard ${e.shard}`, `slot ${e.slot}`, `${count(e.queued, "message")} waiting`];
  return hint(facts.filter(Boolean).join(" · "), "sentence");
}
