package engine

import (
	"github.com/pando-go/pando/clusterd/engine/member"
)

// A cluster speaks the newest version of the protocol that all its members speak: that falls again
// when an older node joins. What cannot be taken back, such as a new kind of stored record, waits
// until an operator has finalized the version. The request is a fact, as a shutdown is. A view
// grants it in each member's Info, where nodes of version 1 pass it on. No view has both a
// finalized version and a member that does not speak it:
//
//	view.Finalized() <= view.Protocol()
//
// and from one view to the next the finalized version never falls.

// finalize requests that the newest version which all members speak be finalized. It fails if members
// of version 1 leave nothing to finalize.
func (e *Engine) finalize() error {
	version := e.cfg.Info.Speaks()
	for version > 2 && len(e.outdatedMembers(version)) > 0 {
		version--
	}
	if old := e.outdatedMembers(version); len(old) > 0 {
		return &OutdatedError{Protocol: version, Members: old}
	}
	// An older joiner may have overtaken a member's request for a newer version. A joiner's own request
	// must stay, because its stored data may need that version.
	view := e.views.Decided
	overtaken := e.cfg.Info.Finalized > version && view.Finalized() < version && view.Find(e.self) != nil
	if e.cfg.Info.Finalized < version || overtaken {
		e.cfg.Info.Finalized = version
		e.updateOwnRecord(e.markPresent)
	}
	return nil
}

// outdatedMembers lists the members, joining ones too, that speak only older versions.
func (e *Engine) outdatedMembers(version uint32) []member.Node {
	var old []member.Node
	for m, r := range e.roster().ByAddress() {
		switch {
		case m != nil && m.Info.Speaks() < version:
			old = append(old, m.Node)
		case e.roster().IsJoiner(m, r) && r.Own.Info.Speaks() < version:
			old = append(old, r.Node)
		}
	}
	return old
}
