package main

import (
	"fmt"
	"slices"
	"strings"
)

// report writes results as Markdown.
type report struct {
	bench
	results results
}

// summary is the report for a page of the manual: the machine and the medians.
func (r report) summary() string { return r.setting() + "\n" + r.medians() }

// String adds the ratios and allocations to the summary.
func (r report) String() string {
	parts := []string{r.summary(), r.ratios().String()}
	if t := r.allocations(); t != "" {
		parts = append(parts, t)
	}
	return strings.Join(parts, "\n")
}

// setting describes the machine, the durations and the versions.
func (r report) setting() string {
	var versions []string
	for _, p := range r.peers {
		if v := p.version(); v != "" && p.name != ours {
			versions = append(versions, p.title+" "+v)
		}
	}
	s := fmt.Sprintf("%s.\n%d × %v per measurement", r.machine, r.runs, r.plan.For)
	if r.measures("idle") && r.idleRuns < r.runs {
		s += fmt.Sprintf(", idle actors %d ×", r.idleRuns)
	}
	if r.plan.Parked > 0 {
		s += fmt.Sprintf(", with %s parked goroutines", thousands(r.plan.Parked))
	}
	if len(versions) > 0 {
		s += ".\n" + strings.Join(versions, ", ")
	}
	return s + ".\n"
}

func (r report) measures(name string) bool {
	return slices.ContainsFunc(r.workloads, func(w workload) bool { return w.name == name })
}

// grid is a table with a row for each line and a column for each runtime.
func grid[L any](head string, lines []L, peers []peer, title func(L) string, cell func(L, peer) string) table {
	t := table{head: []string{head}}
	for _, p := range peers {
		t.head = append(t.head, p.title)
	}
	for _, l := range lines {
		row := []string{title(l)}
		for _, p := range peers {
			row = append(row, cell(l, p))
		}
		t.rows = append(t.rows, row)
	}
	return t
}

// medians is the table of what was measured. The best of a line is bold.
func (r report) medians() string {
	return grid("median [lowest–highest]", r.workloads, r.peers, r.title, func(w workload, p peer) string {
		return r.cell(w.name, p, p.name == r.best(w))
	}).String()
}

func (r report) title(w workload) string {
	if w.higher {
		return fmt.Sprintf("%s, %s ↑", w.title(r.plan), w.unit)
	}
	return fmt.Sprintf("%s, %s ↓", w.title(r.plan), w.unit)
}

func (r report) cell(line string, p peer, best bool) string {
	s := r.results[pair{line, p.name}]
	failed, v := s.failed(), s.values()
	switch {
	case failed > 0 && v.n == 0:
		return fmt.Sprintf("%d of %d failed", failed, len(s))
	case failed > 0:
		return fmt.Sprintf("%s, %d of %d failed", v.text(best), failed, len(s))
	}
	return v.text(best)
}

// best returns the runtime with the best median, "" if none has a result.
func (r report) best(w workload) string {
	name, value := "", 0.0
	for _, p := range r.peers {
		v := r.results[pair{w.name, p.name}].values()
		if v.n > 0 && (name == "" || w.better(v.median, value) > 1) {
			name, value = p.name, v.median
		}
	}
	return name
}

// ratios is the table of how many times as good as each peer Pando is. The best
// peer of a line is bold.
func (r report) ratios() table {
	t := table{head: []string{"Pando's advantage (×) over"}}
	for _, p := range r.rivals() {
		t.head = append(t.head, p.title)
	}
	t.head = append(t.head, "budget", "")
	for _, w := range r.workloads {
		t.rows = append(t.rows, r.ratioRow(w))
	}
	return t
}

func (r report) ratioRow(w workload) []string {
	own := r.results[pair{w.name, ours}]
	var ratios [][]float64
	for _, p := range r.rivals() {
		ratios = append(ratios, w.against(own, r.results[pair{w.name, p.name}]))
	}
	row := []string{w.title(r.plan)}
	best := bestPeer(ratios)
	for i, v := range ratios {
		row = append(row, spreadOf(v).text(i == best))
	}
	return append(row, w.budget.String(), w.budget.verdict(own, ratios))
}

// ours is the runtime that budgets are for.
const ours = "pando"

// rivals returns all runtimes except ours.
func (r report) rivals() []peer {
	return slices.DeleteFunc(slices.Clone(r.peers), func(p peer) bool { return p.name == ours })
}

// allocations is the table of allocations an operation, "" if nothing has any.
func (r report) allocations() string {
	title := func(w workload) string { return w.title(r.plan) }
	t := grid("allocations per operation", r.workloads, r.peers, title, func(w workload, p peer) string {
		return r.results[pair{w.name, p.name}].allocs().perOp()
	})
	t.rows = slices.DeleteFunc(t.rows, func(row []string) bool {
		return !slices.ContainsFunc(row[1:], func(cell string) bool { return cell != "–" })
	})
	if len(t.rows) == 0 {
		return ""
	}
	return t.String()
}
