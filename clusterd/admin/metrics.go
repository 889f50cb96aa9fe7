package admin

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// routeMetrics serves GET /metrics: those of the node, the Go runtime and the process.
func (h *Handler) routeMetrics() {
	all := prometheus.NewRegistry()
	all.MustRegister(collector{h.monitor}, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	serve := promhttp.HandlerFor(all, promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: requestTimeout})
	h.routeLocal("GET /metrics", "this node's Prometheus metrics", serve.ServeHTTP)
}

// Collector returns a node's metrics for a program's own registry. They are read only during a
// scrape. The number of series grows with kinds and members, not with actors or clients.
func Collector(node *clusterd.Node) prometheus.Collector {
	m := newMonitor(node)
	go m.names.watch()
	return collector{m}
}

type collector struct{ *monitor }

// Describe implements prometheus.Collector. It describes no metrics, which allows the set of metrics to
// differ between scrapes.
func (c collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	to := metricSink(out)
	c.health(to)
	c.membership(to)
	c.entities(to)
	c.typedEntities(to)
	c.handlers(to)
	c.store(to)
	c.database(to)
	c.tables(to)
	s := c.node.TransportStats()
	counter(to, "transport_sent_bytes", "Bytes written to other nodes.", s.SentBytes)
	counter(to, "transport_received_bytes", "Bytes received from other nodes.", s.ReceivedBytes)
	counter(to, "transport_refused_connections", "Incoming connections that were refused.", s.Refused)
	c.peers(to)
}

// peers reports all clients as one peer. Each has a unique name, and a series for each would pile up
// in the metrics store.
func (c collector) peers(to metricSink) {
	clients := adminapi.Peer{Address: "clients"}
	for _, p := range peersOf(c.node) {
		if actor.IsTunnelAddress(p.Address) {
			clients.Queued, clients.AckLatency = clients.Queued+p.Queued, max(clients.AckLatency, p.AckLatency)
			continue
		}
		queues(to, p)
		counter(to, "peer_sent_messages", "Messages queued for sending to a peer.", p.Sent, "peer", p.Address)
		counter(to, "peer_received_messages", "Messages received from a peer.", p.Received, "peer", p.Address)
		counter(to, "peer_connects", "Connections to a peer, reconnects included.", p.Connects, "peer", p.Address)
		for reason, n := range p.Dropped {
			counter(to, "peer_dropped_messages", "Messages for a peer that became dead letters here. The reason is full, node_removed, not_portable or other.", n, "peer", p.Address, "reason", reason)
		}
	}
	queues(to, clients)
}

func queues(to metricSink, p adminapi.Peer) {
	gauge(to, "peer_queued_bytes", "Bytes of messages to a peer that are unsent or unacknowledged.", p.Queued, "peer", p.Address)
	gauge(to, "peer_ack_latency_seconds", "Recent acknowledgement latency of the slowest lane to a peer. Under steady traffic, acknowledgements are delayed by up to 40 ms.", p.AckLatency, "peer", p.Address)
}

// metricSink receives the metrics of one scrape.
type metricSink chan<- prometheus.Metric

type number interface {
	~int | ~int64 | ~uint64 | ~float64
}

// gauge sends a gauge. The labels alternate between names and values.
func gauge[N number](to metricSink, name, about string, v N, labels ...string) {
	desc, values := describe(name, about, labels)
	to <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, float64(v), values...)
}

// counter sends a counter, with the suffix _total.
func counter[N number](to metricSink, name, about string, v N, labels ...string) {
	desc, values := describe(name+"_total", about, labels)
	to <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(v), values...)
}

func histogram(to metricSink, name, about string, d interface {
	Histogram() (uint64, float64, map[float64]uint64)
}, labels ...string) {
	desc, values := describe(name, about, labels)
	count, sum, upTo := d.Histogram()
	to <- prometheus.MustNewConstHistogram(desc, count, sum, upTo, values...)
}

func describe(name, about string, labels []string) (desc *prometheus.Desc, values []string) {
	var names []string
	for i := 0; i < len(labels); i += 2 {
		names, values = append(names, labels[i]), append(values, labels[i+1])
	}
	return prometheus.NewDesc("pando_"+name, about, names, nil), values
}

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (c collector) membership(to metricSink) {
	view := c.node.View()
	byStatus := map[string]int{}
	for _, m := range view.Members {
		byStatus[m.Status.String()]++
	}
	for status, n := range byStatus {
		gauge(to, "members", "Members of the cluster as this node sees them. Cluster-wide.", n, "status", status)
	}
	gauge(to, "node_unhealthy", "1 while this node should receive no work, for example because it is not Up, has no lease or is leaving.", boolInt(c.node.Healthy() != nil))
	gauge(to, "members_unreachable", "Members that this node considers unreachable. Cluster-wide.", len(unreachable(view.Members)))
	gauge(to, "view_pending", "1 while a new membership view is pending.", boolInt(!view.Converged))
	for reason, n := range deadLettersByReason(c.node.System().DeadLetters()) {
		counter(to, "dead_letters", "Messages that could not be delivered. The reason is no_actor, stopped, mailbox_full, node_removed, message_type, not_portable, no_asker, not_exposed or other.", n, "reason", reason)
	}
}

