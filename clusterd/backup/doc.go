// Package backup saves and verifies backups, and restores them into the data directories of a new
// cluster.
//
// A [Cluster] is a backup of all stores, with the durable entities of one moment. Take one with
// pandoctl backup-cluster, or with [Agent.Stream] and [Save]. Restoring works offline:
//
//	saved, err := backup.OpenCluster(ctx, "backups/monday", nil)
//	if err != nil {
//		return err
//	}
//	return saved.Restore(ctx, []string{"data/1"}, backup.Options{})
//
// A [Set] holds the data of one service as separate backups of nodes, from pandoctl backup, or as the
// directories of stopped nodes. Its shards may be from different moments.
//
// # Concurrency
//
// An [Agent] and a [Cluster] are safe for concurrent use. A [Set] must be used by one goroutine at a time.
package backup
