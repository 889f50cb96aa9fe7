package inspect

import (
	"cmp"
	"math"
	"math/bits"
	"slices"
	"time"
)

// Activity is the response to GET /entities. Its calls are those of the last 30 to 60 seconds.
type Activity struct {
	Backlog
	Busiest   []Busy    `json:"busiest"`
	Costliest []Costly  `json:"costliest"`
	Slowest   []Slow    `json:"slowest"`
	Methods   []Method  `json:"methods"` // sorted by kind and method
	Overdue   Overdue   `json:"overdue"`
	Failing   Overdue   `json:"failing"` // work that has failed, but is not overdue yet
	Missing   []Missing `json:"missing,omitempty"`
	// IDsHidden means that the request lacked the token, so the lists of entities and work are empty.
	IDsHidden bool `json:"ids_hidden,omitempty"`
}

// WithoutIDs returns only the counts and methods.
func (a Activity) WithoutIDs() Activity {
	public := Activity{Overdue: Overdue{Count: a.Overdue.Count}, Missing: a.Missing, IDsHidden: true}
	public.Merge(Activity{ // the lists become empty instead of nil
		StuckCount: a.StuckCount, Queued: a.Queued, Parked: a.Parked,
		Methods: a.Methods, Failing: Overdue{Count: a.Failing.Count},
	})
	return public
}

// Missing is a member whose part of a response is missing.
type Missing struct {
	Node  string `json:"node"`
	Error string `json:"error"`
}

// Busy is an entity with many calls.
type Busy struct {
	Ref
	Rate float64 `json:"calls_per_second"`
	Mean float64 `json:"mean_seconds"`
}

// Costly is an entity whose calls take much time in total.
type Costly struct {
	Ref
	Share float64 `json:"seconds_per_second"`
}

// Slow is the longest finished call of an entity.
type Slow struct {
	Ref
	Method  string  `json:"method"`
	Seconds float64 `json:"seconds"`
}

func (b Busy) score() float64   { return b.Rate }
func (c Costly) score() float64 { return c.Share }
func (s Slow) score() float64   { return s.Seconds }

// Method describes the calls of a method, or the messages of one type.
type Method struct {
	Kind   string `json:"kind"`
	Method string `json:"method"`
	Counts
	Rate float64 `json:"calls_per_second"`
	// Merge derives the following fields from Counts.
	Mean float64 `json:"mean_seconds"`
	P99  float64 `json:"p99_seconds"`
}

// Merge adds the activity of another node.
func (a *Activity) Merge(other Activity) {
	a.Backlog.Merge(other.Backlog)
	a.Failing.Merge(other.Failing)
	a.Busiest = rankOnce(a.Busiest, other.Busiest, func(high, low Busy) Busy {
		rate := high.Rate + low.Rate
		return Busy{high.Ref, rate, (high.Mean*high.Rate + low.Mean*low.Rate) / rate}
	})
	a.Costliest = rankOnce(a.Costliest, other.Costliest, func(high, low Costly) Costly { return Costly{high.Ref, high.Share + low.Share} })
	a.Slowest = rankOnce(a.Slowest, other.Slowest, func(high, _ Slow) Slow { return high })
	if a.Methods == nil {
		a.Methods = []Method{}
	}
	for _, m := range other.Methods {
		i, found := slices.BinarySearchFunc(a.Methods, m, func(a, b Method) int {
			return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Method, b.Method))
		})
		if !found {
			a.Methods = slices.Insert(a.Methods, i, Method{Kind: m.Kind, Method: m.Method})
		}
		sum := &a.Methods[i]
		sum.Add(m.Counts)
		sum.Rate += m.Rate
		sum.Mean, sum.P99 = sum.Seconds/float64(max(sum.Calls, 1)), sum.quantile(0.99)
	}
}

// rankOnce is like rank, but combines the rows of an entity that has moved between nodes.
func rankOnce[T ranked](ranking, rows []T, combine func(high, low T) T) []T {
	ranking = rank(ranking) // not nil even without rows
	for _, row := range rows {
		ref := row.ref()
		if i := slices.IndexFunc(ranking, func(r T) bool { return r.ref().ID == ref.ID && r.ref().Kind == ref.Kind }); i >= 0 {
			both := rank(nil, ranking[i], row)
			row, ranking = combine(both[0], both[1]), slices.Delete(ranking, i, i+1)
		}
		ranking = rank(ranking, row)
	}
	return ranking
}

// Counts summarizes finished calls.
type Counts struct {
	Calls    uint64  `json:"calls"`
	Rejected uint64  `json:"rejected"`
	Failed   uint64  `json:"failed"`
	Seconds  float64 `json:"total_seconds"`
	Max      float64 `json:"max_seconds"`
	// Buckets[i] counts the calls that took less than 2^i µs and fit no earlier bucket. The last
	// bucket has no upper bound.
	Buckets [28]uint64 `json:"buckets"`
}

// Observe adds n calls of the same duration.
func (c *Counts) Observe(took time.Duration, n uint64) {
	c.Calls += n
	c.Seconds += took.Seconds() * float64(n)
	c.Max = max(c.Max, took.Seconds())
	c.Buckets[min(bits.Len64(uint64(took.Microseconds())), len(c.Buckets)-1)] += n
}

// Add adds other counts.
func (c *Counts) Add(other Counts) {
	c.Calls += other.Calls
	c.Rejected += other.Rejected
	c.Failed += other.Failed
	c.Seconds += other.Seconds
	c.Max = max(c.Max, other.Max)
	for i, n := range other.Buckets {
		c.Buckets[i] += n
	}
}

// quantile returns an upper bound of a quantile, in seconds.
func (c *Counts) quantile(q float64) float64 {
	left := q * float64(c.Calls)
	for i, n := range c.Buckets[:len(c.Buckets)-1] {
		left -= float64(n)
		if left <= 0 {
			return min(math.Ldexp(1e-6, i), c.Max)
		}
	}
	return c.Max
}
