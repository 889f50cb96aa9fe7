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
