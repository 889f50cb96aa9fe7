// Package memnet provides an in-memory network for tests. It supports named addresses, refused and
// reset connections, and links that can be partitioned, delayed and healed. It works inside a
// testing/synctest bubble, since it blocks on channels and timers only.
//
//	n := memnet.New()
//	ln, err := n.Listen("a:1")
//	conn, err := n.Dial(ctx, "b:1", "a:1") // b dials a
//	n.Cut("a:1", "b:1")                    // bytes stop; dials hang
//	n.Heal("a:1", "b:1")                   // traffic resumes where it stopped
//
// A cut link is silent, like an unplugged cable: nothing fails until a deadline expires or a
// context is done. A listener that is closed refuses connections with an error that matches
// syscall.ECONNREFUSED. All methods may be called from any goroutine.
//
// The network does not simulate bandwidth limits, or the loss and reordering of individual packets,
// which TCP hides from applications.
package memnet
