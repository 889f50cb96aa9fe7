// Package detector is the failure detector of one node: it says to whom heartbeats
// go, whose answers are expected, and who is suspected because they do not come.
//
// What happens to a member that falls silent, with the times of a local network:
//
//	1.3 s  others are asked to look whether they reach it (indirect probes)
//	2.6 s  it is suspected, if they do not, and its silence is no mere delay (package phi)
//	       all members hear of that, and it is unreachable once enough suspect it (package reach)
//	4 s    the leader proposes a view without it (package downing)
//
// The owner keeps a [Link] to each node that it deals with, and tells a [Detector]
// what comes in:
//
//	d.Advance(now)                 // before anything else
//	d.OnHeartbeat(link, heartbeat) // a heartbeat came
//	report := d.Check()            // once in each interval: who is suspected, which probes to send
//	for link := range d.Due {      // the same: who gets a heartbeat now
//
// A small cluster exchanges heartbeats among all. In a large one each node has few successors on a
// ring that it monitors, beside the three monitor nodes of the cluster, which hear all: see
// [Detector.ChooseTargets].
//
// A Detector is owned by one goroutine. It has no clock and sends nothing itself.
package detector
