//go:build linux

package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// get sends a request to the control address of a server.
func (s *system) get(ctx context.Context, node int, path string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, s.duration+patience)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+s.control[node]+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s: %s", path, resp.Status, body)
	}
	return body, err
}

// profile saves profiles of the first server during one measurement, if they are wanted.
func (s *system) profile(ctx context.Context, l load) (wait func()) {
	var profiling sync.WaitGroup
	if s.control != nil && s.profiles != "" {
		profiling.Go(func() { s.saveProfiles(ctx, l) })
	}
	return profiling.Wait
}

func (s *system) saveProfiles(ctx context.Context, l load) {
	for kind, path := range map[string]string{"cpu": fmt.Sprint("profile?seconds=", max(1, int(s.duration.Seconds()))), "heap": "heap"} {
		profile, err := s.get(ctx, 0, "/debug/pprof/"+path)
		if err == nil {
			name := strings.ReplaceAll(fmt.Sprintf("%s-%v.%s", s.spec, l, kind), "/", "-")
			err = os.WriteFile(filepath.Join(s.profiles, name), profile, 0o644)
		}
		if err != nil {
			log.Printf("cannot save profile: %v", err)
		}
	}
}