func (c collector) entities(to metricSink) {
	for _, k := range kindsOf(c.node) {
		gauge(to, "entities", "Running in-memory entities, and the stored entities of the shards whose primary is this node. On PostgreSQL, only cached entities count.", k.Entities, "kind", k.Kind)
		if !k.Durable {
			gauge(to, "slots", "Slots of an in-memory kind that this node holds.", k.Slots, "kind", k.Kind)
		}
	}
	for _, t := range append(sharding.Timings(c.node), durable.Timings(c.node)...) {
		histogram(to, "entity_message_waiting_seconds", "Time that messages waited before an entity handled them. One message in 64 is sampled.", t.Waiting, "kind", t.Kind)
		histogram(to, "entity_message_handling_seconds", "Time that entities took to handle the sampled messages.", t.Handling, "kind", t.Kind)
	}
	s := sharding.Stats(c.node)
	gauge(to, "entity_messages_waiting", "Messages buffered until their entity has a hosting node.", s.Waiting)
	counter(to, "entity_messages_forwarded", "Entity messages forwarded to another node.", s.Forwarded)
	counter(to, "entity_messages_expired", "Entity messages that expired in a buffer.", s.Expired)
	d, _ := durable.StatusOf(c.node) // zero without durable entities
	counter(to, "entity_asks_dropped", "Asks that were skipped because their timeout had passed.", s.DroppedAsks+d.DroppedAsks)
	counter(to, "entity_messages_refused", "Messages that were refused because the queue of an entity or shard was full, or the node was near its memory limit.", s.Refused+d.Refused)
	counter(to, "slots_moved", "Slots that this node has handed off.", s.Moved)
	counter(to, "entities_passivated", "Idle entities that were stopped.", s.Passivated)
}

func (c collector) store(to metricSink) {
	s, err := durable.StatusOf(c.node)
	if err != nil {
		return // this program has no durable entities
	}
	counter(to, "entity_sends_undelivered", "Messages sent by durable entities that were never handled.", s.Undelivered)
	gauge(to, "store_used_bytes", "Bytes used by the entity store.", s.Space.Used)
	gauge(to, "store_free_bytes", "Bytes still available to the entity store.", s.Space.Free)
	gauge(to, "store_full", "1 while the entity store is full and accepts no writes except deletions.", boolInt(s.Full))
	gauge(to, "store_failing", "1 while reads or writes of the entity store fail.", boolInt(s.StoreFault != nil))
	gauge(to, "store_write_seconds", "Recent write latency of the entity store, including the sync.", s.WriteTime.Seconds())
	gauge(to, "store_slow_write_seconds", "Write latency of the entity store if it is unusually high, otherwise 0.", s.SlowWrites.Seconds())
	gauge(to, "store_lag_changes", "Largest number of changes by which a replica trails a primary on this node.", s.Lag)
	gauge(to, "store_memory_needed_bytes", "Estimated memory that the resident data of this node needs.", s.MemoryNeeded)
	gauge(to, "store_memory_full", "1 while this node is at its memory limit for stored entities.", boolInt(s.MemoryFull))
	shards := durableShards(c.node)
	shardsWithoutPrimary(to, shards)
	gauge(to, "store_copies_missing", "Shard replicas in the cluster that are missing or catching up. Cluster-wide.", missingCopies(shards))
	gauge(to, "store_nodes_missing", "Additional hosts that shards need to reach their replication factor. Cluster-wide.", s.NodesMissing)
	gauge(to, "store_replicas_recovering", "Replicas on this node that are catching up because its store is a copy.", s.Recovering)
	gauge(to, "store_replicas_failed", "Replicas on this node that have failed.", len(s.Failed))
}

// tables exports the metrics of pub/sub, replicated data and the ring.
func (c collector) tables(to metricSink) {
	if s, err := pubsub.StatsOf(c.node); err == nil {
		gauge(to, "topics", "Topics in the cluster that have subscribers. Cluster-wide.", s.Topics)
		gauge(to, "topic_subscriptions", "Subscriptions to all topics in the cluster. Cluster-wide.", s.Subscriptions)
	}
	if s, err := replicated.StatsOf(c.node); err == nil {
		gauge(to, "replicated_keys", "Keys of replicated data and subscriptions, including tombstones. Cluster-wide.", s.Keys)
		gauge(to, "replicated_bytes", "Bytes of memory that replicated data and subscriptions use on each node.", s.Bytes)
		gauge(to, "replicated_store_failing", "1 while replicated data cannot be written to its disk.", boolInt(s.StoreFault != ""))
	}
	if s, err := ring.StatusOf(c.node); err == nil {
		gauge(to, "ring_ranges", "Ring ranges, out of 512, that have a replica on this node.", s.Ranges)
		gauge(to, "ring_ranges_filling", "Ring ranges that this node is still copying from other nodes.", s.Filling)
		gauge(to, "ring_copies_missing", "Range replicas in the cluster that are missing or being created. Each is reported by one node.", s.Missing)
		gauge(to, "ring_nodes_missing", "Additional nodes that the ring needs to reach its replication factor. Cluster-wide.", s.NodesMissing)
		gauge(to, "ring_entries", "Ring keys on this node, including tombstones.", s.Entries)
		gauge(to, "ring_store_failing", "1 while the disk of the ring is full or cannot be written.", boolInt(s.DiskFull || s.StoreFault != ""))
	}
}
