package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/examples/bench/measure/quantile"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/remote"
)

const heartbeatsAbout = `heartbeats prints how late control messages arrive between two processes while the
user lanes between them are saturated and messages of 64 MiB are in transit.

A child process acts as the other node. Each phase sends a control message every
few milliseconds; its lateness is the time from when it was due to when the other
process handled it, by the clock that both share. It fails when the 99th percentile
of a phase is above the budget.

Example:
  measure heartbeats -d 20s
`

// peerEnv is set in the process that is the other node.
const peerEnv = "PANDO_HEARTBEATS_PEER"

// heartbeats holds the command's flags.
type heartbeats struct {
	duration, every, budget time.Duration
	size                    int
}

func heartbeatsMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o heartbeats
	f := cli.Flags("measure heartbeats", heartbeatsAbout, errs)
	f.DurationVar(&o.duration, "d", 10*time.Second, "length of each phase")
	f.DurationVar(&o.every, "every", 5*time.Millisecond, "time between two heartbeats")
	f.DurationVar(&o.budget, "budget", 50*time.Millisecond, "maximum acceptable 99th percentile delay")
	f.IntVar(&o.size, "size", 64<<20, "size of a large message, in bytes")
	if err := cli.Parse(f, args, "d", "every", "budget", "size"); err != nil {
		return err
	}
	if os.Getenv(peerEnv) != "" {
		return o.receive(out)
	}
	return o.run(ctx, out, errs)
}

func (o heartbeats) start() (*node, error) {
	return startNode("beats", remote.Config{Expose: []string{"sink"}, MaxMessage: o.size + 1<<10, QueueBytes: 2*o.size + 1<<20})
}

// receive runs the peer until its parent ends. It discards the load and answers each heartbeat with
// its delay.
func (o heartbeats) receive(out io.Writer) error {
	n, err := o.start()
	if err != nil {
		return err
	}
	defer n.close()
	if _, err := actor.Spawn(n.System, "sink", actor.Func(func(*actor.Context[any], any) error { return nil })); err != nil {
		return err
	}
	n.r.Handle("beat", remote.Service{Receive: func(from remote.Node, due []byte) {
		late := time.Now().UnixNano() - int64(binary.BigEndian.Uint64(due))
		n.r.Post(from, "late", binary.BigEndian.AppendUint64(nil, uint64(late)))
	}})
	fmt.Fprintln(out, n.Address())
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

func (o heartbeats) run(ctx context.Context, out, errs io.Writer) error {
	other, err := launcher.StartPart(context.Background(), peerEnv, true, errs)
	if err != nil {
		return err
	}
	defer other.End()
	if !other.Lines.Scan() {
		return errors.New("the other node did not start")
	}
	n, err := o.start()
	if err != nil {
		return err
	}
	defer n.close()
	b := &bench{heartbeats: o, node: n, peer: other.Lines.Text()}
	n.r.Handle("late", remote.Service{Receive: b.recordDelay})
	fmt.Fprintf(out, "%-34s %8s %10s %10s %10s %10s   %s\n", "phase", "beats", "p50", "p99", "p99.9", "max", "load")
	for _, p := range []phase{
		{"idle", nil},
		{"user lanes saturated", []func(context.Context){b.flood, b.flood}},
		{fmt.Sprintf("saturated, and %d MiB messages", o.size>>20), []func(context.Context){b.flood, b.large}},
	} {
		if err := b.run(ctx, p, out); err != nil {
			return err
		}
	}
	return nil
}

type phase struct {
	name string
	load []func(context.Context)
}

type bench struct {
	heartbeats
	*node
	peer string

	messages, bytes atomic.Int64

	mu     sync.Mutex
	delays []time.Duration
}

// recordDelay records the delay that the peer reports.
func (b *bench) recordDelay(_ remote.Node, payload []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.delays = append(b.delays, time.Duration(binary.BigEndian.Uint64(payload)))
}

func (b *bench) run(ctx context.Context, p phase, out io.Writer) error {
	lates, err := b.load(ctx, p)
	if err != nil {
		return err
	}
	at := func(q float64) time.Duration { return quantile.Of(lates, q).Round(time.Microsecond) }
	secs := b.duration.Seconds()
	fmt.Fprintf(out, "%-34s %8d %10v %10v %10v %10v   %.2f M/s, %.0f MB/s\n", p.name, len(lates), at(.5), at(.99), at(.999), at(1),
		float64(b.messages.Load())/secs/1e6, float64(b.bytes.Load())/secs/1e6)
	if at(.99) > b.budget {
		return fmt.Errorf("%s: p99 of %v is above %v", p.name, at(.99), b.budget)
	}
	return nil
}

// load posts heartbeats beside the load of a phase, and returns how late they were.
func (b *bench) load(ctx context.Context, p phase) ([]time.Duration, error) {
	phase, cancel := context.WithTimeout(ctx, b.duration)
	defer cancel()
	b.messages.Store(0)
	b.bytes.Store(0)
	var wg sync.WaitGroup
	for _, f := range p.load {
		wg.Go(func() { f(phase) })
	}
	sent := b.beat(phase)
	wg.Wait()
	select {
	case <-time.After(time.Second): // for the last answers
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	lates := b.delays
	b.delays = nil
	if len(lates) < sent*9/10 || sent == 0 {
		return nil, fmt.Errorf("%s: %d of %d heartbeats answered", p.name, len(lates), sent)
	}
	return lates, nil
}

// beat posts heartbeats until ctx ends and returns their number.
func (b *bench) beat(ctx context.Context) (sent int) {
	ticker := time.NewTicker(b.every)
	defer ticker.Stop()
	for {
		select {
		case due := <-ticker.C:
			b.r.Post(remote.Node{Address: b.peer}, "beat", binary.BigEndian.AppendUint64(nil, uint64(due.UnixNano())))
			sent++
		case <-ctx.Done():
			return sent
		}
	}
}

func (b *bench) sink() actor.Ref[any] {
	ref, err := actor.ParseRef[any](b.System, "pando://beats@"+b.peer+"/sink")
	if err != nil {
		panic(err) // an address that was just dialled
	}
	return ref
}

// flood sends small messages as fast as the queue takes them.
func (b *bench) flood(ctx context.Context) {
	sink, m := b.sink(), wrapperspb.Bytes(make([]byte, 60))
	for sink.Send(ctx, m) == nil {
		b.messages.Add(1)
		b.bytes.Add(64)
	}
}

// large sends one large message after the other.
func (b *bench) large(ctx context.Context) {
	sink, m := b.sink(), strings.Repeat("x", b.size)
	for sink.Send(ctx, m) == nil {
		b.bytes.Add(int64(b.size))
	}
}
