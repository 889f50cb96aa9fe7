package crashtest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const (
	diskBytes = 1 << 30 // the file is sparse

	// These are EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH of <linux/ext4.h>.
	shutdownIoctl   = 0x8004587d
	withoutLogFlush = 2
)

// enterMountNamespace gives the test's goroutine, and the processes that it starts, their own mounts. The
// goroutine stays on its thread, so both end together. Other goroutines do not see the mounts.
func enterMountNamespace(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("mounting ext4 needs root")
	}
	runtime.LockOSThread()
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		t.Skip("cannot create a mount namespace:", err)
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		t.Skip("cannot make the mounts private:", err)
	}
}

// disk is an ext4 file system on a loop device. The kernel frees the device and its file once they are neither
// open nor mounted, so a test that is killed leaves neither behind.
type disk struct {
	t      *testing.T
	device *os.File
	dir    string // the mount point
}

// newDisk returns a mounted disk. Call enterMountNamespace first.
func newDisk(t *testing.T) *disk {
	d := &disk{t: t, dir: t.TempDir()}
	image, err := os.CreateTemp(d.dir, "image")
	check(t, err)
	defer image.Close()
	check(t, errors.Join(os.Remove(image.Name()), image.Truncate(diskBytes)))
	if d.device, err = attachLoopDevice(image); err != nil {
		t.Skip("cannot attach a loop device:", err)
	}
	t.Cleanup(func() { d.device.Close() })
	if out, err := exec.Command(proctest.Need(t, "mkfs.ext4", "e2fsprogs"), "-q", d.device.Name()).CombinedOutput(); err != nil {
		t.Fatalf("mkfs.ext4: %v: %s", err, out)
	}
	if err := d.mount(); err != nil {
		t.Skip("cannot mount ext4:", err)
	}
	t.Cleanup(func() { unix.Unmount(d.dir, unix.MNT_DETACH) })
	return d
}

func attachLoopDevice(image *os.File) (*os.File, error) {
	control, err := os.Open("/dev/loop-control")
	if err != nil {
		return nil, err
	}
	defer control.Close()
	config := &unix.LoopConfig{Fd: uint32(image.Fd()), Info: unix.LoopInfo64{Flags: unix.LO_FLAGS_AUTOCLEAR}}
	for attempt := 1; ; attempt++ {
		number, err := unix.IoctlRetInt(int(control.Fd()), unix.LOOP_CTL_GET_FREE)
		if err != nil {
			return nil, err
		}
		device, err := os.OpenFile(fmt.Sprint("/dev/loop", number), os.O_RDWR, 0)
		if err != nil {
			return nil, err
		}
		if err = unix.IoctlLoopConfigure(int(device.Fd()), config); err == nil {
			return device, nil
		}
		device.Close()
		if err != unix.EBUSY || attempt == 10 { // EBUSY: another process has taken the device first
			return nil, err
		}
	}
}

func (d *disk) mount() error { return unix.Mount(d.device.Name(), d.dir, "ext4", 0, "") }

func (d *disk) controlFile() string { return filepath.Join(d.dir, "control") }

// prepareCut returns a function that makes an unsynced write to the control file, and then shuts the file
// system down. From then on, nothing reaches the device, and all calls fail.
func (d *disk) prepareCut() (cut func()) {
	control, err := os.Create(d.controlFile())
	check(d.t, err)
	_, err = control.WriteString("synced")
	check(d.t, errors.Join(err, control.Sync()))
	return func() {
		defer control.Close()
		_, err := control.WriteString(" and unsynced")
		check(d.t, errors.Join(err, unix.IoctlSetPointerInt(int(control.Fd()), shutdownIoctl, withoutLogFlush)))
	}
}

// remount replays the journal after a cut, and checks that the cut has dropped the unsynced write.
func (d *disk) remount() {
	d.t.Helper()
	// A process that another test starts shares this process's open files until it executes its program.
	proctest.Eventually(d.t, patience, func() error { return unix.Unmount(d.dir, 0) })
	check(d.t, d.mount())
	if got, err := os.ReadFile(d.controlFile()); string(got) != "synced" {
		d.t.Fatalf("the control file has %q (error %v), want only the synced write", got, err)
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
