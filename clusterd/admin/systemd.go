package admin

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/pando-go/pando/clusterd"
)

// NotifySystemd reports a node's state to systemd, for a unit with Type=notify. It reports why the
// node is not healthy yet, sends READY once it is, and sends STOPPING when ctx is done or the node
// stops. With WatchdogSec it also reports liveness, as GET /alive does. Without systemd it does
// nothing. The file pando.service in this directory is an example unit.
//
// A node that stops before it was healthy never sends READY, so systemd counts its start as failed.
// RestartPreventExitStatus=0 keeps it from being restarted after a graceful stop. WATCHDOG_PID is
// ignored, so that a node also feeds the watchdog of a script that has started it with NotifyAccess=all.
func NotifySystemd(ctx context.Context, node *clusterd.Node) error {
	switch sent, err := daemon.SdNotify(false, "STATUS=starting"); {
	case err != nil:
		return fmt.Errorf("admin: NOTIFY_SOCKET: %w", err)
	case !sent:
		return nil
	}
	every, watchdog := watchdogInterval(os.Getenv("WATCHDOG_USEC"))                                    // daemon.SdWatchdogEnabled would obey WATCHDOG_PID
	go notify(ctx, node, every, watchdog, func(state string) { _, _ = daemon.SdNotify(false, state) }) // systemd may be gone
	return nil
}

// notifyEvery is how often the node's health is checked for systemd.
const notifyEvery = time.Second

// watchdogInterval returns half of systemd's watchdog timeout, but at most notifyEvery.
func watchdogInterval(usec string) (every time.Duration, on bool) {
	n, err := strconv.ParseInt(usec, 10, 64)
	if err != nil || n <= 0 {
		return notifyEvery, false
	}
	return max(min(time.Duration(n)*time.Microsecond/2, notifyEvery), time.Millisecond), true
}

// notify reports a node's state until it has stopped. The watchdog is also fed while the node leaves.
func notify(ctx context.Context, node *clusterd.Node, every time.Duration, watchdog bool, say func(state string)) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	ready, lastStatus := false, ""
	for stop := ctx.Done(); ; {
		if watchdog && alive(node) {
			say(daemon.SdNotifyWatchdog)
		}
		why := node.Healthy()
		if stop != nil && why == nil && !ready {
			ready = true
			say(daemon.SdNotifyReady)
		}
		if status := cmp.Or(strings.ReplaceAll(reason(why), "\n", "; "), "up"); stop != nil && status != lastStatus {
			lastStatus = status
			say("STATUS=" + status)
		}
		select {
		case <-tick.C:
		case <-stop:
			say(daemon.SdNotifyStopping + "\nSTATUS=leaving the cluster")
			stop = nil
		case <-node.Done():
			if stop != nil {
				say(daemon.SdNotifyStopping)
			}
			return
		}
	}
}

func alive(node *clusterd.Node) bool {
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	return node.Alive(ctx) == nil
}
