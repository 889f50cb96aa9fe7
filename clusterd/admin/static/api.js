// Requests to the node that serves the page.
import { encode } from "./route.js";

const timeout = 30000; // ms
const heartbeat = 3000;
const silence = 7000; // ms after which the node counts as lost

export const retryPause = 3000; // ms before a failed list or lookup is loaded again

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

// isTemporary reports whether a failed query may succeed if it is repeated. The cluster's state causes a 409.
export const isTemporary = ({ status }) => !status || status === 409 || status >= 500;

// post runs a command. It returns what query does.
export async function post(path, values) {
  try {
    const headers = { Authorization: `Bearer ${session.token}` };
    const response = await fetch(path, { method: "POST", body: new URLSearchParams(values), headers, signal: AbortSignal.timeout(timeout) });
    return { ...await response.json(), status: response.status };
  } catch {
    return { error: "The node did not respond." + (values["dry-run"] ? "" : " The command may or may not have taken effect.") };
  }
}

// watch calls lost whenever the node has been silent for too long. An overview cannot show that, because it
// also waits for the other nodes.
export async function watch(lost) {
  for (;;) {
    await new Promise((resolve) => setTimeout(resolve, heartbeat));
    await fetch("alive", { signal: AbortSignal.timeout(silence - heartbeat) }).then((response) => response.text()).catch(lost);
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
