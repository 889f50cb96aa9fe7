package released

import (
	"slices"
	"strings"
)

// removed lists the commands, flags, routes, metrics and protobuf messages of the latest release that are gone on
// purpose. Each one that users can notice needs an upgrade step in the changelog. An entry consists of whole words
// of a recorded line. A protobuf field is written as MESSAGE:NUMBER, and its number must be reserved.
var removed = []string{
	"clusterd/pandoctl backup",
	"clusterd/pandoctl migrate",
	"clusterd/pandoctl -engine",
	"clusterd/pandoctl restore -engine",
	"clusterd/sim/cmd/pandosim -grove",

	// The release reads this only to finalize a new store, which now starts finalized.
	"pando.durable.v1.Charter:8",
	// The release reads this only to shrink shards.
	"pando.durable.v1.Census:3",
	// The release sets this only in plans by load under the default settings, which no longer exist.
	"pando.sharding.v1.Plan:5",
	// These carried the snapshots of shards that were not in rows.
	"pando.groups.v1.Part", "pando.groups.v1.Got", "pando.groups.v1.Item:4", "pando.groups.v1.Item:5",
	// The messages of package wide read the same bytes.
	"pando.examples.cql.Row", "pando.examples.cql.Cell",
}

// moved gives the present names of the latest release's commands. The first match counts.
var moved = strings.NewReplacer(
	"examples/measure gossiptable", "clusterd/sim/cmd/pandosim gossiptable",
	"examples/measure simday", "clusterd/sim/cmd/pandosim simday",
	"examples/measure", "examples/bench/measure",
	"examples/traps", "examples/bench/traps",
	"examples/kv/bench", "examples/bench/kvbench",
)

// isRemoved reports whether a recorded line mentions an entry of removed.
func isRemoved(line string) bool {
	words := " " + strings.Join(strings.Fields(strings.ReplaceAll(line, "|", " ")), " ") + " "
	return *recording == "" && slices.ContainsFunc(removed, func(name string) bool { return strings.Contains(words, " "+name+" ") })
}
