package health

import (
	"slices"
	"time"
)

// Severity says how soon an operator must act.
type Severity string

// The severities, which are also the values of the label "severity" in metrics and alerts.
const (
	// Critical means that work fails or data is at risk. pandoctl status exits with status 1.
	Critical Severity = "critical"
	// Warning means that the condition usually resolves itself, or does no harm yet.
	Warning Severity = "warning"
)

// Condition is a kind of problem.
type Condition struct {
	// Code identifies the condition in JSON and metrics, and names its alert. It never changes.
	Code     string
	Severity Severity
	// AlertAfter is how long the condition must last before its alert fires. It is longer than the
	// condition lasts while a node restarts.
	AlertAfter time.Duration
	// Summary describes the condition in its alert and in the manual.
	Summary string
}

// Conditions of the membership and the process.
var (
	QuorumLost          = define("quorum_lost", Critical, time.Minute, "A node cannot reach a quorum, so its entities are paused.")
	MembersUnreachable  = define("members_unreachable", Critical, time.Minute, "A member is not responding and has not been removed.")
	LinkBroken          = define("link_broken", Critical, time.Minute, "Two members cannot reach each other, although others reach both.")
	AddressUnresolved   = define("address_unresolved", Warning, 5*time.Minute, "Discovery or DNS lookups of another node keep failing, or DNS contradicts a node's own name.")
	SeparateCluster     = define("separate_cluster", Critical, 2*time.Minute, "Another cluster of the same name is running, or nodes with other data are looking for theirs.")
	NodeUnhealthy       = define("node_unhealthy", Critical, 2*time.Minute, "A node is not accepting work.")
	NodeInTransition    = define("node_in_transition", Warning, 10*time.Minute, "A node is still joining or leaving.")
	ViewPending         = define("view_pending", Warning, 5*time.Minute, "A membership change has not completed, so no other node can join or leave.")
	ShuttingDown        = define("shutting_down", Warning, 10*time.Minute, "The cluster is still shutting down.")
	FinalizationNeeded  = define("finalization_needed", Warning, 30*time.Minute, "The program uses a feature that does not work until the protocol version is finalized.")
	CertificateExpiring = define("certificate_expiring", Warning, 15*time.Minute, "The certificate of a node, or of its CA, expires soon.")
	CertificateExpired  = define("certificate_expired", Critical, 0, "The certificate of a node, or of its CA, has expired.")
	ClockSkewed         = define("clock_skewed", Critical, time.Minute, "The clock of a node is far from the clocks of the other members.")
	MemoryHigh          = define("memory_high", Warning, 5*time.Minute, "A process is near its memory limit.")
	MemoryFull          = define("memory_full", Critical, time.Minute, "A node refuses new entities, and messages for slow receivers, because its live heap is near its limit.")
)

// Conditions of actors and entities.
var (
	DeadLetters          = define("dead_letters", Warning, 5*time.Minute, "Messages are dropped because a mailbox or connection is full.")
	MessagesExpired      = define("entity_messages_expired", Warning, 5*time.Minute, "Messages expire before they reach an entity.")
	HandlerStuck         = define("entity_handler_stuck", Critical, time.Minute, "A handler has not returned, and blocks the messages behind it.")
	HandlersAbandoned    = define("entity_handlers_abandoned", Warning, 10*time.Minute, "Handlers or task attempts have ignored their deadline and are still running.")
	WorkFatal            = define("entity_work_fatal", Critical, 0, "A task, timer or send was stopped because its process crashed each time it ran.")
	WorkOverdue          = define("entity_work_overdue", Warning, 0, "A timer, task, job, send or index backfill has been failing or waiting for ten minutes.")
	FieldsUnknown        = define("entity_fields_unknown", Critical, 0, "Entities refuse work because another version of the program has changed a stored type.")
	StartFailing         = define("entity_start_failing", Critical, time.Minute, "In-memory entities that have moved, or that always run, cannot start.")
	StateUnsaved         = define("entity_state_unsaved", Critical, time.Minute, "Saved entities cannot write their states, so a crash would lose more than one interval.")
	QueueDeep            = define("entity_queue_deep", Warning, 5*time.Minute, "An entity receives messages faster than it handles them.")
	SendsParked          = define("entity_sends_parked", Critical, 0, "A send of a typed entity failed, and waits to be retried or discarded.")
	SendsUndelivered     = define("entity_sends_undelivered", Warning, 0, "A durable send was dropped in the last hour.")
	IndexIncomplete      = define("index_incomplete", Warning, 5*time.Minute, "An index has skipped entities, whose entries may be missing or outdated.")
	ProjectionStopped    = define("projection_stopped", Critical, time.Minute, "A projection has stopped at an event that it cannot handle.")
	ProjectionLagging    = define("projection_lagging", Warning, 10*time.Minute, "A projection is far behind its events.")
	ProjectionIncomplete = define("projection_incomplete", Warning, 30*time.Minute, "The sources of a projection have changed in the last day, and it was not rebuilt.")
	FeedFull             = define("feed_full", Critical, time.Minute, "The event feed is full because a projection has not consumed it.")
)

