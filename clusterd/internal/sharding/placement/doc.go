// Package placement decides where a slot of a kind may run. It is a pure state machine, and each node has
// one. [Machine.Step] takes an input, [Machine.Tick] advances the time, and [Machine.Ready] returns the
// messages to send and the actions to perform.
//
// The right to run a slot is a token (kind, slot, epoch). No node derives it from its member list:
// a node has a token because the coordinator issued it or because its former holder handed it off.
//
//   - Plan: the coordinator of a view tells each member which slots it ought to have. A node stops and
//     hands off the slots that the plan assigns elsewhere, a few at a time. It keeps its slots until it has
//     the plan of the active view.
//   - Hand-off: [Part] carries the token and its state. Until [PartAck] arrives, the token is in transit:
//     the sender does not run the slot, and takes it back only when a view without the receiver is active.
//     [HandOffDone] tells the receiver that the sender has released the token. Until then, the receiver
//     runs the slot but does not hand it off again. A token is therefore in the custody of at most two
//     nodes, and both know it.
//   - Issue: one node of each view, its [View.Coordinator], asks all members that host anything what they
//     hold ([Inventory], [Claims]). When all have answered for that very view, it makes the plan ([Plan]),
//     and issues the unclaimed tokens to their planned owners ([Issue]) with an epoch above all earlier
//     ones.
//   - Table: every node, host or not, keeps a node and an epoch for each slot. The higher epoch is newer
//     ([Correction]). Tables only route messages, and never grant the right to run a slot.
//
// # Why there is one token
//
// A message from a newer view waits until its receiver has that view. A node's claim for view v lists every
// token that it has had in custody since it entered v.
//
// Suppose that a member has a token that no node claims for v. Then some sender released the token before
// it entered v, and the receiver accepted it after making its claim for v. The receiver's acknowledgement
// was therefore sent in v or later, yet the sender handled it before entering v, which is impossible. A
// node that v removes cannot hand off a token either, because all members of v refuse its messages.
//
// The machine holds no lock, clock or channel. One goroutine calls it.
package placement
