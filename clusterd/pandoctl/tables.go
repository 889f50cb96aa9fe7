package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/gossipstore/tables"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
)

// This file prints topics, replicated data and the ring.

func printTopics(w io.Writer, v adminapi.Topics) {
	row(w, "SUBSCRIBERS", "GROUPS", "TOPIC")
	for _, t := range v.Largest {
		row(w, t.Subscribers, t.Groups, t.Topic)
	}
	if rest := v.Topics - len(v.Largest); rest > 0 {
		row(w, "", "", "and smaller ones", rest)
	}
}

func printTables(w io.Writer, v []tables.TableStats) {
	row(w, "KEYS", "BYTES", "TYPE", "NAME")
	for _, t := range v {
		row(w, t.Keys, t.Bytes, t.Type, t.Name)
	}
}

func printRing(w io.Writer, v []adminapi.Report) {
	row(w, "NODE", "RANGES", "FILLING", "LEAVING", "KEYS", "")
	lost := 0
	for _, n := range v {
		switch r := n.Ring; {
		case r != nil:
			fault := r.StoreFault
			if r.DiskFull && fault == "" {
				fault = "its disk is full"
			}
			row(w, n.Address, r.Ranges, r.Filling, r.Leaving, r.Entries, strings.TrimSpace(r.Waiting+" "+fault))
			lost = max(lost, r.NoQuorum)
		case n.Healthy:
			row(w, n.Address, "", "", "", "", "not in the ring")
		default:
			row(w, n.Address, "", "", "", "", n.Reason)
		}
	}
	if lost > 0 {
		row(w, fmt.Sprintf("%d ring ranges have lost a majority of their replicas; run pandoctl status for a suggested fix", lost))
	}
}
