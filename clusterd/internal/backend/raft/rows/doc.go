// Package rows stores the state of a shard's replica as rows in a [store.Store], so that typed entities
// need no memory until they are used.
//
// Applying a command puts its rows into the overlay, a sorted map in memory. A checkpoint turns the overlay
// into one batch, which the caller writes atomically with the position in the log:
//
//	s, err := rows.Open(cfg)
//	ok, err := s.Commit(cmd)
//	b := s.Checkpoint()
//	err = cfg.Store.Apply(append(b.Ops, position...), true)
//	b.Done()
//
// After a crash, [Open] returns the last checkpoint, and the caller applies the log again. The package
// never writes to the store itself, starts no goroutines and reads no clock.
//
// # Invariants
//
//   - Applying a command reads nothing. The primary describes what each change replaces, with
//     [shardstate.Record.Prior] and [shardstate.ChangeHistory].
//   - A read captures or searches the overlay first and then reads the store. Rows leave the overlay only after their
//     batch is written, so the read sees every command that was applied before it.
//   - A bulk deletion only adds a span of keys to the garbage list. Those keys are never used again, so
//     Sweep can delete them at any time after the checkpoint. Spans do not overlap.
//   - A [Snapshot] holds the rows of one moment, without the garbage.
//   - A wrong checksum is an error that matches [storeformat.ErrDamaged]. So is a missing meta row, chunk,
//     typed timer or event of a history.
//   - The meta row counts the live rows of each table, except for typed idempotency keys. [Open] verifies the
//     counts of the resident tables, and a snapshot those of all. A single read cannot, so it takes a lost row
//     for an absent one.
//
// # Format
//
// A key in the store is a tag, the shard (4 bytes), the generation (8 bytes), a table (1 byte) and that
// table's fields. A generation is one local copy of the shard; transfers and conversions fill an unused one.
// Numbers have 8 bytes and are big-endian, and times have their sign bit inverted. In kinds and ids, 00
// becomes 00 FF, and 00 01 ends the string, which preserves their order. A last field is not escaped.
//
// A value begins with the big-endian CRC-32C of the table, the fields and the rest of the value, seeded
// with the shard. Capitalized values below are messages of package durablepb.
//
// Rows with the tag 'u' are read at startup. Except for the garbage list, they are resident: every replica
// also keeps them in memory. A record is an entity of package durable.
//
//	Table          Fields                   Value
//	00 garbage     end of the span          start of the span
//	01 meta                                 Meta
//	02 session     session                  Receipt
//	03 record key  kind, id, key            Receipt
//	04 send        number                   Send
//	05 received    shard                    uvarint: all lower sends were taken
//	               shard, kind, id          uvarint: the last send taken
//	06 record      kind, id, 00, index      64 KiB of the state; the last chunk is shorter
//	               kind, id, 02, name       Timer
//	               kind, id, 03, ordinal    Event
//	               kind, id, 04, index      64 KiB of an incomplete snapshot
//
// Rows with the tag 'v' belong to typed entities, and are read on demand.
//
//	40 entity      kind, id, 00             the state
//	               kind, id, 01             Directory
//	               kind, id, 02, name       Timer, which may stand for a task
//	41 due         time, kind, id, name     empty
//	42 key         bucket, kind, id, key    Receipt; all keys expire by the bucket's time
//	43 feed        number                   FeedEntry
//	44 bounds      kind, id                 History
//	45 history     kind, id, ordinal        FeedEntry
//	46 item        map (16 bytes), key      the value
//
// Transfers and backups carry a snapshot as a sequence of parts. A part holds rows in key order: the key from
// its table on, and the value without its checksum, each after its length as a uvarint. It ends with a byte
// that is 1 in the last part, the number of rows so far, and a CRC-32C that covers all rows so far, the shard
// and those two fields.
package rows
