package wire

import (
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

const (
	defineNames = 1 // field numbers of Define in remotepb
	defineReset = 2
)

// Names is a sender's name table, which assigns numbers to frequently used strings. The zero value is ready
// for use. Numbers are never reassigned. Once the table is full, new strings are sent literally.
type Names struct {
	refs     map[string]uint32
	list     []string
	bytes    int
	misses   int        // how often a string did not fit into the table
	seenOnce [64]uint32 // hashes of some recent strings that were used once
}

// Len returns how many names there are.
func (n *Names) Len() int { return len(n.list) }

// At returns the name with the number ref, 1 ≤ ref ≤ Len.
func (n *Names) At(ref uint32) string { return n.list[ref-1] }

// Text returns s with its number. The first use of s gives it one, if there is
// room.
func (n *Names) Text(s string) Text {
	if ref := n.refs[s]; ref != 0 || s == "" {
		return Text{Ref: ref}
	}
	return n.add(s)
}

// TextIfRepeated is like Text, for strings that are often used only once and would fill the table, such as
// entity ids. It numbers s on its second use, unless too many other strings came in between.
func (n *Names) TextIfRepeated(s string) Text {
	if ref := n.refs[s]; ref != 0 || s == "" {
		return Text{Ref: ref}
	}
	if h := hash(s); n.seenOnce[h%uint32(len(n.seenOnce))] != h {
		n.seenOnce[h%uint32(len(n.seenOnce))] = h
		return Text{S: s}
	}
	return n.add(s)
}

// hash is FNV-1a of 32 bits.
func hash(s string) uint32 {
	h := uint32(2166136261)
	for i := range len(s) {
		h = (h ^ uint32(s[i])) * 16777619
	}
	return h
}

// add gives s a number, if there is room.
func (n *Names) add(s string) Text {
	if len(n.list) == MaxNames || n.bytes+len(s) > MaxNamesBytes/2 {
		n.misses++
		return Text{S: s}
	}
	if n.refs == nil {
		n.refs = make(map[string]uint32)
	}
	n.list = append(n.list, s)
	n.bytes += len(s)
	n.refs[s] = uint32(len(n.list))
	return Text{Ref: uint32(len(n.list))}
}

// Clone returns a read-only snapshot that stays valid while n grows.
func (n *Names) Clone() *Names { return &Names{list: n.list[:len(n.list):len(n.list)]} }

// Stale reports whether so many strings did not fit that a new table should be started.
func (n *Names) Stale() bool { return n.misses > 4*MaxNames }

// AppendDefine appends a frame that defines the names from+1 … to. If from is 0, the frame also makes the
// peer discard its previous table.
func (n *Names) AppendDefine(b []byte, from, to int) []byte {
	start := len(b)
	b = append(b, 0, 0, 0, 0, byte(KindDefine))
	if from == 0 {
		b = protowire.AppendTag(b, defineReset, protowire.VarintType)
		b = protowire.AppendVarint(b, 1)
	}
	for _, s := range n.list[from:to] {
		b = protowire.AppendTag(b, defineNames, protowire.BytesType)
		b = protowire.AppendString(b, s)
	}
	endFrame(b[start:])
	return b
}

// NameTable is the receiver's side of [Names].
type NameTable struct {
	list   []string
	bytes  int
	resets int
}

// Resets returns how often the table was emptied. Each reset invalidates anything cached by number.
func (t *NameTable) Resets() int { return t.resets }

// Len returns how many names there are.
func (t *NameTable) Len() int { return len(t.list) }

// At returns the name with the number ref, 1 ≤ ref ≤ Len.
func (t *NameTable) At(ref uint32) string { return t.list[ref-1] }

// Define reads the body of a frame that defines names.
func (t *NameTable) Define(body []byte) error {
	for len(body) > 0 {
		f, n := nextField(body)
		if n < 0 {
			return Malformed("define: %v", protowire.ParseError(n))
		}
		body = body[n:]
		switch {
		case f.num == defineReset && f.typ == protowire.VarintType && f.v != 0:
			t.list, t.bytes = nil, 0
			t.resets++
		case f.num == defineNames && f.typ == protowire.BytesType:
			if err := t.add(f.b); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *NameTable) add(s []byte) error {
	switch {
	case len(s) == 0 || len(s) > MaxText:
		return Malformed("define: name of %d bytes, limit %d", len(s), MaxText)
	case len(t.list) == MaxNames || t.bytes+len(s) > MaxNamesBytes:
		return Malformed("define: more than %d names or %d bytes", MaxNames, MaxNamesBytes)
	case !utf8.Valid(s):
		return Malformed("define: name is not UTF-8")
	}
	t.list = append(t.list, string(s))
	t.bytes += len(s)
	return nil
}
