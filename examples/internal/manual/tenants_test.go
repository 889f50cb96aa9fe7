package manual_test

import (
	"context"
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// This file follows docs/entities/data.md, and "Finishing a migration" in docs/entities/versioning.md.

type Board struct{ Owner string }

var (
	Boards = entity.Define[Board]("board")
	Open   = entity.NewCommand[string](Boards, "open")
	Get    = entity.NewQuery[entity.None, Board](Boards, "get")
)

var handlers = []entity.Handler{
	Open.Handle(func(c *entity.Context[Board], owner string) error { c.State.Owner = owner; return nil }),
	Get.Handle(func(b *Board, _ entity.None) (Board, error) { return *b, nil }),
}

func Export(ctx context.Context, via entity.Caller, tenant string, w io.Writer) error {
	for id, err := range Boards.IDs(ctx, via, tenant+"/") {
		if err != nil {
			return err
		}
		board, err := Get.Call(ctx, via, id, entity.None{})
		if err != nil {
			return err
		}
		if err := json.NewEncoder(w).Encode(map[string]Board{id: board}); err != nil {
			return err
		}
	}
	return nil
}

func Erase(ctx context.Context, via entity.Caller, tenant string) error {
	for id, err := range Boards.IDs(ctx, via, tenant+"/") {
		if err == nil {
			err = Boards.Purge(ctx, via, id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

type SharedBoard struct{ Owners []string }

var SharedBoards = entity.Define[SharedBoard]("board", entity.Version(2),
	entity.ReadVersion(1, func(from *Board, to *SharedBoard) { to.Owners = []string{from.Owner} }))

func Migrate(ctx context.Context, via entity.Caller) error {
	for id, err := range SharedBoards.IDs(ctx, via, "") {
		if err == nil {
			err = SharedBoards.Rewrite(ctx, via, id)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// TestSecondYear exports and erases a tenant, migrates the remaining board, and retires the kind. Deploy
// returns an error if a program would not become ready.
func TestSecondYear(t *testing.T) {
	program := func(kind *entity.Kind[SharedBoard]) []entity.Handler {
		owners := entity.NewQuery[entity.None, []string](kind, "owners")
		return []entity.Handler{owners.Handle(func(b *SharedBoard, _ entity.None) ([]string, error) { return b.Owners, nil })}
	}
	entitytest.Run(t, handlers, func(k *entitytest.Kit) {
		ctx := k.Context()
		must := func(err error) {
			k.Helper()
			if err != nil {
				k.Fatal(err)
			}
		}
		must(Open.Call(ctx, k, "acme/plan", "ada"))
		must(Open.Call(ctx, k, "acme-labs/plan", "bob"))

		var before, after strings.Builder
		must(Export(ctx, k, "acme", &before))
		must(Erase(ctx, k, "acme"))
		must(Export(ctx, k, "acme", &after))
		if before.String() != `{"acme/plan":{"Owner":"ada"}}`+"\n" || after.Len() > 0 {
			k.Errorf("exported %q, and %q after erasing", &before, &after)
		}

		must(k.Deploy(program(SharedBoards)))
		must(Migrate(ctx, k))
		must(k.Deploy(program(entity.Define[SharedBoard]("board", entity.Version(2)))))

		if k.Deploy(nil) == nil {
			k.Error("a program without boards is ready while one is stored")
		}
		must(Erase(ctx, k, "acme-labs"))
		must(k.Deploy(nil))
	})
}
