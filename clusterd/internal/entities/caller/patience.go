package caller

import (
	"context"
	"time"
)

type patienceKey struct{}

// WithPatience returns a context whose live reads end with a refusal once they have been refused or
// unanswered for this long. Other live reads retry until their context ends.
func WithPatience(ctx context.Context, patience time.Duration) context.Context {
	return context.WithValue(ctx, patienceKey{}, patience)
}

// outage measures for how long a live read has been failing.
type outage struct {
	patience time.Duration // 0 means no limit
	since    time.Time     // zero unless it is failing
}

func newOutage(ctx context.Context) outage {
	patience, _ := ctx.Value(patienceKey{}).(time.Duration)
	return outage{patience: patience}
}

// begin does nothing if the outage has already begun.
func (o *outage) begin(at time.Time) {
	if o.since.IsZero() {
		o.since = at
	}
}

func (o *outage) end() { o.since = time.Time{} }

// tooLong reports whether an outage that has begun has exhausted the patience.
func (o *outage) tooLong() bool { return o.patience > 0 && time.Since(o.since) >= o.patience }

// limit returns a context that ends with the patience, but leaves time for one attempt.
func (o *outage) limit(ctx context.Context) (context.Context, context.CancelFunc) {
	switch {
	case o.patience == 0:
		return context.WithCancel(ctx)
	case o.since.IsZero():
		return context.WithTimeout(ctx, o.patience)
	}
	return context.WithTimeout(ctx, max(o.patience-time.Since(o.since), minAttemptTimeout))
}
