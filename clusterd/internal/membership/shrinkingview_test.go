package membership

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
)

// The tombstones are pruned while a joiner fetches the pages of a view, and the next view fits into one message.
func TestJoinInPagesWhileTheViewShrinks(t *testing.T) {
	const keep = 5 * time.Second
	for name, firstLost := range map[string]bool{"after the first burst": false, "without the first page": true} {
		t.Run(name, func(t *testing.T) {
			p := newPump(t, 64)
			p.config = func(c *Config) { c.Timing = engine.Lan(); c.Timing.Tombstones, c.MaxMessage = keep, 1<<10 }
			a := p.form("a")
			p.addTombstones(100)
			p.run(keep - 100*time.Millisecond)
			p.drop = func(m *Message) bool {
				_, isRequest := m.Body.(*Lack)
				page, isPage := m.Body.(*Page)
				return len(a.views.Decided.Removed) > 0 && (isRequest || isPage && firstLost && page.First == 0)
			}
			b := p.join("b", "a")
			p.run(10 * time.Millisecond)
			if b.partialView == nil {
				t.Fatal("the joiner has no partial view")
			}
			p.wantUp(5*time.Second, "a", "b")
		})
	}
}
