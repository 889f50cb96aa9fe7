package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// This file shows what the nodes' processes use: their recent load, and profiles.

func printHistory(w io.Writer, h inspect.History) {
	printSection(w, h.Events, "TIME\tEVENT", func(e inspect.LogEntry) { row(w, formatTime(e.Time), e.Text) })
	row(w, "NODE", "CORES", "CPU", "PEAK CPU", "MEMORY", "PEAK MEMORY", "CALLS/S")
	for _, n := range h.Nodes {
		if len(n.Samples) == 0 {
			row(w, n.Node, n.Cores, "-", "-", "-", "-", "-")
			continue
		}
		var last, peak inspect.Sample
		for _, last = range n.Samples {
			peak.CPU, peak.Memory = max(peak.CPU, last.CPU), max(peak.Memory, last.Memory)
		}
		cpu := func(s inspect.Sample) string { return fmt.Sprintf("%.0f%%", 100*s.CPU/float64(n.Cores)) }
		memory := func(s inspect.Sample) string { return fmt.Sprintf("%d MB", s.Memory/1e6) }
		row(w, n.Node, n.Cores, cpu(last), cpu(peak), memory(last), memory(peak), fmt.Sprintf("%.0f", last.Calls))
	}
	printGaps(w, h.Missing, inspect.Coverage{})
}

func saveProfile(ctx context.Context, c *call) error {
	name, path := c.args[0], c.args[1]
	if err := checkNewPath(path); err != nil {
		return err
	}
	effect := adminapi.Effect{DryRun: c.dry, Text: fmt.Sprintf("the %s profile is saved as %s; read it with go tool pprof", name, path)}
	if c.dry {
		return c.printEffect(effect)
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return usagef("%s", err)
	}
	if err := errors.Join(downloadProfile(ctx, c, name, file), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return c.printEffect(effect)
}

func downloadProfile(ctx context.Context, c *call, name string, w io.Writer) error {
	path, values := "/debug/pprof/"+url.PathEscape(name), url.Values{}
	if name == "cpu" || name == "profile" {
		path = "/debug/pprof/profile"
		values.Set("seconds", strconv.Itoa(c.flags.Int("seconds")))
		fmt.Fprintf(c.errs, "profiling for %s s\n", values.Get("seconds"))
	}
	body, err := c.stream(ctx, http.MethodGet, path, values)
	if err != nil {
		return err
	}
	defer body.Close()
	if body.header.Get("Content-Type") != "application/octet-stream" {
		return c.notAdminError(path)
	}
	_, err = io.Copy(w, body)
	return err
}
