// The page's entry point. connection.js talks to a room and cluster.js follows the members. talk.js
// and diagram.js draw them.
import { Cluster } from "./cluster.js";
import { Connection } from "./connection.js";
import { Diagram } from "./diagram.js";
import { Talk } from "./talk.js";
import { $, avatar, element, labels } from "./dom.js";

const textMax = 4096; // bytes of a line
const nameMax = 64;

const query = new URLSearchParams(location.search);
const stored = {
  get: (key) => { try { return localStorage.getItem("pando-chat-" + key); } catch { return null; } },
  set: (key, value) => { try { localStorage.setItem("pando-chat-" + key, value); } catch { /* a private window */ } },
};

const validName = (name) => (name && !nameFault(name) ? name.trim() : "");
let user = validName(query.get("user"));
let room = validName(query.get("room"));
let visited = JSON.parse(stored.get("rooms") || "[]").filter((name) => typeof name === "string").slice(0, 20);
let listed = []; // rooms with somebody in them, from /events
let home = ""; // the node that hosts this room
let lastHome = ""; // the same, but kept while the room has none
let here = { users: [] }; // who is in this room
let via = ""; // the node that the page was last connected to
let loss = ""; // what has happened to that node, if the connection has ended
const drafts = new Map(); // by room
const finishing = new Set(); // connections to earlier rooms that still have lines to send

const talk = new Talk(() => user);
const diagram = new Diagram();
const cluster = new Cluster(location.host, {
  state: (state) => { showCluster(state); showRooms(); for (const c of [connection, ...finishing]) c?.learn(cluster.pages()); },
  rooms: (rooms) => { listed = rooms; showRooms(); },
  happened: (address, text) => diagram.log(address, text),
});
let connection = null;

// ---- entering ----

function enter() {
  const url = new URL(location.href);
  url.search = new URLSearchParams({ room, user }).toString();
  history.replaceState(null, "", url);
  document.title = `#${room} · Pando chat`;
  stored.set("user", user);
  visited = [room, ...visited.filter((name) => name !== room)].slice(0, 20);
  stored.set("rooms", JSON.stringify(visited));

  $("room-name").textContent = room;
  $("compose").placeholder = `Say something in #${room}`;
  $("me-name").textContent = user;
  $("me-avatar").replaceWith(Object.assign(avatar(user), { id: "me-avatar" }));
  home = lastHome = "";
  here = { users: [] };
  talk.clear();
  notice("");

  const pages = connection?.pages ?? [location.host];
  if (connection) leave(connection);
  compose.value = drafts.get(room) ?? compose.value;
  connection = new Connection(room, user, pages, {
    status: showStatus,
    line: (line) => { talk.line(line); if (home && line.live) diagram.pulse(); },
    said: (id) => talk.said(id),
    refused: (id, why) => { talk.refused(id, why); },
    presence: (frame) => { here = frame; showPeople(); },
    room: (frame) => {
      cluster.follow(connection.page);
      connected(frame.node);
      moved(frame.home);
      if (frame.epoch) talk.joined();
    },
    lost: (code) => { loss ||= { 1001: "has stopped", 1013: "closed the connection" }[code] ?? "stopped responding"; },
    gap: (frame) => talk.gap(frame),
    error: (text) => notice(text, true),
    quiet: (is) => notice(is ? "The room is not responding. Your messages will be sent when it recovers." : ""),
  });
  connection.learn(cluster.pages());
  showHome();
  showPeople();
  refreshSend();
}

// leave keeps a room's draft, and its connection until the room has all lines.
function leave(old) {
  drafts.set(old.room, compose.value);
  compose.value = "";
  finishing.add(old);
  old.finish({
    refused: (id, why) => talk.note(`Your line for #${old.room} was refused: ${why}`),
    finished: () => { finishing.delete(old); showUnsent(); },
  });
  showUnsent();
}

addEventListener("beforeunload", (event) => {
  if (finishing.size > 0 || connection?.unsaid.length > 0) event.preventDefault();
});

function go(name) {
  if (!user) return hello(name);
  if (name !== connection?.room) {
    room = name;
    enter();
  }
  view("chat");
}

$("hello-form").addEventListener("submit", (event) => {
  event.preventDefault();
  $("hello").close(); // nothing else can take the focus while it is open
  user = $("hello-user").value.trim();
  room = $("hello-room").value.trim();
  enter();
  view("chat");
  compose.focus();
});
for (const input of [$("hello-user"), $("hello-room")]) {
  input.addEventListener("input", () => input.setCustomValidity(nameFault(input.value)));
}
$("hello").addEventListener("cancel", (event) => { if (!connection) event.preventDefault(); });
$("rename").addEventListener("click", () => hello(room));

function hello(wanted) {
  $("hello-user").value = user || stored.get("user") || "";
  $("hello-room").value = wanted || visited[0] || "grove";
  $("hello").showModal();
  $("hello-user").select();
}

function nameFault(name) {
  const n = [...name.trim()].length;
  if (n === 0) return "A name has at least one character.";
  if (n > nameMax) return `At most ${nameMax} characters.`;
  if (/\p{Cc}/u.test(name)) return "No control characters.";
  return "";
}

$("newroom").addEventListener("submit", (event) => {
  event.preventDefault();
  const input = $("newroom-name");
  input.setCustomValidity(nameFault(input.value));
  if (!input.reportValidity()) return;
  go(input.value.trim());
  input.value = "";
});
$("newroom-name").addEventListener("input", (event) => event.target.setCustomValidity(""));

// ---- what is shown around the conversation ----

