package admin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/operations/health/ioerrors"
	"github.com/pando-go/pando/clusterd/internal/primitives/tickgrid"
)

const (
	diskCheckInterval = 2 * time.Second
	// recoveryGrace exceeds the pause between two attempts to use a disk. If several disks recover together, the
	// other nodes may notice that first.
	recoveryGrace = 6 * time.Second
)

// leaveIfDiskFails makes the node leave with an error once its disk keeps failing and it is safe to stop, so
// that other nodes replace its replicas. Members with faulty stores do not count for that check, so nodes whose
// disks fail together stay. It returns when the node has stopped.
func (h *Handler) leaveIfDiskFails() {
	var safeSince time.Time
	for {
		select {
		case <-time.After(tickgrid.Wait(time.Now(), diskCheckInterval)):
		case <-h.node.Done():
			return
		}
		cause := ioerrors.Persistent(h.node.System())
		switch {
		case cause == nil || !h.mayLeave():
			safeSince = time.Time{}
		case safeSince.IsZero():
			safeSince = time.Now()
		case time.Since(safeSince) >= recoveryGrace:
			h.leaveAfterFailure(cause)
			return
		}
	}
}

func (h *Handler) mayLeave() bool {
	err := h.awaitSafeToStop(context.Background(), h.node.Self().Address, time.Now())
	if err != nil {
		h.log.Warn("disk keeps failing, but this node cannot leave yet", "why", err,
			"remedy", "leave the node running, and resolve the reason")
	}
	return err == nil
}

func (h *Handler) leaveAfterFailure(cause error) {
	h.log.Error("disk keeps failing; leaving the cluster", "error", cause,
		"remedy", "repair the disk, or see docs/operations/troubleshooting.md#replacing-a-directory")
	failure := fmt.Errorf("clusterd: left the cluster because the disk keeps failing: %w", cause)
	ctx, cancel := context.WithTimeout(core.WithFailure(context.Background(), failure), leavetime.Of(h.node.System()).Timeout())
	defer cancel()
	if err := h.node.Leave(ctx); errors.Is(err, context.DeadlineExceeded) { // it always matches failure
		h.log.Warn("graceful shutdown failed", "error", err)
	}
}
