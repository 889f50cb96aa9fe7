package entitytest

import (
	"cmp"
	"testing/synctest"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/codec"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Emitted returns the events of one type that an entity has committed once all due work has run, in
// order. It needs neither a history nor a projection.
func Emitted[E, S any](k *Kit, event entity.Event[E, S], id string) (all []E) {
	k.Helper()
	synctest.Wait()
	values := codec.For[E]()
	for _, e := range k.store().Emitted() {
		if e.Id != id || typed.DeclaredName(e.Kind)+"."+e.Name != event.String() {
			continue
		}
		var value E
		if err := cmp.Or(values.Decode(e.Data, &value), k.System().BindRefs(&value)); err != nil {
			k.Fatal(err)
		}
		all = append(all, value)
	}
	return all
}
