package replicated

import (
	"sync"

	"github.com/pando-go/pando/clusterd/internal/spread"
	"github.com/pando-go/pando/clusterd/internal/spread/tables"
)

// decoded has the values of all maps that were read, so that only the first reader of each
// decodes it.
type decoded struct{ byEntry sync.Map }

func newDecoded() (*decoded, *tables.Watcher) {
	d := &decoded{}
	return d, &tables.Watcher{Changed: func(old, _ *spread.Entry) {
		if old != nil {
			d.byEntry.Delete(old)
		}
	}}
}

// read returns the value of an entry that t has.
func read[V any](d *decoded, t *tables.Tables, e *spread.Entry) (v V, ok bool) {
	switch any(v).(type) {
	case string, []byte: // as quick as looking it up
		v, err := decode[V](e.Payload())
		return v, err == nil
	}
	if had, _ := d.byEntry.Load(e); had != nil {
		if v, ok = had.(V); ok {
			return v, true
		}
	}
	v, err := decode[V](e.Payload())
	if err != nil {
		return v, false
	}
	d.byEntry.Store(e, v)
	if now, _ := t.Get(e.Table, e.Key); now != e { // replaced meanwhile: nobody would remove it
		d.byEntry.Delete(e)
	}
	return v, true
}
