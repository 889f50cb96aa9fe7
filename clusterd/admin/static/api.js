// Queries to the node that serves the page.
import { encode } from "./route.js";

const timeout = 30000; // ms

export const session = { token: "" };

// query returns the decoded response. After any failure it has the field error, and the HTTP status if
// there is one. Empty values are not sent.
export async function query(path, values = {}, token = session.token) {
  const headers = token ? { Authorization: `Bearer ${token}` } : {};
  try {
    const response = await fetch(`${path}?${encode(values)}`, { headers, signal: AbortSignal.timeout(timeout) });
    const body = await response.json();
    return response.ok ? body : { ...body, status: response.status };
  } catch {
    return { error: "The node did not respond." };
  }
}

// Poller calls an async function repeatedly, one call at a time, while the page is visible.
export class Poller {
  constructor(pause, poll) {
    [this.pause, this.poll] = [pause, poll];
    document.addEventListener("visibilitychange", () => this.now());
  }

  async now() {
    clearTimeout(this.timer);
    this.again = this.running;
    if (this.running || document.hidden) return;
    this.running = true;
    try {
      await this.poll();
    } finally {
      this.running = false;
      this.timer = setTimeout(() => this.now(), this.again ? 150 : this.pause());
    }
  }
}
