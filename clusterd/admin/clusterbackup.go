package admin

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// routeClusterBackup starts the node's backup agent and registers its route.
func (h *Handler) routeClusterBackup() error {
	cfg := clusterbackup.Config{Name: actorName + ".backup", Token: h.cfg.Token, Disabled: h.cfg.Token == "", Stores: h.cfg.Stores}
	if h.cfg.Backup != nil {
		cfg.Stores = map[string]func() (Copy, error){"": h.cfg.Backup}
	}
	agent, err := clusterbackup.Start(h.node, cfg)
	if err != nil {
		return err
	}
	h.routeLocal("POST /backup-cluster", "a backup of all stores of all nodes, as a stream for pandoctl or package backup",
		limit(h.inflight, func(w http.ResponseWriter, r *http.Request) { h.backupCluster(w, r, agent) }))
	return nil
}

func (h *Handler) backupCluster(w http.ResponseWriter, r *http.Request, agent *clusterbackup.Agent) {
	dry, err := h.authorize(r)
	if err != nil {
		respond(w, nil, err)
		return
	}
	if dry {
		plan, err := agent.Preview(r.Context())
		respond(w, adminapi.Effect{DryRun: true, Text: describeBackup(plan)}, err)
		return
	}
	h.log.Info("admin command", "command", "backup-cluster", "from", r.RemoteAddr)
	w.Header().Set("Content-Type", "application/octet-stream")
	if err := agent.Write(r.Context(), newStreamWriter(w)); err != nil {
		h.log.Warn("a backup was not completed", "to", r.RemoteAddr, "error", err)
		panic(http.ErrAbortHandler) // a client that does not decode the stream must also see the failure
	}
}

func describeBackup(plan clusterbackup.Plan) string {
	var text strings.Builder
	fmt.Fprintf(&text, "back up the stored entities of %d nodes, and %d registered stores", len(plan.Shares), len(plan.Stores))
	for _, a := range plan.Absent {
		fmt.Fprintf(&text, "; %s is left out because %s", a.Node, a.Reason)
	}
	if plan.External != "" {
		fmt.Fprintf(&text, "; the entities in %s are not included", plan.External)
	}
	return text.String()
}
