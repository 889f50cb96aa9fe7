package backup

import (
	"context"
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// combineReplicated combines the replicated data of all nodes, unless each gets one of the new
// directories, so that the running nodes can merge it. It also returns what combining may lose.
func (c *Cluster) combineReplicated(ctx context.Context, dirs int) (unions map[*savedStore]*tables.Union, losses []string, err error) {
	unions = map[*savedStore]*tables.Union{}
	for _, s := range c.manifest.Stores {
		if s.Kind != kindReplicated || len(s.Files) <= dirs {
			continue
		}
		unions[s] = new(tables.Union)
		for _, path := range c.paths(s) {
			from, err := datadir.OpenCopy(path)
			if err == nil {
				err = errors.Join(unions[s].Add(from), from.Close(), ctx.Err())
			}
			if err != nil {
				return nil, nil, fmt.Errorf("read %s: %w", path, err)
			}
		}
		if n := unions[s].Unmerged(); n > 0 {
			losses = append(losses, fmt.Sprintf("%d keys of merged maps differ between the nodes; restore into %d directories to keep all writes", n, len(s.Files)))
		}
	}
	return unions, losses, nil
}
