package remote

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// endOnLoss has a connection end when TCP has repeated a packet in vain for lossTimeout and four
// round trips. A process that stands still is no loss: its kernel acknowledges for it. It is not
// for user lanes, since a receiver whose buffers stay full for as long would be one.
func endOnLoss(conn net.Conn) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // where any of this fails, AckTimeout ends the connection
		if info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			limit := lossTimeout + 4*time.Duration(info.Rtt)*time.Microsecond
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(limit.Milliseconds()))
		}
	})
}
