package main

import "slices"

// outcome is an acceptable result of a trap.
type outcome string

const (
	oneCluster  outcome = "one cluster"
	twoReported outcome = "two clusters reported"
)

// isOneCluster reports whether these nodes have converged on one cluster whose members are exactly
// their running incarnations.
func (c *nodeSet) isOneCluster(nodes ...int) bool {
	var selves []string
	for _, i := range nodes {
		selves = append(selves, c.last[i].Self)
	}
	slices.Sort(selves)
	for _, i := range nodes {
		w := &c.last[i]
		if w.Cluster == "" || w.Cluster != c.last[nodes[0]].Cluster || !w.Converged || w.Others > 0 || !slices.Equal(w.Up, selves) {
			return false
		}
	}
	return true
}

// running returns the nodes that run.
func (c *nodeSet) running() (nodes []int) {
	for i, p := range c.procs {
		if p != nil {
			nodes = append(nodes, i)
		}
	}
	return nodes
}

// outcome returns how the trap has ended, or "" if it has not.
func (c *nodeSet) outcome() outcome {
	nodes := c.running()
	switch {
	case c.isOneCluster(nodes...):
		return oneCluster
	case c.setups[0].ReportIslands && c.isReportedSplit(nodes):
		return twoReported
	}
	return ""
}

// isReportedSplit reports whether the nodes form two clusters, and a node on each side has reported
// both sizes.
func (c *nodeSet) isReportedSplit(nodes []int) bool {
	groups := map[string][]int{}
	for _, i := range nodes {
		groups[c.last[i].Cluster] = append(groups[c.last[i].Cluster], i)
	}
	if len(groups) != 2 {
		return false
	}
	for _, group := range groups { // order: every group must pass
		want := clusterSizes{Own: len(group), Other: len(nodes) - len(group)}
		knows := func(i int) bool { return c.detected[i] != nil && *c.detected[i] == want }
		if !c.isOneCluster(group...) || !slices.ContainsFunc(group, knows) {
			return false
		}
	}
	return true
}
