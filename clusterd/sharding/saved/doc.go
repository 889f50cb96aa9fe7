// Package saved lets an in-memory entity survive a crash. The entity works in memory, and its state and timers are
// saved to a typed entity in the background, on either backend.
//
//	var Boards = entity.Define[Board]("board") // Board is the state of the behavior's sharding.Movable
//
//	sharding.Host(Matches, saved.Every(Boards, 2*time.Second)) // a service of the node
//	saved.Handlers(Boards)                                     // handlers for entity.Host or app.Config
//
// Use it for state that matters but changes often. If no acknowledged change may ever be lost, call [Now] before the
// reply, or use a typed entity.
//
// # Saving
//
// An entity loads its state before Started. Until it first differs from what the constructor has made, or [Now] is
// called, no state is stored. Each call of the behavior schedules a check within the interval, which waits for a
// running handler but not for the mailbox. A change is written in the background, one write at a time. An idle
// entity causes no writes.
//
//   - After a crash, a panic, or the removal of its node, an entity returns to its last save. While the store works,
//     it loses at most one interval plus the time of two writes, including changes that it has acknowledged.
//     Messages that it has sent are not undone, and may be sent again.
//   - After a handler returns an error, it keeps its state.
//   - A planned move carries the state, and does not wait for the store. Only a node that has just started must
//     first check its types against the stored ones.
//   - Before any other stop it saves, and its next instance waits for that. Only if 5,000 entities of the node
//     are already waiting can the next instance load first, which loses the changes with a warning.
//
// The behavior's other fields and its children belong to the instance, and Started rebuilds them. Watches and
// subscriptions survive moves and restarts on a running node, but are not saved, so make them in Started.
// Context.Become panics, because the new behavior could not be saved. Changes that Stopped makes are not saved.
//
// Only the instance that has loaded last, or has the state from it, can save. Any other gets [ErrReplaced] and stops.
// That does not depend on clocks or the lease.
//
// # Timers
//
// Timers are saved with the state, and follow the rules of sharding.Mover. An entity with a pending timer starts
// without a message: when the timer is due if it was passivated, and up to the interval plus 2 s later after a crash or
// a stop of its cluster, once a node can host it. An overdue timer fires once. A timer that fired after
// the last save fires again. Any other entity starts at its next message, unless it is one of sharding.Always.
//
// Started also runs when a timer starts the entity, so stopping that timer there cancels it. A timer whose message the
// program cannot decode does not fire, but is logged and kept for a program that can.
//
// # Passivation and deletion
//
// Unless the kind has sharding.PassivateAfter, sharding.AtMost or sharding.Remember, an entity is passivated after 15
// minutes without a message. This default spares an entity with subscriptions, watches, children, or a timer that
// cannot move. With any option, an entity is not passivated while it has stashed messages or may have unsaved changes,
// or a timer is due within the interval.
//
// Context.Stop, or a supervisor's stop after an error, keeps the saved state and drops the timers.
// [Delete] removes both. Deleting or purging the typed
// entity stops a running instance at its next write.
//
// # Failures
//
// While the store is unavailable, running entities keep serving and retry, so a crash then loses more. No entity can
// load, and asks for one fail with sharding.ErrNotStarted or time out. "pandoctl status" and the metrics show the age
// of the oldest unsaved change.
//
// A state cannot be stored if it has about 3 MiB with its timers, or if entity.Define excludes one of its values,
// such as a NUL in a string. The node then logs the entity's kind and ID at its first save, and keeps it running.
// Such a state still moves if sharding.Movable can encode it, although possibly not to another entity.Version. Otherwise
// the entity returns to its last save, and a node logs that.
//
// A move or restart keeps the pointers and maps that a state shares, except in a move to another entity.Version. The
// stored copy has a separate value for each, and cannot hold a cycle.
//
// A node that stops waits for its last saves while the store makes progress, and for 5 s otherwise. If one fails,
// clusterd.Node.Run and Err return the error, unless the entity has moved to a host that stays.
//
// # Upgrades
//
// The state follows the rules of entity.Define, whether it is loaded or moved. Fields may be added, and an older
// program keeps them. Other changes need entity.Version or entity.DropFields. An entity does not start on a node
// that cannot read its state, or that writes a lower version.
//
// A kind can gain or lose the option in a rolling upgrade. A state that moves from a node without it is saved, and
// replaces any older copy. Such a node ignores the copies, so purge them before you add the option again.
//
// # Stored form
//
// The typed entity's state is the entity's State, so lists, indexes, inspection and backups apply to it. The map
// "saved.record" has one item, with the random token of the instance that may write, the number of its last write,
// and the timers. While there are timers, the typed timer "saved.wake" starts the entity unless a write postpones
// it. An entity that has never had a state to save removes its item when it stops, but a crash, or a node that
// stops with thousands of them, leaves that behind.
package saved
