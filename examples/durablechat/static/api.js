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

// subscribe reads a stream while the page is visible. Over HTTP/1.1, all tabs share six connections.
export function subscribe(path, { onData, onGap, onState }) {
  let source;
  let cursor = "";
  function connect() {
    source?.close();
    if (document.hidden) return;
    const url = new URL(path, location);
    url.searchParams.set("lastEventId", cursor);
    source = new EventSource(url);
    for (const type of ["message", "gap", "position"]) source.addEventListener(type, receive);
    source.onerror = () => {
      // The browser reconnects by itself, except after a status such as a proxy's 502.
      const refused = source.readyState === EventSource.CLOSED;
      if (refused) setTimeout(connect, 3 * retryDelay);
      onState?.(refused ? "refused" : "connecting");
    };
  }
  function receive({ type, data, lastEventId }) {
    cursor = lastEventId;
    if (type === "message") onData(JSON.parse(data));
    if (type === "gap") onGap();
    onState?.("open"); // only a message shows that the entity has answered
  }
  document.addEventListener("visibilitychange", connect);
  onState?.("connecting");
  connect();
}
