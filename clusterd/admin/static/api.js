// Queries to the node that serves the page. The token stays in memory, so a reload forgets it.

const timeout = 30000; // ms

export const session = { token: "" };

function request(path, values = {}) {
  const headers = session.token ? { Authorization: `Bearer ${session.token}` } : {};
  return fetch(`${path}?${new URLSearchParams(values)}`, { headers, signal: AbortSignal.timeout(timeout) });
}

// query returns the decoded response. After any failure it has the field error.
export async function query(path, values) {
  try {
    return await (await request(path, values)).json();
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
