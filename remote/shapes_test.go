package remote

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/memnet"
	"github.com/pando-go/pando/remote/zstd"
)

var shapes = flag.Uint64("seeds", 2, "how many seeds TestRandomizedScenarios runs")

// TestRandomizedScenarios has two nodes and a client, each with a Config drawn from a seed, tell, ask, spawn
// and watch while links are cut, reset and slowed, and while one of them is followed by another
// process or a successor. Meanwhile secrets and authorities are replaced, and limits are reached.
// It checks the promises of the package, and that all comes to rest.
//
//	go test ./remote -v -run TestRandomizedScenarios -seeds 500
func TestRandomizedScenarios(t *testing.T) {
	for s := *first; s < *first+*shapes; s++ {
		t.Run(fmt.Sprint(s), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := &shapeWorld{t: t, net: memnet.New(), zstd: zstd.New(), r: rand.New(rand.NewPCG(s, 5)), letters: map[string]*shapeLetter{}, last: map[string]int{}}
				w.play()
			})
		})
	}
}

const shapeClient = 2 // the index of the system that nobody can dial

type shapeWorld struct {
	t       *testing.T
	net     *memnet.Network
	cas     []*authority // the old and the new one; nil: no TLS
	secrets bool
	zstd    *zstd.Codec
	dirs    [3]string // of the files of each
	wg      sync.WaitGroup

	mu      sync.Mutex
	r       *rand.Rand
	nodes   [3]*shapeNode
	steps   [3]int // how far each has come in rotate
	letters map[string]*shapeLetter
	last    map[string]int // the number that has arrived, by pair
	watches []*shapeWatch
}

type shapeNode struct {
	*actor.System
	r    *Remote
	i    int
	dead bool
}

type shapeLetter struct {
	from, to      *shapeNode
	arrived, dead int
}

type shapeWatch struct {
	from, to *shapeNode
	name     string
	stopped  bool
	ends     int
}

type shapeJSON struct{ Text string }

func (w *shapeWorld) draw(n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.r.IntN(n)
}

func oneOf[T any](w *shapeWorld, list ...T) T { return list[w.draw(len(list))] }

func (w *shapeWorld) pause(ms int) { time.Sleep(time.Duration(w.draw(ms)) * time.Millisecond) }

func (w *shapeWorld) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

func (w *shapeWorld) node(i int) (n *shapeNode) {
	w.locked(func() { n = w.nodes[i] })
	return n
}

func (w *shapeWorld) config(i int) Config {
	const s = time.Second
	c := Config{
		Dial: w.net.Dialer(address(i)), Logger: slog.New(shapeLog{w.t}), Expose: []string{"box*", "victim*", "echo"},
		UserLanes: oneOf(w, 1, 2, 5, 64), MaxMessage: oneOf(w, 1000, 100_000, 400_000), CompressBytes: oneOf(w, 1, 0),
		IdleTimeout: oneOf(w, s/10, s, 0), ControlIdleTimeout: oneOf(w, s/2, 0), SilenceTimeout: oneOf(w, 3*s, 30*s, 0),
		AckTimeout: oneOf(w, s, 0, 20*s), DialTimeout: oneOf(w, s, 0, 10*s), HandshakeTimeout: oneOf(w, s, 0),
		BackoffMin: oneOf(w, 0, s), BackoffMax: oneOf(w, s/5, 0, 20*s), ForgetAfter: oneOf(w, s, 0),
		ControlMessages: oneOf(w, 2, 0), MaxHandshakesPerHost: oneOf(w, 2, 0, 0),
		MaxConns: oneOf(w, 4, 0, 0), MaxPeers: oneOf(w, 2, 0, 0), MaxWatches: oneOf(w, 1, 0, 0),
		Compressions: oneOf(w, nil, []Compression{runs{}}, []Compression{w.zstd, runs{}}, []Compression{runs{}, w.zstd}),
		Codecs:       oneOf(w, nil, []Codec{JSON(map[string]any{"text": shapeJSON{}})}),
	}
	c.QueueBytes = c.MaxMessage + oneOf(w, 40_000, 1<<20)
	w.locked(func() { c.TLSFiles, c.SecretFile = w.writeFiles(i) })
	return c
}

