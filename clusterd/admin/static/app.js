// The page asks the node that serves it for everything, every two seconds and whenever
// it tells of a change.
import { $, count, element } from "./dom.js";
import { Command } from "./command.js";
import { Members } from "./members.js";
import { Picture } from "./picture.js";
import { Rates } from "./rates.js";

const pause = 2000; // ms between two questions; more in a large cluster
const soon = 150;
const patience = 25000;
const logged = 60;

const picture = new Picture();
const rates = new Rates();
const members = new Members(new Command((text) => { log(text); look(soon); }));
let timer, asking, cluster;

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
    look(Math.max(pause, 40 * (cluster?.members.length ?? 0)));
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

function draw(all) {
  if (!all) {
    show("live", "lost", "no response");
    problems([{ member: "", urgent: true, text: "the node that serves this page is not responding, so the page is out of date",
      remedy: "open the page of another node; this page reconnects automatically when the node is back" }]);
    return;
  }
  show("live", "open", "live");
  cluster = all.cluster;
  const work = workOf(all.shards);
  rates.add(all.nodes, performance.now());
  picture.draw(all, work);
  members.draw(all, work, rates);
  problems(all.problems);
  $("summary").textContent = cluster.id === "" ? "not in a cluster yet" : count(cluster.members.length, "member");
  const [text, kind] = cluster.id === "" ? ["not joined", "busy"] : cluster.converged ? ["converged", "good"] : ["converging", "busy"];
  $("converged").textContent = text;
  $("converged").className = "chip " + kind;
  $("legend").textContent = work.total ? "Each ring shows a node's share of the work. Arrows show how many slots or shards are moving." : "No entities run here.";
}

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

function problems(list) {
  const text = JSON.stringify(list);
  if (problems.shown === text) return; // a screen reader would read it again
  problems.shown = text;
  $("problems").classList.toggle("fine", list.length === 0);
  $("problem-list").replaceChildren(...(list.length ? list : [{ text: "No problems found.", fine: true }]).map((p) =>
    element("li", { class: p.fine ? "fine" : p.urgent ? "bad" : "busy" },
      p.member && element("code", {}, p.member), element("span", {}, p.text), p.remedy && element("em", {}, p.remedy))));
  document.title = (list.some((p) => p.urgent) ? "! " : "") + "Pando cluster";
}

function log(text) {
  const at = new Date().toLocaleTimeString([], { hour: "2-digit", minute: "2-digit", second: "2-digit" });
  $("log").prepend(element("li", {}, element("time", {}, at), element("span", {}, text)));
  while ($("log").childElementCount > logged) $("log").lastElementChild.remove();
}

function tell({ type, text, member }) {
  switch (type) {
    case "MemberChanged": return `${member.address} is ${member.status}`;
    case "ReachabilityChanged": return `${member.address} ${member.reachable ? "is reachable again" : "is unreachable"}`;
  }
  return text;
}

function show(id, state, text) {
  if ($(id).dataset.state === state) return;
  $(id).dataset.state = state;
  $(id).lastElementChild.textContent = text;
}

// follow hears of changes at once. Without it, as when too many read, the page still asks.
function follow() {
  const events = new EventSource("events");
  for (const type of ["MemberChanged", "ReachabilityChanged", "LeaderChanged", "ClusterShutdown", "SelfRemoved"]) {
    events.addEventListener(type, (event) => { log(tell(JSON.parse(event.data))); look(soon); });
  }
  events.addEventListener("ViewActive", () => look(soon));
  events.addEventListener("error", () => { if (events.readyState === EventSource.CLOSED) setTimeout(follow, 10 * pause); });
}

follow();
ask();
