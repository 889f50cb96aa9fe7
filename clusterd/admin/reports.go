package admin

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// maxParallelReports is how many members are asked at a time.
const maxParallelReports = 16

// reportTimeout is how long a member may take to answer. That may include opening a connection, and
// a heartbeat is longer than a round trip.
func (h *Handler) reportTimeout() time.Duration {
	return min(max(time.Second, 4*h.node.Timing().Heartbeat), pingTimeout)
}

// reports returns the response to GET /nodes: the report of each member, sorted by address. A member that
// does not respond is reported as unhealthy for that reason. A node that is not a member returns only its
// own report, which says why.
func (h *Handler) reports(ctx context.Context) []adminapi.Report {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	members := h.node.View().Members
	if !slices.ContainsFunc(members, func(m clusterd.Member) bool { return m.Address == h.node.Self().Address }) {
		return []adminapi.Report{h.ownReport()}
	}
	all := make([]adminapi.Report, len(members))
	free := make(chan struct{}, maxParallelReports)
	var asking sync.WaitGroup
	for i, m := range members {
		free <- struct{}{}
		asking.Go(func() {
			defer func() { <-free }()
			all[i] = h.reportOf(ctx, m)
		})
	}
	asking.Wait()
	return all
}

// reportOf returns a member's report. If it cannot be fetched, it returns the member's status and the
// reason.
func (h *Handler) reportOf(ctx context.Context, m clusterd.Member) adminapi.Report {
	report, err := adminapi.Report{}, errors.New("it is unreachable")
	switch {
	case m.Address == h.node.Self().Address:
		return h.ownReport()
	case m.Reachable:
		err = h.get(ctx, m.Address, "/node", &report)
	}
	if err != nil {
		return adminapi.Report{
			Address: m.Address, Status: m.Status.String(), Reason: strings.Replace(reason(err), m.Address, "it", 1),
			NoAdmin: errors.As(err, &noAdminError{}),
		}
	}
	return report
}

// get sends a query to another member, and decodes the response.
func (h *Handler) get(ctx context.Context, address, path string, answer any) error {
	ctx, cancel := context.WithTimeout(ctx, h.reportTimeout())
	defer cancel()
	a, err := h.roundTrip(ctx, address, relayedRequest{Method: http.MethodGet, Path: path})
	if err == nil && a.Status != http.StatusOK {
		err = refuse(a.Status, "%s is busy", address)
	}
	if err == nil {
		err = json.Unmarshal(a.Body, answer)
	}
	return err
}
