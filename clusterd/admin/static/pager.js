// A list that is read one page at a time. It holds only the current page.
import { button, element, hint, replace } from "./dom.js";
import { query } from "./api.js";

export class Pager {
  // draw turns a response into an element. fallback is shown if the first page cannot be read.
  // optional holds arguments that a node of an earlier release refuses.
  constructor({ path, values, optional, draw, fallback, labels = ["Previous", "Next"] }) {
    Object.assign(this, { path, values, optional, draw, fallback, labels });
    this.element = element("div", { class: "paged" }, hint("Loading…"));
    this.load([]);
  }

  // load shows the page after the last of the cursors, which are those of all earlier pages.
  async load(cursors = this.cursors) {
    const current = this.current = Symbol();
    this.cursors = cursors;
    this.element.ariaBusy = true;
    const values = { ...this.values, after: cursors.at(-1) };
    let page = await query(this.path, { ...values, ...this.optional });
    if (page.status === 400 && this.optional) page = await query(this.path, values);
    if (current !== this.current) return;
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
