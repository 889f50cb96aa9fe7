package main

import (
	"bytes"
	"cmp"
	"maps"
	"math"
	"net/netip"
	"slices"
	"strconv"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
	"github.com/pando-go/pando/seedjoin/member"
)

// This file has the tables from which clients learn of the nodes and the schema.

// The server reports these values. Drivers choose system tables by the release version.
const (
	releaseVersion = "5.0.0"
	cqlVersion     = "3.4.7"
	partitioner    = "org.apache.cassandra.dht.Murmur3Partitioner"
)

// filter is a condition on a system table, whose rows are few.
type filter struct {
	column int
	is     restriction
}

func (c *compiler) filters(t *table, where []syntax.Relation) (all []filter, err error) {
	for _, r := range where {
		at, err := t.find(r.Column)
		if err != nil {
			return nil, err
		}
		if r.Token || r.Operator != "=" && r.Operator != "in" {
			return nil, native.Invalidf("system tables support only = and IN conditions")
		}
		f := filter{column: at}
		if err := c.restrict(t, at, &f.is, r); err != nil {
			return nil, err
		}
		all = append(all, f)
	}
	return all, nil
}

func (s *selection) runSystem(srv *server, r *request) (native.Response, error) {
	limit, err := s.rowLimit(r)
	if err != nil {
		return nil, err
	}
	wanted := make([][][]byte, len(s.where.filters)) // the values that each filter lets through
	for i, f := range s.where.filters {
		if wanted[i], err = f.is.values(r); err != nil {
			return nil, err
		}
	}
	var found []record
	for _, from := range s.table.rows(srv) {
		rec := record{values: make([][]byte, len(from))}
		for i, v := range from {
			rec.values[i] = value.Encode(v)
		}
		if s.where.match(&rec, wanted) && (limit == 0 || len(found) < limit) {
			found = append(found, rec)
		}
	}
	res := native.Rows{Columns: s.describe(), NoMetadata: r.SkipMetadata}
	if s.count {
		res.Rows = [][][]byte{{value.Encode(int64(len(found)))}}
		return res, nil
	}
	err = s.add(&res, found, r)
	return res, err
}

func (w *conditions) match(rec *record, wanted [][][]byte) bool {
	for i, f := range w.filters {
		if !slices.ContainsFunc(wanted[i], func(b []byte) bool { return bytes.Equal(b, rec.values[f.column]) }) {
			return false
		}
	}
	return true
}

// systemTables are the tables of the system's keyspaces.
var systemTables map[string]map[string]*table

func init() { // avoids an initialization cycle
	texts := value.List(value.Text)
	none := func(*server) [][]any { return nil }
	systemTables = map[string]map[string]*table{"system": {}, "system_schema": {}, virtualSchema: {}}
	add := func(keyspace, name string, rows func(*server) [][]any, columns ...column) {
		systemTables[keyspace][name] = &table{keyspace: keyspace, name: name, rows: rows, columns: columns}
	}
	add("system", "local", localRows,
		column{"key", value.Text}, column{"bootstrapped", value.Text}, column{"broadcast_address", value.Inet}, column{"cluster_name", value.Text},
		column{"cql_version", value.Text}, column{"data_center", value.Text}, column{"host_id", value.UUID}, column{"listen_address", value.Inet},
		column{"native_protocol_version", value.Text}, column{"partitioner", value.Text}, column{"rack", value.Text}, column{"release_version", value.Text},
		column{"rpc_address", value.Inet}, column{"rpc_port", value.Int}, column{"schema_version", value.UUID}, column{"tokens", value.Set(value.Text)})
	add("system", "peers", peerRows,
		column{"peer", value.Inet}, column{"data_center", value.Text}, column{"host_id", value.UUID}, column{"preferred_ip", value.Inet}, column{"rack", value.Text},
		column{"release_version", value.Text}, column{"rpc_address", value.Inet}, column{"schema_version", value.UUID}, column{"tokens", value.Set(value.Text)})

	keyspace, table := column{"keyspace_name", value.Text}, column{"table_name", value.Text}
	add("system_schema", "keyspaces", keyspaceRows, keyspace, column{"durable_writes", value.Boolean}, column{"replication", textMap})
	tableColumns := []column{keyspace, table, {"comment", value.Text}, {"default_time_to_live", value.Int}, {"flags", value.Set(value.Text)}, {"id", value.UUID}}
	add("system_schema", "tables", tableRows, append(tableColumns, tuningOptions...)...)
	add("system_schema", "columns", columnRows, keyspace, table, column{"column_name", value.Text}, column{"clustering_order", value.Text},
		column{"column_name_bytes", value.Blob}, column{"kind", value.Text}, column{"position", value.Int}, column{"type", value.Text})
	add("system_schema", "indexes", none, keyspace, table, column{"index_name", value.Text}, column{"kind", value.Text}, column{"options", textMap})
	add("system_schema", "triggers", none, keyspace, table, column{"trigger_name", value.Text}, column{"options", textMap})
	add("system_schema", "types", none, keyspace, column{"type_name", value.Text}, column{"field_names", texts}, column{"field_types", texts})
	add("system_schema", "functions", none, keyspace, column{"function_name", value.Text}, column{"argument_types", texts}, column{"argument_names", texts},
		column{"body", value.Text}, column{"called_on_null_input", value.Boolean}, column{"language", value.Text}, column{"return_type", value.Text})
	add("system_schema", "aggregates", none, keyspace, column{"aggregate_name", value.Text}, column{"argument_types", texts}, column{"final_func", value.Text},
		column{"initcond", value.Text}, column{"return_type", value.Text}, column{"state_func", value.Text}, column{"state_type", value.Text})
	add("system_schema", "views", none, keyspace, column{"view_name", value.Text}, column{"base_table_id", value.UUID}, column{"base_table_name", value.Text},
		column{"include_all_columns", value.Boolean}, column{"where_clause", value.Text})

	add(virtualSchema, "keyspaces", none, keyspace)
	add(virtualSchema, "tables", none, keyspace, table, column{"comment", value.Text})
	add(virtualSchema, "columns", none, systemTables["system_schema"]["columns"].columns...)
}

