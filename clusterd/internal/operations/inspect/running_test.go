package inspect

import (
	"reflect"
	"testing"
)

func TestMergeRunning(t *testing.T) {
	// The hash tag puts the IDs into one slot.
	a, b, c := RunningEntity{"{x}a", "n1"}, RunningEntity{"{x}b", "n2"}, RunningEntity{"{x}c", "n1"}
	page := func(next string, entities ...RunningEntity) Running {
		return Running{Entities: append([]RunningEntity{}, entities...), Next: next}
	}
	for name, test := range map[string]struct {
		pages []Running
		want  Running
	}{
		"no entities":             {[]Running{{}, {}}, page("")},
		"exactly one page":        {[]Running{page("", b), page("", a)}, page("", a, b)},
		"together more than one":  {[]Running{page("", a, c), page("", b)}, page(b.ID, a, b)},
		"one node has more":       {[]Running{page(c.ID, a, c), {}}, page(c.ID, a, c)},
		"an entity is seen twice": {[]Running{page("", a, b), page("", b)}, page("", a, b)},
	} {
		if got := MergeRunning(test.pages, 2); !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}
