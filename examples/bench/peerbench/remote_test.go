package main

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"
)

// TestRemoteLines measures between two processes: one way and asks, each runtime.
func TestRemoteLines(t *testing.T) {
	p := tiny()
	for _, peer := range remotePeers() {
		lines := []string{"remotetellorder", "remoteask64"}
		if strings.HasPrefix(peer.name, "goakt") { // now and then it does not answer one of 64, and waits 10 s
			lines[1] = "remoteask"
		}
		if peer.name == ours || peer.name == oursPlain || peer.name == goaktPlain || peer.name == "ergo" {
			lines = append(lines, "remotetell1k", "remoteaskorder") // each message has its own code there
		}
		for _, line := range lines {
			t.Run(peer.name+"/"+line, func(t *testing.T) {
				r, err := spawnChild(time.Minute)(t.Context(), job{peer.name, line, p})
				if err != nil {
					t.Fatal(err)
				}
				if r.Value <= 0 || r.FarAllocs <= 0 {
					t.Errorf("got %+v, want a value and allocations", r)
				}
				if strings.HasPrefix(line, "remoteask") && (r.P50 <= 0 || r.P99 < r.P50) {
					t.Errorf("got p50 %v and p99 %v, want p50 above 0 and p99 not below", r.P50, r.P99)
				}
			})
		}
	}
}

func TestRemoteChildFails(t *testing.T) {
	_, err := spawnChild(time.Minute)(t.Context(), job{"akka", "remotetell", tiny()})
	if got, want := errText(err), `unknown runtime with a network "akka"`; got != want {
		t.Errorf("got error %q, want %q", got, want)
	}
	_, err = spawnChild(time.Minute)(t.Context(), job{"tcp", "remoteswim", tiny()})
	if got, want := errText(err), `unknown remote line "remoteswim"`; got != want {
		t.Errorf("got error %q, want %q", got, want)
	}
}

// TestRemoteLossIsAnError: the checksum tells a message that came twice from two.
func TestRemoteLossIsAnError(t *testing.T) {
	c := &farCounter{batch: 2, full: make(chan checksum, 4)}
	c.got(digest{1, 5})
	c.got(digest{1, 5}) // the first again, in place of the second
	want := checksum{Count: 2, Seqs: 3, Sums: 10}
	if got := c.sofar(); got == want {
		t.Errorf("got the sum %+v for a message that came twice and one that was lost", got)
	}
	if got := <-c.full; got.Count != 2 {
		t.Errorf("got a batch at %d messages, want at 2", got.Count)
	}
}

