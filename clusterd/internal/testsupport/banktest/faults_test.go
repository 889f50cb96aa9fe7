package banktest

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/remote"
)

// This file has the brief faults of TestRandomizedScenarios.

// briefFault injects one fault, and ends it. The wrong clock, faulty disks, drain or stall that it may add can
// last into the next steps.
func (s *scenario) briefFault() {
	i, length := s.anyNode(), 100*time.Millisecond+s.upTo(3500*time.Millisecond)
	before := s.table(1)
	s.Slow(i, i%s.nodes+1, s.upTo(20*time.Millisecond)) // faults then find calls in flight
	s.skewClock()
	if s.rnd.IntN(2) == 0 {
		s.breakDisksBriefly()
	}
	if s.drains && s.rnd.IntN(2) == 0 {
		s.abandonDrain(s.anyNode(), s.upTo(2*shortRebuild))
	}
	lead := s.upTo(800 * time.Millisecond)
	if s.backupDue {
		defer s.tryBackupAfter(lead - s.upTo(200*time.Millisecond)>>s.rnd.IntN(4))()
	}
	time.Sleep(lead)
	switch s.rnd.IntN(7) {
	case 0:
		s.crash(i)
		time.Sleep(length)
		s.restart(i)
	case 1:
		s.logf("node %d is frozen for %v", i, length)
		s.Freeze(i)
		time.Sleep(length)
		s.Thaw(i)
	case 2:
		s.logf("node %d is cut off for %v", i, length)
		s.Split([]int{i}, s.allBut(i))
		time.Sleep(length)
		s.HealAll()
	case 3, 4:
		s.logf("the client's connections stall for %v", 2*length)
		s.stalled.Store(&stall{time.Now(), s.faultFor(2 * length), s.rnd.IntN(2) == 0})
		time.Sleep(length)
	case 5:
		s.leaveInTurn(i, length)
	default:
		s.logf("a shard moves to node %d", i)
		ctx, cancel := context.WithTimeout(s.T.Context(), length)
		defer cancel()
		_ = durable.Transfer(ctx, s.Node(i), uint16(s.rnd.IntN(slots.Count)), s.Address(i)) // a move that fails is a fault too
	}
	s.Settle()
	if after := s.table(1); elections(before, after) > 3*maxElections { // for its node, its disks and its clock
		s.T.Errorf("%s too many elections during a brief fault:\n%+v\n%+v", timestamp(), before, after)
	}
}

// faultFor returns the end of a fault that begins now.
func (s *scenario) faultFor(d time.Duration) time.Time {
	end := time.Now().Add(d)
	if end.After(s.faultsEnd) {
		s.faultsEnd = end
	}
	return end
}

// endFaults corrects the clocks, and waits for the end of all other brief faults.
func (s *scenario) endFaults() {
	for i := range s.systems {
		caller.Of(s.systems[i].Load()).Skew.Store(0)
	}
	time.Sleep(time.Until(s.faultsEnd))
	s.logf("all faults have ended")
}

func (s *scenario) skewClock() {
	i := s.rnd.IntN(len(s.systems))
	skew := []time.Duration{0, 2 * time.Second, time.Hour, year}[s.rnd.IntN(4)] * time.Duration(1-2*s.rnd.IntN(2))
	s.logf("the clock of caller %d is ahead by %v", i, skew)
	caller.Of(s.systems[i].Load()).Skew.Store(int64(skew))
}

func (s *scenario) breakDisksBriefly() {
	f := s.anyDiskFault()
	f.Until = s.faultFor(s.upTo(2 * shortRebuild))
	for range 1 + s.rnd.IntN(3) {
		s.breakDisk(s.victim(), f)
	}
}

// anyDiskFault favors the faults with which a node stays in its groups and hands its shards over.
func (s *scenario) anyDiskFault() faultydisk.Fault {
	kinds := slices.Concat(faultydisk.Kinds, slices.Repeat([]faultydisk.Kind{faultydisk.SaysFull, faultydisk.RefusesAll}, 3))
	return faultydisk.Fault{
		Kind:  kinds[s.rnd.IntN(len(kinds))],
		Delay: s.upTo(400 * time.Millisecond), HasReserve: s.rnd.IntN(2) == 0,
	}
}

// breakDisk also makes a burst of calls, because a node notices the fault and reacts within a few round trips.
func (s *scenario) breakDisk(i int, f faultydisk.Fault) {
	s.logf("the disk of node %d %s for %v (delay %v, reserve %t)", i, f.Kind, time.Until(f.Until), f.Delay, f.HasReserve)
	s.disks[i].Inject(f)
	s.readsFailed = s.readsFailed || f.Kind == faultydisk.FailsReads
	if s.cooldown.IsZero() {
		s.cooldown = time.Now().Add(time.Minute)
	}
	spread := time.Millisecond << s.rnd.IntN(3) // about a round trip
	for range 2 + s.rnd.IntN(2) {
		after := s.upTo(spread)
		s.background.Go(func() {
			time.Sleep(after)
			ctx, cancel := context.WithTimeout(s.T.Context(), 2*time.Second)
			defer cancel()
			s.issueAndList(ctx, s.caller(i))
		})
	}
}

// leaveInTurn stops nodes until no majority is left, and restarts them.
func (s *scenario) leaveInTurn(last int, pause time.Duration) {
	leavers := s.allBut(last)
	for _, i := range leavers {
		s.leave(i)
		time.Sleep(pause / 2)
	}
	s.checkVoters(last)
	for _, i := range leavers {
		s.restart(i)
	}
}

// stall delays one direction of the client's existing connections. New ones overtake them.
type stall struct {
	from, until time.Time
	replies     bool
}

type stallingConn struct {
	net.Conn
	s      *scenario
	opened time.Time
}

func (c stallingConn) wait(replies bool) {
	if st := c.s.stalled.Load(); st != nil && st.replies == replies && !c.opened.After(st.from) {
		time.Sleep(time.Until(st.until))
	}
}

func (c stallingConn) Write(b []byte) (int, error) {
	c.wait(false)
	return c.Conn.Write(b)
}

func (c stallingConn) Read(b []byte) (int, error) {
	defer c.wait(true)
	return c.Conn.Read(b)
}

func (s *scenario) connect() *client.Client {
	ln, dial := s.ClientNetwork("10.9.9.9:0")
	ln.Close()
	c, err := client.Connect(s.T.Context(), client.Config{
		Name: s.Node(1).System().Name(), Nodes: []string{s.Address(1)},
		Transport: remote.Config{Logger: slog.New(slog.DiscardHandler), Dial: func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			if err != nil {
				return nil, err
			}
			return stallingConn{conn, s, time.Now()}, nil
		}},
	})
	if err != nil {
		s.T.Fatal(err)
	}
	return c
}
