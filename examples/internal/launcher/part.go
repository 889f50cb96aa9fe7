package launcher

import (
	"bufio"
	"context"
	"encoding/json"
	"io"
	"os"
	"os/exec"
	"time"
)

// Part is a subprocess that runs this same program.
type Part struct {
	Cmd   *exec.Cmd
	In    io.WriteCloser // EOF tells the subprocess that its parent has ended
	Lines *bufio.Scanner // what it prints
}

// StartPart runs this program once more, with the same arguments. The process finds setup, as
// JSON, in a variable of its environment, and is killed when ctx ends. Its errors go to errs.
func StartPart(ctx context.Context, variable string, setup any, errs io.Writer) (*Part, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(setup)
	if err != nil {
		return nil, err
	}
	p := &Part{Cmd: exec.CommandContext(ctx, self, os.Args[1:]...)}
	p.Cmd.Env = append(os.Environ(), variable+"="+string(text))
	p.Cmd.Stderr, p.Cmd.WaitDelay = errs, time.Second // another process may hold the pipe
	if p.In, err = p.Cmd.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := p.Cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.Lines = bufio.NewScanner(out)
	if err := p.Cmd.Start(); err != nil {
		return nil, err
	}
	return p, nil
}

// Kill kills the process and waits for it. An error means that it had already ended.
func (p *Part) Kill() error {
	err := p.Cmd.Process.Kill()
	_ = p.Cmd.Wait() // it was killed
	return err
}

// End closes In and waits for the process to exit. It kills the process after 5 s.
func (p *Part) End() {
	_ = p.In.Close()
	late := time.AfterFunc(5*time.Second, func() { _ = p.Cmd.Process.Kill() })
	defer late.Stop()
	_ = p.Cmd.Wait() // what went wrong was written to errs
}
