package meter

import (
	"bytes"
	"fmt"
	"regexp"
	"runtime"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// Go has no cheap way to identify a goroutine, and profiler labels would cost memory for each entity.
// But a stack dump prints the arguments of each frame, so a handler is found by the argument of Run.

// Run calls a handler such that [AddStacks] can find it by the [Marker] of owner, which must point into
// the heap.
//
//go:noinline
func Run(owner any, handler func()) {
	handler()
	runtime.KeepAlive(owner) // a dump is accurate only for live arguments
}

// Marker returns the value for inspect.Handler.Marker.
func Marker(owner any) string { return fmt.Sprintf("%p", owner) }

const (
	// maxGoroutines bounds the pause of a dump, which stops the whole process.
	maxGoroutines     = 5000
	bytesPerGoroutine = 4 << 10
	maxStackBytes     = 16 << 10
)

var (
	runFrame = regexp.MustCompile(`/meter\.Run\(\{[^,]+, (0x[0-9a-f]+)`)
	dumping  sync.Mutex // allows one buffer at a time
)

// AddStacks sets the stack of each handler of this process, or an explanation in parentheses.
func AddStacks(handlers []inspect.Handler) {
	if len(handlers) == 0 {
		return
	}
	dumping.Lock()
	defer dumping.Unlock()
	var stacks map[string][]byte
	absent := "(no stack was found; the handler may have returned)"
	if n := runtime.NumGoroutine(); n > maxGoroutines {
		absent = fmt.Sprintf("(a dump of %d goroutines would pause the node for too long; use the goroutine profile)", n)
	} else {
		dump := make([]byte, 1<<20+n*bytesPerGoroutine)
		stacks = stacksByMarker(dump[:runtime.Stack(dump, true)])
	}
	for i, h := range handlers {
		handlers[i].Stack = absent
		if stack, ok := stacks[h.Marker]; ok {
			handlers[i].Stack = inspect.Text(stack, maxStackBytes).Text
		}
	}
}

// stacksByMarker returns the frames above Run of each goroutine that has them.
func stacksByMarker(dump []byte) map[string][]byte {
	stacks := map[string][]byte{}
	for stack := range bytes.SplitSeq(dump, []byte("\n\n")) {
		if at := runFrame.FindSubmatchIndex(stack); at != nil {
			stacks[string(stack[at[2]:at[3]])] = bytes.TrimSpace(stack[:bytes.LastIndexByte(stack[:at[0]], '\n')+1])
		}
	}
	return stacks
}
