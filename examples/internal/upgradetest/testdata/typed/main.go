// Typed keeps plain, saved and typed entities busy. The tests build it against the release and against the present version.
//
//	typed node FLAGS              runs a node
//	typed client NAME ADDRESS...  calls entities until its input ends
//	typed greet ADDRESS...        calls a query that only some nodes have
//
// For each line of input, the client checks the effects of all its calls and prints their number. It
// exits if a call or a check fails.
package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/examples/internal/version"
)

const (
	shards      = 8
	workers     = 6 // per client; each has its own counter
	historySize = 5
	maxBacklog  = 20 // events of one counter; on a slow machine the projection would fall ever further behind
	callPause   = 50 * time.Millisecond
	workDelay   = 3 * callPause // of timers and tasks, so that some are pending whenever a shard moves
	patience    = time.Minute
)

// counter numbers its calls. Each call passes its number to a timer, a task, a send and an event.
type counter struct{ Calls, TimerSum, TaskSum int }

// follower expects the numbers 1, 2, 3 and so on.
type follower struct {
	Last, OutOfOrder int
	Record           uint64 // the highest record number from the projection, which may repeat records
}

func (f *follower) follow(n int) {
	if n != f.Last+1 {
		f.OutOfOrder++
	}
	f.Last = n
}

var (
	counters    = entity.Define[counter]("counter", entity.KeepHistory(historySize))
	increment   = entity.NewMethod[entity.None, int](counters, "increment")
	fire        = entity.NewCommand[int](counters, "fire")
	work        = entity.NewTask[int, int](counters, "work")
	getCounter  = entity.NewQuery[entity.None, counter](counters, "get")
	incremented = entity.NewEvent[int](counters, "incremented")
	projection  = entity.NewProjection("events")

	followers   = entity.Define[follower]("follower")
	followSend  = entity.NewCommand[int](followers, "send")
	followEvent = entity.NewCommand[entity.Record[int]](followers, "event")
	getFollower = entity.NewQuery[entity.None, follower](followers, "get")

	greet = entity.NewQuery[entity.None, follower](entity.Define[follower]("greeter"), "greet")
)

var handlers = []entity.Handler{
	increment.Handle(func(c *entity.Context[counter], _ entity.None) (int, error) {
		c.State.Calls++
		n := c.State.Calls
		fire.After(c, fmt.Sprint(n), workDelay, n)
		work.Start(c, "", n)
		followSend.Send(c, "sends-"+c.ID, n)
		incremented.Emit(c, n)
		return n, nil
	}),
	fire.Handle(func(c *entity.Context[counter], n int) error {
		c.State.TimerSum += n
		return nil
	}),
	work.Handle(func(a *entity.Attempt, n int) (int, error) {
		time.Sleep(workDelay)
		return n, a.Err()
	}, func(c *entity.Context[counter], _, result int, err error) error {
		c.State.TaskSum += result
		return err
	}),
	getCounter.Handle(func(c *counter, _ entity.None) (counter, error) { return *c, nil }),
	projection.Handle(entity.OnEvent(incremented, func(a *entity.Attempt, r entity.Record[int]) error {
		return followEvent.Call(a, a, "events-"+r.ID, r)
	})),
	followSend.Handle(func(c *entity.Context[follower], n int) error {
		c.State.follow(n)
		return nil
	}),
	followEvent.Handle(func(c *entity.Context[follower], r entity.Record[int]) error {
		if r.Number > c.State.Record {
			c.State.Record = r.Number
			c.State.follow(r.Value)
		}
		return nil
	}),
	getFollower.Handle(func(f *follower, _ entity.None) (follower, error) {
		return follower{Last: f.Last, OutOfOrder: f.OutOfOrder}, nil
	}),
}

func main() {
	switch os.Args[1] {
	case "node":
		runNode(os.Args[2:])
	case "greet":
		runGreeter(os.Args[2:])
	default:
		runClient(os.Args[2], os.Args[3:])
	}
}

