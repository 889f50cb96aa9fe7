package clustertest

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/sandbox"
)

// browser is the address of the clients from [Kit.HTTPClient].
const browser = "browser:1"

// RunApp is like [Run] for a program of package app. C must be app.Config, which this package does not import so
// that other tests need not link it. Each start of node i runs service(i), so a test deploys a new program by
// changing that result before [Kit.Restart].
//
// The nodes have the services, defaults, HTTP server and OnStart that they have in production. RunApp calls f, and
// [Kit.Settle] returns, only when all of them are healthy. These things differ:
//
//   - The environment is ignored, and so are the fields for addresses, seeds, discovery and credentials.
//     [Kit.HTTPClient] reaches the HTTP servers. There is no admin service.
//   - Typed entities use the embedded backend, even if Postgres is set. Each node has a disk in memory that survives
//     its restarts. To inject faults or restore a backup, set Embedded.Store to a store of your own.
//   - Shards defaults to 4, and Embedded.Expect to n. Embedded.Existing is ignored.
func RunApp[C interface{ Run(context.Context) error }](t *testing.T, n int, service func(i int) C, f func(k *Kit)) {
	t.Helper()
	run(t, n, &Kit{app: func(i int) func(context.Context) error { return service(i).Run }}, func(k *Kit) {
		for i := range n {
			k.awaitHealthy(i + 1)
		}
		f(k)
	})
}

// HTTPClient returns a client for the HTTP servers of [RunApp]. Node 1 serves http://n1, node 2 http://n2, and
// so on. Killing a node breaks its connections, and freezing it silences them. [Kit.Cut] does not affect them.
func (k *Kit) HTTPClient() *http.Client {
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		return k.net.Dial(ctx, browser, address)
	}
	return &http.Client{Transport: &http.Transport{DialContext: dial}}
}

func httpAddress(i int) string { return fmt.Sprintf("n%d:80", i) }

// program is one call of app.Config.Run.
type program struct {
	done chan struct{}
	err  error // set before done is closed
}

// startApp returns once the program has started its node.
func (k *Kit) startApp(i int) (*clusterd.Node, error) {
	n, started := k.nodeAt(i), make(chan *clusterd.Node, 1)
	ctx := sandbox.NewContext(k.T.Context(), &sandbox.Sandbox{
		Configure:  func(cfg clusterd.Config) clusterd.Config { return k.configure(i, cfg) },
		Nodes:      k.initial,
		Disk:       &n.disk,
		ListenHTTP: func() (net.Listener, error) { return k.net.Listen(httpAddress(i)) },
		Started:    func(node *clusterd.Node) { started <- node },
	})
	p, run := &program{done: make(chan struct{})}, k.app(i)
	n.program = p
	go func() {
		defer close(p.done)
		defer close(started)
		p.err = run(ctx)
	}()
	if node := <-started; node != nil {
		return node, nil
	}
	return nil, fmt.Errorf("the program has ended: %w", p.wait())
}

// wait returns the result of a program whose node has stopped, or nil if there is no program.
func (p *program) wait() error {
	if p == nil {
		return nil
	}
	<-p.done
	return p.err
}

// awaitHealthy waits until the program of node i accepts work.
func (k *Kit) awaitHealthy(i int) {
	k.T.Helper()
	n := k.nodeAt(i)
	if !poll(func() bool { return n.stopped() || n.node.Healthy() == nil }) {
		k.T.Fatalf("node %d is not healthy: %v", i, n.node.Healthy())
	} else if n.stopped() {
		k.T.Fatalf("node %d has stopped: %v", i, n.program.wait())
	}
}
