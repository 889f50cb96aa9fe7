// The entry point. It polls the overview every two seconds and after each change of the membership.
import { $, count, element, moment, replace, table } from "./dom.js";
import { drawActors, topicsPoller } from "./actors.js";
import { Poller, query, session, watch } from "./api.js";
import { Command } from "./command.js";
import { Entities } from "./entities.js";
import { Members } from "./members.js";
import { isCountable } from "./names.js";
import { Picture } from "./picture.js";
import { Rates } from "./rates.js";
import { route, takeToken, views } from "./route.js";
import { Unlock, keptToken } from "./unlock.js";

const pause = 2000; // ms between two questions; more in a large cluster
const soon = 150;
const patience = 25000; // ms for an overview, which waits for the other nodes

const picture = new Picture();
const rates = new Rates();
const unlock = new Unlock(() => { entities.open(); topics.now(); });
const command = new Command(unlock, commandEnded);
const members = new Members(command);
const entities = new Entities(command, interval);
const history = new Poller(() => 2.5 * interval(), drawHistory);
const topics = topicsPoller(interval);
const ownEvents = []; // results of commands that the serving node may not have recorded
let timer, asking, cluster, events;
let serving; // the serving node, as it was last listed
let leaving; // its UID, once it has begun to leave
let front; // the view of the front page, which the first overview decides

function interval() {
  return Math.max(pause, 40 * (cluster?.members.length ?? 0));
}

function commandEnded({ error, text, canceled }, name, { at }) {
  if (!error && !canceled && ["leave", "drain"].includes(name) && at === serving?.address) leaving = serving.uid;
  ownEvents.push({ time: new Date().toISOString(), text: error ?? text });
  look(soon);
  history.now();
  entities.open();
}

function look(after) {
  clearTimeout(timer);
  timer = setTimeout(ask, after);
}

async function ask() {
  if (asking) return look(soon);
  asking = true;
  try {
    draw(await question());
  } finally {
    asking = false;
    look(interval());
  }
}

// question is everything, or null if the node does not tell it.
async function question() {
  try {
    const response = await fetch("overview", { signal: AbortSignal.timeout(patience) });
    return response.ok ? await response.json() : null;
  } catch {
    return null;
  }
}

// noteMember records the state of the serving node, and ignores other members.
function noteMember(m) {
  if (!m || m.address !== cluster?.node) return;
  serving = m;
  if (["leaving", "exiting"].includes(m.status)) leaving = m.uid;
}

function drawLost() {
  const others = cluster?.members.filter((m) => m.address !== cluster.node).map((m) => m.address).slice(0, 8) ?? [];
  const remedy = (others.length > 0 ? `use the admin page of another member (${others.join(", ")}); ` : "") + "this page reconnects when the node is back";
  if (leaving && leaving === serving.uid) {
    show("live", "left", "node has left");
    problems([{ text: "this node has left the cluster, so the page is out of date", remedy }]);
  } else {
    show("live", "lost", "no response");
    problems([{ urgent: true, text: "the node that serves this page is not responding, so the page is out of date", remedy }]);
  }
}

function draw(all) {
  if (!all) return drawLost();
  show("live", "open", "live");
  cluster = all.cluster;
  cluster.members.forEach(noteMember);
  const countable = isCountable(all);
  const work = workOf(all.shards);
  rates.add(all.nodes, performance.now(), countable);
  picture.draw(all, work);
  members.draw(all, work, rates);
  drawActors(all.nodes);
  document.body.classList.toggle("actors-only", cluster.id !== "" && !cluster.members.some(keepsData));
  entities.setNodes(all.nodes, countable);
  if (!front) {
    front = entities.hasTyped ? "entities" : "cluster";
    showView();
  }
  $("cluster-name").textContent = cluster.name || "Pando";
  problems(all.problems, all.absent_seeds);
  drawRemoved(cluster.removed ?? []);
  $("summary").textContent = cluster.id === "" ? "not in a cluster yet" : count(cluster.members.length, "member");
  const [text, kind] = cluster.id === "" ? ["not joined", "busy"] : cluster.no_quorum ? ["no quorum", "bad"] :
    cluster.members.some((m) => !m.reachable) ? ["member unreachable", "bad"] :
    cluster.converged ? ["converged", "good"] : ["converging", "busy"];
  $("converged").textContent = text;
  $("converged").className = "chip " + kind;
  $("legend").textContent = !work.total ? "No entities run here." : "Each ring shows a node's share of the work. Arrows show where entities move.";
}

