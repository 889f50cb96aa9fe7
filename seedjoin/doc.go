// Package seedjoin implements the cluster bootstrap protocol; applications do not need it. They set
// clusterd.Config.Seeds, or find the seeds with package [github.com/pando-go/pando/seedjoin/discovery].
//
// The protocol is a pure state machine. Given only a list of seed addresses, a process finds and joins the
// cluster. If no cluster exists, the first seed forms one.
//
// A [Machine] is a function of its state, its input and the time it is given. It performs no I/O,
// reads no clock, starts no goroutines and never blocks. The same inputs in the same order give the
// same outputs.
//
//	m, err := seedjoin.New(cfg)
//	m.Tick(now)                     // starts it
//	err = m.Step(now, in)           // a peer's message, the engine's state, or a send failure
//	rd := m.Ready()                 // Messages to send, Events to act on, Wake: when Tick is due
//
// The configuration gives a process one of three roles. The first seed is the first entry of the
// list, even if the list uses another address for it. It forms a cluster when no contact has
// reported one, and a majority of the seeds have either replied that they know of none or refused
// the connection. A seed that does not respond is not counted; if it completes handshakes, it delays
// forming by up to two minutes. Other seeds form a cluster only if Config.Symmetric is set, and
// processes outside the list never do.
//
// After joining, all members are equal: they reply to probes, admit or reject joining nodes, and
// invite missing seeds. Monitor nodes send invitations most often. A member without a lease probes
// the members of its last view, and abandons the cluster if it cannot recover.
//
// seedjoin/protocol.md describes the states, the rules S1 to S5 that comments refer to, and their
// rationale.
//
// # Concurrency
//
// A Machine is not safe for concurrent use. The value that Ready returns belongs to the caller;
// messages and their slices are immutable and may be shared.
//
// # Limitations
//
// A second cluster can still form if a majority of the seeds restarts while partitioned from the
// first. [SeparateClusterDetected] reports it once the sides reach each other, and the younger one
// joins the other if it can: see [Dissolved].
//
// # Persistence
//
// A Machine keeps no state across process restarts.
package seedjoin