func runNode(args []string) {
	listen := flag.String("listen", "", "address for nodes and clients")
	seeds := flag.String("seeds", "", "addresses of the seed nodes")
	adminAddress := flag.String("admin", "", "address of the admin service")
	dir := flag.String("dir", "", "directory of the embedded backend")
	url := flag.String("postgres", "", "URL of the database, instead of -dir")
	untilEOF := flag.Bool("until-eof", false, "exit when the input ends")
	token := flag.String("token", "", "token of the admin service")
	lackTypes := flag.Bool("lack-types", false, "host only one of the stored kinds")
	greetAs := flag.String("greet-as", "", "also host the kind greeter, and report this version")
	must(flag.CommandLine.Parse(args))
	handlers = slices.Concat(handlers, journalHandlers, scoreHandlers)
	services := scoreServices()
	if *greetAs != "" {
		handlers = append(handlers, greet.Handle(func(*follower, entity.None) (follower, error) { return follower{}, nil }))
	}
	if *lackTypes {
		services = []clusterd.Service{sharding.Proxy()}
		handlers = []entity.Handler{entity.NewCommand[int](entity.Define[follower]("follower"), "ignore").Handle(func(*entity.Context[follower], int) error { return nil })}
	}
	if *untilEOF {
		go func() {
			_, _ = io.Copy(io.Discard, os.Stdin)
			os.Exit(1)
		}()
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	node, err := clusterd.Start(ctx, clusterd.Config{
		Name: "typed", Version: cmp.Or(*greetAs, version.String()), Listen: *listen, Seeds: strings.Split(*seeds, ","),
		Services: append([]clusterd.Service{entity.Host(openBackend(*dir, *url), handlers...), client.Gateway()}, services...),
	})
	must(err)
	_, err = admin.Serve(node, *adminAddress, admin.Config{Token: *token})
	must(err)
	must(node.Run(ctx))
}

func openBackend(dir, url string) entity.Backend {
	if url != "" {
		pool, err := pgxpool.New(context.Background(), url)
		must(err)
		return postgres.Config{Shards: shards}.New(pool)
	}
	data, err := datadir.Open(dir)
	must(err)
	return embedded.New(durable.Config{Store: data, Shards: shards})
}

func connect(addresses []string) *client.Client {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	c, err := client.Connect(ctx, client.Config{Name: "typed", Nodes: addresses})
	must(err)
	return c
}

// runGreeter fails unless some calls succeed, and the others are retried until their deadline.
func runGreeter(addresses []string) {
	c, results := connect(addresses), make([]error, 8*shards)
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	var calls sync.WaitGroup
	for i := range results {
		calls.Go(func() { _, results[i] = greet.Call(ctx, c, fmt.Sprint(i), entity.None{}) })
	}
	calls.Wait()
	if err := errors.Join(results...); !slices.Contains(results, nil) || errors.Is(err, entity.ErrPermanent) || !errors.Is(err, entity.ErrRetryable) {
		log.Fatalf("greet: got %v, want successes and retries", results)
	}
}

func runClient(name string, addresses []string) {
	c := connect(addresses)
	var all []*worker
	for i := range workers {
		id := fmt.Sprint(name, i)
		all = append(all, &worker{
			via: c, id: id, busy: []*player{{via: c, kind: "plain", id: id}, {via: c, kind: "saved", id: id}},
			resting: &player{via: c, kind: "saved", id: "resting-" + id},
		})
	}
	all[0].afterCall = keepJournal(c, name)
	for input := bufio.NewScanner(os.Stdin); ; {
		var running sync.WaitGroup
		stop := make(chan struct{})
		for _, w := range all {
			running.Go(func() {
				w.callUntil(stop)
				w.check()
			})
		}
		if !input.Scan() {
			return
		}
		close(stop)
		running.Wait()
		calls := 0
		for _, w := range all {
			calls += w.calls
		}
		fmt.Println(calls)
	}
}

// worker is the only caller of one counter and three scores. The library ends each of its calls within a minute.
type worker struct {
	via   entity.Caller
	id    string
	calls int
	keys  []int // a call with an idempotency key from before each check

	busy    []*player // get an ask with each call
	resting *player   // gets one ask between two checks, so it is loaded and woken from its copy

	afterCall func() // may be nil
}

func (w *worker) callUntil(stop <-chan struct{}) {
	w.resting.raise(restingDelay)
	for {
		w.calls++
		w.call(w.calls)
		for _, p := range w.busy {
			p.raise(workDelay)
		}
		if w.afterCall != nil {
			w.afterCall()
		}
		if w.calls%maxBacklog == 0 {
			must(projection.Wait(context.Background(), w.via, w.id))
		}
		select {
		case <-stop:
			return
		case <-time.After(callPause):
		}
	}
}

// call makes the nth call. Odd calls have an idempotency key, so they can be repeated.
func (w *worker) call(n int) {
	var opts []entity.CallOption
	if n%2 == 1 {
		opts = append(opts, entity.Key(fmt.Sprint(n)))
	}
	if got, err := increment.Call(context.Background(), w.via, w.id, entity.None{}, opts...); err != nil || got != n {
		log.Fatalf("increment %s: got %d, %v; want %d", w.id, got, err, n)
	}
}

func (w *worker) check() {
	w.keys = append(w.keys, (w.calls-1)|1)
	for _, n := range w.keys {
		w.call(n)
	}
	for _, p := range append(w.busy, w.resting) {
		p.check()
	}
	sum := w.calls * (w.calls + 1) / 2
	await(w.via, getCounter, w.id, counter{Calls: w.calls, TimerSum: sum, TaskSum: sum})
	await(w.via, getFollower, "sends-"+w.id, follower{Last: w.calls})
	await(w.via, getFollower, "events-"+w.id, follower{Last: w.calls})

	var got, want []int
	for record, err := range counters.History(context.Background(), w.via, w.id) {
		must(err)
		n, _ := incremented.From(record)
		got = append(got, n)
	}
	for n := max(1, w.calls-historySize+1); n <= w.calls; n++ {
		want = append(want, n)
	}
	if !slices.Equal(got, want) {
		log.Fatalf("history of %s: got %v, want %v", w.id, got, want)
	}
}

// await waits until an entity has a state.
func await[S comparable](via entity.Caller, get entity.Query[entity.None, S, S], id string, want S) {
	for start := time.Now(); ; time.Sleep(callPause) {
		got, err := get.Call(context.Background(), via, id, entity.None{})
		if err == nil && got == want {
			return
		}
		if err != nil || time.Since(start) > patience {
			log.Fatalf("state of %s: got %+v, %v; want %+v", id, got, err, want)
		}
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
