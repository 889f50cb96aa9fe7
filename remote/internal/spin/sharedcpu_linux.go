package spin

import (
	"net"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// sharedCPUCheck returns a function that reports whether conn's peer last sent from the caller's
// processor. The function is not safe for concurrent use, and returns false if it cannot tell.
//
// The kernel records which processor handled a socket's last packet. That is the sender's only within
// one machine. Otherwise it is the one that the network card interrupts, which spinning does not delay.
func sharedCPUCheck(conn net.Conn) func() bool {
	s, ok := conn.(syscall.Conn)
	if !ok || !sameMachine(conn.LocalAddr(), conn.RemoteAddr()) {
		return never
	}
	raw, err := s.SyscallConn()
	if err != nil {
		return never
	}
	var shared bool
	check := func(fd uintptr) { // made once, so that a call does not allocate
		own, sender, size := int32(-1), int32(-1), uint32(4) // a failed call leaves -1
		// The calls are raw for the reason that package rawsocket gives.
		unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&own)), 0, 0)
		unix.RawSyscall6(unix.SYS_GETSOCKOPT, fd, unix.SOL_SOCKET, unix.SO_INCOMING_CPU,
			uintptr(unsafe.Pointer(&sender)), uintptr(unsafe.Pointer(&size)), 0)
		shared = own >= 0 && own == sender
	}
	return func() bool { return raw.Control(check) == nil && shared }
}

// sameMachine reports whether the addresses of a TCP connection show that both ends are on this machine.
func sameMachine(local, remote net.Addr) bool {
	l, ok1 := local.(*net.TCPAddr)
	r, ok2 := remote.(*net.TCPAddr)
	return ok1 && ok2 && (r.IP.IsLoopback() || r.IP.Equal(l.IP))
}
