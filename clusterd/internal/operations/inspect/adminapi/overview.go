package adminapi

import "slices"

// Overview is the response to GET /overview: everything that the page shows.
type Overview struct {
	Cluster  Cluster   `json:"cluster"`
	Nodes    []Report  `json:"nodes"`
	Shards   Shards    `json:"shards"`
	Problems []Problem `json:"problems"`
}

// Problem describes a fault and its remedy.
type Problem struct {
	Member string `json:"member"` // "" if the problem affects the whole cluster
	Text   string `json:"text"`
	Remedy string `json:"remedy"`
	Urgent bool   `json:"urgent"` // false if it resolves itself, or does no harm yet
	// Code identifies the kind of problem, as in the metric pando_problems. Unlike Text, it is stable.
	Code string `json:"code"`
}

// StopCheck is the response to GET /safe-to-stop if the member can be stopped. Otherwise the response
// has the status 409, and its error gives the reasons.
type StopCheck struct {
	Address string `json:"address"`
	Safe    bool   `json:"safe"`
}

// Effect is the response to a command.
type Effect struct {
	DryRun bool   `json:"dry_run"`
	Text   string `json:"text"` // what the command did, or would do in a dry run
}

// Report returns the report of a member, or a zero Report.
func (o Overview) Report(address string) Report {
	if i := slices.IndexFunc(o.Nodes, func(n Report) bool { return n.Address == address }); i >= 0 {
		return o.Nodes[i]
	}
	return Report{}
}
