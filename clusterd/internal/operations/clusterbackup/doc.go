// Package clusterbackup produces the backup of a whole cluster as one stream.
//
// Every node runs an [Agent]. The agent that is asked for a backup coordinates it. It opens a session
// on each member and freezes the durable shards with package cut. It then reads one part after another
// from the sessions, and forwards their frames unchanged. Nodes write no files for this, and hold only
// a few frames in memory. A session that is no longer used expires.
//
// Package backup reads the stream with a [Reader] and stores it. This package links no storage engine.
//
// An Agent is safe for concurrent use. A Reader is not.
package clusterbackup
