package replicated

import (
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
)

// decodeCache holds the decoded values of all maps, so that only the first reader decodes an entry.
type decodeCache struct{ byEntry sync.Map }

func newDecodeCache() (*decodeCache, *tables.Watcher) {
	d := &decodeCache{}
	return d, &tables.Watcher{Changed: func(old, _ *gossipstore.Entry) {
		if old != nil {
			d.byEntry.Delete(old)
		}
	}}
}

// read returns the value of an entry that t has.
func read[V any](d *decodeCache, t *tables.Tables, e *gossipstore.Entry) (v V, err error) {
	switch any(v).(type) {
	case string, []byte: // as quick as looking it up
		return decode[V](e.Payload())
	}
	if cached, _ := d.byEntry.Load(e); cached != nil {
		if v, ok := cached.(V); ok {
			return v, nil
		}
	}
	v, err = decodeEntry[V](t, e)
	if err != nil {
		return v, err
	}
	d.byEntry.Store(e, v)
	if now, _ := t.Get(e.Table, e.Key); now != e { // replaced meanwhile: nobody would remove it
		d.byEntry.Delete(e)
	}
	return v, nil
}

// decodeEntry decodes the value of an entry. It also logs a failure, because most readers have no way
// to return one. Callers do not hold the lock of the tables.
func decodeEntry[V any](t *tables.Tables, e *gossipstore.Entry) (V, error) {
	v, err := decode[V](e.Payload())
	if err != nil {
		t.Log.Warn("cannot decode replicated value", "table", e.Table, "key", e.Key, "error", err,
			"remedy", "use one type on all nodes, and write the key again")
		var zero V
		return zero, fmt.Errorf("%w: key %q of %s: %w", ErrDecode, e.Key, e.Table, err)
	}
	if err := bindRefs(t, &v); err != nil { // the rest of the value stays readable, as after a restore into another cluster
		t.Log.Warn("stored ref is unusable in this cluster", "table", e.Table, "key", e.Key, "error", err,
			"remedy", "it belongs to a cluster with another name, and acts like the zero ref, as do the later refs of its value; store them again")
	}
	return v, nil
}

// bindRefs makes the refs usable that an unmarshaler has put into *v.
func bindRefs[V any](t *tables.Tables, v *V) error {
	switch any(*v).(type) {
	case string, []byte, proto.Message:
		return nil
	}
	return t.Node.System().BindRefs(v)
}
