// Package launcher runs the nodes of an example as processes of one machine: it
// starts them, prints what they print, tells when one ends, and stops them all.
package launcher

import (
	"io"
	"os/exec"
	"strings"
	"sync"
	"time"
)

// Child is one node's process. It exits when its standard input closes, so it does not outlive a
// launcher that crashes.
type Child struct {
	Name string // of the node, for people

	cmd      *exec.Cmd
	stdin    io.Closer
	done     chan struct{} // closed when it has ended and its output is printed
	err      error         // of Wait; fixed once done is closed
	reported bool          // Watch has reported the exit; owned by the caller of Watch and Stop
}

// Start starts program with args. line gets each line that it prints, from two
// goroutines, until it has ended.
func Start(program string, args []string, name string, line func(string)) (*Child, error) {
	cmd := exec.Command(program, args...)
	ownGroup(cmd)
	stdin, err := cmd.StdinPipe()
	if err != nil {
		return nil, err
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	stderr, err := cmd.StderrPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	c := &Child{Name: name, cmd: cmd, stdin: stdin, done: make(chan struct{})}
	go c.wait(line, stdout, stderr) // ends with the process
	return c, nil
}

// wait prints what the process prints until it ends.
func (c *Child) wait(line func(string), outputs ...io.Reader) {
	defer close(c.done)
	var wg sync.WaitGroup
	for _, r := range outputs {
		wg.Go(func() { EachLine(r, line) })
	}
	wg.Wait()
	c.err = c.cmd.Wait()
}

// command returns a shell command that starts the process without the launcher. It masks passwords,
// since output is often saved.
func (c *Child) command() string {
	var words []string
	for _, w := range c.cmd.Args {
		if name, _, ok := strings.Cut(w, "="); ok && strings.HasSuffix(name, "pass") {
			w = name + "=PASSWORD"
		}
		if strings.ContainsAny(w, " \t'\"`$&|;<>()*?[]#~!\\") || w == "" {
			w = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
		if w != "-until-eof" {
			words = append(words, w)
		}
	}
	return strings.Join(words, " ")
}

// PID returns the process ID.
func (c *Child) PID() int { return c.cmd.Process.Pid }

// stop asks the process to end, and kills it if it does not within limit or
// again is closed. It returns what to add to "has stopped".
func (c *Child) stop(again <-chan struct{}, limit time.Duration) string {
	_ = terminate(c.cmd.Process) // an error: it has ended
	_ = c.stdin.Close()
	bound := time.NewTimer(limit)
	defer bound.Stop()
	select {
	case <-c.done:
		if c.err != nil {
			return ": " + c.exitStatus()
		}
		return ""
	case <-again:
	case <-bound.C:
	}
	_ = c.cmd.Process.Kill() // an error: it has ended
	<-c.done
	return ": killed"
}

// exitStatus describes the exit. It is valid once done is closed.
func (c *Child) exitStatus() string { return c.cmd.ProcessState.String() }
