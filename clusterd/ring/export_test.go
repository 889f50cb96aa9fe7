package ring

import (
	"time"

	"github.com/pando-go/pando/clusterd"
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
