// Package pebblestore implements store.Store on Pebble, a log-structured merge tree in which a batch
// costs one append and one sync.
//
// Programs open their stores with package datadir, which also converts the directories of older
// releases. Call [Open] only to pass an [Option].
//
// # Failing disks
//
// Pebble terminates the process when it cannot write its log or manifest, so this package never
// lets it see such an error. After the first failed write or sync, nothing more reaches the disk,
// which is left as if the process had crashed. Apply returns the error, and the store reopens
// read-only. A later Apply reopens it for writing through Pebble's normal crash recovery. A failed
// sync is never repeated on the same data.
//
// # Full disks
//
// Deleting data from a log-structured store takes space before it frees any. The store therefore
// keeps a reserve, and refuses growth with store.ErrFull before the disk is full. Reads, deletions
// and backups continue. On Linux the reserve is allocated, so other programs cannot take it.
//
// # Damage
//
// Every block has a checksum, which is verified when the block is read. Pebble takes a truncated
// log or manifest for the result of a crash, so the store also counts its batches, and Open refuses
// a directory from which some are missing. An open store checks every five seconds that its files still
// exist. [Store.OnDamage] reports what that check, a read or a compaction finds.
//
// # Concurrency
//
// As described in package store. A Range that runs during Apply may see the whole batch before it
// is durable. The function passed to Range must not call the store.
package pebblestore
