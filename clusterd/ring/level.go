package ring

import (
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/replica"
)

// Level says how many copies of a key have to answer before a call returns. It is an
// option of each call; the default is [Quorum].
type Level int

// The levels. A read sees every acknowledged write if their levels together ask for more
// copies than there are: Quorum and Quorum, or a write at All and a read at One. While copies
// move, that holds only for writes that most copies have: the others follow a little later.
const (
	One    = Level(replica.One)
	Two    = Level(replica.Two)
	Three  = Level(replica.Three)
	Quorum = Level(replica.Quorum) // more than half
	All    = Level(replica.All)
	// Any is for writes. If no copy can be reached, this node keeps the write, and hands it
	// over later; nobody reads it before.
	Any = Level(replica.Any)
	// LocalOne and LocalQuorum count the copies in the zone of this node alone.
	LocalOne    = Level(replica.LocalOne)
	LocalQuorum = Level(replica.LocalQuorum)
	EachQuorum  = Level(replica.EachQuorum) // more than half of those in each zone
)

// WriteOption changes a Put or Delete: a [Level], [Part], [Expire] or [Stamp].
type WriteOption interface{ write(*options) }

// ReadOption changes a Get: a [Level] or [Part].
type ReadOption interface{ read(*options) }

type options struct {
	level     Level
	inPart    bool
	partition string
	expire    time.Duration
	stamp     *time.Time
}

func (l Level) write(o *options) { o.level = l }
func (l Level) read(o *options)  { o.level = l }

// Partition is the option that [Part] returns.
type Partition string

func (p Partition) write(o *options) { o.partition, o.inPart = string(p), true }
func (p Partition) read(o *options)  { o.partition, o.inPart = string(p), true }

// Part says in which partition a key is. All keys of a partition have the same copies, and
// [TableAt.Rows] reads them in their order. Without it a key is by itself; the same key in
// a partition is another one.
func Part(partition string) Partition { return Partition(partition) }

type writeOption func(*options)

func (set writeOption) write(o *options) { set(o) }

// Expire has a value deleted after d, as exactly as the clocks of the nodes agree. Less
// than a nanosecond means never. Merged values stay until all of them have expired.
func Expire(d time.Duration) WriteOption { return writeOption(func(o *options) { o.expire = d }) }

// Stamp gives a write its own time, between the years 1700 and 2200, instead of that of the
// nodes' clocks. It stays, so the write may lose to one that is there.
func Stamp(t time.Time) WriteOption { return writeOption(func(o *options) { o.stamp = &t }) }
