//go:build unix

package pgbanktest

import (
	"flag"
	"fmt"
	"net/http/httptrace"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var rounds = flag.Int("rounds", 1, "how often TestSystemBank injects each fault")

func TestSystemBank(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	b := newBank(t)
	for range *rounds {
		b.survive("cut commits", b.cutCommits)
		b.survive("killed nodes", b.killNodes)
		b.survive("paused owner", b.pauseOwner)
		b.survive("database crash", b.crashDatabase)
		b.survive("second cluster", b.runSecondCluster)
	}
}

// survive injects a fault under load, and then audits the bank.
func (b *bank) survive(name string, fault func()) {
	began, stop := time.Now(), b.startLoad()
	defer stop()
	b.awaitProgress()
	fault()
	b.awaitHealthy()
	b.routeTo(b.nodes...)
	b.awaitProgress()
	stop()
	calls := b.audit()
	b.Logf("%s: %v; so far %d reads, and transfers %v", name, time.Since(began).Round(time.Second), b.books.reads.Load(), calls)
}

// Parts of the statements that store a call, a delivered send, and a projection's results.
const callSQL, sendSQL, projectionSQL = "put_call", "put_received", "INTO sums"

// holdCommit waits until a node commits a statement, and holds that back. The node never gets a reply.
// The caller may deliver the commit, and must then cut the connection.
func (b *bank) holdCommit(n *node, statement string) (_ *postgrestest.Commit, cut func()) {
	b.Helper()
	held, done := make(chan *postgrestest.Commit, 1), make(chan struct{})
	n.proxy.CutCommit(statement, func(c *postgrestest.Commit) {
		held <- c
		select {
		case <-done:
		case <-b.Context().Done():
		}
	})
	b.eventually(func() error {
		if len(held) == 0 {
			return fmt.Errorf("%s has not committed %q", n.address, statement)
		}
		return nil
	})
	return <-held, func() { close(done) }
}

func (b *bank) awaitTakeover(from *node) {
	b.Helper()
	b.awaitSQL(`NOT EXISTS (SELECT FROM pando.shards WHERE address = $1)`, from.address)
}

// deliverFenced delivers a commit, and checks that the database ran it without writing to any shard.
func (b *bank) deliverFenced(commit *postgrestest.Commit) {
	b.Helper()
	before := time.Now()
	commit.Deliver()
	b.awaitSQL(`EXISTS (SELECT FROM pando.commits WHERE shards = '{}' AND created >= $1)`, before)
}

// cutCommits loses commits, loses their replies, and delivers one after its node has repeated it.
func (b *bank) cutCommits() {
	for _, statement := range []string{callSQL, sendSQL, projectionSQL} {
		for _, fault := range []func(*postgrestest.Commit){(*postgrestest.Commit).Disconnect, (*postgrestest.Commit).Deliver} {
			commit, cut := b.holdCommit(b.busiest(), statement)
			fault(commit)
			cut()
			b.awaitProgress()
		}
	}
	commit, cut := b.holdCommit(b.busiest(), callSQL)
	defer cut()
	commit.Disconnect()
	b.awaitProgress()
	b.deliverFenced(commit)
}

// killNodes kills owners between a commit and its reply, and replaces them at new addresses.
func (b *bank) killNodes() {
	for _, statement := range []string{callSQL, projectionSQL} {
		victim := b.busiest()
		commit, cut := b.holdCommit(victim, statement)
		commit.Deliver()
		victim.Kill()
		cut()
		if state := victim.Cmd.ProcessState; state.Exited() {
			b.Fatalf("the node had stopped before it was killed: %v", state)
		}
		b.nodes = b.without(victim)
		b.routeTo(b.nodes...)
		b.awaitTakeover(victim)
		b.addNode()
		b.awaitProgress()
	}
}

// pauseOwner freezes a node until others have changed all its accounts. Its last commit arrives only
// then, and it wakes up with reads of its outdated cache waiting in its sockets.
func (b *bank) pauseOwner() {
	victim := b.busiest()
	commit, cut := b.holdCommit(victim, callSQL)
	b.must(victim.Cmd.Process.Signal(syscall.SIGSTOP))
	b.routeTo(b.without(victim)...)
	b.awaitTakeover(victim)
	b.awaitProgress()
	b.deliverFenced(commit)
	cut()

	var sent atomic.Int64
	var readers sync.WaitGroup
	defer readers.Wait()
	trace := &httptrace.ClientTrace{WroteRequest: func(httptrace.WroteRequestInfo) { sent.Add(1) }}
	readers.Go(func() { b.readAll(httptrace.WithClientTrace(b.Context(), trace), victim) })
	b.eventually(func() error {
		if n := sent.Load(); n < accountCount {
			return fmt.Errorf("only %d reads have reached the paused node", n)
		}
		return nil
	})
	b.must(victim.Cmd.Process.Signal(syscall.SIGCONT))
}

func (b *bank) crashDatabase() {
	commit, cut := b.holdCommit(b.busiest(), callSQL)
	commit.Deliver()
	b.server.Crash()
	crashed := time.Now()
	cut()
	b.wantNoTransfer(b.nodes[0])
	b.server.Restart(b)
	b.db.Reset()
	b.awaitSQL(`pg_postmaster_start_time() > $1`, crashed)
}

// runSecondCluster lets another cluster take the schema while the first still has its quorum and its
// caches, and then hands the schema back.
func (b *bank) runSecondCluster() {
	const waiting = "waiting for another cluster"
	second := b.start(nil)
	second.Says(patience, waiting)
	b.wantNoTransfer(second)

	commit, cut := b.holdCommit(b.busiest(), callSQL)
	defer cut()
	for _, n := range b.nodes {
		n.proxy.Block()
	}
	b.routeTo(second)
	b.awaitSQL(`bool_and(address = $1) FROM pando.shards`, second.address)
	b.awaitProgress()
	b.deliverFenced(commit)
	if n := b.readAll(b.Context(), b.nodes...); n > 0 {
		b.Errorf("the first cluster has served %d reads after the takeover", n)
	}
	for _, n := range b.nodes {
		n.proxy.Unblock()
		n.Says(patience, waiting)
	}
	b.wantNoTransfer(b.nodes[0])

	b.must(second.Cmd.Process.Signal(syscall.SIGTERM))
	if code := second.Ends(patience); code != 0 {
		b.Errorf("the second cluster has stopped with exit code %d", code)
	}
	b.awaitTakeover(second)
	b.readAll(b.Context(), b.nodes...)
}

func (b *bank) wantNoTransfer(n *node) {
	b.Helper()
	req := request{Account: "0", Payment: &payment{b.books.serial.Add(1), 1, "1"}}
	if b.call(b.Context(), n, req).Outcome == succeeded {
		b.Errorf("%s has made a transfer without the database schema", n.address)
	}
}
