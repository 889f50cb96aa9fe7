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

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/testsupport/bank"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

var rounds = flag.Int("rounds", 1, "how often TestSystemBank injects each fault")

func TestSystemBank(t *testing.T) {
	longtest.Only(t)
	if testing.Short() {
		t.Skip("starts real processes")
	}
	b := newCluster(t)
	defer b.books.StartReaders(accountCount/2, func(int) entity.Caller { return b.client })()
	for range *rounds {
		b.survive("cut commits", b.cutCommits)
		b.survive("killed nodes", b.killNodes)
		b.survive("paused owner", b.pauseOwner)
		b.survive("database crash", b.crashDatabase)
		b.survive("second cluster", b.runSecondCluster)
	}
}

// survive injects a fault under load, and then audits the bank.
func (b *cluster) survive(name string, fault func()) {
	began, stop := time.Now(), b.startLoad()
	defer stop()
	b.awaitProgress()
	fault()
	b.awaitHealthy()
	b.routeTo(b.nodes...)
	b.awaitProgress()
	stop()
	b.books.AuditSQL(b.client, b.server)
	b.awaitHealthy()
	b.Logf("%s: %v; so far %d reads, and transfers %v", name, time.Since(began).Round(time.Second), b.reads.Load(), b.books.Outcomes())
}

// Parts of the statements that store a call, a delivered send, and a projection's results.
const callSQL, sendSQL, projectionSQL = "put_call", "put_received", "INTO sums"

// holdCommit waits until a node commits a statement, and holds that back. The node never gets a reply.
// The caller may deliver the commit, and must then cut the connection.
func (b *cluster) holdCommit(n *node, statement string) (_ *pgtest.Commit, cut func()) {
	b.Helper()
	held, done := make(chan *pgtest.Commit, 1), make(chan struct{})
	n.proxy.CutCommit(statement, func(c *pgtest.Commit) {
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

func (b *cluster) awaitTakeover(from *node) {
	b.Helper()
	b.awaitSQL(`NOT EXISTS (SELECT FROM pando.shards WHERE address = $1)`, from.address)
}

// deliverFenced delivers a commit, and checks that the database ran it without writing to any shard.
func (b *cluster) deliverFenced(commit *pgtest.Commit) {
	b.Helper()
	before := time.Now()
	commit.Deliver()
	b.awaitSQL(`EXISTS (SELECT FROM pando.commits WHERE shards = '{}' AND created >= $1)`, before)
}

// cutCommits loses commits, loses their replies, and delivers one after its node has repeated it.
func (b *cluster) cutCommits() {
	for _, statement := range []string{callSQL, sendSQL, projectionSQL} {
		for _, fault := range []func(*pgtest.Commit){(*pgtest.Commit).Disconnect, (*pgtest.Commit).Deliver} {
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
func (b *cluster) killNodes() {
	for _, statement := range []string{callSQL, projectionSQL} {
		victim := b.busiest()
		commit, cut := b.holdCommit(victim, statement)
		commit.Deliver()
		victim.kill()
		cut()
		if state := victim.cmd.ProcessState; state.Exited() {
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
func (b *cluster) pauseOwner() {
	victim := b.busiest()
	commit, cut := b.holdCommit(victim, callSQL)
	b.must(victim.cmd.Process.Signal(syscall.SIGSTOP))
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
	b.must(victim.cmd.Process.Signal(syscall.SIGCONT))
}

func (b *cluster) crashDatabase() {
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
func (b *cluster) runSecondCluster() {
	const waiting = "waiting for another cluster"
	second := b.start(nil)
	b.awaitLog(second, waiting)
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
		b.awaitLog(n, waiting)
	}
	b.wantNoTransfer(b.nodes[0])

	b.must(second.cmd.Process.Signal(syscall.SIGTERM))
	if code := b.awaitExit(second); code != 0 {
		b.Errorf("the second cluster has stopped with exit code %d", code)
	}
	b.awaitTakeover(second)
	b.readAll(b.Context(), b.nodes...)
}

func (b *cluster) wantNoTransfer(n *node) {
	b.Helper()
	free := bank.Transfer{ID: b.nextID(), To: "1"} // no lack of funds can prevent it
	if b.books.Call(b.Context(), n.call, bank.Request{Action: bank.Debit, Account: "0", Transfer: free}).Outcome == bank.Succeeded {
		b.Errorf("%s has made a transfer without the database schema", n.address)
	}
}
