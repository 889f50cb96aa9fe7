package inspect

// Index describes the latest backfill of an index.
type Index struct {
	Shards int `json:"shards"`
	// Finished counts the shards that have visited all their entities.
	Finished int `json:"finished"`
	// Visited counts entities, including the skipped ones.
	Visited uint64 `json:"visited"`
	// Skipped counts the entities whose entries could not be updated yet, and SkippedIDs names some of them.
	Skipped    uint64   `json:"skipped"`
	SkippedIDs []string `json:"skipped_ids,omitempty"`
}

// MaxSkippedIDs is the number of skipped entities that a response names.
const MaxSkippedIDs = 20
