package entity_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

func TestBadCallsDifferFromFailingHandlers(t *testing.T) {
	type lossy struct{ hidden int }
	announce := entity.NewCommand[int](entity.Define[int]("herald"), "announce")
	entitytest.Run(t, []entity.Handler{announce.Handle(func(c *entity.Context[int], n int) error {
		if n < 0 {
			entity.Publish(c, pubsub.NewJSONTopic[lossy]("news"), lossy{n})
		}
		return nil
	})}, func(k *entitytest.Kit) {
		if err := announce.Call(k.Context(), k, "a", 1, entity.Key("k")); err != nil {
			k.Fatal(err)
		}
		for name, err := range map[string]error{
			"empty id":   announce.Call(k.Context(), k, "", 1),
			"empty key":  announce.Call(k.Context(), k, "a", 1, entity.Key("")),
			"reused key": announce.Call(k.Context(), k, "a", 2, entity.Key("k")),
		} {
			if !errors.Is(err, entity.ErrBadCall) || !errors.Is(err, entity.ErrPermanent) {
				k.Errorf("%s: got %v, want ErrBadCall and ErrPermanent", name, err)
			}
		}
		if err := announce.Call(k.Context(), k, "a", -1); errors.Is(err, entity.ErrBadCall) || !strings.Contains(fmt.Sprint(err), "hidden") {
			k.Errorf("publishing a lossy type: got %v, want a failure of the handler that names the field", err)
		}
	})
}
