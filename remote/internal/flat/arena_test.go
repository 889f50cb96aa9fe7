package flat

import (
	"bytes"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
)

// TestArenas: a text stays as it is for as long as somebody has it, though arenas are
// used again all the time; there are never more than may be, and none when nobody
// needs them.
func TestArenas(t *testing.T) {
	const texts = 50_000
	var wg sync.WaitGroup
	for seed := range uint64(4) {
		wg.Go(func() {
			r := rand.New(rand.NewPCG(seed, 1))
			type one struct {
				text []byte
				with byte
			}
			kept := make([]one, 500) // each for some thousand texts
			v := make([]byte, maxText+100)
			for i := range texts {
				with := byte(r.Uint32())
				n := 1 + r.IntN(len(v))
				for j := range v[:n] {
					v[j] = with
				}
				k := &kept[r.IntN(len(kept))]
				if bytes.Count(k.text, []byte{k.with}) != len(k.text) {
					t.Errorf("text %d: one of %d bytes of %d has changed while it was kept", i, len(k.text), k.with)
					return
				}
				*k = one{Copy(v[:n]), with}
				if len(k.text) != n || cap(k.text) != n {
					t.Errorf("a copy of %d bytes has %d and room for %d", n, len(k.text), cap(k.text))
					return
				}
				if n := arenas.count.Load(); n > maxArenas+4 { // each goroutine may be about to give one up
					t.Errorf("there are %d arenas, want at most %d", n, maxArenas)
					return
				}
			}
		})
	}
	wg.Wait()
	for range 1000 {
		if arenas.count.Load() == 0 {
			return
		}
		runtime.GC()
	}
	t.Errorf("%d arenas are left though nobody needs any", arenas.count.Load())
}

// TestArenasAllKept: while somebody keeps a text of each arena, texts are allocated
// one by one.
func TestArenasAllKept(t *testing.T) {
	v := make([]byte, maxText)
	var kept [][]byte
	for range 2 * maxArenas * arenaSize / maxText {
		kept = append(kept, Copy(v))
	}
	if !arenas.exhausted.Load() {
		t.Errorf("after %d texts there are still arenas", len(kept))
	}
	n := 0.0
	for try := 0; n != 1 && try < 100; try++ { // one that another test had taken may come back yet
		n = testing.AllocsPerRun(100, func() { Copy(v) })
	}
	if n != 1 {
		t.Errorf("a text takes %v allocations, want 1", n)
	}
	runtime.KeepAlive(kept)
}

func BenchmarkCopyText(b *testing.B) {
	v := make([]byte, 1012)
	b.SetBytes(int64(len(v)))
	b.ReportAllocs()
	for b.Loop() {
		Copy(v)
	}
}

func BenchmarkCopyMade(b *testing.B) {
	v := make([]byte, 1012)
	b.SetBytes(int64(len(v)))
	b.ReportAllocs()
	var c []byte
	for b.Loop() {
		c = make([]byte, len(v))
		copy(c, v)
	}
	runtime.KeepAlive(c)
}
