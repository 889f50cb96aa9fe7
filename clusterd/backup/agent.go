package backup

import (
	"context"
	"fmt"
	"io"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/store"
)

// Agent lets a program take cluster backups itself. pandoctl does not need it, because it uses the
// admin service.
type Agent struct{ agent *clusterbackup.Agent }

// StartAgent starts a node's agent, which gives the node's data to the agent of any member. Start one
// on every node that has data. It stops with the node.
//
// stores holds the snapshot function of each store, like admin.Config.Stores. A store is restored into
// the subdirectory with its name, or into the node's directory itself if the name is "".
func StartAgent(node *clusterd.Node, stores map[string]func() (store.Snapshot, error)) (*Agent, error) {
	a, err := clusterbackup.Start(node, clusterbackup.Config{Name: "pando.backup", Stores: stores})
	if err != nil {
		return nil, fmt.Errorf("backup: cannot start; this node may already have an agent: %w", err)
	}
	return &Agent{a}, nil
}

// Stream writes a backup of the whole cluster to w, for [Save] to read. It writes at least every 30
// seconds, so the reader can use an idle timeout. If the backup fails, Save gets the same error. The
// nodes abandon the backup if a write to w blocks for more than ten minutes.
func (a *Agent) Stream(ctx context.Context, w io.Writer) error { return a.agent.Write(ctx, w) }
