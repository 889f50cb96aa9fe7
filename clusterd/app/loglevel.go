package app

import (
	"context"
	"log/slog"

	"github.com/pando-go/pando/clusterd/internal/node/logfilter"
)

// provideLogLevel lets pandoctl change the level of the node's messages, unless the program has its own variable.
func (c *Config) provideLogLevel(ctx context.Context) {
	if c.Admin.LogLevel != nil {
		return
	}
	initial := slog.LevelDebug
	for initial < slog.LevelError && !c.log().Enabled(ctx, initial) {
		initial++
	}
	chosen := new(slog.LevelVar)
	chosen.Set(initial)
	c.Admin.LogLevel = chosen
	c.Cluster.Logger = logfilter.New(c.log(), func(level slog.Level, enabled bool) bool {
		if chosen.Level() == initial { // the program may still change its logger's level
			return enabled
		}
		return level >= chosen.Level()
	})
}
