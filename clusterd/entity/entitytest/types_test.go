package entitytest_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// failures collects the errors of a test.
type failures struct {
	testing.TB
	text string
}

func (f *failures) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

// recorded is a part of the failure that follows an allowed change of fields.
const recorded = "commit the file"

type typesFile struct {
	*testing.T
	path string
}

func newTypesFile(t *testing.T) typesFile {
	return typesFile{t, filepath.Join(t.TempDir(), "testdata", "types.json")}
}

// check calls CheckTypes once for each of the runs, which are parts of its failures or empty.
func (f typesFile) check(handlers []entity.Handler, runs ...string) {
	f.Helper()
	for i, want := range runs {
		got := &failures{TB: f.T}
		entitytest.CheckTypes(got, handlers, f.path)
		if !strings.Contains(got.text, want) || want == "" && got.text != "" {
			f.Errorf("run %d: got %q, want %q", i+1, got.text, want)
		}
	}
}

// fileEntries is the contents of a types file, by kind and subject.
type fileEntries map[string]map[string]map[string]json.RawMessage

func (f typesFile) edit(change func(fileEntries)) {
	f.Helper()
	var entries fileEntries
	data, err := os.ReadFile(f.path)
	wantError(f, err, "")
	wantError(f, json.Unmarshal(data, &entries), "")
	change(entries)
	data, err = json.Marshal(entries)
	wantError(f, err, "")
	wantError(f, os.WriteFile(f.path, data, 0o600), "")
}

// withoutTypes leaves what earlier releases have recorded.
func withoutTypes(entries fileEntries) {
	for _, subjects := range entries {
		for name, entry := range subjects {
			delete(entry, "encodings")
			if len(entry) == 0 {
				delete(subjects, name)
			}
		}
	}
}

func paying[Req any](names string, opts ...entity.KindOption) []entity.Handler {
	all := strings.Fields(names)
	pay := entity.NewCommand[Req](entity.Define[int]("till", opts...), all[0], all[1:]...)
	return []entity.Handler{pay.Handle(func(*entity.Context[int], Req) error { return nil })}
}

func TestCheckTypes(t *testing.T) {
	type first struct{ Cents int }
	type added struct{ Cents, Tip int }
	type renamed struct{ Amount, Tip int }
	const rename = `has lost "Cents" and gained "Amount"`
	file := newTypesFile(t)
	check := file.check
	check(paying[first]("pay"), recorded, "")
	check(paying[added]("pay"), recorded, "")
	check(paying[renamed]("pay"), rename, rename)
	check(paying[renamed]("charge pay"), rename)
	check(paying[added]("pay"), "")
	check(paying[renamed]("pay", entity.DropFields[renamed]("Cents")), recorded, "")
	check(paying[func()]("pay"), "cannot store")
	if err := os.WriteFile(file.path, []byte("<<<<<<<"), 0o600); err != nil {
		t.Fatal(err)
	}
	check(paying[first]("pay"), "read the recorded types", "read the recorded types")
}

func TestCheckTypesComparesTypesAndNames(t *testing.T) {
	type program = []entity.Handler
	asking := func(name string) program {
		query := entity.NewQuery[int, int](entity.Define[int]("till"), name)
		return program{query.Handle(func(*int, int) (int, error) { return 0, nil })}
	}
	items, rows := shelfOf[string, numericZip](""), shelfOf[string, numericZip]("rows")
	for name, tt := range map[string]struct {
		old, next program
		want      string
	}{
		"state":       {newDepot[numericZip]().handlers, newDepot[textZip]().handlers, "state version 1 " + zipChange},
		"protobuf":    {newDepot[wrapperspb.Int64Value]().handlers, newDepot[wrapperspb.StringValue]().handlers, `event kept has changed "1"`},
		"scalar":      {paying[int]("pay"), paying[string]("charge pay"), "changed its type from int64 to string"},
		"key":         {items, shelfOf[int64, numericZip](""), "changed its keys"},
		"row":         {rows, shelfOf[string, textZip]("rows"), zipChange},
		"kind":        {items, paying[int]("pay"), `lacks the kind "shelf"`},
		"map":         {items, rows, `lacks "map items"`},
		"method":      {paying[int]("pay"), paying[int]("charge"), `lacks "request pay"`},
		"ReadVersion": {newWallet(1).handlers, newWallet(100, entity.Version(2)).handlers, `lacks "state version 1"`},

		"alias":       {paying[int]("pay"), paying[int]("charge pay"), ""},
		"conversion":  {newWallet(1).handlers, newWallet(100, entity.Version(2), fromEuros).handlers, ""},
		"unmarshaler": {items, shelfOf[string, lenientZip](""), ""},
		"query":       {asking("total"), asking("sum"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			file := newTypesFile(t)
			file.check(tt.old, recorded, "")
			file.check(tt.next, tt.want, tt.want)
		})
	}
}

func TestCheckTypesAcceptsRemovalsOnPurpose(t *testing.T) {
	file := newTypesFile(t)
	file.check(shelfOf[string, numericZip]("rows"), recorded)
	file.check(shelfOf[string, numericZip](""), recorded, "") // an index needs no edit
	file.edit(func(e fileEntries) { delete(e, "shelf") })
	file.check(newWallet(100, entity.Version(2), fromEuros).handlers, "")
	file.edit(func(e fileEntries) { delete(e["wallet"], "state version 1") })
	file.check(newWallet(100, entity.Version(2)).handlers, "")
}

func TestCheckTypesAddsTypesToAnEarlierFile(t *testing.T) {
	file, items, other := newTypesFile(t), shelfOf[string, numericZip](""), newDepot[numericZip]().handlers
	file.check(append(other, items...), recorded)
	file.edit(withoutTypes)
	file.check(shelfOf[string, textZip](""), "", "") // it matches any type, and retains the other kind
	file.check(items, "from string to int64")
	file.check(nil, `lacks the kind "shelf"`)

	file.edit(withoutTypes)
	for range 2 { // two programs have shared the file
		file.check(items, "")
		file.check(other, "")
	}
}
