package upgradetest

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/tidwall/redcon"
)

// The load: each key has a few clients that set, count up and read it.
const (
	loadKeys   = 24
	perKey     = 3
	loadPause  = 50 * time.Millisecond // between two commands of a client
	retryPause = 5 * time.Millisecond
	patience   = time.Minute // for one command, with all retries
)

// load is clients at work.
type load struct {
	t         *testing.T
	addresses []string
	begun     time.Time
	cancel    context.CancelFunc
	done      sync.WaitGroup
	keys      []*register

	answered, moved, down, lost atomic.Int64 // attempts, by how they ended
}

// register is one key, and what its clients have seen of it.
type register struct {
	name string

	mu      sync.Mutex
	history []porcupine.Operation
	last    time.Time     // an answer came
	gap     time.Duration // the longest between two answers, since gaps was called
}

// op is one attempt at a command.
type op struct {
	verb  string // SET, INCR or GET
	value int64  // to set
}

// unknown is the output of an attempt that may be carried out at any later time.
const unknown = -1

func startLoad(t *testing.T, addresses []string) *load {
	ctx, cancel := context.WithCancel(t.Context())
	l := &load{t: t, addresses: addresses, begun: time.Now(), cancel: cancel}
	for i := range loadKeys {
		key := &register{name: fmt.Sprint("register", i), last: time.Now()}
		l.keys = append(l.keys, key)
		for j := range perKey {
			l.done.Go(func() { l.client(ctx, key, i*perKey+j) })
		}
	}
	t.Cleanup(l.stop)
	return l
}

func (l *load) stop() {
	l.cancel()
	l.done.Wait()
}

// client gives one command after the other. Each value that it sets is new.
func (l *load) client(ctx context.Context, key *register, id int) {
	c := &client{nodes: l.addresses, next: id}
	defer c.close("")
	for n := 0; ctx.Err() == nil; n++ {
		verb := []string{"SET", "INCR", "GET", "INCR"}[n%4]
		if !l.command(c, key, id, verb, int64(id+1)*1e12+int64(n)*1e3) {
			return
		}
		time.Sleep(loadPause)
	}
}

// command repeats a command until it is answered, as client libraries do. After an
// attempt of unknown outcome it reads before it goes on: so few of those are open at a
// time, and the check of the history comes to an end.
func (l *load) command(c *client, key *register, id int, verb string, value int64) bool {
	for begun := time.Now(); time.Since(begun) < patience; time.Sleep(retryPause) {
		call := time.Since(l.begun)
		args := []string{verb, key.name}
		if verb == "SET" {
			args = append(args, strconv.FormatInt(value, 10))
		}
		reply, err := c.do(args...)
		switch {
		case errors.Is(err, errMoved):
			l.moved.Add(1)
		case errors.Is(err, errDown):
			l.down.Add(1)
		case errors.Is(err, errLost):
			l.lost.Add(1)
			key.note(id, op{verb, value}, call, time.Since(l.begun), unknown)
			verb = "GET"
		case reply.Type == redcon.Error:
			l.t.Errorf("%s %s was refused: %s", verb, key.name, reply)
			return false
		default:
			l.answered.Add(1)
			key.note(id, op{verb, value}, call, time.Since(l.begun), reply.Int())
			return true
		}
	}
	l.t.Errorf("%s %s had no answer for %v", verb, key.name, patience)
	return false
}

// note adds an attempt to the history.
func (k *register) note(id int, in op, call, end time.Duration, out int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	o := porcupine.Operation{ClientId: id, Input: in, Call: int64(call), Output: out, Return: int64(end)}
	switch {
	case out != unknown:
		k.gap, k.last = max(k.gap, time.Since(k.last)), time.Now()
	case in.verb == "GET":
		return
	default:
		o.Return = 1 << 62
	}
	k.history = append(k.history, o)
}

// progress waits until each key has answered again.
func (l *load) progress() error {
	since := time.Now()
	for _, k := range l.keys {
		for answered := false; !answered; time.Sleep(retryPause) {
			k.mu.Lock()
			answered = k.last.After(since)
			k.mu.Unlock()
			if time.Since(since) > patience {
				return fmt.Errorf("%s has not answered for %v", k.name, patience)
			}
		}
	}
	return nil
}

// report tells what clients have noticed since the last one.
func (l *load) report() string {
	var longest time.Duration
	var name string
	for _, k := range l.keys {
		k.mu.Lock()
		if k.gap > longest {
			longest, name = k.gap, k.name
		}
		k.gap = 0
		k.mu.Unlock()
	}
	return fmt.Sprintf("%d commands answered; attempts sent to another node %d, not carried out %d, lost with their connection %d; longest gap of a key %v (%s)",
		l.answered.Swap(0), l.moved.Swap(0), l.down.Swap(0), l.lost.Swap(0), longest.Round(time.Millisecond), name)
}

// check tells whether what clients saw of each key could come from one copy.
func (l *load) check() {
	l.t.Helper()
	total := 0
	for _, k := range l.keys {
		total += len(k.history)
		if got := porcupine.CheckOperationsTimeout(registerModel, k.history, patience); got != porcupine.Ok {
			l.t.Errorf("the history of %s is not linearizable: %s", k.name, got)
		}
	}
	l.t.Logf("%d operations on %d keys are linearizable", total, len(l.keys))
}

// registerModel is a number that is 0 at first.
var registerModel = porcupine.Model{
	Init: func() any { return int64(0) },
	Step: func(state, input, output any) (bool, any) {
		now, in, out := state.(int64), input.(op), output.(int64)
		switch in.verb {
		case "SET":
			return true, in.value
		case "INCR":
			return out == now+1 || out == unknown, now + 1
		}
		return out == now, now
	},
	Equal: func(a, b any) bool { return a == b },
}
