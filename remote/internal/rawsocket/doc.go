// Package rawsocket reads and writes sockets with raw system calls, which bypass the Go scheduler.
//
//	conn = rawsocket.New(conn) // returns conn unchanged if unsupported
//
// It benefits servers that exchange many short messages; connections between nodes use it. The
// sockets are non-blocking, so raw system calls are safe. An ordinary system call may wake the
// runtime's sysmon thread, which then polls every 20 µs. On a busy machine the resulting thread
// switches add latency and CPU time.
package rawsocket
