package adminflag

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
)

// SharedFlag maps a setting that all nodes must share to its flag.
type SharedFlag struct {
	Flag    string
	Setting string // its name in a refusal, or a prefix of several names
}

// Ready waits until the node is Up. If the cluster refuses its settings, Ready logs their flags,
// since users of a sample know only those.
func Ready(ctx context.Context, node *clusterd.Node, log *slog.Logger, origins []SharedFlag) error {
	told := ""
	for {
		look, cancel := context.WithTimeout(ctx, time.Second)
		err := node.Ready(look)
		waits := look.Err() != nil && ctx.Err() == nil
		cancel()
		if !waits {
			return err
		}
		if flags := differing(err, origins); flags != "" && flags != told {
			log.Warn("join refused: these flags must match the other nodes", "flags", flags)
			told = flags
		}
	}
}

// differing lists the flags of the settings that a refusal names.
func differing(err error, origins []SharedFlag) string {
	var refused *clusterd.RefusedError
	if !errors.As(err, &refused) {
		return ""
	}
	var flags []string
	for _, o := range origins {
		if strings.Contains(refused.Reason, " "+o.Setting) && !slices.Contains(flags, o.Flag) {
			flags = append(flags, o.Flag)
		}
	}
	return strings.Join(flags, " ")
}

// AwaitHealthy waits until the node is healthy; a new cluster first needs a node for each replica. It
// returns false if ctx or the node ends first.
func AwaitHealthy(ctx context.Context, node *clusterd.Node) bool {
	for node.Healthy() != nil {
		select {
		case <-ctx.Done():
			return false
		case <-node.Done():
			return false
		case <-time.After(50 * time.Millisecond):
		}
	}
	return true
}
