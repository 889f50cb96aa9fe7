package nodeflag

import (
	"flag"
	"log/slog"
	"slices"

	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
)

// MemoryNotice is what a launcher prints if it starts its nodes with -in-memory.
const MemoryNotice = "the data is kept in memory, and is lost when the nodes stop; -dir stores it on disk"

// Storage holds the flags that choose where a node keeps its data.
type Storage struct {
	Dir      string // "" = in memory
	inMemory bool
}

// Flags adds the flags to f.
func (s *Storage) Flags(f *flag.FlagSet) {
	f.StringVar(&s.Dir, "dir", "", "data `directory`; a node that listens beyond loopback needs it or -in-memory")
	f.BoolVar(&s.inMemory, "in-memory", false, "keep the data in memory instead of -dir; a restarted node rejoins as a new, empty node")
}

// Check requires a choice from a node that listens on these addresses. Only a demonstration on loopback may omit it.
func (s Storage) Check(addresses ...string) error {
	switch {
	case s.Dir != "" && s.inMemory:
		return cli.Usagef("give either -dir or -in-memory")
	case s.Dir == "" && !s.inMemory && slices.ContainsFunc(addresses, endpoint.IsPublic):
		return cli.Usagef("-dir is missing: give this node a directory, or set -in-memory if the data may be lost when the nodes stop")
	}
	return nil
}

// WarnOfDefault logs that the data is in memory, unless the flags say where it is.
func (s Storage) WarnOfDefault(log *slog.Logger) {
	if s.Dir == "" && !s.inMemory {
		log.Warn(MemoryNotice)
	}
}
