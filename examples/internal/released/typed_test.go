package released

import (
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
)

// writeProjected emits an event that the projections handle, and then stalls them.
func (c *cluster) writeProjected() {
	c.setLabel("projected", "a", "")
	c.awaitProjection(audit)
	time.Sleep(5 * time.Second) // until the offsets are stored
	c.typed.stalled.Store(true)
}

func (c *cluster) writeTyped(group string) {
	c.writeShelves(group)
	c.writePurges(group)
	c.writeSaved(group)
	c.script(group+"city", "add zürich", `add "<&>"`)
	c.script(group+"deleted", "add a", "at-downtime b")
	c.script(group+"deleted", "delete")
	c.script(group+"timers", "every-40m a", "daily-0:50 b", "at-downtime c", "at-due-time d", "at-due-time e")
	c.script(group+"timers", "cancel e")
	c.script(group+"sends", "send-parked a", "send b", "send-unconfirmed u", "send-later c", "send-bouncing d", "send-later e", "send f")
	c.script(group+"task", "task a")
	c.callWithKeys(group)
	c.saveDraft(group+"draft", "expires")

	time.Sleep(5 * time.Second)
	c.wantPage(group+"sends-delivered", "b f")
	c.wantPage(group+"task-attempts", "a")
	c.wantPage(group+"sends-pending", "u")
	for _, id := range []string{"timers", "sends", "sends-parked", "task"} {
		c.wantPage(group+id, "")
	}
}

// callWithKeys makes calls with idempotency keys, which must have the same results when repeated.
func (c *cluster) callWithKeys(group string) {
	call := func(key string, e edit) (string, error) {
		return editPage.Call(c.T.Context(), c.Node(1), group+"keys", e, entity.Key(key))
	}
	if _, err := call("rejection", edit{Word: "x", Reject: true}); !errors.Is(err, errEdit) {
		c.T.Errorf("key of a rejection: got %v, want %v", err, errEdit)
	}
	if got, err := call("result", edit{Word: "ü", Tags: map[string]float64{"b": 1e21, "a": 0.5, "zero": 0}}); err != nil || got != "ü" {
		c.T.Errorf("key of a result: got %q, %v; want ü", got, err)
	}
	if _, err := call("result", edit{Word: "x"}); !errors.Is(err, entity.ErrBadCall) {
		c.T.Errorf("key with another request: got %v, want ErrBadCall", err)
	}
	c.wantPage(group+"keys", "ü")
	c.setLabel(group+"label", "a", "")
	c.setLabel(group+"label", "b", "a")
}

func (c *cluster) checkTyped(due bool) {
	fired := "a b c"
	if due {
		fired += " d"
	}
	for _, group := range entityGroups {
		c.wantPage(group+"city", `zürich "<&>"`)
		c.wantPage(group+"deleted", "")
		c.wantPage(group+"timers", fired)
		for name, want := range map[string]bool{"a": true, "b": true, "c": false, "d": !due} {
			got, err := isPending.Call(c.T.Context(), c.Node(1), group+"timers", name)
			must(c.T, err)
			equal(c.T, group+"timers has the timer "+name, got, want)
		}
		c.wantPage(group+"sends", "bounced-d")
		c.wantPage(group+"sends-delivered", "b f")
		c.wantPage(group+"sends-pending", "u c e")
		c.wantPage(group+"sends-parked", "")
		c.wantPage(group+"task", "A")
		c.wantPage(group+"task-attempts", "a")
		c.wantLabel(group+"label", "b", "a")
		c.callWithKeys(group)
		if c.typed.hasShelves {
			c.checkShelves(group, due)
		}
		if c.typed.hasPurges {
			c.checkPurges(group)
		}
		if c.typed.hasSaved {
			c.checkSaved(group, due)
		}
	}
	c.wantPage("job", "12:30AM")
	c.wantProjected("a", "b")
}

