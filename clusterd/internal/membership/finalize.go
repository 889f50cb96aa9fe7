package membership

// A cluster speaks the newest version of the protocol that all its members speak: that falls again
// when an older node joins. What cannot be taken back, such as a new kind of stored record, waits
// until an operator has finalized the version. The request is a fact, as a shutdown is. A view
// grants it in each member's Info. No view has both a finalized version and a member that does
// not speak it:
//
//	view.Finalized() <= view.Protocol()
//
// and from one view to the next the required version never falls.
//
// A cluster that is formed without stored data requires no version yet. It counts as new, so the version that
// its members speak counts as finalized, and older nodes are refused. But it may also be an upgraded cluster
// that restarts, and whose data is on nodes that have yet to join. The first of those requires its own version,
// which is the only case in which view.Finalized() falls. A store therefore requires a version before it holds data.

// finalize requests that a version be finalized. Zero means the newest one that all members speak.
func (e *Engine) finalize(version uint32) {
	if version == 0 {
		version = e.commonProtocol()
	}
	// An older joiner may have overtaken a member's request for a newer version. A joiner's own request
	// must stay, because its stored data may need that version.
	view := e.views.Decided
	overtaken := e.cfg.Info.Finalized > version && view.Finalized() < version && view.Find(e.self) != nil
	if e.cfg.Info.Finalized < version || overtaken {
		e.cfg.Info.Finalized = version
		e.updateOwnRecord(e.markPresent)
	}
}

// commonProtocol returns the newest version that all members speak, joining ones too.
func (e *Engine) commonProtocol() uint32 {
	version := e.cfg.Info.Speaks()
	for m, r := range e.roster().ByAddress() {
		if m != nil {
			version = min(version, m.Info.Speaks())
		}
		if e.roster().IsJoiner(m, r) {
			version = min(version, r.Own.Info.Speaks())
		}
	}
	return version
}
