// A client for the routes of package entityhttp. Nothing here is specific to the chat.

const retryDelay = 1000;
// Retries must end while the server still remembers the idempotency key.
const retryPeriod = 30 * 60 * 1000;

// request returns the result of one request, or throws an error with the status of its problem.
export async function request(url, options) {
  const response = await fetch(url, { ...options, signal: AbortSignal.timeout(35_000) });
  if (response.ok) return response.json();
  const problem = await response.json().catch(() => ({}));
  throw Object.assign(new Error(problem.detail ?? `status ${response.status}`), { status: response.status });
}

// newWrite describes a write for send. It can be stored as JSON, and sent again after a reload.
export function newWrite(url, body) {
  return { url, body, key: crypto.getRandomValues(new Uint32Array(4)).join("-"), expires: Date.now() + retryPeriod };
}

// send repeats a write until it has an outcome. Its key makes it take effect once.
export async function send({ url, body, key, expires }) {
  const headers = { "Content-Type": "application/json", "Idempotency-Key": key };
  while (Date.now() < expires) {
    try {
      return await request(url, { method: "POST", headers, body: JSON.stringify(body) });
    } catch (error) {
      if (error.status <= 500) throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, retryDelay));
  }
  throw new Error("the server did not answer");
}

// subscribe reads a stream while the page is visible, until signal is aborted. Over HTTP/1.1, all tabs share six
// connections. It does not use EventSource, which hides heartbeats and so cannot notice a silent server.
export async function subscribe(path, { onData, onReset, onLive, signal }) {
  const silence = 7000; // ms after which a server counts as lost; it sends a heartbeat every 3 s
  let connection, watchdog, status, cursor = "", failures = 0;
  const disconnect = () => connection?.abort();
  document.addEventListener("visibilitychange", disconnect, { signal });
  signal?.addEventListener("abort", disconnect);
  while (!signal?.aborted) {
    onLive?.(false, status);
    if (connection) await new Promise((resolve) => setTimeout(resolve, Math.min(500 * 2 ** failures++, 5000) * (1 + Math.random())));
    while (document.hidden) await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    if (signal?.aborted) return;
    [connection, status] = [new AbortController(), undefined];
    await read().catch(console.warn);
    clearTimeout(watchdog);
    disconnect();
  }
  function watch() {
    clearTimeout(watchdog);
    watchdog = setTimeout(disconnect, silence);
  }
  async function read() {
    watch();
    const url = new URL(path, location);
    url.searchParams.set("lastEventId", cursor);
    const response = await fetch(url, { headers: { Accept: "text/event-stream" }, cache: "no-store", signal: connection.signal });
    if (!response.ok) return (status = response.status);
    const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
    for (let text = "", chunk; !(chunk = await reader.read()).done && !signal?.aborted; ) {
      watch();
      const messages = (text + chunk.value).split("\n\n");
      text = messages.pop(); // it is incomplete
      for (const m of messages) receive(Object.fromEntries(m.split("\n").map((line) => line.split(/: (.*)/s))));
    }
  }
  function receive({ event, data, id = "" }) {
    if (event === "problem") return (status = JSON.parse(data).status);
    const reset = event === "gap" || !cursor;
    [cursor, failures] = [id, 0];
    if (!event) onData(JSON.parse(data));
    else if (reset) onReset?.();
    onLive?.(true); // only a message shows that the entity has answered
  }
}
