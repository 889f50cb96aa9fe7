package shape

import (
	"fmt"
	"slices"
)

// Subject is a use of a Go type by a kind: as a version of its state, or as a request, result, event or item.
type Subject struct {
	Kind  string   // the declared name
	Role  Role     // with a name, it is the subject's key in a Catalog
	Names []string // the version, or the name and the aliases of the method, event or map
	Type  string   // the Go type, for messages
	Shape Shape
}

// Role is what the values of a [Subject] are.
type Role string

// The roles.
const (
	State   Role = "state version"
	Request Role = "request"
	Result  Role = "result"
	Event   Role = "event"
	Map     Role = "map"
)

// String returns text such as "account request pay".
func (s *Subject) String() string { return s.Kind + " " + s.key(s.Names[0]) }

func (s *Subject) key(name string) string { return string(s.Role) + " " + name }

// Declaration returns the Go code that declares fields of the subject as dropped.
func (s *Subject) Declaration(fields []*Path) string {
	return fmt.Sprintf("entity.DropFields[%s](%s)", s.Type, Quote(fields))
}

// Problem is a reason why a program cannot handle some values.
type Problem struct{ Text, Remedy string }

// Error implements error.
func (p *Problem) Error() string { return p.Text + ": " + p.Remedy }

func (s *Subject) problem(c Change) *Problem {
	return &Problem{
		Text:   fmt.Sprintf("in this program, %v has %v, which would read as zero", s, c),
		Remedy: "give a renamed field its former json name or protobuf number, or declare " + s.Declaration(c.Lost),
	}
}

// Catalog holds the histories of the subjects of one kind, under each of their names.
type Catalog map[string]History

// Add is like [History.Add]. partial applies to a history that it begins.
func (c Catalog) Add(s *Subject, inUse, partial bool) (p *Problem) {
	if s.Shape.Empty() {
		return nil
	}
	for _, name := range s.Names {
		h, ok := c[s.key(name)]
		h = History{h.Partial || partial && !ok, slices.Clone(h.Entries)}
		if change := h.Add(s.Shape, inUse); change.Exists() {
			p = s.problem(change)
		}
		c[s.key(name)] = h
	}
	return p
}

// Judge is like [History.Judge].
func (c Catalog) Judge(s *Subject, isHost bool, m *Mismatch) *Problem {
	for _, name := range s.Names {
		h := c[s.key(name)]
		if change := h.Judge(s.Shape, isHost, m); change.Exists() {
			return s.problem(change)
		}
	}
	return nil
}
