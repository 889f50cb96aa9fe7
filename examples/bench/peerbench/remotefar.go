package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// farEnv is the variable that makes this program the far side of a measurement,
// and has its job.
const farEnv = "PEERBENCH_FAR"

// farJob is what the near side tells the far one at its start.
type farJob struct {
	Peer     string
	Line     string
	Payload  payload
	Profile  string // plan.Profile
	Batch    int    // messages between two reports of the checksum
	Identity identity
}

// farLine is a line that the far side writes, after childMark.
type farLine struct {
	Address string   `json:",omitempty"` // the first line
	Batch   bool     `json:",omitempty"` // a batch is complete
	Sum     checksum // of that batch
	Spent   usage    // the answer to each line of the near side
}

// checksum is a checksum of messages that does not depend on their order.
type checksum struct{ Count, Seqs, Sums uint64 }

func (s *checksum) add(d digest) {
	s.Count++
	s.Seqs += d.seq
	s.Sums += uint64(d.sum)
}

// farMain is the main function of the far side. It ends when in does, as it does
// when the near side dies.
func farMain(text string, in io.Reader, out io.Writer) error {
	var j farJob
	if err := json.Unmarshal([]byte(text), &j); err != nil {
		return fmt.Errorf("%s: %w", farEnv, err)
	}
	p, err := find("runtime with a network", j.Peer, remotePeers(), remotePeer.id)
	if err != nil {
		return err
	}
	stop, err := startProfile(j.Profile, "far", j.Line, j.Peer)
	if err != nil {
		return err
	}
	defer stop()
	c := &farCounter{batch: uint64(j.Batch), full: make(chan checksum, 16)}
	f, err := p.serve(sideConfig{identity: j.Identity, payload: j.Payload, got: c.got})
	if err != nil {
		return err
	}
	if err := writeMarked(out, farLine{Address: f.address}); err != nil {
		return err
	}
	asked := make(chan struct{})
	go func() {
		defer close(asked)
		for s := bufio.NewScanner(in); s.Scan(); {
			asked <- struct{}{}
		}
	}()
	return c.report(asked, out)
}

// farCounter counts what the far side's actor gets.
type farCounter struct {
	batch uint64
	full  chan checksum // after each batch; the near side has few on the way

	mu  sync.Mutex // uncontended: report locks it only while no message is in flight
	sum checksum
}

// got counts a message. It ignores the zero digest, since some runtimes send actors messages of their own.
func (c *farCounter) got(d digest) {
	if d.seq == 0 {
		return
	}
	c.mu.Lock()
	c.sum.add(d)
	now := c.sum
	c.mu.Unlock()
	if now.Count%c.batch == 0 {
		c.full <- now
	}
}

func (c *farCounter) sofar() checksum {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sum
}

// report prints each complete batch, and the resource usage on request.
func (c *farCounter) report(asked <-chan struct{}, out io.Writer) error {
	for {
		var l farLine
		select {
		case s := <-c.full:
			l = farLine{Batch: true, Sum: s}
		case _, open := <-asked:
			if !open {
				return nil
			}
			l = farLine{Spent: currentUsage(), Sum: c.sofar()}
		}
		if err := writeMarked(out, l); err != nil {
			return err
		}
	}
}

// farProcess is the near side's handle on the far process.
type farProcess struct {
	*launcher.Part
	address string
	batches chan checksum // after each batch; closed when the process has ended
	answers chan farLine  // replies to queryUsage
}

// startFar starts the far side.
func startFar(ctx context.Context, j farJob) (*farProcess, error) {
	p, err := launcher.StartPart(ctx, farEnv, j, os.Stderr)
	if err != nil {
		return nil, err
	}
	var first farLine
	if err := readMarked(p.Lines, &first); err != nil {
		p.End()
		return nil, errors.New("the far side did not start")
	}
	f := &farProcess{Part: p, address: first.Address, batches: make(chan checksum, 64), answers: make(chan farLine, 4)}
	go f.read()
	return f, nil
}

func (f *farProcess) read() {
	defer close(f.batches)
	for {
		var l farLine
		switch err := readMarked(f.Lines, &l); {
		case err != nil:
			return
		case l.Batch:
			f.batches <- l.Sum
		default:
			f.answers <- l
		}
	}
}

// queryUsage fetches the far side's resource usage and checksum.
func (f *farProcess) queryUsage(patience time.Duration) (farLine, error) {
	if _, err := io.WriteString(f.In, "spent\n"); err != nil {
		return farLine{}, err
	}
	select {
	case l := <-f.answers:
		return l, nil
	case <-time.After(patience):
		return farLine{}, errors.New("the far side does not answer")
	}
}
