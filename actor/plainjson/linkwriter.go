package plainjson

import (
	"reflect"
	"strconv"
)

// linkWriter is the part of an [encoder] for a state that needs links. [AppendState] describes the format.
type linkWriter struct {
	targets map[reference]target
	labels  int    // the number of labels so far
	queue   []step // the links whose targets follow the state
}

// target is what a pointer or map refers to.
type target struct {
	label   int32
	labeled bool
	inner   bool // it is the state, a field or an element
	placed  bool // it is inner, and has been written
}

// isMark reports whether c begins a label or a link.
func isMark(c byte) bool { return c == '#' || c == '&' }

// document writes a state, and then the targets of its links.
func (e *encoder) document(s *schema, v reflect.Value) bool {
	if e.links == nil {
		return e.value(s, v, 0)
	}
	e.out = append(e.out, "#0="...)
	ok := e.value(s, v, 0)
	for i := 0; ok && i < len(e.links.queue); i++ {
		next := e.links.queue[i]
		e.mark(",#", e.links.targets[referenceOf(next.schema, next.value)], "=")
		if next.schema.custom {
			ok = e.marshal(next.value)
		} else {
			ok = e.nullable(next.schema, next.value, 0)
		}
	}
	return ok
}

// link writes the label of v if it has one. It then writes v if that is a link, and reports whether it was.
func (e *encoder) link(s *schema, v reflect.Value) bool {
	if w := e.links; w.isInner(s, v) && !w.targets[locationOf(s, v)].placed { // slices may overlap
		t, _ := w.label(locationOf(s, v))
		t.placed = true
		w.targets[locationOf(s, v)] = t
		e.mark("#", t, "=")
	}
	if !s.isLink || v.IsNil() {
		return false
	}
	t, isNew := e.links.label(referenceOf(s, v))
	if isNew && !t.inner {
		e.links.queue = append(e.links.queue, step{schema: s, value: v})
	}
	e.mark("&", t, "")
	return true
}

func (e *encoder) mark(before string, t target, after string) {
	e.out = append(strconv.AppendInt(append(e.out, before...), int64(t.label), 10), after...)
}

// label returns a target, after giving it a label if it had none.
func (w *linkWriter) label(r reference) (t target, isNew bool) {
	if t = w.targets[r]; t.labeled {
		return t, false
	}
	t.label, t.labeled = int32(w.labels), true
	w.targets[r] = t
	w.labels++
	return t, true
}

// isInner reports whether a link points to the field or element v.
func (w *linkWriter) isInner(s *schema, v reflect.Value) bool {
	return s.isTarget && v.CanAddr() && w.targets[locationOf(s, v)].inner
}

// hasIdentity reports whether an embedded field has a link or a label. w may be nil.
func (w *linkWriter) hasIdentity(s *schema, v reflect.Value) bool {
	return w != nil && (s.isLink && !v.IsNil() || w.isInner(s, v))
}

// needs reports whether a field must be written although its tag omits it. w may be nil.
func (w *linkWriter) needs(s *schema, v reflect.Value) bool {
	return w != nil && (s.holdsLinks || s.holdsTargets || w.isInner(s, v))
}
