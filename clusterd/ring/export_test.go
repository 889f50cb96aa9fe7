package ring

import (
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/store"
)

// WithGCGrace returns cfg with another time for which tombstones stay.
func WithGCGrace(cfg Config, d time.Duration) Config {
	cfg.keep = d
	return cfg
}

// Hold has the goroutine of a node's service wait, and with it all that comes into its inbox.
func Hold(n *clusterd.Node, until <-chan struct{}) {
	n.ServiceHandle().Attachment(serviceName).(*service).do(func(time.Time) { <-until })
}

// HasOldFormat reports whether a store has format 1.
var HasOldFormat = hasOldFormat

// ToOldFormat gives a store format 1, in which merged values have no write times.
func ToOldFormat(s store.Store) error {
	var records []replica.Record
	err := loadStore(s, func(rec replica.Record) error {
		for _, v := range rec.Entry.GetSiblings().GetVersions() {
			v.Since, v.KeepBefore, v.Recent = 0, 0, nil
		}
		records = append(records, rec)
		return nil
	})
	if err != nil {
		return err
	}
	ops, err := opsOf(records)
	if err != nil {
		return err
	}
	return s.Apply(append(ops, store.Put(keyFormat, []byte(oldFormat))), true)
}
