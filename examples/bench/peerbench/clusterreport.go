package main

import (
	"fmt"
	"strings"
)

// clusterReport writes the results of the loads on a cluster, as Markdown.
type clusterReport struct{ report }

// clusterLine is a line of the cluster's tables.
type clusterLine struct {
	title string
	workload
	value func(clusterResult) float64
}

// lines returns the lines of the medians and ratios.
func (r clusterReport) lines() []clusterLine {
	return append(r.speedLines("k/s ↑", func(s speed) float64 { return s.Rate }),
		clusterLine{"idle entity", workload{unit: "bytes ↓"}, func(c clusterResult) float64 { return c.Idle }})
}

// summary is the report for a page of the manual: the machine and the medians.
func (r clusterReport) summary() string {
	withUnit := func(l clusterLine) string { return l.title + ", " + l.unit }
	return r.setting() + "\n" + grid("median [lowest–highest]", r.lines(), r.peers, withUnit, func(l clusterLine, p peer) string {
		return r.project(l).cell(clusterWorkload, p, false)
	}).String()
}

func (r clusterReport) String() string {
	title := func(l clusterLine) string { return l.title }
	ratios := grid("Pando's advantage (×) over", r.lines(), r.rivals(), title, func(l clusterLine, p peer) string {
		of := r.project(l).results
		return spreadOf(l.against(of[pair{clusterWorkload, ours}], of[pair{clusterWorkload, p.name}])).text(false)
	})
	cpu := grid("CPU per operation, µs ↓", r.speedLines("", func(s speed) float64 { return s.CPU }), r.peers, title, func(l clusterLine, p peer) string {
		return r.project(l).cell(clusterWorkload, p, false)
	})
	return strings.Join([]string{r.summary(), ratios.String(), cpu.String()}, "\n")
}

// speedLines returns a line for each load, with the value that of selects.
func (r clusterReport) speedLines(unit string, of func(speed) float64) []clusterLine {
	w := workload{unit: unit, higher: true}
	return []clusterLine{
		{"activation with its first ask", w, func(c clusterResult) float64 { return of(c.Activate) }},
		{"ask", w, func(c clusterResult) float64 { return of(c.Ask) }},
		{"tell", w, func(c clusterResult) float64 { return of(c.Tell) }},
		{"delivery, 1 subscriber per node", w, func(c clusterResult) float64 { return of(c.SmallTopic) }},
		{fmt.Sprintf("delivery, %s subscribers per node", thousands(r.plan.Topic)), w, func(c clusterResult) float64 { return of(c.LargeTopic) }},
	}
}

// project returns a report in which each result has the value of one line.
func (r clusterReport) project(l clusterLine) report {
	projected := results{}
	for k, s := range r.results { // order: a copy
		for _, m := range s {
			m.Value = l.value(m.Cluster)
			projected[k] = append(projected[k], m)
		}
	}
	return report{r.bench, projected}
}
