package spin

import (
	"net"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/pando-go/pando/remote/internal/tcppair"
)

func TestSharedCPUCheckFollowsSender(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so the thread and its affinity end with the test
	var allowed unix.CPUSet
	if err := unix.SchedGetaffinity(0, &allowed); err != nil || allowed.Count() < 2 {
		t.Skipf("the test needs two processors: %d, %v", allowed.Count(), err)
	}
	defer unix.SchedSetaffinity(0, &allowed) // the main thread does not end
	var cpus []int
	for cpu := 0; len(cpus) < 2; cpu++ {
		if allowed.IsSet(cpu) {
			cpus = append(cpus, cpu)
		}
	}
	moveTo := func(cpu int) {
		var set unix.CPUSet
		set.Set(cpu)
		if err := unix.SchedSetaffinity(0, &set); err != nil {
			t.Skipf("cannot choose a processor: %v", err)
		}
	}
	near, far := tcppair.New(t)
	raw, err := near.SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	raw.Control(func(fd uintptr) { _, err = unix.GetsockoptInt(int(fd), unix.SOL_SOCKET, unix.SO_INCOMING_CPU) })
	if err != nil {
		t.Skipf("the kernel lacks SO_INCOMING_CPU: %v", err)
	}
	sharesCPU := sharedCPUCheck(near)
	for _, sender := range cpus {
		moveTo(sender)
		b := []byte{1}
		if _, err := far.Write(b); err != nil {
			t.Fatal(err)
		}
		if _, err := near.Read(b); err != nil {
			t.Fatal(err)
		}
		for _, reader := range cpus {
			moveTo(reader)
			if got, want := sharesCPU(), reader == sender; got != want {
				t.Errorf("sender on processor %d, reader on %d: got %v, want %v", sender, reader, got, want)
			}
		}
	}
	if near.Close(); sharesCPU() {
		t.Error("a closed connection shares a processor")
	}
}

func TestSameMachine(t *testing.T) {
	for _, test := range []struct {
		local, remote string
		want          bool
	}{
		{"127.0.0.2", "127.0.0.1", true},
		{"::1", "::1", true},
		{"192.0.2.1", "192.0.2.1", true},
		{"192.0.2.1", "192.0.2.2", false},
	} {
		local, remote := &net.TCPAddr{IP: net.ParseIP(test.local)}, &net.TCPAddr{IP: net.ParseIP(test.remote)}
		if got := sameMachine(local, remote); got != test.want {
			t.Errorf("%s and %s: got %v, want %v", test.local, test.remote, got, test.want)
		}
	}
}
