package durable

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities"
)

// Level is how many replicas of a shard must store a change before the replies and other outputs that
// depend on it are released.
type Level uint8

const (
	// Quorum, the default, waits until a majority of the replicas have the change on disk. Every later
	// primary has it.
	Quorum = Level(entities.Quorum)
	// Async waits only until the primary has appended the change to its log in memory. A failure may
	// lose the changes that were acknowledged just before it.
	Async = Level(entities.Async)
	// All waits until every replica has the change on disk. While one replica is down, such changes
	// wait until it returns or is replaced.
	All = Level(entities.All)
)

// String returns the level's name in lower case.
func (l Level) String() string {
	switch l {
	case Quorum:
		return "quorum"
	case Async:
		return "async"
	case All:
		return "all"
	}
	return fmt.Sprintf("level %d", uint8(l))
}
