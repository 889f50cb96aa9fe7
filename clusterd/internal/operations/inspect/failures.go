package inspect

import (
	"slices"
	"sync"
	"time"
)

const (
	maxFailures     = 100
	maxFailureBytes = 512
	failureLifetime = 10 * time.Minute
)

// Failures remembers the latest error of the entities whose handlers have failed most recently. The zero
// value is empty, and safe for concurrent use.
type Failures struct {
	mu     sync.Mutex
	latest []failure // oldest first
}

type failure struct {
	entity Ref
	method string
	text   Value
	time   time.Time
}

// Add records the error of a handler.
func (fs *Failures) Add(now time.Time, entity Ref, method, text string) {
	added := failure{entity, method, Text([]byte(text), maxFailureBytes), now}
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.latest = slices.DeleteFunc(fs.latest, func(f failure) bool { return f.entity == entity })
	if len(fs.latest) == maxFailures {
		fs.latest = slices.Delete(fs.latest, 0, 1)
	}
	fs.latest = append(fs.latest, added)
}

// Forget removes the error of an entity.
func (fs *Failures) Forget(entity Ref) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	fs.latest = slices.DeleteFunc(fs.latest, func(f failure) bool { return f.entity == entity })
}

// Describe adds a note to the contents of an entity that has failed recently.
func (fs *Failures) Describe(now time.Time, entity Ref, c *Contents) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.latest {
		if age := now.Sub(f.time); f.entity == entity && age < failureLifetime {
			c.Notef("the handler of %s failed %v ago: %s", f.method, age.Round(time.Second), f.text)
		}
	}
}
