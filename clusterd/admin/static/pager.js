// A list that is read one page at a time. It holds only the current page.
import { button, element, hint, replace } from "./dom.js";
import { isTemporary, query, retryPause } from "./api.js";

export class Pager {
  // draw turns a response into an element. fallback is shown if the first page cannot be read. The list starts
  // at cursors, and moved gets those of each page that it is asked for.
  constructor({ path, values, draw, fallback, moved, cursors = [], labels = ["Previous", "Next"] }) {
    Object.assign(this, { path, values, draw, fallback, moved, labels });
    this.element = element("div", { class: "paged" }, hint("Loading…"));
    this.load(cursors);
  }

  // load shows the page after the last of the cursors, which are those of all earlier pages.
  async load(cursors = this.cursors) {
    const current = this.current = Symbol();
    this.cursors = cursors;
    this.moved?.(cursors);
    this.element.ariaBusy = true;
    const page = await query(this.path, { ...this.values, after: cursors.at(-1) });
    if (current !== this.current) return;
    if (page.error && isTemporary(page)) setTimeout(() => current === this.current && this.element.checkVisibility() && this.load(), retryPause);
    this.element.ariaBusy = false;
    if (this.element.contains(getSelection().anchorNode)) getSelection().removeAllRanges(); // replace would keep the old page
    const body = page.error ? [hint(page.error, "warning"), cursors.length === 0 && this.fallback] : [this.draw(page)];
    replace(this.element, ...body, this.controls(page));
  }

  controls({ next, error }) {
    const { cursors, labels: [back, forward] } = this;
    if (!next && !error && cursors.length === 0) return null;
    const step = (text, to, enabled) => Object.assign(button(text, text, () => this.load(to)), { disabled: !enabled });
    return element("div", { class: "pager" }, element("small", {}, `Page ${cursors.length + 1}`),
      step(back, cursors.slice(0, -1), cursors.length > 0), error ? step("Try again", cursors, true) : step(forward, [...cursors, next], next));
  }
}
