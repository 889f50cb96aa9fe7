package proctest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Build builds the program in dir, which is relative to the root of the repository, and returns the
// path of the executable.
//
// If PANDO_TEST_PROGRAMS holds the absolute path of a directory, all tests and packages share the
// executables in it. They are never rebuilt, so the directory must be empty at the start of a run.
func Build(t testing.TB, dir string) string {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatalf("build %s: %v", dir, err)
		}
	}
	programs := os.Getenv("PANDO_TEST_PROGRAMS")
	if programs == "" {
		programs = t.TempDir()
	}
	program := filepath.Join(programs, dir+".exe")
	if _, err := os.Stat(program); err == nil {
		return program
	}
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/pando-go/pando").Output()
	check(err)
	check(os.MkdirAll(filepath.Dir(program), 0o755))

	// Another test may want the same program now, and must not see a partial file.
	private, err := os.MkdirTemp(programs, "build")
	check(err)
	defer os.RemoveAll(private)
	built := filepath.Join(private, "program")
	cmd := exec.Command("go", "build", "-ldflags=-s", "-o", built)
	cmd.Dir, cmd.Stderr = filepath.Join(strings.TrimSpace(string(root)), dir), t.Output()
	check(cmd.Run())
	check(os.Rename(built, program))
	return program
}
