// Package items gives each turn consistent reads of its entity's ordered maps, whose items are in a store.
//
// A turn reads three layers, of which the upper ones hide the lower ones:
//
//   - its [Draft] has its own writes;
//   - its [Snapshot] has the items for which the store may differ from the moment at which the turn began;
//   - the [Store] has everything else.
//
// The store may be behind, so a snapshot begins with the changes that are proposed but not applied. The
// store may also get ahead, because an entity keeps changing while its queries run. Each write reads the
// item that it replaces anyway, to keep the counts exact, and the entity's [Journal] gives that item to
// the open snapshots. Queries and writes therefore never wait for each other.
//
// Clearing a map reads no items. A snapshot that still needs them fails with [ErrChanged].
//
// # The cache
//
// The turns that change an entity run one at a time, so each read from a distant store delays all later ones.
// They therefore share a cache, which lies between their drafts and their snapshots until the entity is idle.
//
//   - The cache describes the moment after the latest proposed change. Only a snapshot of that moment reads or
//     fills it. A change that is not committed ends the shard's run, and with it the journal.
//   - Nothing depends on its contents. It is emptied whenever it exceeds its share of the node's [Budget].
package items
