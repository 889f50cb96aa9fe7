package released

import (
	"slices"
	"strings"
)

// removed lists the commands, flags, routes, metrics and protobuf messages of the latest release that are gone on
// purpose. Each one that users can notice needs an upgrade step in the changelog. An entry consists of whole words
// of a recorded line. A protobuf field is written as MESSAGE:NUMBER, and its number must be reserved.
var removed = []string{
	// The release sends none of these messages, and reads none of these fields.
	"pando.sharding.v1.Flush", "pando.sharding.v1.Flushed:1", "pando.groups.v1.Packet:9", "pando.durable.v1.Plan:4",
	"pando.sharding.v1.DetachProbe", "pando.sharding.v1.DetachProbeAck", "pando.sharding.v1.Packet:16", "pando.sharding.v1.Packet:17",
}

// moved gives the present names of the latest release's commands. The first match counts.
var moved = strings.NewReplacer()

// isRemoved reports whether a recorded line mentions an entry of removed.
func isRemoved(line string) bool {
	words := " " + strings.Join(strings.Fields(strings.ReplaceAll(line, "|", " ")), " ") + " "
	return *recording == "" && slices.ContainsFunc(removed, func(name string) bool { return strings.Contains(words, " "+name+" ") })
}
