package replicated_test

import (
	"encoding/json"
	"errors"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
)

// boxedRef has its own JSON methods, so it is responsible for its contents.
type boxedRef struct{ ref actor.Ref[int] }

func (b boxedRef) MarshalJSON() ([]byte, error)     { return json.Marshal(b.ref) }
func (b *boxedRef) UnmarshalJSON(data []byte) error { return json.Unmarshal(data, &b.ref) }

func TestRefBehindAMarshalerIsKept(t *testing.T) {
	plain := replicated.NewMap[boxedRef]("refs")
	greatest := replicated.NewMerged("refs", func(a, b boxedRef) boxedRef {
		if a.ref.String() > b.ref.String() {
			return a
		}
		return b
	})
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{replicated.Host(greatest)}}
	}, func(k *clustertest.Kit) {
		n := k.Node(1)
		room := func(id string) boxedRef { return boxedRef{actor.EntityRef[int](n.System(), "room", id)} }
		must(k, errors.Join(plain.At(n).Set("k", room("z")), greatest.At(n).Set("k", room("z")), greatest.At(n).Set("k", room("a"))))
		for _, m := range []replicated.Map[boxedRef]{plain, greatest} {
			everywhere(k, room("z").ref.String(), func(n *clusterd.Node) string { v, _ := m.At(n).Get("k"); return v.ref.String() }, 1, 2)
		}

		must(k, replicated.NewMap[json.RawMessage]("refs").At(n).Set("foreign", json.RawMessage(`{"$actor":"pando://other/room/z"}`)))
		if _, ok := plain.At(n).Get("foreign"); !ok {
			k.T.Error("a value with a ref of another cluster cannot be read")
		}
	})
}
