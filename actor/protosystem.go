package actor

import (
	"log/slog"
	"strconv"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/asynkron/protoactor-go/eventstream"
	"github.com/asynkron/protoactor-go/extensions"
	cmap "github.com/orcaman/concurrent-map"
)

// newProto makes the protoactor system of a System.
func newProto(cfg Config) *pa.ActorSystem {
	var ps *pa.ActorSystem
	if cfg.Small {
		ps = smallProto(cfg.UID)
	} else {
		ps = fullProto(quietLogger(cfg.Logger))
	}
	// protoactor's own subscribers are left behind: they log dead letters through a
	// throttle whose goroutine outlives the system, and tell askers nothing of the
	// reason. What else they do, onDeadLetter does.
	ps.EventStream = eventstream.NewEventStream()
	if cfg.Address != "" {
		ps.ProcessRegistry.Address = cfg.Address
	}
	// protoactor's own anonymous ids get the incarnation's salt this way.
	ps.ProcessRegistry.SequenceID = mix(cfg.UID) &^ (1<<32 - 1)
	return ps
}

func fullProto(quiet *slog.Logger) *pa.ActorSystem {
	ps := pa.NewActorSystem(
		pa.WithLoggerFactory(func(*pa.ActorSystem) *slog.Logger { return quiet }),
		pa.WithDeadLetterThrottleInterval(time.Millisecond),
	)
	shrinkRegistry(ps.ProcessRegistry)
	return ps
}

// registryBuckets makes a registry of a thousand locks, for each bucket has 32.
const registryBuckets = 32

// is32Bit machines get one bucket. protoactor converts the hash of a name to an int, which there
// is negative for half of all names, and so is not a valid index.
const is32Bit = strconv.IntSize == 32

// shrinkRegistry reduces a new registry to 90 KB. protoactor's 1024 buckets take 3 MB, which the
// garbage collector scans in each cycle.
func shrinkRegistry(r *pa.ProcessRegistryValue) {
	few := newRegistry(registryBuckets)
	if is32Bit {
		few = newRegistry(1)
	}
	for _, bucket := range r.LocalPIDs.LocalPIDs {
		bucket.IterCb(func(id string, p any) { few.GetBucket(id).Set(id, p) })
	}
	r.LocalPIDs = few
}

func newRegistry(buckets int) *pa.SliceMap {
	m := &pa.SliceMap{LocalPIDs: make([]cmap.ConcurrentMap, buckets)}
	for i := range m.LocalPIDs {
		m.LocalPIDs[i] = cmap.New()
	}
	return m
}

// protoTemplate is a protoactor system of which small ones are copies: its unexported
// fields cannot be set from outside. It is never changed, nor shut down.
var protoTemplate = sync.OnceValue(func() pa.ActorSystem {
	return *fullProto(slog.New(slog.DiscardHandler))
})

// smallProto does what pa.NewActorSystem does, with one bucket in the registry in
// place of 1024, which account for most of that function's time and memory.
func smallProto(uid uint64) *pa.ActorSystem {
	ps := protoTemplate()
	ps.ID = strconv.FormatUint(uid, 36)
	ps.ProcessRegistry = &pa.ProcessRegistryValue{
		ActorSystem: &ps,
		Address:     noHost,
		LocalPIDs:   newRegistry(1),
	}
	ps.Root = pa.NewRootContext(&ps, pa.EmptyMessageHeader)
	ps.Guardians = pa.NewGuardians(&ps)
	ps.EventStream = eventstream.NewEventStream()
	ps.DeadLetter = pa.NewDeadLetter(&ps)
	ps.Extensions = extensions.NewExtensions()
	ps.Extensions.Register(pa.NewMetrics(&ps, nil))
	ps.ProcessRegistry.Add(pa.NewEventStreamProcess(&ps), "eventstream")
	return &ps
}
