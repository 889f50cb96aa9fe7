// Package tunnel carries connections within one, so that a program which nobody can dial
// is reached through the connection that it has opened itself.
//
//	t := tunnel.New(conn, conn, dialled, timeout)
//	near, err := t.Dial()  // either side opens connections,
//	far, err := t.Accept() // which the other accepts
//
// Each behaves as one of TCP does: it has deadlines, a receive window, and closes independently.
// Whoever writes does so on the connection itself, no goroutine is in between.
//
// A frame is the number of a connection (4 bytes), its kind (1), and a length (4), in big
// endian. The side that dialled opens odd numbers and the other one even ones, each higher
// than the one before:
//
//	data  so many bytes follow; the first frame opens the connection, and may have none
//	room  the other side may send so many bytes more
//	end   the connection is closed
//
// Libraries for this, such as yamux, keep timers or channels in pools of the process, which
// tests in virtual time cannot use.
package tunnel
