package reach

import "github.com/pando-go/pando/clusterd/engine/member"

// Deprecated: Use [MaxSuspected].
const MaxAccused = MaxSuspected

// Deprecated: Use [Row.Suspects].
func (r *Row) Accuses(n member.Node) bool { return r.Suspects(n) }