// Conditions of stored data.
var (
	DataWithoutMembers     = define("data_without_members", Critical, time.Minute, "All nodes that store shards, or the ring, are gone.")
	ShardsWithoutPrimary   = define("store_shards_without_primary", Critical, time.Minute, "Some entities are unavailable because their shards have no primary.")
	StoreNodesMissing      = define("store_nodes_missing", Critical, 10*time.Minute, "Fewer nodes store entities than the replication factor requires.")
	StoreReplicasMissing   = define("store_copies_missing", Warning, 10*time.Minute, "Some shards have fewer replicas than configured.")
	StoreReplicasBehind    = define("store_replicas_behind", Warning, 10*time.Minute, "Some replicas of shards are still catching up.")
	StoreReplicasFailed    = define("store_replicas_failed", Critical, 0, "A node cannot read some of its replicas.")
	StoreDamaged           = define("store_damaged", Critical, 0, "A node has found damaged or missing files in its directory.")
	StoreUnused            = define("store_unused", Critical, time.Minute, "The directory of a node belongs to another node or cluster.")
	StoreInMemory          = define("store_in_memory", Warning, 10*time.Minute, "A node has no store, so it keeps typed entities in memory only.")
	StoreFailing           = define("store_failing", Critical, time.Minute, "Reads or writes of the entity store fail.")
	StoreFull              = define("store_full", Critical, time.Minute, "The disk of the entity store is full.")
	StoreNearlyFull        = define("store_free_bytes", Warning, 5*time.Minute, "The disk of the entity store is nearly full.")
	StoreSlow              = define("store_slow_write", Critical, 5*time.Minute, "Writes to the disk of the entity store are unusually slow.")
	StoreMemoryFull        = define("store_memory_full", Critical, 0, "A node has reached its memory limit, so its shards cannot grow.")
	DatabaseUnavailable    = define("database_unavailable", Critical, time.Minute, "A node cannot use the database that stores its entities.")
	DatabaseDegraded       = define("database_degraded", Warning, 5*time.Minute, "The database works, but is slow or needs attention.")
	RingQuorumLost         = define("ring_quorum_lost", Critical, time.Minute, "Some ring ranges have lost a majority of their replicas.")
	RingNodesMissing       = define("ring_nodes_missing", Critical, 10*time.Minute, "The ring has fewer nodes than its replication factor.")
	RingReplicasMissing    = define("ring_copies_missing", Warning, 10*time.Minute, "Some replicas of ring ranges are missing or catching up.")
	RingStoreFailing       = define("ring_store_failing", Critical, time.Minute, "The disk of the ring is full or broken.")
	ReplicatedStoreFailing = define("replicated_store_failing", Critical, time.Minute, "Replicated data cannot be saved to disk.")
)

// Unknown is the condition of a member without an admin service. Such a member exports no metrics
// either, so this condition has no alert and is not among [Conditions].
var Unknown = &Condition{Code: "health_unknown", Severity: Warning}

// Draining is the condition of a member that an operator is draining. That is deliberate and has no time
// limit, so this condition has no alert either.
var Draining = &Condition{Code: "node_draining", Severity: Warning}

// Underused is the condition of a member to which a join could not move running entities. It lasts as long as
// they run and harms nothing, so it has no alert either.
var Underused = &Condition{Code: "node_underused", Severity: Warning}

var conditions []*Condition

// define adds a condition to the list. After a change, run "go test -run TestAlertRules -update" in
// package admin, which rewrites the alert rules and their table in the manual.
func define(code string, severity Severity, alertAfter time.Duration, summary string) *Condition {
	c := &Condition{code, severity, alertAfter, summary}
	conditions = append(conditions, c)
	return c
}

// Conditions returns all conditions that a node can detect.
func Conditions() []*Condition { return slices.Clone(conditions) }
