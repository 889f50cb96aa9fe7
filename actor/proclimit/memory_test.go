package proclimit

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"
)

const mib = 1 << 20

// inOwnProcess runs a test in a new process, and reports whether the caller is that process. A watcher that has
// started never ends, and would compete with those of other tests for the soft limit.
func inOwnProcess(t *testing.T) bool {
	const variable = "PROCLIMIT_TEST_CHILD"
	if os.Getenv(variable) != "" {
		return true
	}
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), variable+"=1")
	if out, err := child.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	return false
}

func awaitFull(t *testing.T, g *Gauge, full bool, meanwhile func()) {
	t.Helper()
	for end := time.Now().Add(time.Minute); g.Full() != full; time.Sleep(10 * time.Millisecond) {
		if meanwhile(); time.Now().After(end) {
			t.Fatalf("got full %t, want %t", !full, full)
		}
	}
}

func TestProcessGaugeFillsAndClearsByItself(t *testing.T) {
	if t.Parallel(); !inOwnProcess(t) {
		return
	}
	debug.SetMemoryLimit(64 * mib)
	g, held := Memory(), make([]byte, 52*mib)
	awaitFull(t, g, true, runtime.GC)
	synctest.Test(t, func(t *testing.T) {
		if first, second := Memory(), Memory(); first.Full() || first == second {
			t.Error("a system in virtual time shares a gauge")
		}
	})
	runtime.KeepAlive(held)
	awaitFull(t, g, false, func() {})
}

func TestRefreshCountsGrowthSinceTheLastCollection(t *testing.T) {
	if t.Parallel(); !inOwnProcess(t) {
		return
	}
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(256 * mib)
	g, held := Memory(), make([]byte, 64*mib)
	before, _ := g.Reading()
	g.Refresh()
	if after, _ := g.Reading(); before >= 64*mib || after < 64*mib {
		t.Errorf("got %d bytes before and %d after, want 64 MiB only after", before, after)
	}
	runtime.KeepAlive(held)
}

func TestResizeIsNoticedWithoutACollection(t *testing.T) {
	if t.Parallel(); !inOwnProcess(t) {
		return
	}
	root, held := t.TempDir(), make([]byte, 100*mib)
	if err := os.CopyFS(root, containerFiles(2048, 0)); err != nil {
		t.Fatal(err)
	}
	w := &watcher{root: os.DirFS(root)}
	runtime.GC()
	w.poll(0)
	if err := os.WriteFile(root+"/sys/fs/cgroup/memory.max", fmt.Append(nil, 128*mib), 0o600); err != nil {
		t.Fatal(err)
	}
	awaitFull(t, &w.gauge, true, func() {})
	runtime.KeepAlive(held)
}

// containerFiles describes a container of some MiB, whose process has so many MiB outside the runtime.
func containerFiles(size, foreign uint64) fstest.MapFS {
	return fstest.MapFS{
		"proc/self/status":         {Data: fmt.Appendf(nil, "RssAnon: %d kB\n", (readUsage().total+foreign*mib)>>10)},
		"sys/fs/cgroup/memory.max": {Data: fmt.Appendln(nil, size*mib)},
	}
}

// newWatcher returns a watcher that runs only in [watcher.measureIn].
func newWatcher(t *testing.T, softLimit int64) *watcher {
	limit, percent := debug.SetMemoryLimit(softLimit), debug.SetGCPercent(100)
	t.Cleanup(func() { debug.SetMemoryLimit(limit); debug.SetGCPercent(percent) })
	return new(watcher)
}

func (w *watcher) measureIn(size, foreign uint64) {
	debug.FreeOSMemory()
	w.root = containerFiles(size, foreign)
	w.readMachine()
	w.measure()
}

func TestSmallProcessKeepsItsSoftLimit(t *testing.T) {
	w := newWatcher(t, math.MaxInt64)
	w.measureIn(1000, 0)
	if _, limit := w.gauge.Reading(); limit < 850*mib || limit > 900*mib || debug.SetMemoryLimit(-1) != math.MaxInt64 {
		t.Errorf("got the limit %d MiB and the soft limit %d, want almost 900 and none", limit/mib, debug.SetMemoryLimit(-1))
	}
}

func TestLimitFollowsTheContainer(t *testing.T) {
	type step struct {
		size, foreign, soft uint64 // in MiB
		full                bool
	}
	for name, c := range map[string]struct {
		configured int64
		steps      []step
	}{
		"resize":                         {math.MaxInt64, []step{{120, 0, 108, true}, {4000, 0, 3600, false}, {120, 0, 108, true}}},
		"resize with GOMEMLIMIT":         {200 * mib, []step{{4000, 0, 200, false}, {120, 0, 114, true}, {4000, 0, 200, false}}},
		"foreign memory":                 {math.MaxInt64, []step{{200, 0, 180, false}, {200, 64, 116, true}, {200, 0, 180, false}}},
		"foreign memory with GOMEMLIMIT": {185 * mib, []step{{200, 0, 185, false}, {200, 70, 120, true}, {200, 0, 185, false}}},
		"only foreign memory":            {math.MaxInt64, []step{{2000, 1900, 180, false}}},
	} {
		t.Run(name, func(t *testing.T) {
			w, held := newWatcher(t, c.configured), make([]byte, 100*mib)
			for _, s := range c.steps {
				w.measureIn(s.size, s.foreign)
				if soft := uint64(debug.SetMemoryLimit(-1)+mib/2) / mib; soft != s.soft || w.gauge.Full() != s.full {
					t.Errorf("%+v: got the soft limit %d MiB and full %t", s, soft, w.gauge.Full())
				}
			}
			runtime.KeepAlive(held)
		})
	}
}

func TestProgramMayReplaceTheSoftLimit(t *testing.T) {
	w, held := newWatcher(t, math.MaxInt64), make([]byte, 100*mib)
	w.measureIn(200, 0)
	debug.SetMemoryLimit(150 * mib)
	if w.measureIn(4000, 0); debug.SetMemoryLimit(-1) != 150*mib {
		t.Errorf("got the soft limit %d MiB, want the program's 150", debug.SetMemoryLimit(-1)/mib)
	}
	runtime.KeepAlive(held)
}

func TestStacksReduceTheLimitOfTheHeap(t *testing.T) {
	w, held := newWatcher(t, math.MaxInt64), make([]byte, 64*mib)
	if w.measureIn(160, 0); w.gauge.Full() {
		t.Fatal("64 of 160 MiB have filled the gauge")
	}
	var started, ended sync.WaitGroup
	end := make(chan struct{})
	for i := range 2000 {
		started.Add(1)
		ended.Go(func() {
			var frame [20 << 10]byte // on a stack of 32 KiB
			frame[i] = 1
			started.Done()
			<-end
			runtime.KeepAlive(frame[i+1])
		})
	}
	started.Wait()
	if w.measureIn(160, 0); !w.gauge.Full() {
		live, limit := w.gauge.Reading()
		t.Errorf("got %d of %d MiB beside 62 MiB of stacks, want a full gauge", live/mib, limit/mib)
	}
	close(end)
	ended.Wait()
	runtime.KeepAlive(held)
}
