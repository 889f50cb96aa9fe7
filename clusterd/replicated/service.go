package replicated

import (
	"errors"
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/store"
)

// The errors of this package. There are also clusterd.ErrStopped, and the context's error.
var (
	// ErrNotInstalled: add [Host] to clusterd.Config.Services.
	ErrNotInstalled = tables.ErrNotInstalled
	// ErrFull: this node's data has reached 1 GiB. Existing keys can still be deleted.
	ErrFull = gossipstore.ErrFull
	// ErrTooLarge: a key has more than 1 KiB, or a value more than 1 MiB, also once it is merged.
	ErrTooLarge = gossipstore.ErrTooLarge
	// ErrDecode: the key has a value that cannot be decoded as the map's type.
	ErrDecode = errors.New("replicated: cannot decode value")
)

// Option is a [Map] made by [NewMerged], or what [StoredIn] returns.
type Option interface{ install(*tables.Tables) error }

// Host is a service for clusterd.Config.Services that gives this node all replicated data. Pass it the
// maps made by [NewMerged], the same on all nodes. Several parts of a program may each have their own
// Host.
func Host(opts ...Option) clusterd.Service { return host(opts) }

type host []Option

// StoredIn saves the data in a dedicated store, such as one from boltstore.Open, so that it survives a
// full cluster restart, in whatever order the nodes start. Changes are saved a moment after they are
// made; a write at [Quorum] or [All] counts this node only once it is on disk. The node closes the store
// when it stops; if Start fails, the caller must.
func StoredIn(s store.Store) Option { return storedIn{s} }

type storedIn struct{ store.Store }

func (s storedIn) install(t *tables.Tables) error {
	if err := t.UseStore(s.Store); err != nil {
		return err
	}
	var sizes map[string]gossipstore.Size
	t.Read(func(m *gossipstore.Machine) { sizes = m.Sizes() })
	for table := range sizes { // order: each by itself
		if strings.HasPrefix(table, counterPrefix) {
			CounterAt{table: table, tables: t}.withSum(true) // the sum must hear if the store is discarded
		}
	}
	return nil
}

// Install is called by clusterd.Start.
func (h host) Install(n *clusterd.Node) error {
	t, err := tables.Install(n)
	if err = errors.Join(err, n.ServiceHandle().RequireMessageSize(4<<20)); err != nil {
		return fmt.Errorf("replicated: %w", err)
	}
	for _, o := range h {
		if err := o.install(t); err != nil {
			return fmt.Errorf("replicated: %w", err)
		}
	}
	return nil
}

// Level says how many members a write has to reach, or a read to ask, before the call
// returns.
type Level int

// The levels. A read at Quorum sees every write that was confirmed at Quorum before, also when
// members have changed, unless all members that had it are gone.
const (
	Local  = Level(0)                // this node
	Quorum = Level(gossipstore.Most) // more than half of the members
	All    = Level(gossipstore.All)  // every member
)

// Deprecated: Use [Local].
const Here = Local

// Deprecated: Use [Quorum].
const Most = Quorum
