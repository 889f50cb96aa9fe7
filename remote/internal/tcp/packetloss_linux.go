package tcp

import (
	"net"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// EndOnLoss makes the kernel close a connection once data has been unacknowledged for LossTimeout plus four
// round trips. A paused peer process does not trigger this, because its kernel still acknowledges packets.
// A receiver whose buffers stay full does, so it must not be used for user lanes.
func EndOnLoss(conn net.Conn) {
	socket, ok := conn.(syscall.Conn)
	if !ok {
		return
	}
	raw, err := socket.SyscallConn()
	if err != nil {
		return
	}
	_ = raw.Control(func(fd uintptr) { // where any of this fails, the caller's own timeout ends the connection
		if info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			limit := LossTimeout + 4*time.Duration(info.Rtt)*time.Microsecond
			_ = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(limit.Milliseconds()))
		}
	})
}
