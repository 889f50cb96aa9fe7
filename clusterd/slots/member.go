package slots

// Node names a node to placement: its address, or whatever else stays the same
// as long as it keeps its data.
type Node string

// Member is a node that may hold slots.
type Member struct {
	Node   Node
	Zone   string // copies of a unit are spread over zones; "" is a zone like others
	Weight int    // its share is proportional to it; less than 1 = 1
}

// Movement is one step from a placement to the next: To needs all keys of a
// range of positions. For slots a position is a slot, for a ring a token.
type Movement struct {
	First, Last uint64 // both in the range
	From        Node   // their primary; "" = no node holds them
	To          Node
}
