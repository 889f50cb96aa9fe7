// The conversation: lines in the order of the room, then those that are on
// their way.
import { $, avatar, element, hue, time } from "./dom.js";

const together = 4 * 60 * 1000; // ms within which lines of one user form a group
const kept = 1000; // lines on the page
const nearEnd = 90; // px

export class Talk {
  constructor(me) {
    this.me = me;
    this.list = $("messages");
    this.scroller = $("scroll");
    this.unseen = 0;
    this.scroller.addEventListener("scroll", () => { if (this.atEnd()) this.seen(); });
    $("latest").addEventListener("click", () => this.seen());
    new ResizeObserver(() => { if (this.stick) this.toEnd(); }).observe(this.scroller);
    this.clear();
  }

  clear() {
    this.list.replaceChildren();
    this.waiting = new Map(); // by id: elements of lines that the room has not told yet
    this.newest = null;
    this.stick = true;
    $("empty").hidden = true;
    this.seen();
  }

  // joined is called once the room has answered. Until then, nobody knows whether it is empty.
  joined() { $("empty").hidden = this.list.childElementCount > 0; }

  // line shows one line of the room, in place of the pending one with its id.
  line(frame) {
    const pending = this.waiting.get(frame.id);
    this.waiting.delete(frame.id);
    pending?.remove();
    const follow = this.atEnd() || pending;
    const at = new Date(frame.at || Date.now());
    this.day(at);
    const node = this.bubble(frame.user, frame.text, at, frame.mine);
    node.dataset.key = `${frame.at} ${frame.id ?? frame.user}`;
    for (const lost of this.list.querySelectorAll(".lost")) {
      if (lost.dataset.key === node.dataset.key) lost.remove(); // the room has it after all
    }
    node.dataset.seq = frame.seq;
    node.title = `line ${frame.seq} of this room, ${at.toLocaleString()}`;
    this.group(node, frame, at);
    this.insert(node);
    this.newest = { node, user: frame.user, mine: frame.mine, at };
    this.trim();
    this.added(follow, frame.mine);
  }

  // pending shows a line at once, before the room has it.
  pending(id, text) {
    const node = this.bubble(this.me(), text, new Date(), true);
    node.classList.add("pending", "last");
    this.list.append(node);
    this.waiting.set(id, node);
    this.added(true, true);
  }

  said(id) { this.waiting.get(id)?.classList.remove("pending"); }

  refused(id, why) {
    const node = this.waiting.get(id);
    this.waiting.delete(id);
    node?.classList.replace("pending", "failed");
    node?.append(element("p", { class: "aside warn" }, why));
  }

  // note adds a lasting remark to the conversation.
  note(text) {
    const follow = this.atEnd();
    this.insert(element("li", { class: "aside warn", "data-testid": "note" }, text));
    this.newest = null;
    this.added(follow, false);
  }

  gap({ type, seq }) {
    if (type === "gap") return this.note("Some lines are missing here: the room keeps no older ones.");
    const lost = [...this.list.querySelectorAll("[data-seq]")].filter((node) => Number(node.dataset.seq) > seq);
    for (const node of lost) {
      delete node.dataset.seq;
      node.classList.add("lost");
      node.title = "The room lost this line.";
    }
    if (lost.length > 0) this.note(`The room lost its ${seq === 0 ? "history" : "newest lines"} when its node failed. It no longer has the lines that are struck out.`);
  }

  bubble(user, text, at, mine) {
    const by = element("div", { class: "by" }, element("b", { dir: "auto" }, user), element("time", { datetime: at.toISOString() }, time(at)));
    const node = element("li", { class: "line", "data-testid": "message", "data-user": user },
      avatar(user), by, element("div", { class: "text", dir: "auto", "data-testid": "message-text" }, ...linked(text)));
    node.style.setProperty("--hue", hue(user));
    node.classList.toggle("mine", mine);
    return node;
  }

  group(node, { user, mine }, at) {
    const before = this.newest;
    const first = !before || before.user !== user || before.mine !== mine || at - before.at > together;
    node.classList.toggle("first", first);
    node.classList.add("last");
    if (!first) before.node.classList.remove("last");
  }

  day(at) {
    if (this.newest && this.newest.at.toDateString() === at.toDateString()) return;
    if (!this.newest && at.toDateString() === new Date().toDateString()) return;
    this.insert(element("li", { class: "rule" }, at.toLocaleDateString([], { weekday: "long", day: "numeric", month: "long" })));
    this.newest = null;
  }

  // insert puts a node after the room's lines, before the pending ones.
  insert(node) { this.list.insertBefore(node, this.waiting.values().next().value ?? null); }

  trim() { while (this.list.children.length > kept) this.list.firstElementChild.remove(); }

  // ---- where the reader looks ----

  atEnd() { return this.scroller.scrollHeight - this.scroller.scrollTop - this.scroller.clientHeight < nearEnd; }

  added(follow, mine) {
    $("empty").hidden = true;
    const looking = document.body.dataset.view === "chat" || matchMedia("(min-width: 901px)").matches;
    if (follow) this.toEnd();
    if (follow && looking || mine) return;
    this.unseen++;
    this.count();
  }

  toEnd() {
    this.stick = true;
    this.scroller.scrollTop = this.scroller.scrollHeight;
  }

  // seen jumps to the end: all is read.
  seen() {
    this.unseen = 0;
    this.count();
    this.toEnd();
  }

  count() {
    this.stick = this.unseen === 0;
    $("latest").hidden = this.unseen === 0;
    $("latest").lastElementChild.textContent = this.unseen === 1 ? "1 new message" : `${this.unseen} new messages`;
    $("unseen").hidden = this.unseen === 0;
    $("unseen").textContent = this.unseen > 99 ? "99+" : String(this.unseen);
  }
}

// linked makes web addresses in a text clickable. An address includes brackets only in pairs.
function linked(text) {
  return text.split(/(https?:\/\/(?:[^\s<>"'()]|\([^\s<>"'()]*\))+(?<![.,;:!?]))/).map((part, i) =>
    i % 2 === 0 ? part : element("a", { href: part, target: "_blank", rel: "noopener noreferrer" }, part));
}