// checkTypedAcceptsWrites checks that new sends and events continue the stored ones, and that parked
// sends can be retried.
func (c *cluster) checkTypedAcceptsWrites() {
	var parked []string
	for send, err := range entity.Parked(c.T.Context(), c.Node(1)) {
		must(c.T, err)
		must(c.T, send.Retry(c.T.Context(), c.Node(1)))
		parked = append(parked, send.FromID)
	}
	slices.Sort(parked)
	equal(c.T, "senders of parked sends", parked, []string{"log-sends", "snapshot-sends"})
	for _, group := range entityGroups {
		c.script(group+"sends", "send y", "send-later z")
		time.Sleep(time.Second)
		c.wantPage(group+"sends-parked", "a")
		c.wantPage(group+"sends-delivered", "b f y")
		c.wantPage(group+"sends-pending", "u c e z")
		c.setLabel(group+"label", "c", "b")
		c.wantLabel(group+"label", "c", "b")
		c.saveDraft(group+"draft", "new")
		if c.typed.hasShelves {
			c.checkShelvesAcceptWrites(group)
		}
		if c.typed.hasSaved {
			c.checkSavedAcceptsWrites(group)
		}
	}
	c.wantProjected("a", "b", "c")
}

func (c *cluster) script(id string, commands ...string) {
	c.T.Helper()
	must(c.T, runScript.Call(c.T.Context(), c.Node(1), id, commands))
}

func (c *cluster) wantPage(id, want string) {
	c.T.Helper()
	if got, err := readPage.Call(c.T.Context(), c.Node(1), id, entity.None{}); err != nil || got != want {
		c.T.Errorf("page %s: got %q, %v; want %q", id, got, err, want)
	}
}

// saveDraft adds a word to a draft that must be new or expired.
func (c *cluster) saveDraft(id, word string) {
	c.T.Helper()
	if got, err := saveDraft.Call(c.T.Context(), c.Node(1), id, word); err != nil || got != word {
		c.T.Errorf("draft %s: got %q, %v; want %q", id, got, err, word)
	}
}

// setLabel uses the label as the idempotency key.
func (c *cluster) setLabel(id, label, wantOld string) {
	c.T.Helper()
	if got, err := setLabel.Call(c.T.Context(), c.Node(1), id, wrapperspb.String(label), entity.Key(label)); err != nil || got.GetValue() != wantOld {
		c.T.Errorf("set label %s to %s: got the old label %q, %v; want %q", id, label, got.GetValue(), err, wantOld)
	}
}

// wantLabel checks a label's state, and its history, which has the two events of the last change.
func (c *cluster) wantLabel(id, want, wantOld string) {
	c.T.Helper()
	got, err := readLabel.Call(c.T.Context(), c.Node(1), id, entity.None{})
	must(c.T, err)
	equal(c.T, "label "+id, got, want)
	var history []string
	for r, err := range labels.History(c.T.Context(), c.Node(1), id) {
		must(c.T, err)
		old, _ := replaced.From(r)
		label, _ := labeled.From(r)
		history = append(history, r.Time.UTC().Format(time.DateOnly)+" "+r.Name+" "+old.GetValue()+label)
	}
	equal(c.T, "history of "+id, history, []string{"2000-01-01 replaced " + wantOld, "2000-01-01 labeled " + want})
}

// wantProjected checks that the projection has resumed at its stored offsets. One that started anew
// would receive the entity "projected" again, and miss the events that have left the histories.
func (c *cluster) wantProjected(events ...string) {
	c.T.Helper()
	c.awaitProjection(audit)
	c.typed.mu.Lock()
	defer c.typed.mu.Unlock()
	last := events[len(events)-1]
	equal(c.T, "projected events", c.typed.events, map[string][]string{"snapshot-label": events, "log-label": events})
	equal(c.T, "projected states", c.typed.states, map[string]string{"snapshot-label": last, "log-label": last})
}

func (c *cluster) awaitProjection(p entity.Projection) {
	c.T.Helper()
	ctx, cancel := context.WithTimeout(c.T.Context(), time.Minute)
	defer cancel()
	must(c.T, p.WaitAll(ctx, c.Node(1)))
}
