package admin

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

func TestAbsentSeeds(t *testing.T) {
	for name, test := range map[string]struct{ seeds, members, removed, want string }{
		"all are members":         {"a:1 b:1", "a:1 b:1 c:1", "d:1", ""},
		"one has never joined":    {"a:1 b:1", "a:1", "", "b:1"},
		"the only one is removed": {"a:1", "b:1", "a:1", "a:1"},
		"listed by other names":   {"a:1 b:1", "10.0.0.1:1 10.0.0.2:1", "", ""},
		"one has another name":    {"localhost:1 127.0.0.1:2", "127.0.0.1:1 127.0.0.1:2", "", ""},
		"this node is no member":  {"a:1 b:1", "", "a:1", ""},
	} {
		var c adminapi.Cluster
		for address := range strings.FieldsSeq(test.members) {
			c.Members = append(c.Members, adminapi.Member{Address: address})
		}
		for address := range strings.FieldsSeq(test.removed) {
			c.Removed = append(c.Removed, adminapi.Removal{Address: address})
		}
		if got := strings.Join(absentSeeds(strings.Fields(test.seeds), c).Seeds, " "); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}
