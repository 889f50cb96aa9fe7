package replicated

import (
	"sync"

	"github.com/pando-go/pando/clusterd/internal/spread"
	"github.com/pando-go/pando/clusterd/internal/spread/tables"
)

// decodeCache holds the decoded values of all maps, so that only the first reader decodes an entry.
type decodeCache struct{ byEntry sync.Map }

func newDecodeCache() (*decodeCache, *tables.Watcher) {
	d := &decodeCache{}
	return d, &tables.Watcher{Changed: func(old, _ *spread.Entry) {
		if old != nil {
			d.byEntry.Delete(old)
		}
	}}
}

// read returns the value of an entry that t has.
func read[V any](d *decodeCache, t *tables.Tables, e *spread.Entry) (v V, ok bool) {
	switch any(v).(type) {
	case string, []byte: // as quick as looking it up
		v, err := decode[V](e.Payload())
		return v, err == nil
	}
	if cached, _ := d.byEntry.Load(e); cached != nil {
		if v, ok = cached.(V); ok {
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
