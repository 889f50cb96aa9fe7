package rows

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// readSnapshot reads a whole snapshot without decoding it, as transfers, backups and the scrubber do.
func readSnapshot(s *Shard) (at Position, err error) {
	snapshot := s.Snapshot()
	defer snapshot.Close()
	for !at.Done && err == nil {
		_, at, err = snapshot.Read(at, 4<<10)
	}
	return at, err
}

func TestLostRowIsDamage(t *testing.T) {
	r, _ := storedReplica(t, 25)
	r.commit(func() { r.w.trim(r.w.number) }) // after a partial trim, the count is only a lower bound
	r.commit(func() { r.w.events(someEntity, false, 5, 0) })
	r.checkpoint()
	var live []store.Op
	check(t, scanLive(r.stored, span{from: sessionTable, to: endOfTables}, func(k key, value []byte) error {
		if k.table() != keyTable {
			live = append(live, r.stored.write(k, bytes.Clone(value)))
		}
		return nil
	}))
	tables := map[key]bool{}
	for _, row := range live {
		k := key(row.Key[prefixSize:])
		tables[k.table()] = true
		r.write([]store.Op{store.Delete(row.Key)}, true)
		_, err := readSnapshot(r.Shard)
		if wantError(t, fmt.Sprintf("snapshot without row %q", k), err, storeformat.ErrDamaged); k < endOfResident {
			_, err = Open(r.at)
			wantError(t, fmt.Sprintf("start without row %q", k), err, storeformat.ErrDamaged)
		}
		r.write([]store.Op{row}, true)
	}
	if len(tables) != 11 {
		t.Errorf("got rows in %d tables, want all 11 that are counted", len(tables))
	}
}
