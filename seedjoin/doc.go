// Package seedjoin is the bootstrap protocol of a cluster as a pure state
// machine: how a process that knows nothing but a list of seed addresses finds
// the cluster, or, if it is the first seed and there is none, forms it.
//
// A [Machine] is a function of its state, its input and the time it is given.
// It opens no socket, reads no clock, starts nothing and blocks nowhere; the
// same inputs in the same order give the same outputs.
//
//	m, err := seedjoin.New(cfg)
//	m.Tick(now)                     // starts it
//	err = m.Step(now, in)           // a peer's message, what the engine knows, a send that failed
//	rd := m.Ready()                 // Messages to send, Events to act on, Wake: when Tick is due
//
// Three roles follow from the configuration. The first seed is the head of the list, however its
// address is spelled there. It forms a cluster when no contact named one, and a majority of the
// seeds reported none or refused the connection. Silence does not count. Other seeds form one only
// with Config.Symmetric, and processes outside the list never do. All members are equal: they
// answer probes, admit or refuse joiners, and invite missing seeds, monitor nodes most often. A
// member without a lease probes its last view, and gives up a cluster that is lost.
//
// The rules, the states and the reasons are in seedjoin/protocol.md, and so is
// what comments call rule S1 to S5.
//
// # Concurrency
//
// A Machine belongs to one goroutine. What Ready returned belongs to the
// caller; messages and their slices are immutable and may be shared.
//
// # Not promised
//
// A second cluster can still form if a majority of the seeds restarts while partitioned from the
// first. [SeparateClusterDetected] reports it once the sides reach each other, and the younger one
// joins the other if it can: see [Dissolved].
//
// # Not yet
//
// State that survives a restart of the process.
package seedjoin
