package shape

import (
	"fmt"
	"slices"
	"strings"
)

// History holds the shapes that programs have declared for one state, request, result or event.
type History struct {
	// Partial means that values were in use before the first shape was recorded.
	Partial bool    `json:"partial,omitempty"`
	Entries []Entry `json:"entries,omitempty"` // oldest first
	// Encodings are those in which values may be stored, oldest first. Old records have none.
	Encodings []Encoding `json:"encodings,omitempty"`
}

// Entry is a recorded shape.
type Entry struct {
	Shape Shape `json:"structs"`
	// Obsolete means that programs need not be compatible with the shape: it was refused, or replaced
	// while it was not in use. It still identifies the values that were written with it.
	Obsolete bool `json:"obsolete,omitempty"`
}

// maxEntries bounds a History. Adding a field replaces an entry, so only removals count.
const maxEntries = 32

// Add records a program's shape, and returns its possible renames. They make the new shape obsolete if
// the earlier ones are in use, and otherwise those.
func (h *History) Add(s Shape, inUse bool) (c Change) {
	for i, e := range h.Entries {
		if e.Obsolete {
			continue
		}
		lost, _ := e.Shape.without(s)
		for _, p := range lost {
			if c.add(p, h.replacements(s, p)) && !inUse {
				h.Entries[i].Obsolete = true
			}
		}
	}
	refused := c.Exists() && inUse
	h.Entries = slices.DeleteFunc(h.Entries, func(e Entry) bool {
		fields, dropped := e.Shape.without(s)
		return len(fields)+len(dropped) == 0 && (e.Obsolete || !refused)
	})
	h.Entries = append(h.Entries[max(len(h.Entries)+1-maxEntries, 0):], Entry{s, refused})
	return c
}

// renames reports whether s may have renamed a field of any accepted shape, and of the latest one.
func (h *History) renames(s Shape) (sinceAny, sinceLatest bool) {
	for _, e := range h.Entries {
		if !e.Obsolete {
			lost, _ := e.Shape.without(s)
			sinceLatest = slices.ContainsFunc(lost, func(p *Path) bool { return len(h.replacements(s, p)) > 0 })
			sinceAny = sinceAny || sinceLatest
		}
	}
	return sinceAny, sinceLatest
}

// addEncoding records e in place of the encodings whose values it can hold. If all stored values were
// verified to decode, it also replaces those that it reads only in part, or not at all.
func (h *History) addEncoding(e Encoding, verified bool) {
	kept := slices.DeleteFunc(slices.Clone(h.Encodings), func(old Encoding) bool {
		c := compare(old, e)
		if c.worst.Compatibility != ReadsAll {
			return verified
		}
		return !c.lacksFields // a field may return with another type
	})
	h.Encodings = append(kept[max(len(kept)+1-maxEntries, 0):], e)
}

// replacements returns the fields of s that no program has declared together with a field that s lacks.
// There are none if the latest program that knew the lost field has dropped it.
func (h *History) replacements(s Shape, lost *Path) (gained []*Path) {
	writers := h.knowing(lost)
	if len(writers) == 0 || s.drops(lost) || writers[len(writers)-1].drops(lost) {
		return nil
	}
	for _, w := range writers {
		fields, _ := s.without(w)
		gained = append(gained, fields...)
	}
	return slices.DeleteFunc(gained, func(p *Path) bool {
		return slices.ContainsFunc(writers, func(w Shape) bool { return w.knows(p) })
	})
}

func (h *History) knowing(p *Path) (shapes []Shape) {
	for _, e := range h.Entries {
		if e.Shape.knows(p) {
			shapes = append(shapes, e.Shape)
		}
	}
	return shapes
}

// Judge returns the possible renames for which a reader with shape s must refuse a value. isHost says
// whether the reader's shapes are recorded, or soon will be.
func (h *History) Judge(s Shape, isHost bool, m *Mismatch) (c Change) {
	if len(h.Entries) == 0 || m.Writer != nil && len(m.absent()) == 0 {
		return c
	}
	// In a partial history, a field that was never recorded may belong to a change that predates it.
	unrecorded := func(p *Path) bool { return len(h.knowing(p)) == 0 }
	for _, lost := range m.Unknown {
		switch {
		case h.Partial && !isHost:
			c.add(lost, slices.DeleteFunc(h.replacements(s, lost), unrecorded))
		case !unrecorded(lost):
			c.add(lost, h.replacements(s, lost))
		case !h.Partial && m.Writer != nil && !s.drops(lost):
			c.add(lost, m.absent())
		}
	}
	return c
}

// Mismatch is the difference between an encoded value and the type that reads it.
type Mismatch struct {
	Unknown []*Path  // fields of the value that are not zero, and that the type neither has nor drops
	Missing []*Path  // fields that the value lacks, and that the type always writes
	Omitted []*Path  // optional fields of the type that the value lacks
	Writer  Optional // set for the request of a call
}

// absent returns the fields that the writer of the value seems not to know.
func (m *Mismatch) absent() []*Path {
	if m.Writer == nil {
		return m.Missing
	}
	return slices.DeleteFunc(slices.Concat(m.Missing, m.Omitted), func(p *Path) bool { return m.Writer.has(p.Key) })
}

// Apparent returns the change that the value suggests by itself.
func (m *Mismatch) Apparent() Change {
	if absent := m.absent(); len(absent) > 0 {
		return Change{m.Unknown, absent}
	}
	return Change{}
}

// Change lists the fields that a type has lost, and those that may have replaced them.
type Change struct{ Lost, Gained []*Path }

// Exists reports whether there is such a change.
func (c Change) Exists() bool { return len(c.Lost) > 0 }

func (c *Change) add(lost *Path, gained []*Path) (added bool) {
	if len(gained) > 0 {
		c.Lost, c.Gained = append(c.Lost, lost), append(c.Gained, gained...)
	}
	return len(gained) > 0
}

// String returns text such as `lost "Cents" and gained "Amount"`.
func (c Change) String() string {
	describe := func(p *Path) string {
		if p.Number != 0 && p.Name != "" {
			return fmt.Sprintf("%q (%s)", p, p.Name)
		}
		return quote(p)
	}
	return "lost " + list(c.Lost, describe) + " and gained " + list(c.Gained, describe)
}

// Quote lists the first few of the paths as Go strings.
func Quote(paths []*Path) string { return list(paths, quote) }

func quote(p *Path) string { return fmt.Sprintf("%q", p) }

func list(paths []*Path, format func(*Path) string) string {
	const maxListed = 8
	var texts []string
	for _, p := range paths {
		texts = append(texts, format(p))
	}
	slices.Sort(texts)
	texts = slices.Compact(texts)
	if len(texts) > maxListed {
		texts = append(texts[:maxListed], "...")
	}
	return strings.Join(texts, ", ")
}
