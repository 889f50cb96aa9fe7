package pgtest

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// timeout bounds each wait for a server.
const timeout = 2 * time.Minute

// find returns the path of a program in PATH, or in the last directory that matches a pattern.
func find(t testing.TB, name, dirs string) string {
	t.Helper()
	if path, err := exec.LookPath(name); err == nil {
		if path, err = filepath.EvalSymlinks(path); err == nil {
			return path
		}
	}
	paths, _ := filepath.Glob(filepath.Join(dirs, name))
	if len(paths) == 0 {
		if os.Getenv("CI") != "" {
			t.Fatalf("postgrestest: %s is not installed, and CI is set", name)
		}
		t.Skipf("postgrestest: %s is not installed", name)
	}
	return paths[len(paths)-1]
}

// tempDir creates a directory that belongs to the servers' user, who may not enter t.TempDir.
func tempDir(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "postgrestest")
	if err == nil {
		err = chownToServer(dir)
	}
	if err != nil {
		t.Fatalf("postgrestest: %v", err)
	}
	return dir
}

// onFreePort calls start with a free port. It tries again after a failure, because another process may
// take the port first.
func onFreePort(start func(port int) error) (err error) {
	for range 3 {
		var l net.Listener
		if l, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			break
		}
		l.Close()
		if err = start(l.Addr().(*net.TCPAddr).Port); err == nil {
			break
		}
	}
	return err
}

func command(dir, program string, args ...string) *exec.Cmd {
	cmd := exec.Command(program, args...)
	cmd.Dir, cmd.SysProcAttr = dir, serverAttributes()
	return cmd
}

// process is a running server.
type process struct {
	cmd    *exec.Cmd
	exited chan struct{}
}

// launch starts a server and waits until its log contains ready.
func launch(cmd *exec.Cmd, ready string) (*process, error) {
	log, err := os.Create(filepath.Join(cmd.Dir, "log"))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	p := &process{cmd, make(chan struct{})}
	go func() {
		cmd.Wait()
		close(p.exited)
	}()
	for deadline := time.After(timeout); ; {
		select {
		case <-time.After(10 * time.Millisecond):
			if text, _ := os.ReadFile(log.Name()); bytes.Contains(text, []byte(ready)) {
				return p, nil
			}
			continue
		case <-p.exited:
		case <-deadline:
			p.stop(os.Kill)
		}
		text, _ := os.ReadFile(log.Name())
		return nil, fmt.Errorf("%s did not start:\n%s", cmd.Path, text)
	}
}

// stop signals the process and waits for it to exit. The process may be nil or have exited.
func (p *process) stop(signal os.Signal) {
	if p == nil {
		return
	}
	if p.cmd.Process.Signal(signal) != nil {
		p.cmd.Process.Kill()
	}
	<-p.exited
}
