package entitytest_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// failures collects the errors of a test.
type failures struct {
	testing.TB
	text string
}

func (f *failures) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

func paying[Req any](names string, opts ...entity.KindOption) []entity.Handler {
	all := strings.Fields(names)
	pay := entity.NewCommand[Req](entity.Define[int]("till", opts...), all[0], all[1:]...)
	return []entity.Handler{pay.Handle(func(*entity.Context[int], Req) error { return nil })}
}

func TestCheckTypes(t *testing.T) {
	type first struct{ Cents int }
	type added struct{ Cents, Tip int }
	type renamed struct{ Amount, Tip int }
	const recorded, rename = "commit the file", `has lost "Cents" and gained "Amount"`
	file := filepath.Join(t.TempDir(), "testdata", "types.json")
	check := func(handlers []entity.Handler, runs ...string) {
		t.Helper()
		for i, want := range runs {
			got := &failures{TB: t}
			if entitytest.CheckTypes(got, handlers, file); !strings.Contains(got.text, want) || want == "" && got.text != "" {
				t.Errorf("run %d: got %q, want %q", i+1, got.text, want)
			}
		}
	}
	check(paying[first]("pay"), recorded, "")
	check(paying[added]("pay"), recorded, "")
	check(paying[renamed]("pay"), rename, rename)
	check(paying[renamed]("charge pay"), rename)
	check(paying[added]("pay"), "")
	check(paying[renamed]("pay", entity.DropFields[renamed]("Cents")), recorded, "")
	check(paying[func()]("pay"), "cannot store")
	if err := os.WriteFile(file, []byte("<<<<<<<"), 0o600); err != nil {
		t.Fatal(err)
	}
	check(paying[first]("pay"), "read the recorded types", "read the recorded types")
}
