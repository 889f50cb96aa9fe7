package faultydisk

import "github.com/pando-go/pando/clusterd/store"

// Viewer is a [Disk] that provides views, as Pebble does. Their reads have the disk's faults.
type Viewer struct{ *Disk }

// ViewOf implements [store.Viewer].
func (v Viewer) ViewOf(store.Store) (store.View, error) {
	inner, err := store.OpenView(v.Memory)
	return view{inner, v.Disk}, err
}

type view struct {
	store.View
	disk *Disk
}

func (v view) Range(from, to []byte, each func(key, value []byte) error) error {
	if err := v.disk.beginRead(); err != nil {
		return err
	}
	return v.View.Range(from, to, each)
}

func (v view) RangeBack(from, to []byte, each func(key, value []byte) error) error {
	if err := v.disk.beginRead(); err != nil {
		return err
	}
	return v.View.RangeBack(from, to, each)
}
