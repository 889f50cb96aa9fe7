package main

import (
	"os"
	"runtime"
	"sync/atomic"
	"testing"
)

// TestAwaitNetpoll: a goroutine whose input has arrived gets to run, though the processor is never
// idle. Without the poll it waits for the runtime's monitor, about 10 ms.
func TestAwaitNetpoll(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	var read atomic.Int64
	go func() {
		for b := make([]byte, 1); ; read.Add(1) {
			if _, err := r.Read(b); err != nil {
				return
			}
		}
	}()
	const writes = 200
	late := 0
	for i := range int64(writes) {
		if _, err := w.Write([]byte{0}); err != nil {
			t.Fatal(err)
		}
		awaitNetpoll()
		if runtime.Gosched(); read.Load() <= i {
			late++
		}
		for read.Load() <= i {
			runtime.Gosched()
		}
	}
	if late > writes/2 { // the scheduler promises no order
		t.Errorf("%d of %d writes were not read after the poll", late, writes)
	}
}
