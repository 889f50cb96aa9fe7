package actor

import "strings"

// Reach describes when other nodes may address a local id. The transport checks it for each
// incoming message; see [ServiceHandle.Reach].
//
// It is for Pando's own packages.
type Reach uint8

const (
	// ReachNone means that the id is reserved, or belongs to an anonymous actor of another
	// incarnation. Other nodes cannot reach it.
	ReachNone Reach = iota
	// ReachNamed means that the application chose the name, so it can be guessed. Other nodes can
	// reach it only if it is exposed.
	ReachNamed
	// ReachKnown means that any node that knows the id can reach it. This covers pending asks,
	// anonymous actors (whose ids have random bits), their descendants, and ids that a service
	// handles ([ServiceHandle.HandlePrefix]).
	ReachKnown
)

// Reach classifies an id received from another node. It does not check that the actor exists.
func (h ServiceHandle) Reach(id string) Reach {
	bare, _, _ := CutUID(id)
	switch {
	case strings.HasPrefix(bare, askPrefix), h.sys.prefixes.find(bare) != nil, h.sys.isAnonymous(bare):
		return ReachKnown
	case strings.HasPrefix(bare, "$"), isInternal(bare):
		return ReachNone
	}
	return ReachNamed
}

// SetExposed exposes a name to other nodes in addition to the transport's list, or revokes that. It is
// safe for concurrent use.
func (h ServiceHandle) SetExposed(name string, exposed bool) {
	if exposed {
		h.sys.exposed.Store(name, nil)
	} else {
		h.sys.exposed.Delete(name)
	}
}

// Exposed reports whether name is currently exposed through [ServiceHandle.SetExposed].
func (h ServiceHandle) Exposed(name string) bool {
	_, ok := h.sys.exposed.Load(name)
	return ok
}

// isAnonymous reports whether a part of the path has this incarnation's anonymous prefix. It does
// not check that the id exists, since an existing one cannot be guessed.
func (s *System) isAnonymous(id string) bool {
	return strings.HasPrefix(id, s.anonPrefix) || strings.Contains(id, "/"+s.anonPrefix)
}
