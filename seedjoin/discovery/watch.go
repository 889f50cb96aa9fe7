package discovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"net"
	"regexp"
	"slices"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
)

// Config configures [Watch].
type Config struct {
	// Source is the source to poll. It is required.
	Source Source
	// Every is the interval between lookups. The default is 5 s. With hundreds of nodes, raise it to
	// reduce the load on the source.
	Every time.Duration
	// Margin is how long a list must stay unchanged to be considered stable. The default is 5 s.
	Margin time.Duration
	// Timeout is the time limit for one lookup. The default is 5 s. Once a DNS query has timed out, the
	// default is 25 s until a lookup is quick again, so that the resolver can pass over silent name servers.
	Timeout time.Duration
	// Backoff is the delay after a failed lookup. It doubles with each further failure, up to 30 s.
	// The default is 500 ms.
	Backoff time.Duration
	// Logger receives lookup failures and list changes. The default is slog.Default().
	Logger *slog.Logger
	// Failed, if not nil, is called with the error of a failed lookup, and with nil when lookups
	// succeed again. It runs on the goroutine that called Watch.
	Failed func(error)
}

const (
	// maxBackoff bounds the pause after failures.
	maxBackoff = 30 * time.Second
	// slowDNSAllowance extends the default Timeout. A resolver waits 5 s for each silent name server, and
	// starts again with the first one if its caller gives up.
	slowDNSAllowance = 20 * time.Second
)

// List is the current set of contact points.
type List struct {
	Addresses []string // sorted, at most Limit; never empty
	Stable    bool     // the list has not changed for Config.Margin
}

// Validate returns an error that matches ErrConfig if the configuration is invalid.
func (c Config) Validate() error {
	_, err := c.withDefaults()
	return err
}

func (c Config) withDefaults() (Config, error) {
	if c.Source == nil {
		return c, fmt.Errorf("%w: Source is missing", ErrConfig)
	}
	for _, d := range []time.Duration{c.Every, c.Margin, c.Timeout, c.Backoff} {
		if d < 0 {
			return c, fmt.Errorf("%w: %v is negative", ErrConfig, d)
		}
	}
	c.Every = cmp.Or(c.Every, 5*time.Second)
	c.Margin = cmp.Or(c.Margin, 5*time.Second)
	c.Timeout = cmp.Or(c.Timeout, 5*time.Second)
	c.Backoff = cmp.Or(c.Backoff, 500*time.Millisecond)
	if c.Failed == nil {
		c.Failed = func(error) {}
	}
	c.Logger = proclimit.Logger(cmp.Or(c.Logger, slog.Default()))
	return c, nil
}

// Watch polls the source until ctx is done. It calls changed, on the calling goroutine, with each
// new list, and again once the list is stable. Contact points appear gradually, so an unstable list
// is suitable for joining a cluster but not for forming one. Watch returns [ErrConfig] or the
// context's error.
func Watch(ctx context.Context, cfg Config, changed func(List)) error {
	fixedTimeout := cfg.Timeout != 0
	cfg, err := cfg.withDefaults()
	if err != nil {
		return err
	}
	w := watcher{cfg: cfg, changed: changed, fixedTimeout: fixedTimeout}
	for {
		select {
		case <-time.After(w.poll(ctx)):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// watcher is the state of one Watch, owned by its goroutine.
type watcher struct {
	cfg       Config
	changed   func(List)
	current   List
	since     time.Time // when the list last changed, or was seen again after a failure
	failures  int       // in a row
	lastError string    // the failure that was logged last

	fixedTimeout bool          // Timeout was configured
	allowance    time.Duration // added to Timeout while DNS is slow
}

// poll queries the source once and returns the delay until the next poll.
func (w *watcher) poll(ctx context.Context) time.Duration {
	found, err := w.discover(ctx)
	switch {
	case ctx.Err() != nil:
		return w.cfg.Every // Watch returns first
	case err != nil:
		return w.handleError(err)
	case w.failures > 0:
		w.cfg.Logger.Info("discovery recovered", "contacts", len(found))
		w.failures, w.lastError, w.since = 0, "", time.Now()
		w.cfg.Failed(nil)
	}
	w.update(found)
	pause := w.cfg.Every
	if !w.current.Stable && len(w.current.Addresses) > 0 { // to notice in time that it has become stable
		pause = min(pause, max(w.cfg.Margin/5, 10*time.Millisecond))
	}
	return jitter(pause)
}

func (w *watcher) discover(ctx context.Context) (_ []string, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("discovery: %T: panic: %v", w.cfg.Source, v)
		}
	}()
	began := time.Now()
	ctx, cancel := context.WithTimeout(ctx, w.cfg.Timeout+w.allowance)
	defer cancel()
	list, err := w.cfg.Source.Discover(ctx)
	if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsTimeout && !w.fixedTimeout {
		w.allowance = slowDNSAllowance
	} else if time.Since(began) < w.cfg.Timeout {
		w.allowance = 0
	}
	if err != nil {
		return nil, err
	}
	normalized, dropped, err := normalize(list)
	if dropped > 0 {
		w.cfg.Logger.Warn("discovery found too many contact points; ignoring the excess", "used", len(normalized), "dropped", dropped,
			"remedy", "narrow the DNS name or selector to at most 64 addresses")
	}
	return normalized, err
}

// update reports the list if it has changed or become stable.
func (w *watcher) update(found []string) {
	switch now := time.Now(); {
	case len(found) == 0:
		w.since = now // the stable margin starts over
	case !slices.Equal(found, w.current.Addresses):
		w.cfg.Logger.Info("contact points changed", "contacts", found)
		w.current, w.since = List{Addresses: slices.Clone(found)}, now // found is the callee's
		w.changed(List{Addresses: found})
	case !w.current.Stable && now.Sub(w.since) >= w.cfg.Margin:
		w.current.Stable = true
		w.changed(List{Addresses: found, Stable: true})
	}
}

// localPort is where the text of a network error has the local port, another one at each try.
var localPort = regexp.MustCompile(`:\d+->`)

// handleError logs a failure, the same one once, and returns how long to wait. What
// was known stays; it is not stable before it was seen again for the margin.
func (w *watcher) handleError(err error) time.Duration {
	if text := localPort.ReplaceAllString(err.Error(), "->"); text != w.lastError {
		w.lastError = text
		w.cfg.Logger.Warn("discovery failed; keeping the previous list", "error", err, "contacts", len(w.current.Addresses))
		w.cfg.Failed(err)
	}
	first := min(w.cfg.Backoff, maxBackoff) // or the shift overflows
	pause := min(first<<min(w.failures, 10), maxBackoff)
	w.failures++
	return jitter(pause)
}

// jitter spreads a pause by a fifth either way, so that nodes that were started
// together do not look together for ever.
func jitter(d time.Duration) time.Duration {
	d = min(d, math.MaxInt64/2) // or the sums overflow
	return d - d/5 + time.Duration(rand.Int64N(int64(2*d/5)+1))
}
