package main

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

const pollEvery = 100 * time.Millisecond // between requests for /members

// followCluster prints what happens in the cluster until ctx ends, as one of the nodes that answer
// sees it.
func followCluster(ctx context.Context, specs []nodeSpec, out *printer) {
	f := clusterReporter{out: out, want: len(specs)}
	web := &http.Client{Timeout: connectTimeout}
	defer web.CloseIdleConnections()
	for at := 0; ctx.Err() == nil; {
		if s, err := getMembers(ctx, web, specs[at].http); err == nil {
			f.update(s)
		} else { // the node is not there yet, or gone
			at = (at + 1) % len(specs)
		}
		select {
		case <-time.After(pollEvery):
		case <-ctx.Done():
		}
	}
}

// clusterReporter prints the differences between successive cluster states.
type clusterReporter struct {
	out   *printer
	want  int
	shown clusterState
	allUp bool // all nodes were up once
}

// update prints how s differs from what was shown.
func (f *clusterReporter) update(s clusterState) {
	if s.ClusterID == "" {
		return // this node has not joined: it knows less than was shown
	}
	if s.ClusterID != f.shown.ClusterID {
		f.out.printf("cluster %s", f.out.paint(bold, s.ClusterID))
	}
	for _, line := range f.changes(s) {
		f.out.printf("%s", line)
	}
	f.shown = s
	if up := countUp(s); up == f.want && !f.allUp {
		f.allUp = true
		f.out.printf("%s", f.out.paint(bold, fmt.Sprintf("all %d nodes are up", up)))
	}
}

func (f *clusterReporter) changes(s clusterState) []string {
	before, now := byAddress(f.shown), byAddress(s)
	var lines []string
	for _, m := range f.shown.Members {
		if _, there := now[m.Address]; !there {
			lines = append(lines, f.line(m.Address, yellow, "removed"))
		}
	}
	for _, m := range s.Members {
		old, known := before[m.Address]
		if !known || old.Status != m.Status || old.UID != m.UID {
			lines = append(lines, f.line(m.Address, statusColour(m.Status), m.Status))
		}
		switch {
		case !m.Reachable && (!known || old.Reachable):
			lines = append(lines, f.line(m.Address, red, "unreachable"))
		case m.Reachable && known && !old.Reachable && old.UID == m.UID:
			lines = append(lines, f.line(m.Address, green, "reachable again"))
		}
	}
	if s.Leader != "" && s.Leader != f.shown.Leader {
		lines = append(lines, f.line(s.Leader, cyan, "leads"))
	}
	return lines
}

func (f *clusterReporter) line(address, colour, what string) string {
	return address + "  " + f.out.paint(colour, what)
}

func statusColour(status string) string {
	switch status {
	case member.Up.String():
		return green
	case member.Down.String():
		return red
	}
	return yellow
}

func byAddress(s clusterState) map[string]memberState {
	all := make(map[string]memberState, len(s.Members))
	for _, m := range s.Members {
		all[m.Address] = m
	}
	return all
}

func countUp(s clusterState) int {
	n := 0
	for _, m := range s.Members {
		if m.Status == member.Up.String() {
			n++
		}
	}
	return n
}
