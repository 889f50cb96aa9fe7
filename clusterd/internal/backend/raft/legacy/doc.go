// Package legacy serves replicas in the format of protocol versions 1 to 3, in which a shard's whole state
// is in memory and is stored as one snapshot. A cluster keeps that format until it finalizes version 4, so
// that it can roll back.
//
// [Store] presents such a state to the entity runtime. [Snapshots] writes its snapshots, [IncomingSnapshot]
// decodes those of other nodes, and [Converter] rewrites it as rows. The keys of snapshots are in package
// layout, because old backups have them too.
package legacy
