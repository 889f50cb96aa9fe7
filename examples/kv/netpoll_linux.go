package main

import (
	"os"
	"sync"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

var (
	awaitingNetpoll sync.Mutex
	// netpollEvent is an eventfd that Go's network poller watches, or nil. The poller is
	// edge-triggered and each write is an edge, so it is never read.
	netpollEvent = sync.OnceValue(func() syscall.RawConn {
		fd, err := unix.Eventfd(0, unix.EFD_NONBLOCK|unix.EFD_CLOEXEC)
		if err != nil {
			return nil
		}
		event, _ := os.NewFile(uintptr(fd), "eventfd").SyscallConn() // fails for a nil file only
		return event
	})
)

// awaitNetpoll returns once Go has polled the network, so that connections with input are ready to
// run. runtime.Gosched does not poll. It returns at once if another goroutine waits here.
func awaitNetpoll() {
	event := netpollEvent()
	if event == nil || !awaitingNetpoll.TryLock() {
		return
	}
	defer awaitingNetpoll.Unlock()
	signalled := false
	_ = event.Read(func(fd uintptr) (done bool) { // an error only ends the wait
		if signalled {
			return true
		}
		one := uint64(1)
		_, _, errno := unix.RawSyscall(unix.SYS_WRITE, fd, uintptr(unsafe.Pointer(&one)), 8) // why raw: see rawsocket
		signalled = errno == 0
		return !signalled
	})
}
