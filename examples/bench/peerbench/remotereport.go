package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
)

// remoteReport writes the results of remote lines, as Markdown.
type remoteReport struct {
	report
	lines []remoteLine
}

// summary is the report for a page of the manual: the machine, the medians and the latencies.
func (r remoteReport) summary() string {
	return strings.Join([]string{r.setting(), r.medians(), r.latencies()}, "\n")
}

func (r remoteReport) String() string {
	return strings.Join([]string{r.setting(), r.medians(), r.ratios().String() + r.plainRatios(), r.latencies(), r.cpuRatios(), r.costs()}, "\n")
}

func (r remoteReport) series(l remoteLine, p peer) series { return r.results[pair{l.name, p.name}] }

func (r remoteReport) own(l remoteLine) series { return r.results[pair{l.name, ours}] }

func (l remoteLine) heading() string { return l.title }

func (r remoteReport) medians() string {
	title := func(l remoteLine) string {
		if l.asks == 1 {
			return l.title + ", p50, µs ↓"
		}
		return l.title + ", k/s ↑"
	}
	return grid("median [lowest–highest]", r.lines, r.peers, title, func(l remoteLine, p peer) string {
		return r.cell(l.name, p, p.name == ours)
	}).String()
}

// against is how many times better Pando was than p, by round.
func (r remoteReport) against(l remoteLine, p peer) spread {
	return spreadOf(workload{higher: l.asks != 1}.against(r.own(l), r.series(l, p)))
}

// ratios is the table of how Pando compares, and whether that is within budget.
func (r remoteReport) ratios() table {
	t := grid("Pando's advantage (×) over", r.lines, r.rivals(), remoteLine.heading, func(l remoteLine, p peer) string {
		return r.against(l, p).text(false)
	})
	t.head = append(t.head, "budget", "")
	for i, l := range r.lines {
		t.rows[i] = append(t.rows[i], l.budget(), r.verdict(l))
	}
	return t
}

// plainRatios returns an empty line and the table that compares Pando's plain structs with its protobuf
// messages and with the plain structs of goakt and ergo. It returns "" if Pando's were not measured.
func (r remoteReport) plainRatios() string {
	if !slices.ContainsFunc(r.peers, func(p peer) bool { return p.name == oursPlain }) {
		return ""
	}
	others := slices.DeleteFunc(slices.Clone(r.peers), func(p peer) bool { return p.name != ours && p.name != goaktPlain && p.name != "ergo" })
	return "\n" + grid("advantage (×) of Pando's plain structs over", r.lines, others, remoteLine.heading, func(l remoteLine, p peer) string {
		plain := r.results[pair{l.name, oursPlain}]
		return spreadOf(workload{higher: l.asks != 1}.against(plain, r.series(l, p))).text(false)
	}).String()
}

// maxTLSRatio bounds the cost of TLS relative to plaintext. maxExtraAllocs bounds the allocations of
// a tell beyond the message itself.
const (
	maxTLSRatio    = 1.5
	maxExtraAllocs = 0.3
)

func (l remoteLine) budget() string {
	switch {
	case l.asks == 0:
		return fmt.Sprintf("≥ %v × best peer, ≤ %v allocations beyond the message, TLS within %v ×", l.ratio, maxExtraAllocs, maxTLSRatio)
	case l.overTCP > 0:
		return fmt.Sprintf("≥ %v × best peer, ≤ %v × bare TCP, TLS within %v ×", l.ratio, l.overTCP, maxTLSRatio)
	}
	return fmt.Sprintf("≥ %v × best peer, TLS within %v ×", l.ratio, maxTLSRatio)
}

