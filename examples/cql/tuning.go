package main

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

var textMap = value.Map(value.Text, value.Text)

// tuningOptions are the table options that tune Cassandra's storage. They have no effect here, but
// system_schema.tables shows them, because object mappers compare them with their models.
var tuningOptions = []column{
	{"additional_write_policy", value.Text},
	{"allow_auto_snapshot", value.Boolean},
	{"bloom_filter_fp_chance", value.Double},
	{"caching", textMap},
	{"cdc", value.Boolean},
	{"compaction", textMap},
	{"compression", textMap},
	{"crc_check_chance", value.Double},
	{"dclocal_read_repair_chance", value.Double},
	{"gc_grace_seconds", value.Int},
	{"incremental_backups", value.Boolean},
	{"max_index_interval", value.Int},
	{"memtable", value.Text},
	{"memtable_flush_period_in_ms", value.Int},
	{"min_index_interval", value.Int},
	{"read_repair", value.Text},
	{"read_repair_chance", value.Double},
	{"speculative_retry", value.Text},
}

// setTuning stores an option, and reports whether it is one of tuningOptions. It ignores a value of
// the wrong type.
func setTuning(m *cqlpb.Table, o syntax.Option) bool {
	i := slices.IndexFunc(tuningOptions, func(c column) bool { return c.name == o.Name })
	if i < 0 {
		return false
	}
	if m.Tuning == nil {
		m.Tuning = map[string][]byte{}
	}
	typ := tuningOptions[i].typ
	if typ.Kind == textMap.Kind {
		m.Tuning[o.Name] = value.Encode(sortedPairs(o.Map))
	} else if b, err := typ.Parse(o.Value); err == nil {
		m.Tuning[o.Name] = b
	}
	return true
}

// sortedPairs returns a map in the form that value.Encode takes.
func sortedPairs(m map[string]string) (pairs [][2]string) {
	for _, key := range slices.Sorted(maps.Keys(m)) {
		pairs = append(pairs, [2]string{key, m[key]})
	}
	return pairs
}
