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
// A [Set] holds the data of one service as separate backups of nodes, from pandoctl backup-node, or as the
// directories of stopped nodes. Its shards may be from different moments.
//
// # Files
//
// A cluster backup has one file with the entities, one file per node for each other store, and the manifest
// pando-backup.json. The manifest lists their SHA-256 checksums, and is written last. The files of
// Pando's stores have bbolt's format, and a restore writes them to Pebble.
//
// A store that was registered with a name is restored into the subdirectory with that name, and one without
// a name into the directory itself. If no node has registered the store of the entities, they go into the
// directory itself, or into "entities" if there are other stores.
//
// # Custom stores
//
// A store with the program's own data is copied once per node, after the entities have been captured. Such
// stores cannot be merged, so a restore needs one directory for each old node, in the order of their
// addresses as text, or else [Options.AcceptLoss]. A snapshot in a custom format is restored as a file named
// "snapshot".
//
// To restore into a custom implementation of store.Store, open the files with datadir.OpenCopy, and pass
// them to durable.Restore or ring.ReadBackup.
//
// # Concurrency
//
// An [Agent] and a [Cluster] are safe for concurrent use. A [Set] must be used by one goroutine at a time.
package backup
