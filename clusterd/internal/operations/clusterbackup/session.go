package clusterbackup

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup/cut"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
)

const (
	sessionTimeout = time.Minute     // ends a session whose coordinator has vanished
	pollTimeout    = 2 * time.Second // how long a read waits before it replies with a status frame
	flushTimeout   = 5 * time.Second
)

var errNoSession = errors.New("it has restarted, or has given up waiting for the backup to continue")

// session holds one node's resources for one backup.
type session struct {
	agent     *Agent
	ctx       context.Context // the lifetime of the session and its producers
	cancel    context.CancelFunc
	expiry    *time.Timer
	chunkSize int

	mu     sync.Mutex
	frozen map[uint64]*cut.Frozen // by attempt, because the Freeze of a failed attempt can finish late
	part   chan frame             // the part that is being read, or nil
}

func newSession(ctx context.Context, a *Agent, req request) *session {
	s := &session{agent: a, chunkSize: min(max(req.ChunkSize, minChunkSize), a.chunkSize()), frozen: map[uint64]*cut.Frozen{}}
	s.ctx, s.cancel = context.WithCancel(ctx)
	s.expiry = time.AfterFunc(sessionTimeout, s.cancel)
	context.AfterFunc(s.ctx, func() {
		s.expiry.Stop()
		a.forget(req.Session)
	})
	return s
}

func (s *session) renew() { s.expiry.Reset(sessionTimeout) }

func (s *session) handle(req request) (frame, error) {
	s.renew()
	switch req.Op {
	case opCut:
		return s.cut(req.Cut)
	case opReadShare:
		return s.read(func(w partWriter) error { return s.writeShare(w, req.Cut.Attempt) })
	case opReadStore:
		return s.read(func(w partWriter) error { return s.writeStore(w, req.Store) })
	case opClose:
		s.cancel()
	case opRenew:
	default:
		return nil, fmt.Errorf("unknown request %.20q", req.Op)
	}
	return newFrame(endFrame, nil), nil
}

func (s *session) cut(req cut.Request) (frame, error) {
	if s.agent.shards == nil {
		return nil, errors.New("it hosts no shards")
	}
	reply, frozen, err := s.agent.shards.Cut(s.ctx, req)
	if req.Round == cut.Pause { // a canceled backup must not leave writes paused until the time limit
		context.AfterFunc(s.ctx, func() {
			_, _, _ = s.agent.shards.Cut(context.Background(), cut.Request{Attempt: req.Attempt, Round: cut.Abort})
		})
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if req.Round == cut.Pause && reply.Refusal == "" {
		s.releaseFrozen() // the earlier attempts have failed
	}
	if frozen != nil {
		s.frozen[req.Attempt] = frozen
		context.AfterFunc(s.ctx, frozen.Release)
	}
	return encodeValue(cutReply{reply, frozen}), err
}

// releaseFrozen discards the shares that are not being read. Callers hold mu.
func (s *session) releaseFrozen() {
	for _, frozen := range s.frozen {
		frozen.Release()
	}
	clear(s.frozen)
}

// read returns the next frame of the current part. Between parts, it first starts write.
func (s *session) read(write func(partWriter) error) (frame, error) {
	s.mu.Lock()
	if s.part == nil {
		s.part = make(chan frame, 1)
		// Nothing waits for this goroutine, because a snapshot function cannot be interrupted.
		go partWriter{s, s.part}.run(write)
	}
	part := s.part
	s.mu.Unlock()
	select {
	case f := <-part:
		if f.kind() == endFrame {
			s.mu.Lock()
			s.part = nil
			s.mu.Unlock()
		}
		return f, nil
	case <-time.After(pollTimeout):
		return newFrame(statusFrame, nil), nil
	case <-s.ctx.Done():
		return nil, errNoSession
	}
}

func (s *session) writeShare(w partWriter, attempt uint64) error {
	s.mu.Lock()
	frozen := s.frozen[attempt]
	delete(s.frozen, attempt)
	s.releaseFrozen()
	s.mu.Unlock()
	if frozen == nil {
		return errNoSession
	}
	h := Header{Size: frozen.Bytes, Engine: Engine}
	return w.writePart(h, func(w io.Writer) error {
		return frozen.Export(func(key, value []byte) error { return writePair(w, key, value) })
	})
}

func (s *session) writeStore(w partWriter, name string) error {
	a := s.agent
	if known := a.durable.Load(); known != nil && *known == name {
		return w.send(encodeValue(Header{Engine: Engine, Durable: true}))
	}
	FlushTables(s.ctx, a.node)
	snap, err := a.cfg.Stores[name]()
	if err != nil { // the other nodes may have all its data
		return w.send(encodeValue(Header{Failure: "cannot take a snapshot: " + err.Error()}))
	}
	defer snap.Close()
	h := Header{Size: snap.Size()}
	if e, ok := snap.(storeformat.EngineSnapshot); ok {
		h.Engine = Engine
		if durable, _ := e.Has([]byte(storeformat.Durable)); durable && a.shards != nil { // WriteTo reports a damaged store
			a.durable.Store(&name)
			return s.writeStore(w, name)
		}
	}
	return w.writePart(h, func(w io.Writer) error {
		_, err := snap.WriteTo(w)
		return err
	})
}

// FlushTables waits briefly until a node's replicated data is in its store. It reports no failure,
// because a disk that accepts no writes is still worth copying.
func FlushTables(ctx context.Context, node *clusterd.Node) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	tables.Of(node).Flush(ctx)
}

// partWriter passes the frames of one part to the session's reads.
type partWriter struct {
	session *session
	frames  chan<- frame
}

// run calls write, and ends the part with its outcome.
func (w partWriter) run(write func(partWriter) error) {
	last := newFrame(endFrame, nil)
	defer func() {
		if r := recover(); r != nil {
			last = encodeError(fmt.Errorf("the snapshot panicked: %v", r))
		}
		_ = w.send(last) // it fails only if there is no reader
	}()
	if err := write(w); err != nil {
		last = encodeError(err)
	}
}

func (w partWriter) writePart(h Header, writeData func(io.Writer) error) error {
	if err := w.send(encodeValue(h)); err != nil {
		return err
	}
	buffered := bufio.NewWriterSize(w, w.session.chunkSize)
	if err := writeData(buffered); err != nil {
		return err
	}
	return buffered.Flush()
}

// Write sends data frames.
func (w partWriter) Write(b []byte) (n int, err error) {
	for chunk := range slices.Chunk(b, w.session.chunkSize) {
		if err := w.send(newFrame(dataFrame, chunk)); err != nil {
			return n, err
		}
		n += len(chunk)
	}
	return n, nil
}

func (w partWriter) send(f frame) error {
	select {
	case w.frames <- f:
		return nil
	case <-w.session.ctx.Done():
		return errNoSession
	}
}