// virtualSchema lists the virtual tables, of which there are none. The Java driver has no schema
// metadata unless it can read this keyspace.
const virtualSchema = "system_virtual_schema"

// systemKeyspaces are the system's keyspaces that system_schema lists.
var systemKeyspaces = []string{"system", "system_schema"}

// host is a node as clients know it.
type host struct {
	id      [16]byte
	address netip.AddrPort // for clients
	member  string
	zone    string
	tokens  []string
}

// The members' metadata that clients need.
const (
	metaID      = "cql.id"      // the host ID, which never changes
	metaClients = "cql.clients" // IP:PORT
)

// hostOf reads a member's metadata. ok is false if it serves no clients.
func hostOf(m clusterd.Member) (h host, ok bool) {
	h.member, h.zone = m.Address, cmp.Or(m.Info.Zone, "datacenter1")
	for _, pair := range m.Info.Meta {
		switch pair.Key {
		case metaID:
			id, err := value.UUID.Parse(syntax.Term{Kind: syntax.UUID, Text: pair.Value})
			if err != nil {
				return h, false
			}
			h.id = [16]byte(id)
		case metaClients:
			h.address, _ = netip.ParseAddrPort(pair.Value) // zero is looked for below
		}
	}
	return h, h.address.IsValid() && h.id != [16]byte{}
}

// tokensPerHost is how many tokens clients see of a node.
const tokensPerHost = 16

// hosts returns the nodes that serve clients. Every node answers for every key; the tokens
// make clients spread their requests evenly.
func (s *server) hosts() (all []host) {
	for _, m := range s.node.View().Members {
		if h, ok := hostOf(m); ok && m.Status == member.Up {
			all = append(all, h)
		}
	}
	slices.SortFunc(all, func(a, b host) int { return bytes.Compare(a.id[:], b.id[:]) })
	step := math.MaxUint64 / uint64(max(len(all)*tokensPerHost, 1))
	for i := range len(all) * tokensPerHost {
		h := &all[i%len(all)]
		h.tokens = append(h.tokens, strconv.FormatInt(int64(uint64(i+1)*step+1<<63), 10))
	}
	return all
}

func localRows(s *server) (rows [][]any) {
	for _, h := range s.hosts() {
		if h.member != s.node.Self().Address {
			continue
		}
		ip := h.address.Addr()
		rows = append(rows, []any{"local", "COMPLETED", ip, s.name, cqlVersion, h.zone, h.id, ip, "4", partitioner, "rack1", releaseVersion,
			ip, int(h.address.Port()), encodeUUID(s.schema.current()), h.tokens})
	}
	return rows
}

func peerRows(s *server) (rows [][]any) {
	for _, h := range s.hosts() {
		if h.member == s.node.Self().Address {
			continue
		}
		version, _ := versions.At(s.node).Get(h.member)
		ip := h.address.Addr()
		rows = append(rows, []any{ip, h.zone, h.id, nil, "rack1", releaseVersion, ip, encodeUUID(version), h.tokens})
	}
	return rows
}

// encodeUUID encodes a UUID, or returns nil if text is not one.
func encodeUUID(text string) any {
	id, err := value.UUID.Parse(syntax.Term{Kind: syntax.UUID, Text: text})
	if err != nil {
		return nil
	}
	return id
}

func keyspaceRows(s *server) (rows [][]any) {
	for _, name := range systemKeyspaces {
		rows = append(rows, []any{name, true, [][2]string{{"class", strategyPrefix + "LocalStrategy"}}})
	}
	set := s.schema.keyspaces()
	for _, name := range set.names() {
		k := set[name]
		rows = append(rows, []any{name, !k.Volatile, sortedPairs(k.Replication)})
	}
	return rows
}

// allTables returns the system tables and the user tables.
func (s *server) allTables() []*table { return append(sortedSystemTables(), s.schema.tables()...) }

func sortedSystemTables() (all []*table) {
	for _, keyspace := range systemKeyspaces {
		for _, name := range slices.Sorted(maps.Keys(systemTables[keyspace])) {
			all = append(all, systemTables[keyspace][name])
		}
	}
	return all
}

func tableRows(s *server) (rows [][]any) {
	for _, t := range s.allTables() {
		row := []any{t.keyspace, t.name, t.comment, int(t.ttl), []string{"compound"}, encodeUUID(t.id)}
		for _, o := range tuningOptions {
			row = append(row, t.stored.GetTuning()[o.name])
		}
		rows = append(rows, row)
	}
	return rows
}

func columnRows(s *server) (rows [][]any) {
	for _, t := range s.allTables() {
		for i, c := range t.columns {
			kind, order, position := "regular", "none", -1
			switch {
			case i == 0:
				kind, position = "partition_key", 0
			case i < t.keyColumns():
				kind, order, position = "clustering", "asc", 0
				if t.descending {
					order = "desc"
				}
			}
			rows = append(rows, []any{t.keyspace, t.name, c.name, order, []byte(c.name), kind, position, c.typ.String()})
		}
	}
	return rows
}
