package main

import (
	"context"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
)

// TRUNCATE and DROP end a generation of a table in three steps: mark it for purging, change the
// schema, and drop its table in the ring. The replicas then refuse requests from nodes that have
// missed the change. If a node stops after the second step, the leader does the third.
//
// The third step needs all replicas for TRUNCATE. One that has missed it would acknowledge a later
// write at ONE, and then discard it with the old generation.

// nextGeneration ends a table's generation and removes its rows.
func (s *server) nextGeneration(ctx context.Context, t *table, goesOn bool) error {
	name := t.keyspace + "." + t.name
	old, ok := tables.At(s.node).Get(name)
	if !ok {
		return native.Invalidf("%s keyspace is not user-modifiable.", t.keyspace)
	}
	next, level := &cqlpb.Table{Dropped: true}, ring.Quorum
	if goesOn {
		next, level = proto.CloneOf(old), ring.All
	}
	next.Generation = old.Generation + 1
	s.markForPurge(t)
	if err := storeDefinition(ctx, s.schema, tables.At(s.node), name, next); err != nil {
		return err
	}
	return s.dropRows(ctx, t, level)
}

// checkAllNodes refuses a TRUNCATE that is bound to fail, before it changes anything.
func (s *server) checkAllNodes() error {
	status, _ := ring.StatusOf(s.node) // every node has the ring
	members, reachable := s.node.View().Members, 0
	for _, m := range members {
		if m.Reachable {
			reachable++
		}
	}
	if need := len(members) + status.NodesMissing; reachable < need {
		return &native.Error{Code: native.CodeUnavailable, Text: "TRUNCATE needs all nodes", Level: native.All, Need: need, Got: reachable}
	}
	return nil
}

// markForPurge marks the rows of a table for removal.
func (s *server) markForPurge(t *table) {
	if err := droppedTables.At(s.node).Set(t.id, t.keyspace+"."+t.name); err != nil {
		s.log.Warn("cannot remove the rows of a dropped table", "table", t.keyspace+"."+t.name, "error", err)
	}
}

// dropRows has the replicas refuse and remove a generation that has ended.
func (s *server) dropRows(ctx context.Context, t *table, l ring.Level) error {
	if err := s.store.drop(ctx, t, l); err != nil {
		return err
	}
	_ = droppedTables.At(s.node).Delete(t.id) // after an error, sweep drops it again
	return nil
}

// successor returns the generation that has replaced one which the replicas report as dropped.
func (s *schema) successor(ctx context.Context, old *table) (*table, error) {
	name := syntax.Name{Keyspace: old.keyspace, Table: old.name}
	if err := s.catchUp(ctx, name, ""); err != nil {
		return nil, err
	}
	t, err := s.table(name, "")
	switch {
	case err != nil:
		return nil, err
	case t.id == old.id:
		// The schema has gone back, through concurrent changes or a restore. The rows are gone.
		next := proto.CloneOf(t.stored)
		next.Generation++
		return tableOf(t.keyspace, t.name, next), storeDefinition(ctx, s, tables.At(s.node), t.keyspace+"."+t.name, next)
	case !sameLayout(t, old):
		return nil, native.Invalidf("table %s.%s was dropped and created again with another definition", t.keyspace, t.name)
	}
	return t, nil
}

// sameLayout reports whether a statement that was planned for one table is valid for the other.
func sameLayout(a, b *table) bool {
	return a.clustered == b.clustered && a.descending == b.descending && a.ttl == b.ttl &&
		slices.EqualFunc(a.columns, b.columns, func(x, y column) bool { return x.name == y.name && x.typ.Kind == y.typ.Kind })
}

// sweepInterval is how often the leader checks for rows of dropped tables.
const sweepInterval = 10 * time.Second

// sweep removes the rows of dropped tables, on one node at a time.
func (s *server) sweep(ctx context.Context) {
	tick := time.NewTicker(sweepInterval)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if s.node.View().Leader != s.node.Self().Address {
			continue
		}
		for id, name := range droppedTables.At(s.node).All() {
			keyspace, name, _ := strings.Cut(name, ".")
			if s.schema.catchUp(ctx, syntax.Name{Table: name}, keyspace) != nil {
				break // a stale schema may lack a table that is in use
			}
			if slices.ContainsFunc(s.schema.tables(), func(t *table) bool { return t.id == id }) {
				continue // the DROP failed, or its node crashed
			}
			if err := s.store.drop(ctx, &table{id: id}, ring.Quorum); err != nil {
				s.log.Debug("rows of a dropped table are yet to be removed", "table", id, "error", err)
				continue
			}
			_ = droppedTables.At(s.node).Delete(id) // after an error, the next round drops it again
		}
	}
}
