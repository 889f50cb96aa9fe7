package inspect

import (
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// Limits of what is shown of one entity.
const (
	MaxStateBytes    = 64 << 10
	MaxPayloadBytes  = 2 << 10  // of an event, an item or a request
	MaxRequestsBytes = 32 << 10 // of all timers and tasks together
	MaxTimers        = 100      // and as many tasks
	MaxHistory       = 50
	MaxItems         = 20 // of all maps together, but at least one of each
)

// Entity is the response to GET /entity.
type Entity struct {
	Ref
	API     string    `json:"api"` // "plain" for an in-memory entity, "durable" or "typed"
	Slot    int       `json:"slot"`
	Shard   *int      `json:"shard,omitempty"`
	Queued  int       `json:"queued"`
	Running []Handler `json:"running,omitempty"`
	// Contents is nil unless the request asks for it. Without the token, Queued and Running are zero too.
	Contents *Contents `json:"contents,omitempty"`
}

// AddRunning adds a handler. Running keeps the longest ones, longest first.
func (e *Entity) AddRunning(h Handler) { e.Running = rank(e.Running, h) }

// Contents is the data of an entity.
type Contents struct {
	State   *Value  `json:"state,omitempty"`
	Version int     `json:"version,omitempty"` // of a typed entity's stored state
	Timers  []Timer `json:"timers,omitempty"`  // earliest first
	Tasks   []Task  `json:"tasks,omitempty"`
	Maps    []Map   `json:"maps,omitempty"`
	History []Event `json:"history,omitempty"` // the newest events, oldest first
	// Notes explain what is absent or incomplete.
	Notes []string `json:"notes,omitempty"`
	// Failed means that some of the contents could not be read. A note has the reason.
	Failed bool `json:"failed,omitempty"`
}

// Note returns contents that consist of one note.
func Note(text string) *Contents { return &Contents{Notes: []string{text}} }

// Failf adds a note about a failure.
func (c *Contents) Failf(format string, args ...any) {
	c.Failed = true
	c.Notef(format, args...)
}

// Notef adds a note.
func (c *Contents) Notef(format string, args ...any) {
	c.Notes = append(c.Notes, Text(fmt.Appendf(nil, format, args...), MaxPayloadBytes).Text)
}

// Timer is a stored timer.
type Timer struct {
	Name    string    `json:"name"`
	Method  string    `json:"method"`
	Request Value     `json:"request,omitzero"` // of a typed entity only
	Due     time.Time `json:"due"`
	Repeats string    `json:"repeats,omitempty"`
	Parked  bool      `json:"parked,omitempty"` // it was due, and waits for an operator
	Reason  string    `json:"reason,omitempty"` // why it is delayed
}

// Task is a task whose outcome has not been handled yet.
type Task struct {
	Name    string    `json:"name"`
	Method  string    `json:"method"`
	Request Value     `json:"request,omitzero"`
	Status  string    `json:"status"` // "running", "retrying", "waiting", "cancelled" or "finished"
	Started time.Time `json:"started,omitzero"`
	Reason  string    `json:"reason,omitempty"` // why it is retrying or waiting
	Limit   string    `json:"limit,omitempty"`  // the ID of the entity of kind pando.limit whose permit it awaits
}

// Map is an ordered map that is not empty.
type Map struct {
	Name  string `json:"name"`
	Count int64  `json:"count"`
	Bytes int64  `json:"bytes"`
	Items []Item `json:"items,omitempty"` // those with the highest keys, in ascending order
}

// Item is an item of a map.
type Item struct {
	Key   string `json:"key"`
	Value Value  `json:"value"`
}

// Event is an event in an entity's history.
type Event struct {
	Number uint64    `json:"number"`
	Time   time.Time `json:"time,omitzero"`
	Type   string    `json:"type"`
	Data   Value     `json:"data"`
}

// Value is user data for display, usually JSON. It is a string so that it can be truncated, and so that
// browsers do not round its numbers.
type Value struct {
	Text    string `json:"text"`
	Omitted int    `json:"omitted_bytes,omitempty"`
}

// String returns the text, and says how much is omitted.
func (v Value) String() string {
	if v.Omitted > 0 {
		return fmt.Sprintf("%s... (%d more bytes)", v.Text, v.Omitted)
	}
	return v.Text
}

// Text returns at most limit bytes of text.
func Text(text []byte, limit int) Value {
	n := min(len(text), limit)
	return Value{strings.ToValidUTF8(string(text[:n]), "\uFFFD"), len(text) - n}
}

// Encoded returns data of an unknown type: JSON as it is, and anything else as a quoted string.
func Encoded(data []byte, limit int) Value {
	if json.Valid(data) {
		return Text(data, limit)
	}
	n := min(len(data), limit/len(`\x00`))
	return Value{fmt.Sprintf("%+q", data[:n]), len(data) - n}
}

// JSON is a value that is encoded already. Its strings may have invalid UTF-8.
type JSON []byte

// unescapeHTML undoes the escapes of encoding/json for HTML. The first pair skips an escaped backslash.
var unescapeHTML = strings.NewReplacer(`\\`, `\\`, `\u003c`, "<", `\u003e`, ">", `\u0026`, "&")

// Format returns a user's value as compact JSON.
func Format(v any, limit int) (Value, error) {
	if data, ok := v.(JSON); ok {
		value := Text(data, limit)
		value.Text = unescapeHTML.Replace(value.Text)
		return value, nil
	}
	if m, ok := v.(proto.Message); ok {
		text, err := protojson.Marshal(m)
		if err != nil {
			return Value{}, err
		}
		v = json.RawMessage(text)
	}
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(v)
	return Text([]byte(strings.TrimSpace(text.String())), limit), err
}

// Payload returns a stored message as JSON, or in its encoded form if decode fails.
func Payload(data []byte, decode func() (any, error)) Value {
	if message, err := decode(); err == nil {
		if v, err := Format(message, MaxPayloadBytes); err == nil {
			return v
		}
	}
	return Encoded(data, MaxPayloadBytes)
}

// SetState sets the state to the result of read, which is user code, or notes why that has failed.
func (c *Contents) SetState(read func() (any, error)) {
	defer func() {
		if r := recover(); r != nil {
			c.Failf("cannot read the state: panic: %v", r)
		}
	}()
	var state Value
	v, err := read()
	if err == nil {
		state, err = Format(v, MaxStateBytes)
	}
	if err != nil {
		c.Failf("cannot read the state: %v", err)
		return
	}
	c.State = &state
}