// keepsData is inspect.KeepsData.
const keepsData = ({ meta = {} }) => ["durable", "ring", "entities.external"].some((key) => key in meta);

// workOf counts the slots that each node has: those of durable shards are its primary's.
function workOf(shards) {
  const slots = new Map(), homes = new Map();
  const add = (to, address, n) => to.set(address, (to.get(address) ?? 0) + n);
  for (const kind of shards.kinds) {
    for (const [address, n] of Object.entries(kind.slots)) {
      add(slots, address, n);
      add(homes, address, n);
    }
  }
  for (const s of shards.shards ?? []) if (s.primary) add(homes, s.primary, s.last - s.first + 1);
  return { slots, homes, total: [...homes.values()].reduce((a, b) => a + b, 0) };
}

// problems also names the absent seeds. They are not a problem, because scaling in looks the same.
function problems(list, absentSeeds = []) {
  const notes = absentSeeds.length === 0 ? [] : [{ text: `seeds that are not members: ${absentSeeds.join(", ")}`,
    remedy: "start them, or remove them from the list of seeds if they will not return" }];
  const rows = [...list, ...notes], text = JSON.stringify(rows);
  if (problems.shown === text) return; // a screen reader would read it again
  const wording = (s) => s?.replace(/\d+/g, "");
  $("problems").ariaLive = wording(problems.shown) === wording(text) ? "off" : "polite"; // counts change with every poll
  problems.shown = text;
  command.suggest(list);
  $("problems").classList.toggle("fine", list.length === 0);
  $("problem-list").replaceChildren(...(rows.length ? rows : [{ text: "No problems found.", fine: true }]).map((p) =>
    element("li", { class: p.fine ? "fine" : p.urgent ? "bad" : "busy" },
      p.member && element("code", {}, p.member), element("span", {}, p.text), p.remedy && element("em", {}, p.remedy))));
  document.title = (list.some((p) => p.urgent) ? "! " : "") + (cluster?.name ? `${cluster.name} · Pando` : "Pando cluster");
}

function drawRemoved(removed) {
  $("removed-panel").hidden = removed.length === 0;
  replace($("removed"), table(["Node", "Removed", "Cause", "Rejoined"],
    removed.map((r) => [element("code", {}, r.address), moment(r.time), r.cause, r.rejoined ? "yes" : "no"])));
}

async function drawHistory() {
  if ($("cluster-view").hidden) return;
  const { error, events: recorded, nodes } = await query("history");
  if (error) return; // the list of problems reports it
  members.setHistory(nodes);
  const all = [...recorded, ...ownEvents.filter((own) => !recorded.some((e) => e.text.endsWith(own.text)))];
  all.sort((a, b) => new Date(a.time) - new Date(b.time)).reverse();
  replace($("log"), ...all.map((e) => element("li", {}, moment(e.time), element("span", {}, e.text))));
}

// showView shows the view that the URL names.
function showView() {
  const token = takeToken() || (!session.token && keptToken());
  if (token) unlock.submit(token);
  if (!front) return;
  const current = document.body.dataset.view = route().view ?? front;
  for (const view of views) {
    $(view + "-view").hidden = view !== current;
    $(view + "-tab").ariaCurrent = view === current ? "page" : null;
  }
  history.now();
  topics.now();
  entities.open();
}

function show(id, state, text) {
  if ($(id).dataset.state === state) return;
  $(id).dataset.state = state;
  $(id).lastElementChild.textContent = text;
}

// follow hears of changes at once. Without it, as when too many read, the page still asks. A hidden tab does
// not follow, because all tabs share six connections to a node.
function follow() {
  events?.close();
  if (document.hidden) return;
  const source = events = new EventSource("events");
  for (const type of ["MemberChanged", "ReachabilityChanged", "LeaderChanged", "ClusterShutdown", "SelfRemoved"]) {
    source.addEventListener(type, ({ data }) => { noteMember(JSON.parse(data).member); history.now(); look(soon); });
  }
  source.addEventListener("ViewActive", () => look(soon));
  source.addEventListener("error", () => { if (source.readyState === EventSource.CLOSED) setTimeout(follow, 10 * pause); });
}

$("skip").addEventListener("click", (event) => { event.preventDefault(); $("main").focus(); });
addEventListener("hashchange", showView);
document.addEventListener("visibilitychange", follow);
showView();
follow();
ask();
watch(drawLost);
