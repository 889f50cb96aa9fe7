import { newWrite, request, send, subscribe } from "./api.js";

const $ = (id) => document.getElementById(id);
const fromTemplate = (id) => $(id).content.firstElementChild.cloneNode(true);

const room = new URLSearchParams(location.search).get("room")?.trim() || "general";
const roomURL = `/api/rooms/${encodeURIComponent(room)}`;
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

function showRooms(items) {
  const rooms = items.map((item) => item.value);
  if (!rooms.some((r) => r.Name === room)) rooms.push({ Name: room, Lines: "" });
  rooms.sort((a, b) => a.Name.localeCompare(b.Name)); // so that links do not move under the pointer
  const focused = document.activeElement.href;
  $("rooms").replaceChildren(...rooms.map(renderRoom));
  [...$("rooms").children].find((link) => link.href === focused)?.focus();
}

function showConnection(state) {
  $("connection").dataset.state = state;
  $("connection").textContent = { open: `Connected to ${location.host}`, connecting: "Connecting…", refused: "Cannot open this room" }[state];
}

const firstNumber = () => Number($("lines").firstElementChild?.dataset.seq ?? 1);

function changeLines(change) {
  change($("lines"));
  $("earlier").hidden = firstNumber() === 1;
}

async function showEarlier() {
  const first = firstNumber();
  const items = await request(`${roomURL}/lines?reverse=true&after=${first}&limit=100`);
  if (first !== firstNumber()) return; // after a second click or a gap
  changeLines((lines) => lines.prepend(...items.reverse().map((item) => renderLine(item.value))));
}

function showUnsent(write) {
  const element = renderLine(write.body);
  element.hidden = write.url !== `${roomURL}/lines`;
  $("unsent").append(element);
}

const saveOutbox = () => (sessionStorage.outbox = JSON.stringify(outbox));

// sendOutbox sends one line at a time, which keeps them in order.
async function sendOutbox() {
  while (outbox.length > 0) {
    await send(outbox[0]).catch((error) => showError(`“${outbox[0].body.Text}” was not confirmed: ${error.message}`));
    outbox.shift();
    saveOutbox();
    $("unsent").firstElementChild.remove();
  }
}

function showError(text) {
  $("error").textContent = text;
}

$("compose").onsubmit = (event) => {
  event.preventDefault();
  const input = event.target.elements.text;
  input.focus();
  if (!input.value.trim()) return;
  outbox.push(newWrite(`${roomURL}/lines`, { User: $("user").value.trim(), Text: input.value }));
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
$("title").textContent = room;
document.title = `${room} · Durable chat`;

showRooms([]);
subscribe("/api/rooms?reverse=true&limit=100", { onData: showRooms });
subscribe(`${roomURL}/events`, {
  onData: (event) => changeLines((lines) => lines.append(renderLine(event.value))),
  onGap: () => changeLines((lines) => lines.replaceChildren()), // the stream starts again with the latest lines
  onState: showConnection,
});
outbox.forEach(showUnsent);
sendOutbox();
