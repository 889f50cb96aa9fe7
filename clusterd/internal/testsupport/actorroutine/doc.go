// Package actorroutine runs a game of actors, in-memory entities, topics and clients through routine
// changes of a cluster, and audits its messages, states and replies. It has only tests:
//
//	go test ./clusterd/internal/testsupport/actorroutine -run TestRoutine -seeds 100
//
// It takes the same flags as package banktest, and runs in virtual time.
//
// # The game
//
// The game has plain actors, routers, moving entities, a singleton, topics and clients. Its entities use Go,
// stashes, and timers, watches and subscriptions that they never renew. Some save to typed entities from
// Stopped. Even seeds use registered types, numbers as replies, refs in messages and states, and Movable; odd
// seeds use a configured codec and their own Mover.
//
// Each seed plays a join, a leave, a member that leaves right after its join, a rolling restart, a crash, a
// rejoin, a stalled gateway, uneven load and three kinds of overload, with slow links and at times a slow
// codec, and then stops the cluster. A change of membership does not wait for the moves of the previous one.
// The seed selects which of the leave's waits are long, and whether a node is leaving during the crash.
//
// # The audit
//
// The audit checks that messages arrive once and in order, that replies and Terminated follow them, that
// timers fire once, that an entity has one instance, that saves succeed, that a leave finishes or returns an
// error, that state is discarded only in a leave and is then reported, that no caller is left waiting, and
// that overload delays no unrelated work. The type exemptions lists what excuses a lost or late message: a
// failed node, a stopped receiver, or a leave that reports its loss. Add no other.
//
// A ref to a client's actor, and a client's pending asks, end with its gateway. So while nodes leave, the game
// uses no such ref, and clients make only requests for which a gateway waits.
//
// To extend the test, add an entry to operations or delays, or use the feature in player.takeTurn.
//
// # Saved entities
//
// The game is TestRoutine. TestSavedRoutine has a program, an audit and seeds of its own. It runs saved entities
// through a crash, a pause, a network partition, an outage of the store, a deploy that adds a field, a restart
// of all nodes, and a backup with a restore. Its audit has the history of each entity, and compares every state
// that starts or is read from the store with that. The long run also plays it on PostgreSQL. To extend it, add
// an entry to savedOperations.
package actorroutine