// writeFiles writes what a node has after its step of the table in docs/operations/security.md. w.mu is held.
func (w *shapeWorld) writeFiles(i int) (files TLSFiles, secretFile string) {
	var trusted []*authority
	var secrets string
	for _, k := range [][]int{{0}, {0, 1}, {1, 0}, {1}}[w.steps[i]] {
		if secrets += strings.Repeat(fmt.Sprint(k), 16) + "\n"; w.cas != nil {
			trusted = append(trusted, w.cas[k])
		}
	}
	if w.cas != nil {
		files = trusted[0].files(w.dirs[i], trusted, fmt.Sprint("n", i))
	}
	if w.secrets {
		secretFile = filepath.Join(w.dirs[i], "secrets")
		write(w.t, secretFile, []byte(secrets))
	}
	return files, secretFile
}

// rotate replaces the secret and the authority. Each step outlasts the handshakes of the one before.
func (w *shapeWorld) rotate() {
	for range 3 {
		time.Sleep(12*time.Second + time.Microsecond) // never at the instant at which a process starts
		first := w.draw(3)
		for k := range 3 {
			i := (first + k) % 3
			if w.draw(3) == 0 { // for a while a file is half written
				r := w.node(i).r // what it has read last stays in force, so it must have read the last step
				if r.secrets(); r.tls != nil {
					r.tls()
				}
				write(w.t, filepath.Join(w.dirs[i], oneOf(w, "secrets", "cert.pem", "key.pem", "ca.pem")), nil)
			}
			w.pause(5000)
			w.locked(func() { w.steps[i]++; w.writeFiles(i) })
		}
	}
}

// fillPeerTable has a node post to addresses where nobody is, which take the places of MaxPeers.
func (w *shapeWorld) fillPeerTable(i int) {
	for k := range 8 {
		w.pause(20_000)
		r := w.node(i).r
		r.Post(Node{Address: fmt.Sprint("nobody", k, ":1")}, "beat", nil)
		r.sweep(r.cfg.ForgetAfter) // as among many peers
	}
}

// shapeLog fails the test when a node is refused for its secret, its certificate or its bytes.
type shapeLog struct{ t *testing.T }

func (shapeLog) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelWarn }
func (h shapeLog) WithAttrs([]slog.Attr) slog.Handler         { return h }
func (h shapeLog) WithGroup(string) slog.Handler              { return h }

func (h shapeLog) Handle(_ context.Context, r slog.Record) error {
	attrs := slices.Collect(r.Attrs)
	for _, a := range attrs {
		if code := a.Value.String(); code == CodeSecret || code == CodeCertificate || code == CodeMalformed {
			h.t.Errorf("%s: %v", r.Message, attrs)
		}
	}
	return nil
}

func (w *shapeWorld) must(err error) {
	if err != nil {
		w.t.Helper()
		w.t.Fatal(err)
	}
}

func (w *shapeWorld) start(i int, uid uint64) {
	cfg, self := w.config(i), address(i)
	var ln net.Listener
	var err error
	if i == shapeClient {
		self, err = TunnelAddress("web", cfg)
	} else {
		ln, err = w.net.Listen(self)
	}
	w.must(err)
	sys, err := actor.NewSystem(actor.Config{Name: "test", Address: self, UID: uid, Logger: cfg.Logger, Small: true})
	w.must(err)
	sys.Proto().EventStream.Subscribe(func(e any) {
		if d, ok := e.(*actor.DeadLetter); ok {
			w.note(d.Message, true)
		}
	})
	for k := range 3 {
		_, err := actor.Spawn(sys, fmt.Sprint("box", k), actor.Func(func(c *actor.Context[any], m any) error {
			if size, ok := m.(*wrapperspb.Int64Value); ok {
				c.Reply(wrapperspb.Bytes(make([]byte, size.Value)))
			}
			if m, ok := m.(*wrapperspb.UInt64Value); ok { // for the other node
				c.Forward(w.ref(w.node(i), w.node(int(m.Value)), "echo"))
			}
			w.note(m, false)
			return nil
		}))
		w.must(err)
	}
	w.must(sys.Register(shapeVictim))
	_, err = actor.Spawn(sys, "echo", actor.Func(func(c *actor.Context[any], m any) error { c.Reply(m); return nil }))
	w.must(err)
	r, err := Listen(sys, ln, cfg)
	w.must(err)
	w.enter(i, sys, r)
}

