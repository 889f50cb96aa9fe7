package wholefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// An empty folder that the operator has made stays that folder. It may be a link to another
// disk, a mount point or the working directory, and has its owner and mode.
func TestCommitKeepsAnEmptyFolder(t *testing.T) {
	for _, name := range []string{"disk", "link", "."} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			disk := filepath.Join(dir, "disk")
			must(t, os.Mkdir(disk, 0o750))
			if err := os.Symlink(disk, filepath.Join(dir, "link")); err != nil {
				t.Skip(err)
			}
			before, err := os.Stat(disk)
			must(t, err)
			if t.Chdir(dir); name == "." {
				t.Chdir(disk)
			}
			staging, err := StageDir(name)
			must(t, err)
			if _, err := StageDir(name); !errors.Is(err, ErrStaged) {
				t.Errorf("a second command: got %v", err)
			}
			must(t, os.WriteFile(filepath.Join(staging, "a.db"), nil, 0o600))
			must(t, CommitDir(staging, name))
			after, err := os.Stat(disk)
			must(t, err)
			if list, _ := os.ReadDir(disk); len(list) != 1 || list[0].Name() != "a.db" || !os.SameFile(before, after) {
				t.Errorf("got %v, in the same folder: %t; want a.db there", list, os.SameFile(before, after))
			}
		})
	}
}

func TestCommitWritesOverNothing(t *testing.T) {
	dir := t.TempDir()
	staging, err := StageDir(dir)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(staging, "a.db"), []byte("restored"), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "a.db"), []byte("a node's"), 0o600)) // it was started meanwhile
	err = CommitDir(staging, dir)
	if text, _ := os.ReadFile(filepath.Join(dir, "a.db")); err == nil || string(text) != "a node's" {
		t.Errorf("got %v and %q, want an error and the node's file", err, text)
	}
}

func TestLinkToAMissingDisk(t *testing.T) {
	link := filepath.Join(t.TempDir(), "link")
	if err := os.Symlink(link+"-not-mounted", link); err != nil {
		t.Skip(err)
	}
	if _, err := StageDir(link); err == nil {
		t.Error("it is taken for a new folder")
	}
}

// A new file system has the folder lost+found.
func TestNewDiskIsEmpty(t *testing.T) {
	disk := t.TempDir()
	must(t, os.Mkdir(filepath.Join(disk, "lost+found"), 0o700))
	staging, err := StageDir(disk)
	must(t, err)
	must(t, CommitDir(staging, disk))
}

// TestStageDir: only an existing staging directory makes the error ask about another command.
func TestStageDir(t *testing.T) {
	dir := t.TempDir()
	if _, err := StageDir(filepath.Join(dir, strings.Repeat("x", 252))); err == nil || errors.Is(err, ErrStaged) {
		t.Errorf("a name that is too long: %v", err)
	}
	if _, err := StageDir(filepath.Join(dir, "a")); err != nil {
		t.Fatal(err)
	}
	if _, err := StageDir(filepath.Join(dir, "a")); !errors.Is(err, ErrStaged) {
		t.Errorf("the second one: %v", err)
	}
}

// A power loss may keep any of the changes since a directory's last sync, so each needs its own.
func TestCommitSyncsEachChange(t *testing.T) {
	dir := t.TempDir()
	staging, err := StageDir(dir)
	must(t, err)
	for _, name := range []string{"b", "a"} {
		must(t, os.WriteFile(filepath.Join(staging, name), nil, 0o600))
	}
	var synced []string
	must(t, commitDir(staging, dir, func(dir string) error {
		names, err := fs.Glob(os.DirFS(dir), "*")
		synced = append(synced, strings.Join(names, " "))
		return err
	}))
	if want := []string{"a " + innerStaging, "a b " + innerStaging, "a b"}; !slices.Equal(synced, want) {
		t.Errorf("got syncs of %q, want %q", synced, want)
	}
}

func TestCommitStaysUnfinishedAfterFailedSync(t *testing.T) {
	for name, dir := range map[string]string{"empty": t.TempDir(), "new": filepath.Join(t.TempDir(), "new")} {
		staging, err := StageDir(dir)
		must(t, err)
		must(t, os.WriteFile(filepath.Join(staging, "a"), nil, 0o600))
		broken := errors.New("broken disk")
		if err := commitDir(staging, dir, func(string) error { return broken }); !errors.Is(err, broken) || Staged(dir) != staging {
			t.Errorf("%s directory: got error %v and staging directory %q, want %v and %q", name, err, Staged(dir), broken, staging)
		}
	}
}
