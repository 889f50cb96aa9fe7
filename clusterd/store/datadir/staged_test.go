package datadir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/pando-go/pando/remote/wholefile"
)

// TestOpenDuringARestore: a node that starts too early, or after the restore was killed, would form an
// empty cluster in place of the restored one.
func TestOpenDuringARestore(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	open := func(dir string) error {
		s, err := Open(dir)
		if err != nil {
			return err
		}
		return s.Close()
	}
	for name, dir := range map[string]string{"new": filepath.Join(t.TempDir(), "data"), "empty": t.TempDir()} {
		staging, err := wholefile.StageDir(dir)
		must(err)
		if err := open(dir); !errors.Is(err, wholefile.ErrStaged) {
			t.Fatalf("%s folder, before the restore has created its store: got %v, want ErrStaged", name, err)
		}
		must(open(staging))
		must(os.Chmod(staging, 0))
		err = open(dir)
		must(os.Chmod(staging, 0o700))
		if !errors.Is(err, wholefile.ErrStaged) {
			t.Fatalf("%s folder, restored by another user: got %v, want ErrStaged", name, err)
		}
		if err := open(dir + "/"); !errors.Is(err, wholefile.ErrStaged) {
			t.Fatalf("%s folder: got %v, want ErrStaged", name, err)
		}
		must(wholefile.CommitDir(staging, dir)) // the refusal has left nothing in its way
		must(os.Mkdir(dir+".part", 0o700))
		must(open(dir + ".part"))
		must(open(dir)) // a store that is there is opened, whatever is beside it
	}
	dir := filepath.Join(t.TempDir(), "data")
	must(os.Mkdir(dir+".part", 0o700))
	must(os.WriteFile(filepath.Join(dir+".part", "notes"), nil, 0o600))
	must(open(dir)) // the folder beside it has another purpose
}
