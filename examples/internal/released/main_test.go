package released

import (
	"archive/zip"
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var recording = flag.String("record", "", "write testdata for this `commit`; only for the script record")

// programDir holds the programs that the tests have built.
var programDir string

func TestMain(m *testing.M) {
	var err error
	if programDir, err = os.MkdirTemp("", "released"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(programDir)
	m.Run()
}

// forEachRelease checks the named file of each release that has it. With -record it first writes
// the file, unless record is nil: that marks a form of data that Pando no longer writes.
func forEachRelease(t *testing.T, name string, record func(*testing.T) []byte, check func(*testing.T, []byte)) {
	if *recording != "" && record == nil {
		t.Skip("only earlier releases have", name)
	}
	if *recording != "" {
		if head := run(t, "git", "rev-parse", "HEAD"); !strings.HasPrefix(head, *recording) {
			t.Fatalf("cannot record %s in a checkout of %s", *recording, head)
		}
		must(t, os.WriteFile(filepath.Join("testdata", *recording, name), record(t), 0o644))
	}
	paths, err := filepath.Glob(filepath.Join("testdata", "*", name))
	if len(paths) == 0 {
		t.Fatalf("no release has %s: %v", name, err)
	}
	for _, path := range paths {
		t.Run(filepath.Base(filepath.Dir(path)), func(t *testing.T) {
			recorded, err := os.ReadFile(path)
			must(t, err)
			check(t, recorded)
		})
	}
}

// releaseOf returns the release that a subtest of forEachRelease checks.
func releaseOf(t *testing.T) string { return filepath.Base(t.Name()) }

// forEachArchive is forEachRelease for a directory that is kept as a zip file. Checking one starts a cluster, so
// the default run checks only one release, and leaves the others to the long run.
func forEachArchive(t *testing.T, name string, record, check func(t *testing.T, dir string)) {
	var pack func(*testing.T) []byte
	if record != nil {
		pack = func(t *testing.T) []byte {
			dir := t.TempDir()
			record(t, dir)
			var archive bytes.Buffer
			w := zip.NewWriter(&archive)
			must(t, w.AddFS(os.DirFS(dir)))
			must(t, w.Close())
			return archive.Bytes()
		}
	}
	forEachRelease(t, name, pack, func(t *testing.T, _ []byte) {
		if *recording == "" && releaseOf(t) != quickRelease(name) {
			proctest.LongOnly(t)
		}
		check(t, unpack(t, releaseOf(t), name))
	})
}

// quickRelease returns the latest release if it has the named file, and otherwise one of those that have it.
func quickRelease(name string) (release string) {
	paths, _ := filepath.Glob(filepath.Join("testdata", "*", name))
	for _, path := range paths {
		dir := filepath.Dir(path)
		if _, err := os.Stat(filepath.Join(dir, "frames.txt")); err == nil || release == "" { // only the latest has frames
			release = filepath.Base(dir)
		}
	}
	return release
}

// unpack returns a new directory with the contents of a release's zip file.
func unpack(t *testing.T, release, name string) string {
	archive, err := zip.OpenReader(filepath.Join("testdata", release, name))
	must(t, err)
	defer archive.Close()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, archive))
	return dir
}

// adoptStores marks the stores below dir as originals, which they are in an upgrade. Unpacking has
// changed their inodes, so nodes would treat them as copies. It also converts those of bbolt to Pebble.
func adoptStores(t *testing.T, dir string) { must(t, datadir.Adopt(dir)) }

// longOnly marks a test that runs the Go toolchain or other real processes.
func longOnly(t *testing.T) {
	t.Helper()
	proctest.Skip(t)
	proctest.LongOnly(t)
}

// build builds the program in a folder of the module, unless that is done, and returns its path.
func build(t *testing.T, folder string) string {
	t.Helper()
	program := filepath.Join(programDir, folder+".exe")
	if _, err := os.Stat(program); err != nil {
		run(t, "go", "build", "-ldflags=-s", "-o", program, "../../../"+folder)
	}
	return program
}

// run runs a program that must succeed, and returns its output.
func run(t *testing.T, program string, args ...string) string {
	t.Helper()
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, args, err, out)
	}
	return string(out)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