// enter makes r the one at i.
func (w *shapeWorld) enter(i int, sys *actor.System, r *Remote) {
	w.locked(func() { w.nodes[i] = &shapeNode{System: sys, r: r, i: i} })
}

// shapeVictim runs what it receives.
var shapeVictim = actor.NewKind("victim", func(string) actor.Behavior[any] {
	return actor.Func(func(c *actor.Context[any], m any) error {
		m.(func(*actor.Context[any]))(c)
		return nil
	})()
})

// letter returns the next message of a pair, in one of the encodings.
func (w *shapeWorld) letter(from, to *shapeNode, pair string, n int) any {
	text := fmt.Sprint(pair, " ", n)
	w.locked(func() { w.letters[text] = &shapeLetter{from: from, to: to} })
	text += " " + strings.Repeat(oneOf(w, "xx", "xy"), w.draw(oneOf(w, 50, 50, 50, 50, 50, 900, 900, 70_000, 400_000))/2)
	return oneOf[any](w, text, wrapperspb.String(text), wrapperspb.String(text), shapeJSON{text[:min(len(text), 2000)]})
}

// note counts a letter that has arrived, or is dead.
func (w *shapeWorld) note(m any, dead bool) {
	var text string
	switch m := m.(type) {
	case string:
		text = m
	case *wrapperspb.StringValue:
		text = m.Value
	case shapeJSON:
		text = m.Text
	case *Undecoded:
		text = strings.TrimPrefix(string(m.Payload), `{"Text":"`)
	}
	if !strings.HasPrefix(text, "#") {
		return
	}
	pair, n := parseChaos(text)
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.letters[fmt.Sprint(pair, " ", n)]
	if dead {
		l.dead++
		return
	}
	if l.arrived++; n <= w.last[pair] {
		w.t.Errorf("%s: %d arrived after %d", pair, n, w.last[pair])
	}
	w.last[pair] = n
}

func (w *shapeWorld) ref(from, to *shapeNode, name string) actor.Ref[any] {
	ref, err := actor.ParseRef[any](from.System, fmt.Sprintf("pando://test@%s/%s", to.Address(), name))
	w.must(err)
	return ref
}

// exact reports whether both are nodes in their first incarnation, so that nothing is given up.
func exact(a, b *shapeNode) bool {
	return !a.dead && !b.dead && a.i != shapeClient && b.i != shapeClient && b.UID() < 10
}

func (w *shapeWorld) talk(i, k int) {
	for n := 1; n <= 40; n++ {
		from, to, box := w.node(i), w.node(k), fmt.Sprint("box", w.draw(3))
		ref, pair := w.ref(from, to, box+oneOf(w, "", fmt.Sprintf("#%x", to.UID()))), fmt.Sprint("#", from.UID(), "#", k, box)
		switch w.draw(8) {
		case 0:
			w.wg.Go(func() { w.ask(from, to, ref) })
		case 1:
			w.wg.Go(func() { w.watch(from, to, fmt.Sprint("victim", i, "-", n)) })
		case 2:
			ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
			m := w.letter(from, to, pair, n)
			if ref.Send(ctx, m) != nil {
				w.locked(func() { delete(w.letters, fmt.Sprint(pair, " ", n)) })
			}
			cancel()
		default:
			ref.Tell(w.letter(from, to, pair, n))
		}
		w.pause(oneOf(w, 1, 1, 500, 8000))
	}
}

