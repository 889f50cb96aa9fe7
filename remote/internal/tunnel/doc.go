// Package tunnel multiplexes connections over one. A program that cannot be dialled is reached
// through the connection that it opened.
//
//	t := tunnel.New(conn, conn, dialled, timeout)
//	near, err := t.Dial()  // either side opens connections,
//	far, err := t.Accept() // which the other accepts
//
// Each behaves like a TCP connection: it has deadlines and a receive window, and closes
// independently. Writers write directly to the outer connection, with no goroutine in between.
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
