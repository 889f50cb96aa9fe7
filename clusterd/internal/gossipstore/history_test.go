package gossipstore

import (
	"testing"
	"time"
)

// TestDeletionOfARetiredNodesLastWrites: the others restart in turn before their version vectors cover
// these writes. The retired node returns with its store after a full restart.
func TestDeletionOfARetiredNodesLastWrites(t *testing.T) {
	for seed := range uint64(12) {
		first, newDisks := seed%3, seed%2 == 0
		w := storedWorld(seed, 3, rules{})
		w.boot(5*time.Second, w.procs...)
		retired := w.procs[2]
		for _, key := range []string{"kept", "deleted after", "deleted before"} {
			retired.acknowledge(All, Write{Table: "t", Key: key, Value: "v"})
		}
		retired.off, retired.node.UID = true, 0
		w.procs[0].acknowledge(Most, Write{Table: "t", Key: "deleted before", Deleted: true})
		for _, p := range w.procs[:2] {
			w.run(w.now + 5*time.Second)
			if newDisks {
				p.disk = disk{}
			}
			w.boot(0, p)
			w.runUntil("the node has the tables", p.m.HasTables)
		}
		w.procs[0].acknowledge(All, Write{Table: "t", Key: "deleted after", Deleted: true})
		w.run(w.now + 3*w.keep)
		w.powerOff()
		w.boot(time.Second, w.procs[first])
		if err := w.wantValues(map[string]string{"kept": "v", "deleted before": "", "deleted after": ""}); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}
