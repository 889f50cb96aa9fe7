package main

import (
	"context"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/endpoint"
)

// serveAdmin starts the admin server if -admin is set.
func serveAdmin(ctx context.Context, node *clusterd.Node, cfg nodeConfig, s *server) error {
	adminCfg := admin.Config{LogLevel: cfg.level}
	if s.data != nil {
		adminCfg.Backup = s.data.Snapshot
	}
	if err := adminflag.Serve(ctx, node, cfg.admin, adminCfg); err != nil {
		return endpoint.ListenError("admin", cfg.admin, err)
	}
	return nil
}
