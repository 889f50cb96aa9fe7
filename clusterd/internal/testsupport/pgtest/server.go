package pgtest

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// Server is a PostgreSQL server that belongs to one test. Its methods must not be called concurrently.
type Server struct {
	program  string
	dir      string
	password string
	settings []string
	port     int
	process  *process
}

// Start starts a server, which is removed when the test ends. Each setting has the form "name=value".
// Unless "fsync=on" is among them, commits survive [Server.Crash] but do not wait for the disk.
func Start(t testing.TB, settings ...string) *Server {
	t.Helper()
	s := NewServer(t, settings)
	t.Cleanup(s.Remove)
	return s
}

// NewServer is like Start, but the caller must remove the server.
func NewServer(t testing.TB, settings []string) *Server {
	t.Helper()
	s := &Server{
		program:  find(t, "postgres", "/usr/lib/postgresql/*/bin"),
		dir:      tempDir(t),
		password: rand.Text(),
		settings: append([]string{"fsync=off", "shared_buffers=32MB", "dynamic_shared_memory_type=mmap"}, settings...),
	}
	err := s.initialize()
	if err == nil {
		err = onFreePort(s.start)
	}
	if err != nil {
		s.Remove()
		t.Fatalf("postgrestest: %v", err)
	}
	return s
}

// URL returns the URL with which the superuser connects to the database "postgres".
func (s *Server) URL() string { return s.urlAt(s.address()) }

func (s *Server) address() string { return fmt.Sprint("127.0.0.1:", s.port) }

func (s *Server) urlAt(address string) string {
	return fmt.Sprintf("postgres://postgres:%s@%s/postgres?sslmode=disable", s.password, address)
}

// Log returns what the server has logged since its latest start.
func (s *Server) Log(t testing.TB) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(s.dir, "log"))
	must(t, err)
	return string(text)
}

// Crash stops the server immediately, without a checkpoint.
func (s *Server) Crash() { s.process.stop(syscall.SIGQUIT) }

// Restart crashes the server if it is running, and starts it at the same URL. It returns when
// recovery is complete.
func (s *Server) Restart(t testing.TB) {
	t.Helper()
	s.Crash()
	if err := s.start(s.port); err != nil {
		t.Fatalf("postgrestest: %v", err)
	}
}

func (s *Server) initialize() error {
	if err := os.WriteFile(filepath.Join(s.dir, "password"), []byte(s.password), 0o644); err != nil {
		return err
	}
	return s.runTool("initdb", "--no-sync", "--no-locale", "--encoding=UTF8", "--auth=md5", "--username=postgres", "--pwfile=password", "data")
}

// runTool runs one of the programs that are installed with the server.
func (s *Server) runTool(name string, args ...string) error {
	if out, err := command(s.dir, filepath.Join(filepath.Dir(s.program), name), args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}

func (s *Server) start(port int) (err error) {
	s.port = port
	args := []string{"-D", "data", "-h", "127.0.0.1", "-p", fmt.Sprint(port), "-k", ""}
	for _, setting := range s.settings {
		args = append(args, "-c", setting)
	}
	s.process, err = launch(command(s.dir, s.program, args...), "ready to accept")
	return err
}

// Remove crashes the server and deletes its data.
func (s *Server) Remove() {
	s.Crash()
	os.RemoveAll(s.dir)
}
