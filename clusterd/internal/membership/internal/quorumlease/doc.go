// Package quorumlease tells until when a node may act. What must run once runs under a
// lease, and a lease is made of nothing but heartbeats.
//
// A node holds one while a quorum of voters has recently answered it, so a node that is cut off,
// stopped or slow loses it by its own clock, without being told. Survivors that decide to go on
// without it wait until that must have happened: see [Lease.FencingDelay]. Nobody agrees on
// anything to make this work: it rests on two quorums having a voter in common, on counting from
// one's own send stamp, and on clocks that run at nearly the same rate.
//
//	support = lease.OnHeartbeat(from, support, heartbeat) // a heartbeat came
//	lease.Renew()                                         // after each input
//	if lease.Holds() { … }
//
// Rules L1 to L4 are those of clusterd/internal/membership/protocol.md. A Lease is owned by one goroutine.
package quorumlease
