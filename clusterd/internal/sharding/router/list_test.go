package router

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/pando-go/pando/clusterd/slots"
)

const crowd = 50_000

// crowdedSlot returns a router whose entities are all in one slot. One more queue has no running entity.
func crowdedSlot() (*Router, *slot) {
	r, k := new(Router), key{"room", slots.Of("{tag}")}
	r.shard(k).slots = map[key]*slot{}
	s := &slot{key: k, shard: r.shard(k)}
	s.shard.slots[k] = s
	running := new(entity)
	for i := range crowd {
		s.queue(fmt.Sprintf("{tag}%05d", i)).entity = running
	}
	s.queue("{tag}")
	return r, s
}

func TestListAllocatesOnlyForItsPage(t *testing.T) {
	r, _ := crowdedSlot()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	page := r.List("room", "", "", 2)
	runtime.ReadMemStats(&after)
	if got, want := fmt.Sprint(page), "{[{{tag}00000 } {{tag}00001 }] {tag}00001 []}"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := after.TotalAlloc - before.TotalAlloc; got > 4*crowd {
		t.Errorf("a page of 2 of %d entities allocated %d bytes", crowd, got)
	}
}

func TestScanLetsTheSlotChange(t *testing.T) {
	r, s := crowdedSlot()
	seen, added := map[string]bool{}, 0
	r.scanSlot(s.key, func(batch []string) {
		if len(batch) > listBatch || !s.shard.TryLock() {
			t.Fatalf("got a batch of %d IDs, want at most %d and the lock released", len(batch), listBatch)
		}
		defer s.shard.Unlock()
		for _, id := range batch {
			seen[id] = true
			added++
			s.queue(fmt.Sprint("{tag}waiting", added)) // the map grows during the scan
		}
	})
	if len(seen) != crowd {
		t.Errorf("got %d IDs, want %d", len(seen), crowd)
	}
}
