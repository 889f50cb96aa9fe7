package manual

import (
	"archive/zip"
	"bytes"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// module is this module's path.
const module = "github.com/pando-go/pando"

// TestSystemTutorial does what the tutorial says, in an empty folder: it writes its
// files, gives its commands to a shell, and waits for each line that it promises.
// Only the ports are others.
func TestSystemTutorial(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("there is no bash")
	}
	proctest.Need(t, "curl", "curl")
	proctest.Need(t, "openssl", "openssl")
	s := newSession(t)
	for _, b := range blocks(t, filepath.Join(root, "docs", "start", "tutorial.md")) {
		text := s.ports.Replace(b.text)
		switch {
		case b.file != "":
			if err := os.WriteFile(filepath.Join(s.dir, b.file), []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		case b.lang == "sh":
			s.run(text)
		case b.lang == "":
			for line := range strings.Lines(text) {
				s.want(b, strings.TrimSpace(line))
			}
		}
	}
}

// session is a shell in an empty folder. It belongs to one test.
type session struct {
	t     *testing.T
	dir   string
	ports *strings.Replacer
	in    io.Writer
	out   *proctest.Output
	from  int // what the shell had printed when the last commands began
	count int
}

func newSession(t *testing.T) *session {
	t.Helper()
	shown := []string{"7001", "7002", "7003", "7080", "7081", "7082", "7083", "8080", "8081", "8082", "8083"}
	var others []string
	for i, address := range proctest.Ports(t, len(shown)) {
		others = append(others, "127.0.0.1:"+shown[i], address)
	}
	s := &session{t: t, dir: t.TempDir(), ports: strings.NewReplacer(others...), out: new(proctest.Output)}
	shell := exec.Command("bash")
	shell.Dir = s.dir
	shell.Env = append(os.Environ(), "GOPROXY="+proxy(t)+","+goenv(t, "GOPROXY"), "GONOSUMDB="+module, "GOWORK=off")
	// The development node would otherwise use its default ports.
	shell.Env = append(shell.Env, s.ports.Replace("PANDO_HTTP=127.0.0.1:8080"), s.ports.Replace("PANDO_ADMIN=127.0.0.1:7080"))
	shell.Stdout, shell.Stderr = s.out, s.out
	in, err := shell.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	s.in = in
	t.Cleanup(func() {
		fmt.Fprintln(in, "kill -9 $(jobs -p) 2>/dev/null; exit")
		_ = shell.Wait()
		if t.Failed() || testing.Verbose() {
			t.Logf("%s", s.out)
		}
	})
	return s
}

// run gives commands to the shell and waits until it has read them all.
func (s *session) run(commands string) {
	s.t.Helper()
	s.count++
	end := fmt.Sprintf("done %d", s.count)
	s.from = len(s.out.String())
	fmt.Fprintf(s.out, "$ %s", commands)
	fmt.Fprintf(s.in, "%s\necho \"done\" %d\n", commands, s.count)
	s.until("the end of "+commands, func(said string) bool { return strings.Contains(said, end) })
}

// want waits for a whole line of output, in which "…" stands for any text.
func (s *session) want(b block, line string) {
	s.t.Helper()
	like := regexp.MustCompile(`(?m)^ *` + strings.ReplaceAll(regexp.QuoteMeta(line), "…", ".*") + `$`)
	s.until(fmt.Sprintf("%v: %q", b, line), like.MatchString)
}

func (s *session) until(what string, ok func(said string) bool) {
	s.t.Helper()
	proctest.Eventually(s.t, 5*time.Minute, func() error {
		if !ok(s.out.String()[s.from:]) {
			return fmt.Errorf("waiting for %s", what)
		}
		return nil
	})
}

func goenv(t *testing.T, name string) string {
	t.Helper()
	out, err := exec.Command("go", "env", name).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// proxy makes a module proxy in a folder that has this module as it stands here.
func proxy(t *testing.T) string {
	t.Helper()
	served := t.TempDir()
	dir := filepath.Join(served, module, "@v")
	mod, err := os.ReadFile(filepath.Join(root, "go.mod"))
	if err != nil {
		t.Fatal(err)
	}
	// The version depends on the sources, or the module cache would supply those of an earlier run.
	version := fmt.Sprint("v0.0.", crc32.ChecksumIEEE(archive(t, "")))
	for name, text := range map[string][]byte{
		"list":            []byte(version + "\n"),
		version + ".info": []byte(`{"Version":"` + version + `"}`),
		version + ".mod":  mod,
		version + ".zip":  archive(t, version),
	} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return "file://" + filepath.ToSlash(served)
}

// archive is the module as a proxy serves it: without the modules inside it.
func archive(t *testing.T, version string) []byte {
	t.Helper()
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	err := filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := filepath.ToSlash(strings.TrimPrefix(path, filepath.FromSlash(root+"/")))
		if d.IsDir() {
			_, nested := os.Stat(filepath.Join(path, "go.mod"))
			if path != root && (nested == nil || strings.HasPrefix(name, ".")) {
				return filepath.SkipDir
			}
			return nil
		}
		if !d.Type().IsRegular() || !strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, ".sql") && name != "go.mod" && !strings.Contains(name, "/static/") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		f, err := w.Create(module + "@" + version + "/" + name)
		if err != nil {
			return err
		}
		_, err = f.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}
