package entitytest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// CheckTypes compares the fields of the handlers' states, requests, results and events with those that a
// file has recorded, as a starting node compares them with those of its cluster. It fails the test if
// a type has both lost and gained a field, and [entity.DropFields] does not declare that.
//
// If the file is missing, or the types have changed in an allowed way, CheckTypes writes the file and
// fails the test once, so that the file cannot fall behind. Keep the file under version control.
func CheckTypes(t testing.TB, handlers []entity.Handler, file string) {
	t.Helper()
	if err := checkTypes(handlers, file); err != nil {
		t.Errorf("%s: %v", file, err)
	}
}

func checkTypes(handlers []entity.Handler, file string) error {
	app, err := declare(handlers)
	if err != nil {
		return err
	}
	var recorded map[string]shape.Catalog
	data, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(data, &recorded)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the recorded types: %w", err)
	}
	updated, err := addTypes(app, recorded)
	if err != nil || bytes.Equal(formatTypes(recorded), formatTypes(updated)) {
		return err
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, formatTypes(updated), 0o666)); err != nil {
		return fmt.Errorf("record the types: %w", err)
	}
	return errors.New("the current types have been recorded: commit the file, and run the test again")
}

func formatTypes(catalogs map[string]shape.Catalog) []byte {
	data, _ := json.MarshalIndent(catalogs, "", "\t") // it cannot fail for this type
	return append(data, '\n')
}

// addTypes returns a copy of the catalogs that includes the declared types.
func addTypes(app *typed.Application, recorded map[string]shape.Catalog) (updated map[string]shape.Catalog, err error) {
	updated = map[string]shape.Catalog{}
	maps.Copy(updated, recorded)
	for _, stored := range slices.Sorted(maps.Keys(app.Kinds)) {
		name, catalog := typed.DeclaredName(stored), shape.Catalog{}
		maps.Copy(catalog, recorded[name])
		for _, s := range app.Kinds[stored].Subjects {
			if p := catalog.Add(s, true, false); p != nil {
				err = errors.Join(err, p)
			}
		}
		if len(catalog) > 0 {
			updated[name] = catalog
		}
	}
	return updated, err
}
