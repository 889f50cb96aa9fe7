package member

// Deprecated: Use [NodeList].
type Roll = NodeList

// Deprecated: Use [View.WasRemoved].
func (v *View) Buries(n Node) bool { return v.WasRemoved(n) }

// Deprecated: Use [View.WasRemovedGiven].
func (v *View) BuriesBeside(e *Entry, n Node) bool { return v.WasRemovedGiven(e, n) }
