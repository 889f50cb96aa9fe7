package upgradetest

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// cacheDir returns the directory that keeps the source and programs of the release between runs. Without
// a writable user cache directory, they are kept for this run only.
func cacheDir() string {
	user, err := os.UserCacheDir()
	if dir := filepath.Join(user, "pando-upgradetest"); err == nil && os.MkdirAll(dir, 0o700) == nil {
		return dir
	}
	return scratch
}

// cached returns dir, after creating it with fill if it is missing. fill works in a temporary directory
// that is then renamed, so dir is complete even if other processes fill it concurrently or are killed.
func cached(dir string, fill func(dir string) error) (string, error) {
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return "", err
	}
	partial, err := os.MkdirTemp(filepath.Dir(dir), "partial")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(partial)
	if err := fill(partial); err != nil {
		return "", err
	}
	if err := os.Rename(partial, dir); err != nil && !errors.Is(err, os.ErrExist) {
		return "", err
	}
	return dir, nil
}

func TestCacheKeepsFirstCompleteResult(t *testing.T) {
	entry := filepath.Join(t.TempDir(), "commit", "key")
	write := func(dir, text string) error { return os.WriteFile(filepath.Join(dir, "program"), []byte(text), 0o600) }
	errBuild := errors.New("the build failed")
	fail := func(dir string) error { return errors.Join(write(dir, "partial"), errBuild) }

	if _, err := cached(entry, fail); !errors.Is(err, errBuild) {
		t.Fatalf("failed build: got %v, want %v", err, errBuild)
	}
	if _, err := cached(entry, func(dir string) error {
		writeErr := write(dir, "slow")
		_, err := cached(entry, func(dir string) error { return write(dir, "fast") })
		return errors.Join(writeErr, err)
	}); err != nil {
		t.Fatalf("concurrent builds: %v", err)
	}
	if _, err := cached(entry, fail); err != nil {
		t.Fatalf("a complete entry was built again: %v", err)
	}
	if got, err := os.ReadFile(filepath.Join(entry, "program")); string(got) != "fast" {
		t.Errorf("got the program %q, %v; want fast", got, err)
	}
	if left, err := os.ReadDir(filepath.Dir(entry)); len(left) != 1 {
		t.Errorf("got the directories %v, %v; want only the entry", left, err)
	}
}
