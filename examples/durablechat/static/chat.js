import { newWrite, request, send, subscribe } from "./api.js";

const $ = (id) => document.getElementById(id);
const fromTemplate = (id) => $(id).content.firstElementChild.cloneNode(true);

const maxText = 2000; // characters, as in room.go
const urlOf = (name) => `/api/rooms/${encodeURIComponent(name)}`;

let room, subscription, listed = [];
let confirmed = 0; // the number of this tab's latest line in the room
// The outbox holds the writes that have no outcome yet, and survives a reload.
const outbox = JSON.parse(sessionStorage.outbox ?? "[]");

// Users' text is only ever assigned to textContent, so markup in it stays text.
function renderLine(line) {
  const element = fromTemplate("line");
  const letters = [...line.User.trim()];
  element.dataset.user = line.User;
  element.style.setProperty("--hue", letters.reduce((hue, c) => (hue * 31 + c.codePointAt(0) * 47) % 360, 0));
  element.querySelector(".avatar").textContent = letters[0];
  element.querySelector("bdi").textContent = line.User;
  element.querySelector("p").textContent = line.Text;
  element.querySelector("time").textContent = line.Number ? formatTime(new Date(line.Time)) : "Sending…";
  if (line.Number) element.dataset.seq = line.Number;
  return element;
}

function formatTime(time) {
  const today = time.toDateString() === new Date().toDateString();
  return time.toLocaleString([], { dateStyle: today ? undefined : "medium", timeStyle: "short" });
}

function renderRoom({ Name, Lines }) {
  const link = fromTemplate("room");
  link.href = `?${new URLSearchParams({ room: Name })}`;
  link.ariaCurrent = Name === room ? "page" : null;
  link.querySelector("bdi").textContent = Name;
  link.querySelector("small").textContent = Lines.toLocaleString();
  return link;
}

function showRooms() {
  const rooms = listed.map((item) => item.value);
  if (!rooms.some((r) => r.Name === room)) rooms.push({ Name: room, Lines: "" });
  rooms.sort((a, b) => a.Name.localeCompare(b.Name)); // so that links do not move under the pointer
  const focused = document.activeElement.href;
  $("rooms").replaceChildren(...rooms.map(renderRoom));
  [...$("rooms").children].find((link) => link.href === focused)?.focus();
}

function showConnection(live, status) {
  $("connection").dataset.state = live ? "open" : "connecting";
  $("connection").textContent = live ? `Connected to ${location.host}` : !status ? "Connecting…" :
    status < 429 ? "Cannot open this room" : "The room is unavailable";
}

const firstNumber = () => Number($("lines").firstElementChild?.dataset.seq ?? 1);

function changeLines(change) {
  change($("lines"));
  $("earlier").hidden = firstNumber() === 1;
}

async function showEarlier() {
  const [name, first] = [room, firstNumber()];
  const items = await request(`${urlOf(room)}/lines?reverse=true&after=${first}&limit=100`);
  if (name !== room || first !== firstNumber()) return; // after a change of room, a second click or a gap
  changeLines((lines) => lines.prepend(...items.reverse().map((item) => renderLine(item.value))));
}

function showLine(line) {
  changeLines((lines) => lines.append(renderLine(line)));
  const write = outbox[0]; // its line can arrive long before the reply
  if (write?.url === `${urlOf(room)}/lines` && line.Number > confirmed && line.User === write.body.User && line.Text === write.body.Text) {
    $("unsent").firstElementChild.hidden = true;
  }
}

// showUnsent also shows the lines for other rooms, so that nobody believes that they have arrived.
function showUnsent(write) {
  const element = renderLine(write.body), to = decodeURIComponent(write.url.split("/")[3]);
  if (to !== room) element.querySelector("time").textContent = `Sending to ${to}…`;
  $("unsent").append(element);
}

const saveOutbox = () => (sessionStorage.outbox = JSON.stringify(outbox));

// sendOutbox sends one line at a time, which keeps them in order.
async function sendOutbox() {
  while (outbox.length > 0) {
    const write = outbox[0];
    const line = await send(write).catch((error) => showError(`“${write.body.Text}” was not confirmed: ${error.message}`));
    if (line && write.url === `${urlOf(room)}/lines`) confirmed = line.Number;
    outbox.shift();
    saveOutbox();
    $("unsent").firstElementChild.remove();
  }
}

function showError(text) {
  $("error").textContent = text;
}

// enter shows the room that the URL names. It loads no page, because the node may be down.
function enter() {
  room = new URLSearchParams(location.search).get("room")?.trim() || "general";
  confirmed = 0;
  $("title").textContent = room;
  document.title = `${room} · Durable chat`;
  showRooms();
  $("unsent").replaceChildren();
  outbox.forEach(showUnsent);
  const clear = () => changeLines((lines) => lines.replaceChildren());
  clear();
  subscription?.abort();
  subscription = new AbortController();
  subscribe(`${urlOf(room)}/events`, {
    onData: (event) => showLine(event.value),
    onReset: clear, // the stream starts again with the latest lines
    onLive: showConnection,
    signal: subscription.signal,
  });
}

function go(url) {
  history.pushState(null, "", url);
  enter();
}

$("rooms").onclick = (event) => {
  const link = event.target.closest("a");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  go(link.href);
};
$("join").onsubmit = (event) => {
  event.preventDefault();
  go(`?${new URLSearchParams(new FormData(event.target))}`);
  event.target.reset();
  $("compose").elements.text.focus();
};
$("compose").onsubmit = (event) => {
  event.preventDefault();
  const input = event.target.elements.text;
  input.focus();
  if (!input.value.trim()) return;
  const length = [...input.value].length;
  if (length > maxText) return showError(`This line has ${length.toLocaleString("en")} characters. Shorten it to ${maxText.toLocaleString("en")}.`);
  outbox.push(newWrite(`${urlOf(room)}/lines`, { User: $("user").value.trim(), Text: input.value }));
  input.value = "";
  showError("");
  saveOutbox();
  showUnsent(outbox.at(-1));
  $("scroller").scrollTop = 0; // the end
  if (outbox.length === 1) sendOutbox();
};
$("earlier").onclick = () => showEarlier().then(() => showError(""), (error) => showError(`Cannot load earlier lines: ${error.message}`));
$("user").value = sessionStorage.user ||= `guest${Math.floor(Math.random() * 900) + 100}`;
$("user").oninput = () => (sessionStorage.user = $("user").value);
addEventListener("popstate", enter);
addEventListener("beforeunload", (event) => { if (outbox.length > 0) event.preventDefault(); });

subscribe("/api/rooms?reverse=true&limit=100", { onData: (items) => { listed = items; showRooms(); } });
enter();
sendOutbox();
