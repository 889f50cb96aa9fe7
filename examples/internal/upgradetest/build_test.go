package upgradetest

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// The programs that the tests run. Those in testdata always have their present source, and are built
// against the library of each release.
const (
	actorsProgram      = "./examples/internal/upgradetest/testdata/actors"
	chatProgram        = "./examples/chat"
	cqlProgram         = "./examples/cql"
	durableChatProgram = "./examples/durablechat"
	ordersProgram      = "./examples/orders"
	kvProgram          = "./examples/kv"
	timersProgram      = "./examples/internal/upgradetest/testdata/timers"
	typedProgram       = "./examples/internal/upgradetest/testdata/typed"
)

const (
	moduleRoot      = "../../.."
	presentProtocol = 4 // the highest protocol version of the working tree
)

var (
	release1 = newRelease("0c22e1734d4bc2459763dc55d9edfb493e1432f0", 1, chatProgram, kvProgram)
	release2 = newRelease("4e52676e4aecebaceccefdf75ad6bd50901c8885", 2, chatProgram, cqlProgram, kvProgram, timersProgram)
	release3 = newRelease("cdf0e0267785a60fb7f39a001f602f7886b1c7eb", 3, chatProgram, cqlProgram, kvProgram, timersProgram, typedProgram, ordersProgram)
	release4 = newRelease("92301c92b2a5b0ea6ab204c76dfc9f54132c22d2", 4, chatProgram, cqlProgram, kvProgram, timersProgram, typedProgram, ordersProgram, durableChatProgram)
	release5 = newRelease("28916f2ef4b10c841252f7fed39a8a167490f1ca", 4, release4.programs...)
	release6 = newRelease("5c2c2262cae031032222f78ee4e107fb47ebadb9", 4, append(slices.Clone(release5.programs), actorsProgram)...)

	// releases are all releases, oldest first.
	releases = []release{release1, release2, release3, release4, release5, release6}
	newest   = releases[len(releases)-1]
)

var onlyNewest = flag.Bool("newest", false, "skip the upgrades from all releases but the newest")

// release is a released commit.
type release struct {
	commit   string
	protocol int // the highest protocol version that it supports
	programs []string
	build    func() (build, error)
}

func newRelease(commit string, protocol int, programs ...string) release {
	return release{commit, protocol, programs, sync.OnceValues(func() (build, error) { return buildRelease(commit, protocol, programs) })}
}

func (r release) skipped() bool { return *onlyNewest && r.commit != newest.commit }

// releasesWith returns the releases that have a program.
func releasesWith(program string) []release {
	return slices.DeleteFunc(slices.Clone(releases), func(r release) bool { return !slices.Contains(r.programs, program) })
}

// milestones returns the first and the last release that have a program, so that its tests do not take longer
// with each release. It also keeps release5, the last one whose nodes know nothing of drains, pinned slots and
// the separate lanes for replies and services.
func milestones(program string) []release {
	all := releasesWith(program)
	first := all[0].commit
	return slices.DeleteFunc(all, func(r release) bool {
		return r.commit != first && r.commit != release5.commit && r.commit != newest.commit
	})
}

