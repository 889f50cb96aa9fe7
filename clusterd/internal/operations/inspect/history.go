package inspect

import "time"

// History is the response to GET /history. Its lists are oldest first.
type History struct {
	Events  []LogEntry    `json:"events"` // as the queried node saw them
	Nodes   []NodeHistory `json:"nodes"`
	Missing []Missing     `json:"missing,omitempty"`
}

// LogEntry is a membership change or an operator's command.
type LogEntry struct {
	Time time.Time `json:"time"`
	Text string    `json:"text"`
}

// NodeHistory is the recent load of a node.
type NodeHistory struct {
	Node    string   `json:"node"`
	Cores   int      `json:"cores"` // GOMAXPROCS
	Samples []Sample `json:"samples"`
}

// Sample is the load of a process since the previous sample.
type Sample struct {
	Time   time.Time `json:"time"`
	CPU    float64   `json:"cpu_cores"`
	Memory uint64    `json:"memory_bytes"` // resident
	Calls  float64   `json:"calls_per_second"`
}
