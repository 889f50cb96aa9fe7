package typed

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// DigestKey is the key under which a host publishes [Application.Digest] in its metadata.
const DigestKey = "entities.program"

// Digest identifies the declarations of a program. It does not depend on their order, or on the node's limits.
func (a *Application) Digest() string {
	var lines []string
	for _, k := range a.Kinds { // order: sorted below
		lines = append(lines, k.declarations()...)
	}
	for name, p := range a.Projections { // order: sorted below
		lines = append(lines, fmt.Sprintln("projection", name, p.Sources))
	}
	slices.Sort(lines)
	return hex.EncodeToString(digest([]byte(strings.Join(lines, "")))[:8])
}

func (k *Kind) declarations() []string {
	lines := []string{fmt.Sprintln(k.Name, "writes", k.Versions[0])}
	for name, m := range k.Methods { // order: the caller sorts
		lines = append(lines, fmt.Sprintln(k.Name, "method", name, m.Role, k.Callable(m)))
	}
	for _, s := range k.Subjects {
		encoding, _ := json.Marshal(s.Encoding) // it cannot fail for this type
		lines = append(lines, fmt.Sprintln(k.Name, s.Keys(), string(encoding)))
	}
	return lines
}

// UpgradingQuery is a query of [ShardKind], whose result is empty unless the hosts run different programs.
const UpgradingQuery = "upgrading"

// NewUpgradingQuery returns the method of [ShardKind] from which clients learn of a deployment.
func NewUpgradingQuery(upgrading func() bool) *Method {
	return &Method{Name: UpgradingQuery, Role: Query, Run: func(*Turn) *durablepb.Outcome {
		if upgrading() {
			return OK([]byte{1})
		}
		return OK(nil)
	}}
}
