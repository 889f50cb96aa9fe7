// Package rawsocket reads and writes sockets without the Go scheduler knowing of each call.
//
//	conn = rawsocket.New(conn) // conn itself where there is no such way
//
// It is for servers with many short messages; connections between nodes use it. The sockets are
// non-blocking, so raw system calls are safe. An ordinary system call may wake the runtime's sysmon
// thread, which then polls every 20 µs. On a busy machine that causes a third of all thread
// switches.
//
// Without it a single ask between two nodes takes 1.2 times as long, and a replicated write of
// examples/kv 1.2 times the processor time.
package rawsocket
