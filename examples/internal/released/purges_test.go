package released

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

var (
	visitors    = entity.Define[page]("visitor", entity.PurgeOnDelete(), entity.KeepFullHistory(), entity.KeyTTL(24*time.Hour))
	visit       = entity.NewMethod[string, string](visitors, "visit")
	visited     = entity.NewEvent[string](visitors, "visited")
	dropVisitor = entity.NewCommand[entity.None](visitors, "drop")
)

func (app *typedApp) visitorHandlers() []entity.Handler {
	if !app.hasPurges {
		return nil
	}
	return []entity.Handler{
		visit.Handle(func(c *entity.Context[page], word string) (string, error) {
			visited.Emit(c, word)
			previous := c.State.String()
			c.State.Words = []string{word}
			return previous + word, nil
		}),
		dropVisitor.Handle(func(c *entity.Context[page], _ entity.None) error {
			c.Delete()
			return nil
		}),
	}
}

// writePurges leaves a purged entity, one that has purged itself and whose ID has a new owner, and one whose
// purge has kept an empty reply.
func (c *cluster) writePurges(group string) {
	must(c.T, dropVisitor.Call(c.T.Context(), c.Node(1), group+"kept", entity.None{}, entity.Key("drop")))
	c.wantVisit(group+"kept", "a", "a", nil)
	must(c.T, visitors.Purge(c.T.Context(), c.Node(1), group+"kept"))
	c.wantVisit(group+"kept", "b", "b", nil)
	c.wantVisit(group+"purged", "a", "a", nil)
	must(c.T, visitors.Purge(c.T.Context(), c.Node(1), group+"purged"))
	c.wantVisit(group+"reused", "a", "a", nil)
	c.checkPurges(group)
}

// checkPurges repeats keyed calls, so it has no effect after its first time.
func (c *cluster) checkPurges(group string) {
	if c.typed.keepsEmpty {
		must(c.T, dropVisitor.Call(c.T.Context(), c.Node(1), group+"kept", entity.None{}, entity.Key("drop")))
		c.wantVisit(group+"kept", "b", "b", nil) // the command would have purged this reply if it had run again
	}
	must(c.T, dropVisitor.Call(c.T.Context(), c.Node(1), group+"reused", entity.None{}, entity.Key("drop")))
	c.wantVisit(group+"reused", "b", "b", nil)
	for id, want := range map[string]string{group + "purged": "", group + "reused": "b"} {
		c.wantVisit(id, "a", "", entity.ErrPurged)
		got := ""
		for r, err := range visitors.History(c.T.Context(), c.Node(1), id) {
			must(c.T, err)
			word, _ := visited.From(r)
			got += word
		}
		equal(c.T, "history of "+id, got, want)
	}
}

// wantVisit uses the word as the idempotency key.
func (c *cluster) wantVisit(id, word, want string, wantErr error) {
	c.T.Helper()
	if got, err := visit.Call(c.T.Context(), c.Node(1), id, word, entity.Key(word)); got != want || !errors.Is(err, wantErr) {
		c.T.Fatalf("visit %s of %s: got %q, %v; want %q, %v", word, id, got, err, want, wantErr)
	}
}

// TestUnfinishedPurge completes a purge that needed several turns, between which a release was killed.
func TestUnfinishedPurge(t *testing.T) {
	const replies = 1500
	forEachArchive(t, "unfinished-purge.zip", func(t *testing.T, dir string) {
		c := &cluster{dir: dir, typed: recordingApp()}
		c.run(t, func() {
			c.startNodes()
			for i := range replies {
				_, err := visit.Call(c.T.Context(), c.Node(1), "ada", fmt.Sprint(i), entity.Key(fmt.Sprint(i)))
				must(c.T, err)
			}
			for node := 1; node <= nodeCount; node++ {
				c.Slow(node, node%nodeCount+1, 10*time.Millisecond) // so that each turn takes time
			}
			must(c.T, dropVisitor.Call(c.T.Context(), c.Node(1), "ada", entity.None{}))
		})
	}, func(t *testing.T, dir string) {
		adoptStores(t, dir)
		c := &cluster{dir: dir, typed: upgradedApp(releaseOf(t))}
		c.run(t, func() {
			time.Sleep(time.Until(upgradeTime))
			c.startNodes()
			for i := 0; i < replies; i += 20 {
				c.wantVisit("ada", fmt.Sprint(i), "", entity.ErrUnknownOutcome)
			}
			c.wantVisit("ada", "new", "new", nil)
		})
	})
}
