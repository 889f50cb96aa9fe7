package entity_test

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

type (
	memberV1 struct {
		Euros int
		Phone string
		Notes string
	}
	memberV2 struct{ Cents int }
)

// memberProgram is one deployment of a kind.
type memberProgram[S any] struct {
	*entity.Kind[S]
	set      entity.Command[string, S]
	handlers []entity.Handler
}

func newMemberProgram[S any](opts ...entity.KindOption) memberProgram[S] {
	kind := entity.Define[S]("member", append(opts, entity.ExpireAfter(24*time.Hour))...)
	set := entity.NewCommand[string](kind, "set")
	return memberProgram[S]{kind, set, []entity.Handler{
		set.Handle(func(c *entity.Context[S], text string) error { return json.Unmarshal([]byte(text), c.State) }),
	}}
}

func wantOutcome(k *entitytest.Kit, got, want error) {
	k.Helper()
	if !errors.Is(got, want) {
		k.Fatalf("got %v, want %v", got, want)
	}
}

func TestRewriteFinishesAMigration(t *testing.T) {
	first := newMemberProgram[memberV1](entity.ReadVersion(2, func(from *memberV2, to *memberV1) { to.Euros = from.Cents / 100 }))
	second := newMemberProgram[memberV2](entity.Version(2), entity.ReadVersion(1, func(from *memberV1, to *memberV2) { to.Cents = from.Euros * 100 }))
	last := newMemberProgram[memberV2](entity.Version(2))
	entitytest.Run(t, first.handlers, func(k *entitytest.Kit) {
		ctx := k.Context()
		wantOutcome(k, first.set.Call(ctx, k, "ada", `{"Euros": 5}`), nil)
		wantOutcome(k, second.Rewrite(ctx, k, "ada"), entity.ErrRetryable)
		wantOutcome(k, k.Deploy(second.handlers), nil)
		wantOutcome(k, second.set.Call(ctx, k, "ada", "{}"), nil)
		if k.Deploy(last.handlers) == nil {
			k.Error("a turn that changes nothing has converted the state")
		}
		wantOutcome(k, k.Deploy(second.handlers), nil)
		k.Advance(20 * time.Hour)
		wantOutcome(k, errors.Join(second.Rewrite(ctx, k, "ada"), second.Rewrite(ctx, k, "absent")), nil)
		wantOutcome(k, k.Deploy(first.handlers), nil)
		wantOutcome(k, first.Rewrite(ctx, k, "ada"), entity.ErrRetryable)

		wantOutcome(k, k.Deploy(last.handlers), nil)
		if got := entitytest.State(k, last.Kind, "ada"); got == nil || got.Cents != 500 {
			k.Errorf("got %v, want 500 cents", got)
		}
		k.Advance(6 * time.Hour)
		wantIDs(k, last.IDs(ctx, k, "")) // Rewrite has neither postponed the expiry nor created an entity
	})
}

func TestRewriteRemovesOnlyDroppedFields(t *testing.T) {
	type short struct{ Euros int }
	full, dropping := newMemberProgram[memberV1](), newMemberProgram[short](entity.DropFields[short]("Phone"))
	lossy := newMemberProgram[memberV2](entity.Version(2), entity.ReadVersion(1, func(*short, *memberV2) {}))
	entitytest.Run(t, full.handlers, func(k *entitytest.Kit) {
		ctx := k.Context()
		wantOutcome(k, full.set.Call(ctx, k, "ada", `{"Euros": 5, "Phone": "555", "Notes": "kept"}`), nil)
		wantOutcome(k, k.Deploy(dropping.handlers), nil)
		wantOutcome(k, dropping.Rewrite(ctx, k, "ada"), nil)
		wantOutcome(k, k.Deploy(lossy.handlers), nil)
		wantOutcome(k, lossy.Rewrite(ctx, k, "ada"), entity.ErrRetryable)
		wantOutcome(k, k.Deploy(full.handlers), nil)
		if got, want := *entitytest.State(k, full.Kind, "ada"), (memberV1{Euros: 5, Notes: "kept"}); got != want {
			k.Errorf("got %v, want %v", got, want)
		}
	})
}
