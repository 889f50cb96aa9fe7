package admin

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// routeMetrics serves GET /metrics: those of the node, the Go runtime and the process.
func (h *Handler) routeMetrics() {
	all := prometheus.NewRegistry()
	all.MustRegister(Collector(h.node), collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	serve := promhttp.HandlerFor(all, promhttp.HandlerOpts{MaxRequestsInFlight: 4, Timeout: requestTimeout})
	h.routeLocal("GET /metrics", "the figures of this node, for Prometheus", serve.ServeHTTP)
}

// Collector returns a node's metrics for a program's own registry. They are read only during a
// scrape. The number of series grows with kinds and members, not with actors or clients.
func Collector(node *clusterd.Node) prometheus.Collector { return collector{node} }

type collector struct{ node *clusterd.Node }

// Describe implements prometheus.Collector. It names nothing, which allows a collector to
// have other metrics each time.
func (c collector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (c collector) Collect(out chan<- prometheus.Metric) {
	to := metricSink(out)
	c.membership(to)
	c.entities(to)
	c.typedEntities(to)
	c.store(to)
	c.tables(to)
	s := c.node.TransportStats()
	counter(to, "transport_sent_bytes", "Bytes written to other nodes.", s.SentBytes)
	counter(to, "transport_received_bytes", "Bytes that other nodes sent.", s.ReceivedBytes)
	counter(to, "transport_refused_connections", "Connections of others that were refused.", s.Refused)
	c.peers(to)
}

// peers reports all clients as one peer. Each has a unique name, and a series for each would pile up
// in the metrics store.
func (c collector) peers(to metricSink) {
	clients := Peer{Address: "clients"}
	for _, p := range peersOf(c.node) {
		if actor.IsTunnelAddress(p.Address) {
			clients.Queued, clients.AckLatency = clients.Queued+p.Queued, max(clients.AckLatency, p.AckLatency)
			continue
		}
		queues(to, p)
		counter(to, "peer_sent_messages", "Messages for a peer that were queued.", p.Sent, "peer", p.Address)
		counter(to, "peer_received_messages", "Messages that a peer sent.", p.Received, "peer", p.Address)
		counter(to, "peer_connects", "Connections to a peer, reconnects included.", p.Connects, "peer", p.Address)
		for reason, n := range p.Dropped {
			counter(to, "peer_dropped_messages", "Messages for a peer that became dead letters here.", n, "peer", p.Address, "reason", reason)
		}
	}
	queues(to, clients)
}

func queues(to metricSink, p Peer) {
	gauge(to, "peer_queued_bytes", "Bytes of messages that wait for a peer or for its acknowledgement.", p.Queued, "peer", p.Address)
	gauge(to, "peer_ack_latency_seconds", "How long acknowledgements of a peer took of late: the slowest lane.", p.AckLatency, "peer", p.Address)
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
		gauge(to, "members", "Members of the cluster as this node sees them.", n, "status", status)
	}
	gauge(to, "node_unhealthy", "1 while this node should get no work: it is not Up, may not act, or leaves.", boolInt(c.node.Healthy() != nil))
	gauge(to, "members_unreachable", "Members that do not answer, as this node sees it.", len(unreachable(view.Members)))
	gauge(to, "view_pending", "1 while a new view of the members is on its way.", boolInt(!view.Converged))
	for reason, n := range deadLettersByReason(c.node.System().DeadLetters()) {
		counter(to, "dead_letters", "Messages that could not be delivered.", n, "reason", reason)
	}
}

func (c collector) entities(to metricSink) {
	for _, k := range kindsOf(c.node) {
		gauge(to, "entities", "Entities that this node runs.", k.Entities, "kind", k.Kind)
		if !k.Durable {
			gauge(to, "slots", "Slots of entities that this node holds.", k.Slots, "kind", k.Kind)
		}
	}
	for _, t := range append(sharding.Timings(c.node), durable.Timings(c.node)...) {
		histogram(to, "entity_message_waiting_seconds", "How long messages waited until an entity handled them. One in 64 is measured.", t.Waiting, "kind", t.Kind)
		histogram(to, "entity_message_handling_seconds", "How long an entity took to handle a message, of the same messages.", t.Handling, "kind", t.Kind)
	}
	s := sharding.Stats(c.node)
	gauge(to, "entity_messages_waiting", "Messages that wait for the home of an entity.", s.Waiting)
	counter(to, "entity_messages_forwarded", "Messages for entities that were sent on to another node.", s.Forwarded)
	counter(to, "entity_messages_expired", "Messages for entities that waited too long.", s.Expired)
	d, _ := durable.StatusOf(c.node) // zero without durable entities
	counter(to, "entity_asks_dropped", "Asks that entities skipped because their timeout had passed.", s.DroppedAsks+d.DroppedAsks)
	counter(to, "entity_messages_refused", "Messages that were refused because the queue of an entity or shard was full.", s.Refused+d.Refused)
	counter(to, "slots_moved", "Slots that this node has handed over.", s.Moved)
	counter(to, "entities_passivated", "Entities that were stopped since nobody used them.", s.Passivated)
}

func (c collector) store(to metricSink) {
	s, err := durable.StatusOf(c.node)
	if err != nil {
		return // this program has no durable entities
	}
	counter(to, "entity_sends_undelivered", "Messages of durable entities that nobody handled.", s.Undelivered)
	gauge(to, "store_used_bytes", "Bytes that the store of durable entities takes.", s.Space.Used)
	gauge(to, "store_free_bytes", "Bytes that it has left.", s.Space.Free)
	gauge(to, "store_full", "1 while it has no room but for what deletes.", boolInt(s.Full))
	gauge(to, "store_failing", "1 while writes to it fail.", boolInt(s.StoreFault != nil))
	gauge(to, "store_write_seconds", "What a write to it takes of late, until it is on the disk.", s.WriteTime.Seconds())
	gauge(to, "store_slow_write_seconds", "The same, if it is unusually long.", s.SlowWrites.Seconds())
	gauge(to, "store_lag_changes", "Changes that other nodes' copies lack of a shard whose primary is here, at most.", s.Lag)
	shards := durableShards(c.node)
	gauge(to, "store_shards_without_primary", "Shards of the whole cluster whose entities do not answer.", withoutPrimary(shards))
	gauge(to, "store_copies_missing", "Copies of the whole cluster's shards that are gone or are being filled.", missingCopies(shards))
	gauge(to, "store_replicas_recovering", "Replicas here that are being filled.", s.Recovering)
	gauge(to, "store_replicas_failed", "Replicas here that have stopped.", len(s.Failed))
}

// tables tells of what the services beside entities keep.
func (c collector) tables(to metricSink) {
	if s, err := pubsub.StatsOf(c.node); err == nil {
		gauge(to, "topics", "Topics that have subscribers, on whatever node.", s.Topics)
		gauge(to, "topic_subscriptions", "Subscriptions to all topics, on whatever node.", s.Subscriptions)
	}
	if s, err := replicated.StatsOf(c.node); err == nil {
		gauge(to, "replicated_keys", "Keys of replicated data and of subscriptions, those deleted lately included.", s.Keys)
		gauge(to, "replicated_bytes", "Bytes that they take in the memory of each node.", s.Bytes)
		gauge(to, "replicated_store_failing", "1 while replicated data cannot be written to its disk.", boolInt(s.StoreFault != ""))
	}
	if s, err := ring.StatusOf(c.node); err == nil {
		gauge(to, "ring_ranges", "Of 512 ranges of the ring, those that this node has a copy of.", s.Ranges)
		gauge(to, "ring_ranges_filling", "Of these, those that are being copied from others.", s.Filling)
		gauge(to, "ring_copies_missing", "Copies of ranges that are being made or should be, on whatever node. Each is told by one node.", s.Missing)
		gauge(to, "ring_nodes_missing", "How many more nodes the ring needs for all copies of each key.", s.NodesMissing)
		gauge(to, "ring_entries", "Keys of the ring that this node has, those deleted lately included.", s.Entries)
		gauge(to, "ring_store_failing", "1 while the disk of the ring is full or cannot be written.", boolInt(s.DiskFull || s.StoreFault != ""))
	}
}
