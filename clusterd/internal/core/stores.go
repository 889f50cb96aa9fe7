package core

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/seedjoin"
)

// StoresKey is the key in a member's metadata under which it tells what data it keeps.
const StoresKey = "$stores"

// CauseOtherData is the cause of SelfRemoved when this node has left a cluster that
// keeps other data than its store.
const CauseOtherData = "the cluster keeps other data than the store here"

// Resuming is an attached service that may go on with its data after an operator has given that up.
type Resuming interface {
	// GivenUp is called on the node's goroutine each time that happens, before the first view of the
	// other cluster. From then on Node.KeepsData has no effect, and keepsData takes its place
	// until the data is given up again.
	GivenUp(keepsData func(service, id string) error)
}

// stores is what is known of the data of this node and its cluster. Members tell it
// in their metadata, so those know it too that keep none, and let nobody in who has
// other data. Two who start at the same moment may get in all the same, before the
// cluster has any data: of these the one that is Up for longest stays.
type stores struct {
	own   seedjoin.Stores // of this node
	known seedjoin.Stores // of the cluster
	torn  bool            // members tell of different ones
}

func storesOf(info *member.Info) seedjoin.Stores {
	i, ok := slices.BinarySearchFunc(info.Meta, StoresKey, func(p member.Pair, key string) int { return cmp.Compare(p.Key, key) })
	if !ok {
		return ""
	}
	return seedjoin.Stores(info.Meta[i].Value)
}

// keep takes what a service of this node tells of its data.
func (c *Core) keep(now time.Time, in Keep) error {
	if err := c.engine.Step(now, engine.Describe{Info: in.Info}); err != nil {
		return err
	}
	c.stores.own = in.Stores
	c.learn(now, in.Stores)
	return nil
}

// learn takes the word of a member.
func (c *Core) learn(now time.Time, told seedjoin.Stores) {
	if told == "" {
		return
	}
	c.stores.torn = c.stores.torn || c.stores.known.Differ(told) != ""
	c.know(now, c.stores.known.With(told))
}

func (c *Core) know(now time.Time, known seedjoin.Stores) {
	if known == c.stores.known {
		return
	}
	c.stores.known = known
	// A Holds is never refused.
	_ = c.tell(now, seedjoin.Holds{Stores: known})
}

// observe looks at an event of the engine for what members tell of their data.
func (c *Core) observe(now time.Time, e engine.Event) {
	switch e := e.(type) {
	case engine.MemberChanged:
		if e.Member.Status != member.Removed {
			c.learn(now, storesOf(&e.Member.Info))
		}
	case engine.InfoChanged:
		c.learn(now, storesOf(&e.Member.Info))
	case engine.ViewActive:
	default:
		return
	}
	if c.stores.torn {
		c.compareStores(now)
	}
}

// compareStores finds which data the cluster keeps where its members tell of
// different ones: that of who is Up for longest. Whoever has other data leaves.
func (c *Core) compareStores(now time.Time) {
	members := slices.Clone(c.Snapshot().Members)
	slices.SortStableFunc(members, func(a, b engine.Member) int { // those that are not Up yet last
		return cmp.Compare(a.UpNumber-1, b.UpNumber-1)
	})
	var known seedjoin.Stores
	c.stores.torn = false
	for i := range members {
		told := storesOf(&members[i].Info)
		if known.Differ(told) != "" {
			c.stores.torn = true
			continue
		}
		known = known.With(told)
	}
	c.know(now, known)
	if why := c.stores.own.Differ(known); why != "" && !c.over {
		c.over, c.cause = true, CauseOtherData
		c.heir = c.left
		c.heir.Contacts = []string{} // its members are none to ask
		c.notice(now, Note{Alarm: true, Text: "this node leaves a cluster of the same name that keeps other data than its store, and goes on seeking its own: " + why})
		c.command(now, engine.Abandon{})
	}
}
