package member

// Entry is one member of a view.
type Entry struct {
	Node
	Status   Status // Up to Down
	UpNumber uint64 // grows in the order in which members became Up; never changes
	Cause    Cause  // why the member is being removed; 0 if it is not
	Info     Info   // as it was when the view was written
}

// Votes reports whether the member is a voter: it is Up or Leaving, and not [Info.Voteless].
func (e *Entry) Votes() bool { return e.Status.Hosts() && !e.Info.Voteless }
