package entitytest_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// wallet is one version of a program, whose state counts in euros or in cents.
type wallet struct {
	kind       *entity.Kind[int]
	add, later entity.Command[int, int] // they take euros
	added      entity.Event[int, int]
	handlers   []entity.Handler
}

func newWallet(perEuro int, opts ...entity.KindOption) *wallet {
	kind := entity.Define[int]("wallet", opts...)
	w := &wallet{kind: kind, add: entity.NewCommand[int](kind, "add"), later: entity.NewCommand[int](kind, "later"), added: entity.NewEvent[int](kind, "added")}
	w.handlers = []entity.Handler{
		w.add.Handle(func(c *entity.Context[int], euros int) error {
			*c.State += euros * perEuro
			w.added.Emit(c, *c.State)
			return nil
		}),
		w.later.Handle(func(c *entity.Context[int], euros int) error { w.add.After(c, "add", time.Hour, euros); return nil }),
	}
	return w
}

var fromEuros = entity.ReadVersion(1, func(euros, cents *int) { *cents = *euros * 100 })

// wantError checks a part of an error's text, or that there is no error.
func wantError(t testing.TB, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("got the error %v, want %q", err, want)
	}
}

func TestDeployMigratesThroughCrashes(t *testing.T) {
	euros, cents := newWallet(1), newWallet(100, entity.Version(2), fromEuros)
	entitytest.RunWithCrashes(t, func() []entity.Handler { return euros.handlers }, func(k *entitytest.Kit) {
		wantError(k, errors.Join(euros.add.Call(k.Context(), k, "ada", 5, entity.Key("first")), euros.later.Call(k.Context(), k, "ada", 2)), "")
		wantError(k, k.Deploy(cents.handlers), "")
		wantError(k, cents.add.Call(k.Context(), k, "ada", 5, entity.Key("first")), "")
		k.Advance(2 * time.Hour)
		if got, want := entitytest.Emitted(k, cents.added, "ada"), []int{5, 700}; !slices.Equal(got, want) {
			k.Errorf("got the balances %v, want %v", got, want)
		}
		wantError(k, k.Deploy(euros.handlers), "wallet version 2")
	})
}

func TestDeployReportsWhatStopsANode(t *testing.T) {
	euros, forgetful := newWallet(1), newWallet(100, entity.Version(2))
	entitytest.Run(t, euros.handlers, func(k *entitytest.Kit) {
		wantError(k, euros.add.Call(k.Context(), k, "ada", 5), "")
		wantError(k, k.Deploy(nil), "wallet version 1")
		wantError(k, k.Deploy(forgetful.handlers), "wallet version 1")
		wantError(k, forgetful.add.Call(k.Context(), k, "ada", 1), "no ReadVersion")
		wantError(k, k.Deploy(euros.handlers), "")
		if got := *entitytest.State(k, euros.kind, "ada"); got != 5 {
			k.Errorf("got %d euros after the rollback, want 5", got)
		}
		if passed := time.Since(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)); passed != 0 {
			k.Errorf("starting and deploying took %v, want no virtual time", passed)
		}
	})
}
