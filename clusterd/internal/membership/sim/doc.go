// Package sim is the simulator for Pando's membership protocol. It runs whole clusters in virtual time,
// from one random seed.
//
// Every node is a real [core.Core], the membership engine and join machine that clusterd drives, so what
// breaks here would break in production. A [Sim] puts them on one heap of pending events: packets in
// flight, timers that are due, sends that will turn out to have failed. Delay, loss, duplication,
// reordering, cuts, crashes and stalls are all drawn from the seed, so the seed alone reproduces a run
// exactly.
//
//	s := sim.New(sim.Config{Seed: 7, Seeds: []int{1, 2, 3}})
//	for id := 1; id <= 3; id++ {
//		s.Start(id)
//	}
//	s.Run(3 * time.Second)
//	s.Cut([]int{1}, []int{2, 3})
//	s.Run(20 * time.Second)
//	if err := s.Err(); err != nil {
//		fmt.Println(err) // names the invariant, the seed and the last events
//	}
//
// After each event, the protocol's invariants are checked on the node that the event changed. The first
// violation ends the run. [Sim.Calm] checks what must hold after a period without faults: all nodes are up,
// in one cluster with one leader, and no healthy node was removed. [Invariants] lists all checks.
//
// A [Script] describes a run as a list of commands (`cut n1 | n2 n3`, `run 10s`, `state`) with their
// expected output. [Random] generates one from a seed.
//
// # Concurrency
//
// A Sim is not safe for concurrent use, and starts no goroutines. Different Sims share nothing.
//
// # Limitations
//
// The simulated network delivers whole packets, in order on each link unless told to reorder, and knows
// nothing of frames or bytes. A node's disk holds only a label that identifies its data. Each clock drifts
// at a constant rate.
//
// # Not yet
//
// Invariant I7 is not checked, because the simulator has no durable shards.
package sim
