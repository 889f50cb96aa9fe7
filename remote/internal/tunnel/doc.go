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
//	data  length bytes follow; the first frame opens the connection, and may have none
//	room  the other side may send length more bytes
//	end   the connection is closed
//
// Existing multiplexers, such as yamux, keep timers or channels in global pools, which does not work in
// virtual time.
package tunnel