func TestRemoteFlags(t *testing.T) {
	all := "pando,pando-tls,pando-nopoll,pando-plain,protoactor,goakt,goakt-plain,hollywood,ergo,tcp,protoactor-vt,goakt-vt,hollywood-vt"
	for name, tc := range map[string]struct {
		args string
		want string
		err  string
	}{
		"all":          {"-only remote", all + " remotetell,remotetell1k,remotetellorder,remoteask,remoteask1k,remoteaskorder,remoteask64,remoteask641k,remoteask64order", ""},
		"some":         {"-only remoteask,remotetell -peers tcp", "pando,tcp remotetell,remoteask", ""},
		"mixed":        {"-only remotetell,ask", "", `-only: unknown name "ask", want one of remotetell,remotetell1k,remotetellorder,remoteask,remoteask1k,remoteaskorder,remoteask64,remoteask641k,remoteask64order`},
		"unknown peer": {"-only remote -peers akka", "", `-peers: unknown name "akka", want one of ` + all},
		"bad numbers":  {"-only remote -runs 0", "", "-runs must be at least 1"},
	} {
		t.Run(name, func(t *testing.T) {
			o, err := parse(strings.Fields(tc.args), io.Discard)
			if errText(err) != tc.err {
				t.Fatalf("got error %q, want %q", errText(err), tc.err)
			}
			if err != nil {
				return
			}
			if got := names(o.peers, peer.id) + " " + names(o.remote, remoteLine.id); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestRemoteReport(t *testing.T) {
	o, err := parse(strings.Fields("-only remotetell,remoteask,remoteask64 -peers pando-tls,hollywood,tcp -runs 2"), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	got := results{}
	put := func(line, peer string, values ...float64) {
		for round, v := range values {
			m := run{round: round, Value: v, P50: v, P99: 2 * v, NearAllocs: 0.1, FarAllocs: 2.1, NearCPU: 500, FarCPU: 700}
			if v == 0 {
				m.err = errors.New("lost")
			}
			got[pair{line, peer}] = append(got[pair{line, peer}], m)
		}
	}
	put("remotetell", ours, 1000, 1200)
	put("remotetell", oursTLS, 500, 600)
	put("remotetell", "hollywood", 250, 300)
	put("remotetell", bareTCP, 4000, 0)
	put("remoteask", ours, 60, 40)
	put("remoteask", oursTLS, 60, 40)
	put("remoteask", "hollywood", 120, 100)
	put("remoteask", bareTCP, 20, 10)
	put("remoteask64", ours, 300, 500)
	text := remoteReport{report{o.bench, got}, o.remote}.String()
	for _, want := range []string{
		"| one-way, 64 bytes, k/s ↑ | **1,100** [1,000–1,200] | 550 [500–600] | 275 [250–300] | 4,000, 1 of 2 failed |",
		"| one-way, 64 bytes | 2.00 [2.00–2.00] | 4.00 [4.00–4.00] | 0.25 | ≥ 3 × best peer, ≤ 0.3 allocations beyond the message, TLS within 1.5 × | **not met**: TLS 2.00 |",
		"| ask, 64 bytes, 1 in flight | 1.00 [1.00–1.00] | 2.25 [2.00–2.50] | 0.29 [0.25–0.33] | ≥ 1.3 × best peer, ≤ 2 × bare TCP, TLS within 1.5 × | **not met**: bare TCP × 3.43 |",
		"| ask, 64 bytes, 1 in flight, p50, µs ↓ | **50.0** [40.0–60.0] |",
		"---: |\n| ask, 64 bytes, 64 in flight | 400 |", // the first row of the p50 table
		"| ask, 64 bytes, 1 in flight | 100 | 100 | 220 | 30.0 |",
		"| one-way, 64 bytes | 0.10 + 2.10 |",
		"| one-way, 64 bytes | 0.50 + 0.70 |",
		"| one-way, 64 bytes | 1.00 [1.00–1.00] | 1.00 [1.00–1.00] | 1.00 |",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the report lacks\n%s\n%s", want, text)
		}
	}
}

func TestRemoteReportOfPlainStructs(t *testing.T) {
	o, err := parse(strings.Fields("-only remotetell,remoteask -peers pando-plain,goakt,goakt-plain,ergo -runs 1"), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	got := results{}
	for peer, rate := range map[string]float64{ours: 1000, oursPlain: 500, "goakt": 200, goaktPlain: 100, "ergo": 250} {
		got[pair{"remotetell", peer}] = series{{Value: rate}}
		got[pair{"remoteask", peer}] = series{{Value: 10_000 / rate}}
	}
	text := remoteReport{report{o.bench, got}, o.remote}.String()
	for _, want := range []string{
		"plain structs over | Pando | goakt, plain struct | ergo |",
		"| one-way, 64 bytes | 0.50 | 5.00 | 2.00 |\n",
		"| ask, 64 bytes, 1 in flight | 0.50 | 5.00 | 2.00 |\n",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("the report lacks\n%s\n%s", want, text)
		}
	}
	if strings.Contains(text, "not met") {
		t.Errorf("plain structs count as a peer of the budgets:\n%s", text)
	}
}

// A budget that was not measured is not met: -peers may leave out what it compares with.
func TestRemoteVerdictNamesWhatWasNotMeasured(t *testing.T) {
	for measured, want := range map[string]string{
		"":                        "not measured: a peer, bare TCP, TLS",
		"hollywood":               "not measured: bare TCP, TLS",
		"hollywood tcp pando-tls": "met",
	} {
		o, err := parse([]string{"-only", "remoteask"}, io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		micros := map[string]float64{ours: 10, oursTLS: 11, "hollywood": 20, bareTCP: 8}
		got := results{}
		for _, p := range append(strings.Fields(measured), ours) {
			got[pair{"remoteask", p}] = series{{Value: micros[p]}}
		}
		if got := (remoteReport{report{o.bench, got}, o.remote}).verdict(o.remote[0]); got != want {
			t.Errorf("beside %q: got %q, want %q", measured, got, want)
		}
	}
}

func TestDecodingAllocs(t *testing.T) {
	if got, want := decodingAllocs(smallLoad), 2.0; got != want { // the message and its text
		t.Errorf("got %v, want %v", got, want)
	}
}
