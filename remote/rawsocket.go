package remote

import (
	"net"

	"github.com/pando-go/pando/remote/internal/rawsocket"
)

// RawSocket returns a connection that reads and writes conn with raw system calls, as the connections between nodes
// do. That lowers the latency and CPU time of a server that exchanges many short messages. It returns conn itself
// if the platform or the type of conn is not supported.
func RawSocket(conn net.Conn) net.Conn { return rawsocket.New(conn) }
