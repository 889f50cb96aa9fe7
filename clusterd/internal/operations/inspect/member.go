package inspect

// KeepsData reports whether a member's metadata announces durable shards, a ring or a database. The admin
// page has the same list.
func KeepsData(meta map[string]string) bool {
	for _, key := range []string{"durable", "ring", "entities.external"} {
		if _, ok := meta[key]; ok {
			return true
		}
	}
	return false
}

// AbsentSeeds is the part of the response to GET /overview that names the configured seeds that are not members.
type AbsentSeeds struct {
	Seeds []string `json:"absent_seeds,omitempty"`
}
