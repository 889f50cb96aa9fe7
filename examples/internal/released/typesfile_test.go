package released

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

// TestTypesFile checks that a release's file for entitytest.CheckTypes still accepts the same program, and
// still reveals a changed field.
func TestTypesFile(t *testing.T) {
	forEachRelease(t, "types.json", func(t *testing.T) []byte {
		file := filepath.Join(t.TempDir(), "types.json")
		checkTypes(t, recordingApp(), file) // reports that it has written the file
		recorded, err := os.ReadFile(file)
		must(t, err)
		return recorded
	}, func(t *testing.T, recorded []byte) {
		for _, change := range append(upgradedApp(releaseOf(t)).refusedChanges(), unchanged) {
			app, file := upgradedApp(releaseOf(t)), filepath.Join(t.TempDir(), "types.json")
			app.change = change
			must(t, os.WriteFile(file, recorded, 0o600))
			if got := checkTypes(t, app, file); change != unchanged && !strings.Contains(got, "Cents") || change == unchanged && got != "" {
				t.Errorf("change %q: got the failure %q", change, got)
			}
		}
	})
}

// checkTypes returns the failure that entitytest.CheckTypes reports, if any.
func checkTypes(t *testing.T, app *typedApp, file string) string {
	recorder := &failureRecorder{TB: t}
	entitytest.CheckTypes(recorder, app.handlers(), file)
	return recorder.text
}

type failureRecorder struct {
	testing.TB
	text string
}

func (r *failureRecorder) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }
