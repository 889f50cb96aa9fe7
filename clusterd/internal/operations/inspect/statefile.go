package inspect

// MaxEditableBytes bounds the compact JSON of a state that an operator replaces. A turn stores no more.
const MaxEditableBytes = 3 << 20

// StateHeader identifies a stored state of a typed entity.
type StateHeader struct {
	Kind    string `json:"kind"`
	ID      string `json:"id"`
	Version int    `json:"version"`
	// Revision is a hash of the stored state and of the entity's name.
	Revision string `json:"revision"`
	// Error says why the state cannot be converted to JSON. It can still be replaced.
	Error string `json:"error,omitempty"`
}

// EditableState is the response to GET /state.
type EditableState struct {
	StateHeader
	// State is JSON in a string, so that clients do not round its numbers.
	State string `json:"state,omitempty"`
}