// showRooms keeps the rows that stay, so that their buttons keep the focus.
function showRooms() {
  const nodes = labels(cluster.state.members);
  const names = [...new Set([room, ...listed.map((r) => r.name), ...visited].filter(Boolean))].sort((a, b) => a.localeCompare(b));
  const rows = $("rooms").children;
  for (const row of [...rows]) if (!names.includes(row.dataset.room)) row.remove();
  names.forEach((name, i) => {
    if (rows[i]?.dataset.room !== name) $("rooms").insertBefore(roomRow(name), rows[i] ?? null);
    const known = listed.find((r) => r.name === name), current = name === connection?.room;
    const count = current ? headcount() : known?.users ?? 0;
    const button = rows[i].firstElementChild, [, host, users] = button.children;
    button.title = known?.home ? `hosted by ${known.home}` : "";
    button.ariaCurrent = current ? "true" : null;
    Object.assign(host, { hidden: !known?.home, textContent: nodes.get(known?.home) ?? known?.home ?? "" });
    Object.assign(users, { hidden: !count, textContent: count, ariaLabel: `${count} here` });
  });
}

function roomRow(name) {
  const button = element("button", { type: "button" }, element("span", { class: "name" }, element("bdi", {}, name)), element("small"), element("span", { class: "n" }));
  button.addEventListener("click", () => go(name));
  return element("li", { "data-room": name }, button);
}

const headcount = () => here.users.length + (here.unlisted ?? 0);

function showPeople() {
  $("people-count").textContent = headcount() || "";
  $("people").replaceChildren(...here.users.map((name) =>
    element("li", { "data-user": name }, avatar(name), element("span", {}, element("bdi", {}, name), name === user ? element("em", {}, " (you)") : null))));
  if (here.unlisted) $("people").append(element("li", {}, element("em", {}, `and ${here.unlisted} more`)));
  showRooms();
}

function showUnsent() {
  const rooms = new Set([...finishing].map((c) => "#" + c.room));
  $("unsent").hidden = rooms.size === 0;
  $("unsent").textContent = `Still sending your lines to ${[...rooms].join(", ")}. Keep this tab open.`;
}

// connected leaves a lasting record if the page has had to change its node.
function connected(node) {
  if (via && loss && node !== via) {
    talk.note(`Node ${via} ${loss}. You are now on node ${node}.`);
    diagram.log(via, loss);
    diagram.log(node, "is now your node");
  }
  [via, loss] = [node, ""];
}

function moved(to) {
  if (lastHome && to && lastHome !== to) diagram.log(to, `now hosts #${room}`);
  [home, lastHome] = [to, to || lastHome];
  showHome();
}

function showHome() {
  const p = $("room-home");
  p.dataset.home = home;
  const host = cluster.state.members.find((m) => m.address === home);
  p.replaceChildren(...(!connection ? ["choose a room to start"]
    : !home ? ["looking for the node that hosts it"]
      : host?.reachable === false ? [element("code", {}, home), " is not responding; the room will move"]
        : ["hosted by ", element("code", {}, home)]));
  diagram.draw(cluster.state, room, home);
}

function showCluster(state) {
  showHome();
  $("alarm").hidden = state.members.every((m) => m.reachable && m.status === "up");
}

function showStatus(state, page) {
  const pill = $("connection");
  pill.hidden = false;
  pill.dataset.state = state;
  pill.dataset.page = page;
  const text = { open: "via ", connecting: "connecting to ", lost: "trying " }[state];
  pill.lastElementChild.replaceChildren(text, element("code", {}, page));
  $("grove").classList.toggle("stale", state === "lost");
  if (state === "lost") {
    notice(`The connection is lost. Trying ${page}; what you say is kept while this tab is open.`, true);
  } else if (state === "open") {
    notice("");
    cluster.follow(page);
  }
}

function notice(text, bad = false) {
  const box = $("notice");
  box.hidden = !text;
  box.classList.toggle("bad", bad);
  if (box.textContent !== text) box.textContent = text;
}

// ---- saying something ----

const compose = $("compose");
$("composer").addEventListener("submit", (event) => { event.preventDefault(); say(); });
let shift = false;
for (const kind of ["keydown", "keyup"]) compose.addEventListener(kind, (event) => { shift = event.shiftKey; });
compose.addEventListener("beforeinput", (event) => { // also what the Enter key of a phone makes
  if ((event.inputType === "insertLineBreak" || event.inputType === "insertParagraph") && !shift && !event.isComposing) {
    event.preventDefault();
    say();
  }
});
compose.addEventListener("input", refreshSend);

function refreshSend() {
  compose.style.height = "auto";
  compose.style.height = compose.scrollHeight + "px";
  const bytes = new TextEncoder().encode(compose.value.trim()).length;
  $("compose-left").textContent = bytes > textMax ? `${bytes - textMax} too many` : "";
  $("send").disabled = !connection || bytes === 0 || bytes > textMax;
}

function say() {
  const text = compose.value.trim();
  refreshSend();
  if ($("send").disabled) return;
  talk.pending(connection.say(text), text);
  compose.value = "";
  refreshSend();
  compose.focus();
}

// ---- tabs of a narrow page ----

for (const button of document.querySelectorAll(".tabs button")) {
  button.addEventListener("click", () => view(button.dataset.to));
}

function view(name) {
  document.body.dataset.view = name;
  for (const button of document.querySelectorAll(".tabs button")) {
    if (button.dataset.to === name) button.setAttribute("aria-current", "true");
    else button.removeAttribute("aria-current");
  }
  if (name === "chat") talk.seen();
}

if (user && room) enter();
else hello(room);
