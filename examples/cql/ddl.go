package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// This file executes the statements that change the schema.

// ddl is the plan of a schema change.
type ddl func(ctx context.Context, s *server, r *request) (native.Response, error)

func (d ddl) run(ctx context.Context, s *server, r *request) (native.Response, error) {
	s.schema.change.Lock() // concurrent changes on one node would miss each other
	defer s.schema.change.Unlock()
	return d(ctx, s, r)
}

const strategyPrefix = "org.apache.cassandra.locator."

func createKeyspace(q *syntax.CreateKeyspace) ddl {
	return func(ctx context.Context, s *server, r *request) (native.Response, error) {
		class := strings.TrimPrefix(q.Replication["class"], strategyPrefix)
		switch {
		case !plainName.MatchString(q.Name):
			return nil, native.Invalidf("%.60q is not a valid keyspace name", q.Name)
		case systemTables[q.Name] != nil:
			return nil, native.Invalidf("%s keyspace is not user-modifiable.", q.Name)
		case class != "SimpleStrategy" && class != "NetworkTopologyStrategy":
			return nil, &native.Error{Code: native.CodeConfig, Text: fmt.Sprintf("Unable to find replication strategy class '%.80s'", class)}
		}
		noMajority := s.schema.catchUp(ctx, syntax.Name{}, q.Name)
		old, _ := keyspaces.At(s.node).Get(q.Name)
		if old != nil && !old.Dropped {
			if q.IfNotExists {
				return native.Void{}, nil
			}
			return nil, &native.Error{Code: native.CodeAlreadyExists, Text: fmt.Sprintf("Cannot add existing keyspace \"%s\"", q.Name), Keyspace: q.Name}
		}
		if noMajority != nil {
			return nil, noMajority
		}
		k := &cqlpb.Keyspace{Generation: old.GetGeneration(), Replication: map[string]string{"class": strategyPrefix + class}, Volatile: q.Volatile}
		for key, v := range q.Replication {
			if key == "class" {
				continue
			}
			if n, err := strconv.Atoi(v); err != nil || n < 1 {
				return nil, &native.Error{Code: native.CodeConfig, Text: fmt.Sprintf("%.40s: %.40q is not a valid replication factor", key, v)}
			} else if n != s.copies {
				r.warn("%s: %d: the nodes of this cluster keep %d replicas of each row, in all keyspaces", key, n, s.copies)
			}
			k.Replication[key] = v
		}
		return native.SchemaChange{Change: "CREATED", Keyspace: q.Name}, storeDefinition(ctx, s.schema, keyspaces.At(s.node), q.Name, k)
	}
}

func dropKeyspace(q *syntax.DropKeyspace) ddl {
	return func(ctx context.Context, s *server, _ *request) (native.Response, error) {
		if err := s.schema.catchUp(ctx, syntax.Name{}, q.Name); err != nil {
			return nil, err
		}
		k, err := s.schema.keyspace(q.Name)
		if err != nil {
			if q.IfExists {
				return native.Void{}, nil
			}
			return nil, err
		}
		ended := slices.DeleteFunc(s.schema.tables(), func(t *table) bool { return t.keyspace != q.Name })
		for _, t := range ended {
			s.markForPurge(t)
		}
		if err := storeDefinition(ctx, s.schema, keyspaces.At(s.node), q.Name, &cqlpb.Keyspace{Generation: k.Generation + 1, Dropped: true}); err != nil {
			return nil, err
		}
		var drops errgroup.Group
		drops.SetLimit(4) // each is a write to every range
		for _, t := range ended {
			drops.Go(func() error { return s.dropRows(ctx, t, ring.Quorum) })
		}
		return native.SchemaChange{Change: "DROPPED", Keyspace: q.Name}, drops.Wait()
	}
}

func createTable(q *syntax.CreateTable, inUse string) ddl {
	return func(ctx context.Context, s *server, _ *request) (native.Response, error) {
		n := q.Table
		n.Keyspace = cmp.Or(n.Keyspace, inUse)
		noMajority := s.schema.catchUp(ctx, n, "")
		if _, err := s.schema.table(n, ""); err == nil {
			if q.IfNotExists {
				return native.Void{}, nil
			}
			return nil, &native.Error{Code: native.CodeAlreadyExists, Text: fmt.Sprintf("Cannot add already existing table \"%s\" to keyspace \"%s\"", n.Table, n.Keyspace),
				Keyspace: n.Keyspace, Table: n.Table}
		}
		k, err := s.schema.keyspace(n.Keyspace)
		switch {
		case systemTables[n.Keyspace] != nil:
			return nil, native.Invalidf("%s keyspace is not user-modifiable.", n.Keyspace)
		case noMajority != nil || err != nil:
			return nil, cmp.Or(noMajority, err)
		case !plainName.MatchString(n.Table):
			return nil, native.Invalidf("%.60q is not a valid table name", n.Table)
		}
		m, err := layout(q)
		if err != nil {
			return nil, err
		}
		old, _ := tables.At(s.node).Get(n.Keyspace + "." + n.Table)
		m.Generation, m.Keyspace, m.Finalized = old.GetGeneration(), k.Generation, true
		return native.SchemaChange{Change: "CREATED", Keyspace: n.Keyspace, Table: n.Table},
			storeDefinition(ctx, s.schema, tables.At(s.node), n.Keyspace+"."+n.Table, m)
	}
}

