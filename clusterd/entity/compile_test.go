package entity_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// The number of compiled functions stands for an application's build time. Each limit is for what one
// declaration with new types adds to a package that has a kind.
func TestSystemDeclarationsCompileToFewFunctions(t *testing.T) {
	longtest.Only(t)
	base := compiledFunctions(t, "0")
	for _, tc := range []struct {
		name, declaration string
		limit             int
	}{
		{"method", `entity.NewMethod[A, B](kind, "").Handle(nil)`, 130},
		{"command", `entity.NewCommand[A](kind, "").Handle(nil)`, 130},
		{"query", `entity.NewQuery[A, B](kind, "").Handle(nil)`, 65},
		{"task", `entity.NewTask[A, B](kind, "").Handle(nil, nil)`, 85},
		{"event", `entity.NewEvent[A](kind, "")`, 65},
		{"map", `entity.NewMap[string, A](kind, "")`, 85},
		{"index", `entity.NewIndex[A](kind, "").Handle(nil)`, 145}, // with its two queries
		{"kind", `entity.Define[A]("")`, 105},
		{"call route", `entityhttp.Call[A, B]("", 200, nil)`, 12},
		{"query with route", `entityhttp.Query("", entity.NewQuery[A, B](kind, ""))`, 75},
	} {
		t.Run(tc.name, func(t *testing.T) {
			added := compiledFunctions(t, tc.declaration) - base
			t.Logf("it adds %d functions to %d", added, base)
			if added < 1 || added > tc.limit {
				t.Errorf("want 1 to %d: move code that needs no type parameter out of generic functions", tc.limit)
			}
		})
	}
}

// compiledFunctions returns the number of functions in a package with a kind and another declaration.
func compiledFunctions(t *testing.T, declaration string) int {
	t.Helper()
	source := `package app
import "github.com/pando-go/pando/clusterd/entity"
import "github.com/pando-go/pando/clusterd/entity/entityhttp"
var _ entityhttp.Config
var kind = entity.Define[struct{ N int }]("kind")
type A struct{ A int }
type B struct{ B int }
var V = ` + declaration
	file := filepath.Join(t.TempDir(), "app.go")
	if err := os.WriteFile(file, []byte(source), 0o600); err != nil {
		t.Fatal(err)
	}
	archive := runGo(t, "list", "-export", "-f", "{{.Export}}", file)
	return strings.Count(runGo(t, "tool", "nm", archive), " T ")
}

func runGo(t *testing.T, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Stderr = t.Output()
	output, err := cmd.Output()
	if err != nil {
		t.Fatalf("go %v: %v", args, err)
	}
	return strings.TrimSpace(string(output))
}
