package hosts

import (
	"context"
	"net"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// Dial connects from host i to an IP address and port. Any goroutine may call it.
func (l *LAN) Dial(ctx context.Context, i int, address string) (conn net.Conn, err error) {
	err = l.enter(i, func() (err error) {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp", address)
		return err
	})
	return conn, err
}

// Listen listens on a free port of host i.
func (l *LAN) Listen(i int) (listener net.Listener, err error) {
	err = l.enter(i, func() (err error) {
		listener, err = net.Listen("tcp", l.IP(i)+":0")
		return err
	})
	return listener, err
}

// enter calls f on a thread in the namespace of host i. Sockets stay in the namespace in which they were created.
func (l *LAN) enter(i int, f func() error) error {
	namespace, err := os.Open("/var/run/netns/" + l.host(i))
	if err != nil {
		return err
	}
	defer namespace.Close()
	done := make(chan error)
	go func() {
		runtime.LockOSThread()
		done <- switchThread(namespace, f)
	}()
	return <-done
}

// switchThread unlocks the thread only once it is back in its own namespace. Letting it exit instead would
// kill the child processes that it has started with Pdeathsig.
func switchThread(namespace *os.File, f func() error) error {
	own, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		return err
	}
	defer own.Close()
	if err := unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	result := f()
	if err := unix.Setns(int(own.Fd()), unix.CLONE_NEWNET); err != nil {
		return err
	}
	runtime.UnlockOSThread()
	return result
}
