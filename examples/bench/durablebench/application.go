//go:build linux

package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"strconv"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pando-go/pando/examples/bench/durablebench/internal/workload"
)

// appCommand is the first argument with which this program starts itself as a process of an application.
const appCommand = "app"

// startApplication starts a system whose callers run in its own process, and its database if it has one.
func startApplication(ctx context.Context, s *system) (_ client, err error) {
	sp := s.spec
	cfg := workload.Config{System: sp.name, Connections: sp.connections, Shards: sp.shards, Counters: s.entities, Duration: s.duration}
	if sp.name != "app" || sp.store == "postgres" {
		if cfg.Database, err = startDatabase(ctx, s); err != nil {
			return nil, err
		}
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	nodes := max(sp.nodes, 1)
	cfg.Addresses, s.control = s.takeAddresses(nodes), s.takeAddresses(nodes)
	s.user, s.env = nil, []string{"DO_NOT_TRACK=1"} // so no inherited variable connects a peer to a hosted service
	for cfg.Node = range nodes {
		cfg.Dir = s.dataDir(1 + cfg.Node)
		text, _ := json.Marshal(cfg) // it cannot fail for this type
		if err := s.launch(cmp.Or(sp.exe, self), appCommand, s.control[cfg.Node], string(text)); err != nil {
			return nil, err
		}
	}
	return nil, s.await(ctx, func() error { _, err := s.get(ctx, 0, "/verify"); return err })
}

// startDatabase starts one PostgreSQL server, and returns its URL.
func startDatabase(ctx context.Context, s *system) (string, error) {
	addresses := s.takeAddresses(1)
	if err := launchPostgres(s, addresses, "--max_wal_size=8GB", "--checkpoint_timeout=30min"); err != nil {
		return "", err
	}
	url := postgresURL(addresses[0])
	return url, s.await(ctx, func() error {
		conn, err := pgconn.Connect(ctx, url)
		if err != nil {
			return err
		}
		return conn.Close(ctx)
	})
}

// measureApplication fails unless every operation has succeeded and has the right effect.
func measureApplication(ctx context.Context, s *system, l load) (result, error) {
	if _, err := s.get(ctx, 0, "/prepare/"+l.String()); err != nil {
		return result{}, err
	}
	awaitProfiles := s.profile(ctx, l)
	before := s.usage()
	text, err := s.get(ctx, 0, "/run/"+l.String())
	after := s.usage()
	var r workload.Result
	awaitProfiles()
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	if err == nil {
		_, err = s.get(ctx, 0, "/verify")
	}
	return summarize(r.Latencies, r.Took, before, after), err
}

// runApplication runs one process of an application, which takes its commands at the control address.
func runApplication(ctx context.Context, control, config string) error {
	var cfg workload.Config
	if err := json.Unmarshal([]byte(config), &cfg); err != nil {
		return fmt.Errorf("decode the configuration: %w", err)
	}
	runner, err := workload.Open(ctx, cfg)
	if err != nil {
		return err
	}
	handle := func(pattern string, f func(ctx context.Context, load string, callers int) (workload.Result, error)) {
		http.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			callers, _ := strconv.Atoi(r.PathValue("callers"))
			if result, err := f(r.Context(), r.PathValue("load"), callers); err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
			} else {
				_ = json.NewEncoder(w).Encode(result)
			}
		})
	}
	handle("/prepare/{load}/{callers}", func(ctx context.Context, load string, callers int) (workload.Result, error) {
		return workload.Result{}, runner.Prepare(ctx, load, callers)
	})
	handle("/run/{load}/{callers}", runner.Run)
	handle("/verify", func(ctx context.Context, _ string, _ int) (workload.Result, error) {
		return workload.Result{}, runner.Verify(ctx)
	})
	return http.ListenAndServe(control, nil)
}
