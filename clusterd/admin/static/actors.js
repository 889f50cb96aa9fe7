// The in-memory kinds and the topics of the cluster.
import { $, count, element, hint, table } from "./dom.js";
import { Poller, query, session } from "./api.js";
import { entitiesHash } from "./route.js";
import { show } from "./stored.js";

const mostTopics = 10;
const pausePerTopic = 0.1; // ms

export function drawActors(nodes) {
  const kinds = new Map(); // the number of entities on each host, by kind
  for (const k of nodes.flatMap((n) => n.kinds ?? [])) {
    if (!k.durable) kinds.set(k.kind, [...(kinds.get(k.kind) ?? []), k.entities]);
  }
  const rows = [...kinds.keys()].sort().map((kind) => [element("a", { class: "key", href: entitiesHash({ kind }) }, element("bdi", {}, kind)),
    kinds.get(kind).reduce((a, b) => a + b).toLocaleString("en"), kinds.get(kind).length]);
  show("actors", rows.length > 0 && table(["*Kind", "#Running", "#Hosts"], rows));
}

// topicsPoller slows down as topics are added, because the node scans all of them for each query.
export function topicsPoller(interval) {
  let total = 0;
  return new Poller(() => 2.5 * interval() + total * pausePerTopic, async () => {
    if ($("cluster-view").hidden || !session.token) return;
    const { largest, topics = 0 } = await query("topics"); // it fails in a program without pub/sub
    const rows = (largest ?? []).slice(0, mostTopics).map((t) => [element("bdi", {}, t.topic), t.subscribers.toLocaleString("en")]);
    total = topics;
    show("topics", rows.length > 0 && table(["*Topic", "#Subscribers"], rows),
      total > rows.length && hint(`These are the largest of ${count(total, "topic")}.`));
  });
}
