package main

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

func TestSystemClusterLoads(t *testing.T) {
	for _, p := range clusterPeers() {
		t.Run(p.name, func(t *testing.T) {
			if p.name != ours {
				proctest.LongOnly(t) // their clusters take seconds to form
			}
			t.Parallel()
			small := tiny()
			small.Patience = time.Minute
			r, err := spawnChild(2*time.Minute)(t.Context(), job{p.name, clusterWorkload, small})
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range (clusterReport{}).speedLines("", func(s speed) float64 { return s.Rate }) {
				if got := l.value(r.Cluster); got <= 0 {
					t.Errorf("%s: got the rate %v, want more than 0", l.title, got)
				}
			}
		})
	}
}

func TestArrivalsDetectLossAndDuplicates(t *testing.T) {
	for name, tc := range map[string]struct {
		seqs []uint64
		err  string
	}{
		"complete":            {[]uint64{2, 1}, ""},
		"lost":                {[]uint64{1}, "messages were lost"},
		"duplicated":          {[]uint64{1, 2, 2}, "3 messages with the sum 164 arrived, not 2 with 109"},
		"lost and duplicated": {[]uint64{1, 1}, "2 messages with the sum 108 arrived, not 2 with 109"},
	} {
		seen := &observer{tells: newArrivals(2)}
		for _, seq := range tc.seqs {
			seen.receive(newLoad(oneWay | seq))
		}
		p := tiny()
		if name == "lost" {
			p.Patience = time.Millisecond
		}
		if got, _, _ := strings.Cut(errText(seen.tells.await(p, loadSum(2))), ":"); got != tc.err {
			t.Errorf("%s: got error %q, want %q", name, got, tc.err)
		}
	}
}

func TestPlacementCheck(t *testing.T) {
	for counts, ok := range map[[clusterNodes]int64]bool{{30, 36, 34}: true, {100, 0, 0}: false, {34, 34, 34}: false} {
		var seen observer
		for i, n := range counts {
			seen.activations[i].Store(n)
		}
		if err := seen.checkPlacement(100); (err == nil) != ok {
			t.Errorf("%v: got error %v, want success %v", counts, err, ok)
		}
	}
}

func TestClusterReport(t *testing.T) {
	_, err := parse(strings.Fields("-only cluster -peers ergo"), io.Discard)
	if got, want := errText(err), `-peers: unknown name "ergo", want one of pando,protoactor,goakt`; got != want {
		t.Errorf("got error %q, want %q", got, want)
	}
	o, err := parse(strings.Fields("-only cluster -runs 1"), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	got := results{
		{clusterWorkload, ours}:         {{Cluster: clusterResult{Ask: speed{200, 10}, Idle: 1500}}},
		{clusterWorkload, "protoactor"}: {{Cluster: clusterResult{Ask: speed{50, 30}, Idle: 750}}},
		{clusterWorkload, "goakt"}:      {{err: errors.New("lost")}},
	}
	text := clusterReport{report{o.bench, got}}.String()
	for _, want := range []string{
		"| ask, k/s ↑ | 200 | 50.0 | 1 of 1 failed |",
		"| ask | 4.00 | – |",
		"| idle entity | 0.50 | – |",
		"| ask | 10.0 | 30.0 | 1 of 1 failed |",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the report lacks\n%s\n%s", want, text)
		}
	}
}