// verdict names the parts of the budget that are missed, or else those that were not measured.
func (r remoteReport) verdict(l remoteLine) string {
	var missed []string
	check := func(ok bool, what string, v float64) {
		if !ok {
			missed = append(missed, fmt.Sprintf("%s %s", what, number(v)))
		}
	}
	open := []string{"a peer", "bare TCP", "TLS"}
	measured := func(what string) { open = slices.DeleteFunc(open, func(s string) bool { return s == what }) }
	if l.overTCP == 0 {
		measured("bare TCP")
	}
	for _, p := range r.rivals() {
		ratio := r.against(l, p)
		switch {
		case ratio.n == 0, p.name == oursNoPoll, p.name == oursPlain, p.name == goaktPlain, strings.HasSuffix(p.name, generatedSuffix):
		case p.name == oursTLS:
			measured("TLS")
			check(ratio.median <= maxTLSRatio, "TLS", ratio.median)
		case p.name == bareTCP:
			measured("bare TCP")
			check(l.overTCP == 0 || 1/ratio.median <= l.overTCP, "bare TCP ×", 1/ratio.median)
		default:
			measured("a peer")
			check(ratio.median >= l.ratio, p.title, ratio.median)
		}
	}
	if l.asks == 0 {
		// What Pando itself allocates, on both sides: the decoded message is the user's.
		message := decodingAllocs(l.payload)
		a := r.own(l).spread(func(m result) float64 { return m.NearAllocs + m.FarAllocs - message })
		check(a.n == 0 || a.median <= maxExtraAllocs, "allocations", a.median)
	}
	switch {
	case len(missed) > 0:
		return "**not met**: " + strings.Join(missed, ", ")
	case len(open) > 0:
		return "not measured: " + strings.Join(open, ", ")
	}
	return "met"
}

// pairs is a table of two values per measurement.
func (r remoteReport) pairs(head string, lines []remoteLine, first, second func(result) float64, format func(a, b float64) string) string {
	return grid(head, lines, r.peers, remoteLine.heading, func(l remoteLine, p peer) string {
		a, b := r.series(l, p).spread(first), r.series(l, p).spread(second)
		if a.n == 0 {
			return "–"
		}
		return format(a.median, b.median)
	}).String()
}

// latencies returns the tables of the p50 and p99 latency of asks.
func (r remoteReport) latencies() string {
	asks := slices.DeleteFunc(slices.Clone(r.lines), func(l remoteLine) bool { return l.asks == 0 })
	if len(asks) == 0 {
		return ""
	}
	percentile := func(head string, lines []remoteLine, value func(result) float64) string {
		return grid(head, lines, r.peers, remoteLine.heading, func(l remoteLine, p peer) string {
			if s := r.series(l, p).spread(value); s.n > 0 {
				return number(s.median)
			}
			return "–"
		}).String()
	}
	p99 := percentile("p99 latency, µs", asks, func(m result) float64 { return m.P99 })
	// The first table already has the median of sequential asks.
	concurrent := slices.DeleteFunc(asks, func(l remoteLine) bool { return l.asks == 1 })
	if len(concurrent) == 0 {
		return p99
	}
	return percentile("p50 latency, µs", concurrent, func(m result) float64 { return m.P50 }) + "\n" + p99
}

// costs are the tables of allocations and CPU, sender + receiver.
func (r remoteReport) costs() string {
	both := func(a, b float64) string { return fmt.Sprintf("%.2f + %.2f", a, b) }
	return r.pairs("allocations per message, sender + receiver", r.lines,
		func(m result) float64 { return m.NearAllocs }, func(m result) float64 { return m.FarAllocs }, both) + "\n" +
		r.pairs("CPU per message, sender + receiver, µs", r.lines,
			func(m result) float64 { return m.NearCPU / 1e3 }, func(m result) float64 { return m.FarCPU / 1e3 }, both)
}

// cpuRatios is the table of each peer's CPU time per message, on both sides, relative to Pando's.
// Other load disturbs it less than wall time.
func (r remoteReport) cpuRatios() string {
	return grid("CPU per message, relative to Pando", r.lines, r.rivals(), remoteLine.heading, func(l remoteLine, p peer) string {
		ratios := byRound(r.series(l, p), r.own(l), func(a, b result) float64 { return (a.NearCPU + a.FarCPU) / (b.NearCPU + b.FarCPU) })
		return spreadOf(slices.DeleteFunc(ratios, math.IsNaN)).text(false) // where the system tells no CPU time
	}).String()
}
