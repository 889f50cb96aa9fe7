package postgres_test

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/entity"
)

func reusedIDs(c *cluster) func(*cluster) {
	id := idIn(2, "reused diary")
	c.write(id, "old")
	c.must(diaries.Delete(c.Context(), c, id))
	c.write(id, "new")
	return func(c *cluster) {
		c.write(id, "newer")
		var texts []any
		for r, err := range diaries.History(entity.WithIdentity(c.Context(), entity.Identity{Subject: "bob"}), c, id) {
			c.must(err)
			texts = append(texts, r.Value)
		}
		c.must(differs("the next owner's history", fmt.Sprint(texts), "[new newer]"))
		c.wantHistory(id, "old", "new", "newer")
	}
}
