package recent

import (
	"math/rand/v2"
	"testing"
)

func TestMapIsBoundedAndKeepsTheLatestValues(t *testing.T) {
	const size, capacity = 100, 20
	m := Map[int, int]{MaxBytes: capacity * (size + entryOverhead)}
	random, putAt := rand.New(rand.NewPCG(1, 0)), map[int]int{}
	for step := 1; step <= 1000; step++ {
		if key := random.IntN(50); random.IntN(5) == 0 {
			m.Delete(key)
			delete(putAt, key)
		} else {
			m.Put(key, step, size)
			putAt[key] = step
		}
		kept := 0
		for key := range 50 {
			got, ok := m.Get(key)
			if ok {
				kept++
			}
			if want := putAt[key]; got != want && (ok || step-want < capacity/2) {
				t.Fatalf("step %d, key %d: got %d, want %d", step, key, got, want)
			}
		}
		if kept > capacity {
			t.Fatalf("got %d entries, want at most %d", kept, capacity)
		}
	}
}
