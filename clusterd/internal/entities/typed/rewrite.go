package typed

import (
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// RewriteMethod stores an entity's state again. Its request is the version that the caller writes, in decimal.
const RewriteMethod = "$rewrite"

// NewRewriteMethod returns a kind's [RewriteMethod]. It calls rewrite if the entity has a state.
func NewRewriteMethod(rewrite func(*Turn) *durablepb.Outcome) *Method {
	return &Method{Name: RewriteMethod, Role: Write, Run: func(t *Turn) *durablepb.Outcome {
		t.passive = true
		switch wanted, err := strconv.Atoi(string(t.In.Request)); {
		case err != nil:
			return BadCall(err)
		case len(t.Record.State) == 0:
			return OK(nil)
		case wanted > t.Kind.Versions[0]:
			return Refused("the entity's node writes version %d, not %d: finish the deployment first", t.Kind.Versions[0], wanted)
		}
		return rewrite(t)
	}}
}
