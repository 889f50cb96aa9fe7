package proclimit

import (
	"context"
	"hash/maphash"
	"log/slog"
	"maps"
	"net"
	"slices"
	"sync"
	"time"
)

const (
	// Window is the period during which a repeated line is suppressed.
	Window = time.Minute
	// Burst is the maximum number of distinct lines with the same message per Window.
	Burst = 16

	maxTopics = 256
)

// Logger returns a logger that writes to l and suppresses repetitions.
func Logger(l *slog.Logger) *slog.Logger {
	if _, ok := l.Handler().(*handler); ok {
		return l
	}
	return slog.New(&handler{Handler: l.Handler(), limiter: &limiter{topics: make(map[topic]*history)}})
}

// handler is a slog.Handler in front of another. Those made by With share the limiter.
type handler struct {
	slog.Handler
	attrsHash uint64 // hash of what With and WithGroup have added
	limiter   *limiter
}

// Handle implements slog.Handler.
func (h *handler) Handle(ctx context.Context, r slog.Record) error {
	r = shortenRecord(r) // a copy, since the record may be buffered or modified
	if r.Level >= slog.LevelWarn {
		t, line := fingerprint(r, h.attrsHash)
		ok, left := h.limiter.admit(t, line, r.Time)
		if !ok {
			return nil
		}
		if left > 0 {
			r.AddAttrs(slog.Uint64("left_out", left))
		}
	}
	return h.limiter.out.write(ctx, h.Handler, r)
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := &handler{Handler: h.Handler.WithAttrs(attrs), attrsHash: h.attrsHash, limiter: h.limiter}
	for _, a := range attrs {
		next.attrsHash = mix(next.attrsHash, a.String())
	}
	return next
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{Handler: h.Handler.WithGroup(name), attrsHash: mix(h.attrsHash, name), limiter: h.limiter}
}

// topic is the key by which lines are rate-limited. It includes the code, so that a flood of one code does
// not hide another.
type topic struct{ message, code string }

// fingerprint returns the topic of a record, and a hash of its message and attributes.
func fingerprint(r slog.Record, with uint64) (t topic, line uint64) {
	t.message, line = r.Message, mix(with, r.Message)
	r.Attrs(func(a slog.Attr) bool {
		if isMeasurement(a) {
			return true
		}
		if a.Key == "code" {
			t.code = a.Value.String()
		}
		if from, ok := a.Value.Any().(net.Addr); ok {
			a = slog.String(a.Key, host(from))
		}
		line = mix(line, a.String())
		return true
	})
	return t, line
}

// isMeasurement reports whether an attribute gives the size of a problem rather than its subject.
func isMeasurement(a slog.Attr) bool {
	switch a.Value.Kind() {
	case slog.KindDuration:
		return true
	case slog.KindInt64, slog.KindUint64:
		return slices.Contains(countKeys, a.Key)
	}
	return false
}

// countKeys are the keys under which counts are logged.
var countKeys = []string{"contacts", "count", "dropped", "entities", "messages", "packets", "places", "replicas", "shards", "times"}

// host returns an address without its port, which changes with each connection attempt.
func host(a net.Addr) string {
	if h, _, err := net.SplitHostPort(a.String()); err == nil {
		return h
	}
	return a.String()
}

var seed = maphash.MakeSeed()

func mix(sum uint64, text string) uint64 {
	return maphash.Comparable(seed, struct {
		sum  uint64
		text string
	}{sum, text})
}

// limiter remembers what was logged recently.
type limiter struct {
	out writer

	mu     sync.Mutex
	topics map[topic]*history
}

// history is what was logged of one topic.
type history struct {
	logged  []loggedLine // in the last Window, oldest first
	dropped uint64       // since the last line that was logged
}

type loggedLine struct {
	line uint64
	at   time.Time
}

// admit reports whether a line is to be logged, and how many were left out before.
func (l *limiter) admit(t topic, line uint64, now time.Time) (ok bool, left uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	p := l.topics[t]
	if p == nil {
		p = l.addTopic(t, now)
	}
	p.logged = slices.DeleteFunc(p.logged, func(s loggedLine) bool { return now.Sub(s.at) >= Window })
	if len(p.logged) >= Burst || slices.ContainsFunc(p.logged, func(s loggedLine) bool { return s.line == line }) {
		p.dropped++
		return false, 0
	}
	p.logged = append(p.logged, loggedLine{line, now})
	left, p.dropped = p.dropped, 0
	return true, left
}

// addTopic starts the history of a topic. Codes come from other nodes, so the number of topics is limited.
// Further topics share one history until others have been silent for a Window.
func (l *limiter) addTopic(t topic, now time.Time) *history {
	if len(l.topics) >= maxTopics {
		maps.DeleteFunc(l.topics, func(_ topic, p *history) bool { return now.Sub(p.logged[len(p.logged)-1].at) >= Window })
	}
	if len(l.topics) >= maxTopics {
		t = topic{}
	}
	if l.topics[t] == nil {
		l.topics[t] = new(history)
	}
	return l.topics[t]
}
