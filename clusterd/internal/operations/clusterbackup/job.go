package clusterbackup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup/cut"
)

// No step takes as long as 30 s, after which clients give up on a silent stream.
const (
	openTimeout    = 5 * time.Second
	requestTimeout = 20 * time.Second
	closeTimeout   = time.Second
	startTimeout   = 30 * time.Second // for all attempts at a cut
	stallTimeout   = time.Hour        // for a snapshot that produces no data
	readerTimeout  = 10 * time.Minute // for a reader that accepts no data
)

// job coordinates one backup.
type job struct {
	agent   *Agent
	session uint64
	out     *watchedWriter
	attempt uint64          // the latest attempt at a cut
	opened  map[string]bool // the nodes that have a session
	tasks   sync.WaitGroup
}

// Write writes a backup of the cluster to w. An error is also reported in the stream, if possible.
func (a *Agent) Write(ctx context.Context, w io.Writer) error {
	ctx, j, finish := a.newJob(ctx, w)
	defer finish()
	err := j.run(ctx)
	if err != nil {
		_, _ = w.Write(encodeError(err)) // w itself may have failed
	}
	return err
}

// Preview checks that the members can take part in a backup, and returns its likely plan. It pauses
// nothing.
func (a *Agent) Preview(ctx context.Context) (Plan, error) {
	ctx, j, finish := a.newJob(ctx, io.Discard)
	defer finish()
	r, err := j.enlist(ctx)
	for _, host := range r.hosts {
		r.Shares = append(r.Shares, Part{Node: host})
	}
	return r.Plan, err
}

// newJob returns a job with its context, and a function that releases its resources on all nodes.
func (a *Agent) newJob(ctx context.Context, w io.Writer) (_ context.Context, _ *job, finish func()) {
	ctx, cancel := context.WithCancel(ctx)
	j := &job{agent: a, session: rand.Uint64(), out: &watchedWriter{to: w}, opened: map[string]bool{}}
	return ctx, j, func() { cancel(); j.tasks.Wait() }
}

func (j *job) run(ctx context.Context) error {
	if _, err := io.WriteString(j.out, magic); err != nil {
		return err
	}
	plan, err := j.start(ctx)
	if err != nil {
		return err
	}
	if _, err := j.out.Write(encodeValue(plan)); err != nil {
		return err
	}
	for _, p := range plan.Shares {
		if err := j.forward(ctx, p.Node, request{Op: opReadShare, Cut: cut.Request{Attempt: j.attempt}}); err != nil {
			return err
		}
	}
	for _, p := range plan.Stores {
		if err := j.forward(ctx, p.Node, request{Op: opReadStore, Store: p.Store}); err != nil {
			return err
		}
	}
	return nil
}

// start opens the sessions and freezes the shards. It retries while the cluster is unavailable, with
// growing delays so that failing attempts do not keep writes paused.
func (j *job) start(ctx context.Context) (Plan, error) {
	deadline := time.Now().Add(startTimeout)
	for delay := 100 * time.Millisecond; ; delay = min(2*delay, 2*time.Second) {
		r, err := j.enlist(ctx)
		if err == nil && r.durable {
			err = j.freeze(ctx, &r)
		}
		if !errors.Is(err, ErrUnavailable) || time.Now().After(deadline) {
			return r.Plan, err
		}
		if _, err := j.out.Write(newFrame(statusFrame, []byte(err.Error()+"; retrying"))); err != nil {
			return Plan{}, err
		}
		select {
		case <-time.After(delay + rand.N(delay)):
		case <-ctx.Done():
			return Plan{}, ctx.Err()
		}
	}
}

// forward copies the frames of one part from a node to the stream.
func (j *job) forward(ctx context.Context, node string, req request) error {
	for progressed := time.Now(); time.Since(progressed) < stallTimeout; {
		f, err := j.ask(ctx, node, req, requestTimeout)
		if err != nil {
			return fmt.Errorf("cannot copy the data of %s: %w", node, err)
		}
		if _, err := j.out.Write(f); err != nil || f.kind() == endFrame {
			return err
		}
		if f.kind() != statusFrame {
			progressed = time.Now()
		}
	}
	return fmt.Errorf("cannot copy the data of %s: its snapshot has produced nothing for %v", node, stallTimeout)
}

// holdSession renews a node's session until ctx is done, and then closes it. Failures need no handling
// here: the next read reports them, and the session expires.
func (j *job) holdSession(ctx context.Context, node string) {
	for {
		select {
		case <-time.After(sessionTimeout / 4):
			if !j.out.stalled.Load() {
				_, _ = j.ask(ctx, node, request{Op: opRenew}, openTimeout)
			}
		case <-ctx.Done():
			_, _ = j.ask(context.WithoutCancel(ctx), node, request{Op: opClose}, closeTimeout)
			return
		}
	}
}

// watchedWriter notes when a write blocks. The sessions then expire, because their views keep
// overwritten data on the disks, or new data in memory.
type watchedWriter struct {
	to      io.Writer
	stalled atomic.Bool
}

// Write implements io.Writer.
func (w *watchedWriter) Write(b []byte) (int, error) {
	defer w.stalled.Store(false)
	defer time.AfterFunc(readerTimeout, func() { w.stalled.Store(true) }).Stop()
	return w.to.Write(b)
}

var errNoAgent = errors.New("it runs no admin service or backup agent")

// ask sends a request to a node's agent, and returns the checked reply.
func (j *job) ask(ctx context.Context, node string, req request, timeout time.Duration) (frame, error) {
	req.Session, req.Token = j.session, j.agent.cfg.Token
	to := actor.RefOf[[]byte](j.agent.node.System(), pa.NewPID(node, j.agent.cfg.Name))
	reply, err := actor.Ask[[]byte](ctx, to.With(marshal(req)).Within(timeout))
	switch {
	case err == nil:
		return reply, frame(reply).check()
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case req.Op == opOpen && (errors.Is(err, actor.ErrNoActor) || errors.Is(err, actor.ErrNotExposed)):
		return nil, errNoAgent
	case errors.Is(err, actor.ErrNodeRemoved):
		return nil, errors.New("it was removed from the cluster")
	case errors.Is(err, context.DeadlineExceeded):
		return nil, fmt.Errorf("it did not respond within %v", timeout)
	}
	return nil, fmt.Errorf("the connection to it was lost: %w", err)
}