func (w *shapeWorld) ask(from, to *shapeNode, ref actor.Ref[any]) {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute)
	defer cancel()
	var q any = wrapperspb.Int64(int64(w.draw(oneOf(w, 100, 300_000))))
	if from.i == shapeClient {
		q = wrapperspb.UInt64(uint64(1 - to.i))
	}
	_, err := actor.Ask[any](ctx, ref.With(q))
	w.locked(func() {
		if errors.Is(err, context.DeadlineExceeded) && exact(from, to) {
			w.t.Errorf("an ask of %d at %d did not end", from.i, to.i)
		}
	})
}

// watch spawns an actor there and watches it. Its last words go to the watcher.
func (w *shapeWorld) watch(from, to *shapeNode, name string) {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Minute)
	defer cancel()
	if _, err := Spawn(ctx, from.r, to.Address(), shapeVictim, "", name); ctx.Err() != nil {
		w.t.Errorf("the spawn of %s did not end", name)
	} else if err != nil {
		to.ServiceHandle().SpawnKind("victim", "", name) // it may be there, or its system closed
	}
	x := &shapeWatch{from: from, to: to, name: name}
	watcher, err := actor.Spawn(from.System, "", func() actor.Behavior[any] { return &shapeWatcher{w, x} })
	if err != nil {
		return
	}
	w.locked(func() { w.watches = append(w.watches, x) })
	w.pause(20_000)
	back := w.ref(to, from, watcher.PID().Id)
	last := func(c *actor.Context[any]) {
		for n := range w.draw(4) {
			back.Tell(w.letter(to, from, fmt.Sprint("#", to.UID(), name), n+1))
		}
		w.locked(func() { x.stopped = true })
		c.Stop()
	}
	w.ref(to, to, name).Tell(last)
	if now := w.node(to.i); now != to {
		w.ref(now, now, name).Tell(last)
	}
}

type shapeWatcher struct {
	w *shapeWorld
	*shapeWatch
}

func (b *shapeWatcher) Started(c *actor.Context[any]) error {
	c.Watch(b.w.ref(b.from, b.to, b.name))
	return nil
}

func (b *shapeWatcher) Receive(_ *actor.Context[any], m any) error {
	g, ok := m.(actor.Gone)
	if !ok {
		b.w.note(m, false)
		return nil
	}
	b.w.locked(func() {
		refused := g.Why == actor.ErrNoActor && (b.to.r.cfg.MaxWatches == 1 || b.from.r.cfg.MaxPeers == 2)
		if b.ends++; refused || !exact(b.from, b.to) {
			return
		}
		b.w.last[fmt.Sprint("#", b.to.UID(), b.name)] = math.MaxInt // none of its messages may follow
		if !b.stopped {
			b.w.t.Errorf("Terminated of %s at %d, which lives: %v", b.name, b.to.i, g.Why)
		}
	})
	return nil
}

// Terminated goes behind what is in the mailbox, which it has overtaken as a system message.
func (b *shapeWatcher) Terminated(c *actor.Context[any], g actor.Gone) error {
	c.Self().Tell(g)
	return nil
}

func (w *shapeWorld) disturb() {
	for range 12 {
		w.pause(10_000)
		i := w.draw(3)
		a, b := address(i), address((i+1+w.draw(2))%3)
		switch w.draw(5) {
		case 0:
			w.net.Slow(a, b, time.Duration(w.draw(100))*time.Millisecond)
		case 1:
			w.net.Reset(a, b)
		default:
			oneOf(w, w.net.Cut, w.net.CutOneWay)(a, b)
			w.wg.Go(func() {
				if w.pause(oneOf(w, 1000, 10_000, 30_000, 120_000)); w.draw(2) == 0 {
					w.net.Reset(a, b)
				}
				w.net.Heal(a, b)
			})
		}
	}
}