// layout puts the columns of a table in their order.
func layout(q *syntax.CreateTable) (*cqlpb.Table, error) {
	switch {
	case len(q.Partition) == 0:
		return nil, native.Invalidf("No PRIMARY KEY specifed for table '%s' (exactly one required)", q.Table.Table)
	case len(q.Partition) > 1 || len(q.Clustering) > 1:
		return nil, native.Invalidf("a primary key of more than one partition column and one clustering column: %v", syntax.ErrUnsupported)
	case len(q.Columns) > maxColumns:
		return nil, native.Invalidf("a table can have at most %d columns", maxColumns)
	}
	m := &cqlpb.Table{Clustered: len(q.Clustering) == 1}
	rest := slices.Clone(q.Columns)
	for _, name := range slices.Concat(q.Partition, q.Clustering) {
		i := slices.IndexFunc(rest, func(c syntax.Column) bool { return c.Name == name })
		if i < 0 {
			return nil, native.Invalidf("Unknown column '%.48s' referenced in PRIMARY KEY for table '%s'", name, q.Table.Table)
		}
		m.Columns = append(m.Columns, &cqlpb.Column{Name: name, Type: 0})
		if err := setType(m.Columns[len(m.Columns)-1], rest[i].Type); err != nil {
			return nil, err
		}
		rest = slices.Delete(rest, i, i+1)
	}
	slices.SortFunc(rest, func(a, b syntax.Column) int { return cmp.Compare(a.Name, b.Name) })
	for _, c := range rest {
		if slices.ContainsFunc(m.Columns, func(o *cqlpb.Column) bool { return o.Name == c.Name }) {
			return nil, native.Invalidf("Duplicate column '%.48s' declaration for table '%s'", c.Name, q.Table.Table)
		}
		m.Columns = append(m.Columns, &cqlpb.Column{Name: c.Name})
		if err := setType(m.Columns[len(m.Columns)-1], c.Type); err != nil {
			return nil, err
		}
	}
	return m, applyOptions(m, q)
}

// maxColumns bounds what a table costs each node.
const maxColumns = 1000

func setType(c *cqlpb.Column, name string) error {
	t, err := value.Named(name)
	if err != nil {
		return native.Invalidf("%s", err)
	}
	c.Type = uint32(t.Kind)
	return nil
}

// applyOptions applies the WITH clause.
func applyOptions(m *cqlpb.Table, q *syntax.CreateTable) error {
	for _, o := range q.Order {
		if !m.Clustered || o.Column != m.Columns[1].Name {
			return native.Invalidf("Only clustering key columns can be defined in CLUSTERING ORDER directive: %.48s", o.Column)
		}
		m.Descending = o.Descending
	}
	for _, o := range q.Options {
		switch o.Name {
		case "comment":
			m.Comment = o.Value.Text
		case "default_time_to_live":
			n, err := strconv.ParseUint(o.Value.Text, 10, 32)
			if err != nil || n > maxTTL {
				return native.Invalidf("default_time_to_live must be 0 to %d seconds, not %.20s", maxTTL, o.Value.Text)
			}
			m.Ttl = uint32(n)
		case "extensions", "id": // ignored
		default:
			if !setTuning(m, o) {
				return &native.Error{Code: native.CodeSyntax, Text: fmt.Sprintf("Unknown property '%.48s'", o.Name)}
			}
		}
	}
	return nil
}

func dropTable(q *syntax.DropTable, inUse string) ddl {
	return func(ctx context.Context, s *server, _ *request) (native.Response, error) {
		if err := s.schema.catchUp(ctx, q.Table, inUse); err != nil {
			return nil, err
		}
		t, err := s.schema.table(q.Table, inUse)
		switch {
		case err != nil && q.IfExists:
			return native.Void{}, nil
		case err != nil:
			return nil, err
		}
		return native.SchemaChange{Change: "DROPPED", Keyspace: t.keyspace, Table: t.name}, s.nextGeneration(ctx, t, false)
	}
}

// truncate replaces a table with an empty generation.
func truncate(q *syntax.Truncate, inUse string) ddl {
	return func(ctx context.Context, s *server, _ *request) (native.Response, error) {
		if err := s.schema.catchUp(ctx, q.Table, inUse); err != nil {
			return nil, err
		}
		t, err := s.schema.table(q.Table, inUse)
		if err != nil {
			return nil, err
		}
		if err := s.checkAllNodes(); err != nil {
			return nil, err
		}
		return native.Void{}, s.nextGeneration(ctx, t, true)
	}
}
