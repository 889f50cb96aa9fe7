package upgradetest

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const (
	releaseCommit = "14e64c4c6b3f760cb4f2b6adc152809d78a41f39" // the latest release
	protocol      = 4                                          // the highest protocol version of that release
	moduleRoot    = "../../.."
	testdata      = "examples/internal/upgradetest/testdata"
)

// programs are built from both versions. Those in testdata always have their present source.
var programs = []string{
	"./examples/chat", "./examples/cql", "./examples/durablechat", "./examples/kv", "./examples/orders",
	"./" + testdata + "/actors", "./" + testdata + "/typed",
}

// build is the programs of one commit.
type build struct {
	version string // what the processes report as their version, if they do
	dir     string // the directory of the executables
}

func (b build) program(sample string) string { return filepath.Join(b.dir, sample) }

var (
	scratch       string // a directory that is removed after the tests
	releasedBuild = sync.OnceValues(buildRelease)
	presentBuild  = sync.OnceValues(buildPresent)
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

// startParallel returns the released and the present programs, and makes the test parallel. All builds are thus
// done before any cluster runs, which a compiler would starve. It skips the test where the history lacks the
// released commit, and fails there in CI.
func startParallel(t *testing.T) (from, to build) {
	t.Helper()
	proctest.Skip(t)
	proctest.LongOnly(t)
	from, err := releasedBuild()
	if errors.Is(err, errNoHistory) && os.Getenv("CI") != "true" {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	if to, err = presentBuild(); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	return from, to
}

func buildPresent() (build, error) {
	version, err := versionOf("HEAD")
	if err != nil {
		return build{}, err
	}
	b := build{version, filepath.Join(scratch, "present")}
	return b, goBuild(moduleRoot, b.dir, buildArgs(version))
}

// buildRelease returns the programs of the release from the cache. It builds them if they are missing.
func buildRelease() (build, error) {
	version, err := versionOf(releaseCommit)
	if err != nil {
		return build{}, fmt.Errorf("%w: run git fetch --unshallow, or git fetch origin %s: %w", errNoHistory, releaseCommit, err)
	}
	files, err := fs.Glob(os.DirFS(moduleRoot), testdata+"/*/*.go")
	if err != nil {
		return build{}, err
	}
	args := buildArgs(version)
	key, err := buildKey(args, files)
	if err != nil {
		return build{}, err
	}
	dir, err := cached(filepath.Join(cacheDir(), releaseCommit, key), func(dir string) error {
		// The source keeps its path, because that is part of the keys of Go's build cache.
		source, err := cached(filepath.Join(cacheDir(), releaseCommit, "source"), extractRelease)
		if err != nil {
			return err
		}
		overlay := filepath.Join(dir, "overlay.json")
		if err := writeOverlay(overlay, files); err != nil {
			return err
		}
		return goBuild(source, dir, append([]string{"-overlay", overlay}, args...))
	})
	return build{version, dir}, err
}

// versionOf returns the pseudo-version of a commit.
func versionOf(commit string) (string, error) {
	version, err := command(".", "git", "show", "--no-patch", "--date=format-local:%Y%m%d%H%M%S", "--abbrev=12", "--format=v0.0.0-%cd-%h", commit)
	return strings.TrimSpace(version), err
}

// buildArgs has no flag for the compiler, so that the dependencies come from the ordinary build cache.
func buildArgs(version string) []string {
	return append([]string{"-buildvcs=false", "-ldflags=-s -X github.com/pando-go/pando/examples/internal/version.linked=" + version}, programs...)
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

// extractRelease writes the files of the release into dir, except for its own version of testdata.
func extractRelease(dir string) error {
	archive := filepath.Join(scratch, "release.tar")
	if _, err := command(moduleRoot, "git", "archive", "--output", archive, releaseCommit); err != nil {
		return err
	}
	if _, err := command(dir, "tar", "-xf", archive); err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(dir, testdata))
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
