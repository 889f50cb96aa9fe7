package upgradetest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// release is a released commit.
type release struct {
	commit string
	build  func() (build, error)
}

// releases are all releases, oldest first.
var releases = []release{
	newRelease("0c22e1734d4bc2459763dc55d9edfb493e1432f0", "./examples/chat", "./examples/kv"),
	newRelease("4e52676e4aecebaceccefdf75ad6bd50901c8885", samples...),
}

var firstRelease, latestRelease = releases[0], releases[len(releases)-1]

var samples = []string{"./examples/chat", "./examples/cql", "./examples/kv", timersProgram}

// timersProgram is copied into the source of a release, to be built against it.
const timersProgram = "./examples/internal/upgradetest/testdata/timers"

func newRelease(commit string, samples ...string) release {
	return release{commit, sync.OnceValues(func() (build, error) { return buildCommit(commit, samples) })}
}

// fromEachRelease runs a test in parallel for each release.
func fromEachRelease(t *testing.T, test func(t *testing.T, from, to build)) {
	for _, r := range releases {
		builds(t, r) // before any cluster runs, which a compiler would starve
	}
	t.Parallel()
	for _, r := range releases {
		t.Run(r.commit[:8], func(t *testing.T) {
			t.Parallel()
			from, to := builds(t, r)
			test(t, from, to)
		})
	}
}

// build is the samples as one commit has them.
type build struct {
	version string // as the processes tell it, if they do
	dir     string // of the programs
}

func (b build) program(sample string) string { return filepath.Join(b.dir, sample) }

var (
	scratch string // a folder that lives as long as the tests
	present = sync.OnceValues(buildPresent)
)

func TestMain(m *testing.M) {
	dir, err := os.MkdirTemp("", "upgrade")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	scratch = dir
	code := m.Run()
	_ = os.RemoveAll(dir)
	os.Exit(code)
}

// errNoHistory means that the clone is shallow, or that this is not a clone.
var errNoHistory = errors.New("the released commit is not in this clone")

// builds returns the released and the present programs. It skips the test where the
// history lacks the released commit, and fails there in CI.
func builds(t *testing.T, r release) (from, to build) {
	t.Helper()
	proctest.Skip(t)
	proctest.LongOnly(t)
	from, err := r.build()
	if errors.Is(err, errNoHistory) && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if to, err = present(); err != nil {
		t.Fatal(err)
	}
	return from, to
}

// buildCommit builds the samples of a commit in a folder of their own.
func buildCommit(commit string, samples []string) (build, error) {
	if _, err := command(".", "git", "cat-file", "-e", commit+"^{commit}"); err != nil {
		return build{}, fmt.Errorf("%w: git fetch --unshallow, or git fetch origin %s, brings it", errNoHistory, commit)
	}
	source, archive := filepath.Join(scratch, commit+"-source"), filepath.Join(scratch, commit+".tar")
	if err := os.Mkdir(source, 0o700); err != nil {
		return build{}, err
	}
	if _, err := command("../../..", "git", "archive", "--output", archive, commit); err != nil {
		return build{}, err
	}
	if _, err := command(source, "tar", "-xf", archive); err != nil {
		return build{}, err
	}
	err := os.CopyFS(filepath.Join(source, timersProgram), os.DirFS("testdata/timers"))
	if err != nil && !errors.Is(err, os.ErrExist) { // later releases have their own
		return build{}, err
	}
	return buildIn(source, commit, samples)
}

func buildPresent() (build, error) { return buildIn("../../..", "HEAD", samples) }

// buildIn builds the samples whose source is in a folder, and tells them their version.
func buildIn(source, commit string, samples []string) (build, error) {
	version, err := command(".", "git", "show", "--no-patch", "--date=format-local:%Y%m%d%H%M%S", "--abbrev=12", "--format=v0.0.0-%cd-%h", commit)
	if err != nil {
		return build{}, err
	}
	b := build{version: strings.TrimSpace(version), dir: filepath.Join(scratch, commit)}
	_, err = command(source, "go", append([]string{"build", "-trimpath", "-buildvcs=false",
		"-ldflags", "-X github.com/pando-go/pando/examples/internal/version.linked=" + b.version,
		"-o", b.dir + string(filepath.Separator)}, samples...)...)
	return b, err
}

// command runs a program in a folder and returns what it printed.
func command(dir, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "TZ=UTC")
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, out)
	}
	return string(out), nil
}
