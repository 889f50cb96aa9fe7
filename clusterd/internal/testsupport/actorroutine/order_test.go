package actorroutine

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// anyRoutee is the receiver of a note that one spectator of a router's choice must get.
const anyRoutee = "any routee"

// stream identifies notes that must stay in order.
type stream struct {
	from, to string
	route    route
}

func (s stream) String() string { return fmt.Sprintf("%s to %s (%s)", s.from, s.to, s.route) }

// delivery is one note for one receiver.
type delivery struct {
	stream
	number int
}

func (a *audit) addSpectator(name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.spectators[name] = true
}

func (a *audit) removeSpectator(name string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.spectators, name)
}

// tell returns a note that must reach one receiver.
func (a *audit) tell(from, to string) note { return a.tellVia(from, to, direct) }

func (a *audit) tellVia(from, to string, via route) note {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.newNote(from, via, to)
}

// anycast returns a note that must reach one routee.
func (a *audit) anycast(from string) note {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.newNote(from, viaRouter, anyRoutee)
}

// broadcast returns a note that must reach every subscriber on a route.
func (a *audit) broadcast(from string, via route) note {
	a.mu.Lock()
	defer a.mu.Unlock()
	if via == route(news.Name()) {
		return a.newNote(from, via, slices.Collect(maps.Keys(a.tables))...)
	}
	var receivers []string
	for name := range a.spectators {
		if via != viaGroup || !isClient(name) {
			receivers = append(receivers, name)
		}
	}
	return a.newNote(from, via, receivers...)
}

// newNote requires a.mu.
func (a *audit) newNote(from string, via route, receivers ...string) note {
	a.number++
	for _, to := range receivers {
		a.inTransit[delivery{stream{from, to, via}, a.number}] = time.Now()
	}
	return note{From: from, Route: via, Number: a.number, Slow: slowness(a.slowCodec.Load())}
}

func (a *audit) receive(receiver string, m note) {
	a.mu.Lock()
	defer a.mu.Unlock()
	s := stream{m.From, receiver, m.Route}
	d := delivery{s, m.Number}
	if m.Route == viaRouter {
		d.to = anyRoutee
	}
	switch {
	case a.arrived[d]:
		a.fail("duplicate messages", "%s %v: %d", clock(time.Now()), s, m.Number)
	case m.Number <= a.latest[s] && !a.exempt.allowReordering(s):
		a.overtake(s, "%d came after %d", m.Number, a.latest[s])
	}
	delete(a.inTransit, d)
	a.arrived[d], a.latest[s] = true, max(a.latest[s], m.Number)
}

// overtake records a fault of order. It requires a.mu.
func (a *audit) overtake(s stream, format string, args ...any) {
	a.overtaken[s] = append(a.overtaken[s], fmt.Sprintf("%s %v: %s", clock(time.Now()), s, fmt.Sprintf(format, args...)))
}

func (a *audit) checkOrder() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for s, cases := range a.overtaken {
		for _, text := range cases {
			if !a.exempt.ranOutOfTime(s) {
				a.fail("reordered messages", "%s", text)
			}
		}
	}
}

func (a *audit) checkLosses() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for d, sent := range a.inTransit {
		if !a.exempt.allowLoss(d.stream) {
			a.fail("lost messages", "%s %v: %d", clock(sent), d.stream, d.number)
		}
	}
}
