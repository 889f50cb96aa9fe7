package main

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// description is DESCRIBE, which cqlsh leaves to the server.
type description struct {
	syntax.Describe
	inUse string
}

func (d description) run(_ context.Context, s *server, r *request) (native.Response, error) {
	texts := func(names ...string) (all []native.Column) {
		for _, name := range names {
			all = append(all, native.Column{Keyspace: "system", Table: "describe", Name: name, Type: value.Text})
		}
		return all
	}
	if d.What == "cluster" {
		return rowsOf(texts("cluster", "partitioner", "snitch"), [][]string{{s.name, partitioner, "none"}}), nil
	}
	columns := texts("keyspace_name", "type", "name", "create_statement")
	if strings.HasSuffix(d.What, "s") { // a list of names
		return rowsOf(columns[:3], d.names(s)), nil
	}
	rows, err := d.statements(s)
	return rowsOf(columns, rows), err
}

func rowsOf(columns []native.Column, texts [][]string) native.Rows {
	res := native.Rows{Columns: columns}
	for _, row := range texts {
		var values [][]byte
		for _, text := range row {
			values = append(values, []byte(text))
		}
		res.Rows = append(res.Rows, values)
	}
	return res
}

func (d description) names(s *server) (rows [][]string) {
	switch d.What {
	case "keyspaces":
		for _, name := range slices.Concat(systemKeyspaces, s.schema.keyspaces().names()) {
			rows = append(rows, []string{name, "keyspace", name})
		}
	case "tables":
		for _, t := range s.allTables() {
			if d.inUse == "" || t.keyspace == d.inUse {
				rows = append(rows, []string{t.keyspace, "table", t.name})
			}
		}
	}
	return rows
}

// statements returns the CREATE statements of the described object.
func (d description) statements(s *server) (rows [][]string, err error) {
	name := d.Name
	if d.What == "table" || d.What == "" {
		if t, err := s.schema.table(name, d.inUse); err == nil {
			return [][]string{{t.keyspace, "table", t.name, t.statement()}}, nil
		} else if d.What == "table" || name.Keyspace != "" {
			return nil, err
		}
		name.Keyspace = name.Table
	}
	if name.Keyspace == "" {
		name.Keyspace = d.inUse
	}
	set := s.schema.keyspaces()
	all := append(sortedSystemTables(), s.schema.tablesIn(set)...)
	wanted := []string{name.Keyspace}
	if d.What == "schema" {
		wanted = set.names()
	}
	for _, keyspace := range wanted {
		k := set[keyspace]
		if systemTables[keyspace] != nil {
			k = &cqlpb.Keyspace{Replication: map[string]string{"class": "LocalStrategy"}}
		} else if k == nil {
			return nil, unknownKeyspace(keyspace)
		}
		var options []string
		for _, key := range slices.Sorted(maps.Keys(k.Replication)) {
			options = append(options, fmt.Sprintf("%s: %s", quote(key), quote(strings.TrimPrefix(k.Replication[key], strategyPrefix))))
		}
		rows = append(rows, []string{keyspace, "keyspace", keyspace, fmt.Sprintf("CREATE KEYSPACE %s WITH replication = {%s} AND durable_writes = %t;",
			identifier(keyspace), strings.Join(options, ", "), !k.Volatile)})
		for _, t := range all {
			if t.keyspace == keyspace {
				rows = append(rows, []string{t.keyspace, "table", t.name, t.statement()})
			}
		}
	}
	return rows, nil
}

// statement is the CREATE TABLE that makes the table.
func (t *table) statement() string {
	var b strings.Builder
	fmt.Fprintf(&b, "CREATE TABLE %s.%s (\n", identifier(t.keyspace), identifier(t.name))
	var keys []string
	for i, c := range t.columns {
		if i < t.keyColumns() {
			keys = append(keys, identifier(c.name))
		}
		fmt.Fprintf(&b, "    %s %s,\n", identifier(c.name), c.typ)
	}
	fmt.Fprintf(&b, "    PRIMARY KEY (%s)\n)", strings.Join(keys, ", "))
	var with []string
	if t.clustered {
		with = append(with, fmt.Sprintf("CLUSTERING ORDER BY (%s %s)", keys[1], map[bool]string{true: "DESC", false: "ASC"}[t.descending]))
	}
	with = append(with, "comment = "+quote(t.comment), fmt.Sprintf("default_time_to_live = %d", t.ttl))
	return b.String() + " WITH " + strings.Join(with, "\n    AND ") + ";"
}

var unquoted = regexp.MustCompile(`^[a-z][a-z0-9_]*$`)

// reservedWords are the keywords and literals of CQL that are names only in quotes.
var reservedWords = strings.Fields(`add allow alter and apply asc authorize batch begin by columnfamily create delete desc
	describe drop entries execute false from full grant if in index infinity insert into is keyspace limit materialized modify
	nan norecursive not null of on or order primary rename revoke schema select set table to token true truncate unlogged
	update use using view where with`)

// identifier quotes a name unless it is a plain lower-case word that is not reserved.
func identifier(name string) string {
	if unquoted.MatchString(name) && !slices.Contains(reservedWords, name) {
		return name
	}
	return `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
}

func quote(text string) string { return "'" + strings.ReplaceAll(text, "'", "''") + "'" }
