package entityhttp_test

import (
	"cmp"
	"net/http"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entityhttp"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

func TestNextOwnerDoesNotSeeFormerEvents(t *testing.T) {
	type ticket struct{ Owner string }
	tickets := entity.Define[ticket]("ticket", entity.KeepFullHistory(), entity.PurgeOnDelete())
	write, written := entity.NewCommand[note](tickets, "write"), entity.NewEvent[note](tickets, "written")
	program := []entity.Handler{
		write.Handle(func(c *entity.Context[ticket], n note) error {
			c.State.Owner = cmp.Or(c.State.Owner, entity.IdentityOf(c).Subject)
			if n.Body == "spam" {
				return errBanned
			}
			written.Emit(c, n)
			if n.Body == "goodbye" {
				c.Delete()
			}
			return nil
		}),
		tickets.Allow(func(v *entity.View[ticket]) error {
			if v.State.Owner != "" && !entity.IdentityOf(v).Is(v.State.Owner) {
				return errBanned
			}
			return nil
		}, write, written),
	}
	entitytest.Run(t, program, func(k *entitytest.Kit) {
		h, err := entityhttp.Config{Identify: identify}.Handler(k, entityhttp.Command("POST /t/{id}", write), entityhttp.Events("GET /t/{id}/events", tickets))
		check(k, err)
		s := site{k, h}
		s.want(http.StatusNoContent, "", "POST /t/1", `{"text":"private"}`, "Idempotency-Key: k")
		s.want(http.StatusConflict, "", "POST /t/1", `{"text":"spam"}`, "Idempotency-Key: rejected")
		s.want(http.StatusNoContent, "", "POST /t/1", `{"text":"goodbye"}`)
		s.want(http.StatusNoContent, "", "POST /t/1", `{"text":"private"}`, "Idempotency-Key: k")
		s.want(http.StatusUnprocessableEntity, "before the entity was purged", "POST /t/1", `{"text":"spam"}`, "Idempotency-Key: rejected")
		s.want(http.StatusNoContent, "", "POST /t/1", `{"text":"mine"}`, "User: bob")
		s.open("/t/1/events", "User: bob").want("mine", heartbeat)
	})
}
