package replicated

import (
	"math/big"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

type (
	hidden   struct{ cents int }
	open     struct{ Cents, extra int }
	nested   struct{ Price hidden }
	embedded struct{ open }
	locked   struct {
		Cents int
		Mu    *sync.Mutex
	}
	shape interface{ area() int }
	plane struct{ A int }
)

func (plane) area() int { return 1 }

// TestCodecRejectsValuesWithoutExportedData: a value of which JSON would keep nothing is refused, and every
// other one is taken as ever.
func TestCodecRejectsValuesWithoutExportedData(t *testing.T) {
	for name, got := range map[string]error{
		"struct":         tried(hidden{1}),
		"pointer":        tried(&hidden{1}),
		"slice":          tried([]hidden{{0}, {1}}),
		"map":            tried(map[string]hidden{"a": {1}}),
		"field":          tried(nested{hidden{1}}),
		"pointer method": tried(*big.NewFloat(1)), // its MarshalText has a pointer as receiver
	} {
		if got == nil || !strings.Contains(got.Error(), "no exported fields") {
			t.Errorf("%s: got %v, want an error that names the fields", name, got)
		}
	}
	if err := tried[shape](plane{1}); err == nil || !strings.Contains(err.Error(), "replicated.shape") {
		t.Errorf("interface: got %v, want an error that names the type", err)
	}
	for name, got := range map[string]error{
		"empty struct": tried(struct{}{}),
		"zero":         tried(hidden{}),
		"nil":          tried[*hidden](nil),
		"exported":     tried(open{1, 2}),
		"embedded":     tried(embedded{open{1, 2}}),
		"time":         tried(time.Now()),
		"times":        tried(map[string][]time.Time{"a": {time.Now()}}),
		"big":          tried(big.NewFloat(1)),
		"mutex":        tried(locked{1, new(sync.Mutex)}),
		"any":          tried[any](1),
		"number":       tried(1),
	} {
		if got != nil {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func tried[V any](v V) error {
	_, err := encode(v)
	return err
}

// TestTextInAnInterface: the type of the map decides how a value travels, not that of the value.
func TestTextInAnInterface(t *testing.T) {
	for _, want := range []any{"hello", "12", 12.0} {
		text, err := encode(want)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := decode[any](text); got != want || err != nil {
			t.Errorf("got %#v, %v, want %#v", got, err, want)
		}
	}
	if err := tried[proto.Message](wrapperspb.Int64(1)); err == nil {
		t.Error("a message of a type that no reader knows was taken")
	}
}