// replace ends a process and starts another. The nodes hear of it late.
func (w *shapeWorld) replace(i int) {
	old := w.node(i)
	w.locked(func() { old.dead = true })
	ctx, cancel := context.WithTimeout(context.Background(), oneOf(w, 0, time.Minute))
	defer cancel()
	old.r.Close(ctx) // it fails if ctx ends
	uid := old.UID()
	if w.draw(2) == 0 {
		w.must(old.Close(context.Background()))
		w.start(i, uid+10)
	} else {
		var ln net.Listener
		if i != shapeClient {
			ln, _ = w.net.Listen(address(i))
		}
		old.ServiceHandle().Reincarnate(uid + 10)
		r, err := old.r.Reopen(ln)
		w.must(err)
		w.enter(i, old.System, r)
	}
	if i != shapeClient {
		w.pause(20_000)
		w.node(1 - i).r.Removed(Node{address(i), uid})
		w.node(1 - i).r.Known(Node{address(i), uid + 10})
	}
}

func (w *shapeWorld) play() {
	if w.secrets = w.draw(3) == 0; w.draw(6) == 0 {
		w.cas = []*authority{newAuthority(w.t), newAuthority(w.t)}
	}
	for i := range w.nodes {
		w.dirs[i] = w.t.TempDir()
		w.start(i, uint64(i+1))
	}
	for i := range w.nodes {
		w.wg.Go(func() { w.talk(i, (i+1)%3) })
		w.wg.Go(func() { w.talk(i, (i+2)%3) })
		w.wg.Go(func() { w.fillPeerTable(i) })
	}
	w.wg.Go(w.disturb)
	w.wg.Go(w.rotate)
	if w.draw(3) == 0 {
		w.pause(60_000)
		w.replace(w.draw(3))
	}
	stop := make(chan struct{})
	if w.draw(2) == 0 {
		go w.beat(stop)
	}
	w.wg.Wait()
	time.Sleep(time.Minute)
	for _, x := range w.watches { // a request to spawn may have come late
		n := w.node(x.to.i)
		w.locked(func() { x.stopped = true })
		n.Proto().Root.Stop(n.Proto().NewLocalPID(x.name))
	}
	w.awaitRoom()
	w.locked(w.check)
	close(stop)
	time.Sleep(10 * time.Minute)
	w.checkRest()
	for _, n := range w.nodes {
		w.must(errors.Join(n.r.Close(context.Background()), n.Close(context.Background())))
	}
	time.Sleep(time.Minute)
}

// awaitRoom waits for two minutes, and then for as long as connections are refused, within a
// limit: at MaxConns lanes take turns, and each keeps its place for IdleTimeout.
func (w *shapeWorld) awaitRoom() {
	refused := func() uint64 { return w.node(0).r.count.refused.Load() + w.node(1).r.count.refused.Load() }
	time.Sleep(time.Minute)
	for range 30 {
		before := refused()
		if time.Sleep(time.Minute); refused() == before {
			return
		}
	}
}

func (w *shapeWorld) check() {
	for name, l := range w.letters {
		if n := l.arrived + l.dead; n == 0 && !l.from.dead && !l.to.dead || n > 1 && exact(l.from, l.to) {
			w.t.Errorf("%s arrived %d times and died %d times", name, l.arrived, l.dead)
		}
	}
	for _, x := range w.watches {
		if x.ends != 1 && x.from.System == w.nodes[x.from.i].System {
			w.t.Errorf("got %d Terminated of %s at %d (replaced: %v), want 1", x.ends, x.name, x.to.i, x.to.dead)
		}
	}
}

// beat has the client speak each second.
func (w *shapeWorld) beat(stop chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-time.After(time.Second):
			w.node(shapeClient).r.Post(Node{Address: address(0)}, "beat", nil)
			w.node(shapeClient).r.Post(Node{Address: address(1)}, "beat", nil)
		}
	}
}

func (w *shapeWorld) checkRest() {
	for _, n := range w.nodes {
		for _, p := range n.r.allPeers() {
			p.mu.Lock()
			if used := p.quota.total(); used != 0 || p.inUse() {
				w.t.Errorf("%d is not at rest with %s: %d bytes, watches %v, watchers %v", n.i, p.address, used, p.watching, p.watchers)
			}
			p.mu.Unlock()
		}
	}
	if n := w.net.Conns(); n != 0 {
		w.t.Errorf("%d ends of connections are open", n)
	}
}
