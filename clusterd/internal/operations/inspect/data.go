package inspect

import "time"

// MaxPurgeIDs bounds the entities of one POST /purge.
const MaxPurgeIDs = 250

// IDs is the response to GET /list.
type IDs struct {
	IDs  []string `json:"ids"`
	Next string   `json:"next,omitempty"` // the argument "after" for the next page, if there is one
	// States has an entry for each ID, if the request asks for them.
	States []Preview `json:"states,omitempty"`
	// Dumps has the first page of each ID's records, if the request asks for them. An entry is nil if that
	// page does not fit into the response.
	Dumps []*Dump `json:"dumps,omitempty"`
}

// MaxPreviewBytes bounds the text of a Preview.
const MaxPreviewBytes = 256

// Preview is the beginning of a state. Its text is empty if the entity has none.
type Preview struct {
	Value
	Error string `json:"error,omitempty"` // why the state could not be read
}

// Dump is the response to GET /dump.
type Dump struct {
	Records []Record `json:"records"`
	Next    string   `json:"next,omitempty"` // the argument "after" for the next page, if there is one
}

// Record is one stored value of an entity. It has Bytes if the value cannot be shown as JSON.
type Record struct {
	RecordHeader
	JSON  string `json:"json,omitempty"` // a string, so that browsers do not round its numbers
	Bytes []byte `json:"bytes,omitempty"`
}

// RecordHeader says what a record is.
type RecordHeader struct {
	Part    string    `json:"part"`              // "state", "timer", "task", "parked", "item" or "event"
	Version int       `json:"version,omitempty"` // of a state
	Name    string    `json:"name,omitempty"`    // of a timer, task, map or event; the ID of a parked send
	Key     *string   `json:"key,omitempty"`     // of an item; the number of an event
	Method  string    `json:"method,omitempty"`  // whose request is the value
	Time    time.Time `json:"time,omitzero"`     // when a timer is due, and otherwise when the record was made
	Error   string    `json:"error,omitempty"`   // why a send was parked
}
