package actortest

import (
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
)

// received is a message and its asker.
type received[M any] struct {
	msg   M
	asker actor.Replier
}

// inbox holds what a probe has received and the test has not read yet.
type inbox[M any] struct {
	changed chan struct{} // holds one token if there was an update since the last check

	mu      sync.Mutex
	queue   []received[M]
	watched map[string]*actor.Gone // by the texts of the refs; nil while the actor lives
}

// await calls found now and after each update until it returns true. It returns false after d.
func (in *inbox[M]) await(d time.Duration, found func() bool) bool {
	for until := time.Now().Add(d); !found(); {
		left := time.Until(until)
		if left <= 0 {
			return false
		}
		select {
		case <-in.changed:
		case <-time.After(left):
		}
	}
	return true
}

func (in *inbox[M]) update(change func()) {
	in.mu.Lock()
	change()
	in.mu.Unlock()
	select {
	case in.changed <- struct{}{}:
	default:
	}
}

func (in *inbox[M]) pop() (m received[M], ok bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if len(in.queue) == 0 {
		return m, false
	}
	m, in.queue = in.queue[0], in.queue[1:]
	return m, true
}

func (in *inbox[M]) popGone(text string) (actor.Gone, bool) {
	in.mu.Lock()
	defer in.mu.Unlock()
	g := in.watched[text]
	if g == nil {
		return actor.Gone{}, false
	}
	delete(in.watched, text)
	return *g, true
}

func (in *inbox[M]) len() int {
	in.mu.Lock()
	defer in.mu.Unlock()
	return len(in.queue)
}

func (in *inbox[M]) list() (all []M) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, m := range in.queue {
		all = append(all, m.msg)
	}
	return all
}

func (in *inbox[M]) addWatch(text string) {
	in.mu.Lock()
	defer in.mu.Unlock()
	if _, known := in.watched[text]; !known {
		in.watched[text] = nil
	}
}

func (in *inbox[M]) isWatched(text string) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	_, ok := in.watched[text]
	return ok
}
