package inspect

import "strings"

// Overdue is the stored work that has failed or waited for too long.
type Overdue struct {
	Count int `json:"count"`
	// Oldest is sorted, oldest first. It is empty in a response to a request without the token.
	Oldest []Work `json:"oldest,omitempty"`
}

// Work is a timer, task, send or other stored work that is delayed. The entity of a send is its receiver.
// Kind is empty if that is not a durable entity, and ID is empty for the backfill of an index.
type Work struct {
	Ref
	Class   string  `json:"class"`           // such as "timer"
	Label   string  `json:"label,omitempty"` // such as the timer's name
	Method  string  `json:"method,omitempty"`
	Seconds float64 `json:"seconds"` // since it was due
	Reason  string  `json:"reason"`
}

// Describe names the work within its entity, as in "timer renew (charge)".
func (w Work) Describe() string {
	text := strings.TrimSpace(w.Class + " " + w.Label)
	if w.Method != "" && w.Method != w.Label {
		text += " (" + w.Method + ")"
	}
	return text
}

func (w Work) score() float64 { return w.Seconds }

// Add counts work of the given age. It calls describe only if the work may be among the oldest.
func (o *Overdue) Add(seconds float64, describe func() Work) {
	o.Count++
	if len(o.Oldest) < MaxRows || seconds > o.Oldest[MaxRows-1].Seconds {
		o.Oldest = rank(o.Oldest, describe())
	}
}

// Merge adds the work of another node.
func (o *Overdue) Merge(other Overdue) {
	o.Count += other.Count
	o.Oldest = rank(o.Oldest, other.Oldest...)
}