// fromEach runs a test in parallel for each of some releases.
func fromEach(t *testing.T, releases []release, test func(t *testing.T, from, to build)) {
	for _, r := range releases {
		if !r.skipped() {
			builds(t, r) // before any cluster runs, which a compiler would starve
		}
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

// build is the programs of one commit.
type build struct {
	version  string // what the processes report as their version, if they do
	protocol int    // the highest protocol version that they support
	dir      string // the directory of the executables
}

func (b build) program(sample string) string { return filepath.Join(b.dir, sample) }

var (
	scratch string // a directory that is removed after the tests
	present = sync.OnceValues(buildPresent)
)

func TestMain(m *testing.M) {
	var err error
	if scratch, err = os.MkdirTemp("", "upgrade"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(scratch)
	m.Run()
}

// errNoHistory means that the clone is shallow, or that this is not a clone.
var errNoHistory = errors.New("the released commit is not in this clone")

// builds returns the released and the present programs. It skips the test where the
// history lacks the released commit, and fails there in CI.
func builds(t *testing.T, r release) (from, to build) {
	t.Helper()
	proctest.Skip(t)
	proctest.LongOnly(t)
	if r.skipped() {
		t.Skip("not the newest release")
	}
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

func buildPresent() (build, error) {
	version, err := versionOf("HEAD")
	if err != nil {
		return build{}, err
	}
	b := build{version, presentProtocol, filepath.Join(scratch, "present")}
	return b, goBuild(moduleRoot, b.dir, buildArgs(version, newest.programs))
}

// buildRelease returns the programs of a commit from the cache, and builds them if they are missing.
func buildRelease(commit string, protocol int, programs []string) (build, error) {
	version, err := versionOf(commit)
	if err != nil {
		return build{}, fmt.Errorf("%w: run git fetch --unshallow, or git fetch origin %s: %w", errNoHistory, commit, err)
	}
	args, files := buildArgs(version, programs), testdataFiles(programs, protocol)
	key, err := buildKey(args, files)
	if err != nil {
		return build{}, err
	}
	dir, err := cached(filepath.Join(cacheDir(), commit, key), func(dir string) error {
		// The source keeps its path, because that is part of the keys of Go's build cache.
		source, err := cached(filepath.Join(cacheDir(), commit, "source"), func(dir string) error { return extract(commit, dir) })
		if err != nil {
			return err
		}
		overlay := filepath.Join(dir, "overlay.json")
		if err := writeOverlay(overlay, files); err != nil {
			return err
		}
		return goBuild(source, dir, append([]string{"-overlay", overlay}, args...))
	})
	return build{version, protocol, dir}, err
}

// versionOf returns the pseudo-version of a commit.
func versionOf(commit string) (string, error) {
	version, err := command(".", "git", "show", "--no-patch", "--date=format-local:%Y%m%d%H%M%S", "--abbrev=12", "--format=v0.0.0-%cd-%h", commit)
	return strings.TrimSpace(version), err
}

// buildArgs has no flag for the compiler, so that the dependencies come from the ordinary build cache.
func buildArgs(version string, programs []string) []string {
	return append([]string{"-buildvcs=false", "-ldflags=-s -X github.com/pando-go/pando/examples/internal/version.linked=" + version}, programs...)
}

// testdataFiles returns the sources of the programs in testdata that compile against a release.
func testdataFiles(programs []string, protocol int) (files []string) {
	for _, program := range programs {
		if strings.Contains(program, "/testdata/") {
			files = append(files, filepath.Join(program, "main.go"))
		}
		if program == typedProgram && protocol >= 4 {
			files = append(files, filepath.Join(program, "protocol4.go"))
		}
	}
	return files
}

// buildKey hashes the inputs of a build that its commit does not determine.
func buildKey(args, files []string) (string, error) {
	toolchain, err := command(".", "go", "env", "GOVERSION", "GOOS", "GOARCH", "GOFLAGS", "GOEXPERIMENT", "CGO_ENABLED")
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	fmt.Fprintln(hash, toolchain, args)
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(moduleRoot, file))
		if err != nil {
			return "", err
		}
		hash.Write(text)
	}
	return fmt.Sprintf("%.8x", hash.Sum(nil)), nil
}

// extract writes the files of a commit into dir.
func extract(commit, dir string) error {
	archive := filepath.Join(scratch, commit+".tar")
	if _, err := command(moduleRoot, "git", "archive", "--output", archive, commit); err != nil {
		return err
	}
	_, err := command(dir, "tar", "-xf", archive)
	return err
}

// writeOverlay writes a file for go build -overlay that takes the given files from the working tree.
func writeOverlay(path string, files []string) error {
	root, err := filepath.Abs(moduleRoot)
	if err != nil {
		return err
	}
	overlay := struct{ Replace map[string]string }{map[string]string{}}
	for _, file := range files {
		overlay.Replace[file] = filepath.Join(root, file)
	}
	text, err := json.Marshal(overlay)
	if err != nil {
		return err
	}
	return os.WriteFile(path, text, 0o600)
}

func goBuild(source, outputDir string, args []string) error {
	_, err := command(source, "go", append([]string{"build", "-o", outputDir + string(filepath.Separator)}, args...)...)
	return err
}

// command runs a program in a directory and returns what it printed.
func command(dir, name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "TZ=UTC", "GOGC=400") // fewer collections speed up the compiler and the linker
	out, err := cmd.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, out)
	}
	return string(out), nil
}
