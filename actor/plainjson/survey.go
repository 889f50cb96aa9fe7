package plainjson

import "reflect"

// survey finds out whether a state shares anything. It visits each pointer, slice and map once, from a queue, so
// that its stack depends only on the type.
type survey struct {
	targets     map[reference]target
	steps       []step
	needsLinks  bool
	hasPointers bool
	secondPass  bool // all targets are known, and it looks for those that are fields or elements
}

// step is a pointer, slice or map whose contents are still to be visited or written.
type step struct {
	schema *schema
	value  reflect.Value
	depth  int
}

// findLinks returns nil if the addressable value v can be written as a tree.
func findLinks(s *schema, v reflect.Value) *linkWriter {
	if !s.holdsLinks {
		return nil
	}
	c := survey{targets: map[reference]target{locationOf(s, v): {inner: true, labeled: true, placed: true}}}
	c.pass(s, v)
	if c.hasPointers && s.holdsTargets {
		c.secondPass = true
		c.pass(s, v)
	}
	if !c.needsLinks {
		return nil
	}
	return &linkWriter{targets: c.targets, labels: 1}
}

func (c *survey) pass(s *schema, v reflect.Value) {
	c.parts(s, v, 0)
	for i := 0; i < len(c.steps); i++ {
		switch next := c.steps[i]; {
		case next.value.Kind() == reflect.Pointer:
			c.parts(next.schema.elem, next.value.Elem(), next.depth)
		case !c.searches(next.schema):
		case next.value.Kind() == reflect.Slice:
			c.elements(next.schema, next.value, next.depth)
		default:
			for entry := next.value.MapRange(); entry.Next(); {
				c.parts(next.schema.elem, entry.Value(), next.depth)
			}
		}
	}
}

// searches reports whether this pass may find something within a value.
func (c *survey) searches(s *schema) bool { return s.holdsTargets || s.holdsLinks && !c.secondPass }

// value visits a field or an element.
func (c *survey) value(s *schema, v reflect.Value, depth int) {
	if c.secondPass && s.isTarget && v.CanAddr() {
		if t, ok := c.targets[locationOf(s, v)]; ok {
			t.inner, c.needsLinks = true, true
			c.targets[locationOf(s, v)] = t
		}
	}
	c.parts(s, v, depth)
}

func (c *survey) parts(s *schema, v reflect.Value, depth int) {
	switch {
	case !c.searches(s):
	case v.Kind() == reflect.Struct:
		for i := 0; i < len(s.members); i += 1 + s.members[i].promotes {
			f := s.members[i]
			c.value(f.schema, v.Field(f.index[0]), depth+1)
		}
	case v.Kind() == reflect.Array:
		c.elements(s, v, depth+1)
	case !c.secondPass && (s.isLink && !v.IsNil() || v.Kind() == reflect.Slice && v.Len() > 0):
		c.follow(s, v, depth+1)
	}
}

func (c *survey) elements(s *schema, v reflect.Value, depth int) {
	for i := range v.Len() {
		c.value(s.elem, v.Index(i), depth)
	}
}

// follow queues the contents of a pointer, slice or map, unless they are known.
func (c *survey) follow(s *schema, v reflect.Value, depth int) {
	r := referenceOf(s, v)
	if _, known := c.targets[r]; known {
		c.needsLinks = c.needsLinks || s.holdsLinks // a slice is written twice, and so are the links in it
		return
	}
	c.targets[r] = target{}
	c.hasPointers = c.hasPointers || v.Kind() == reflect.Pointer
	c.needsLinks = c.needsLinks || depth > maxDepth-shallowDepth
	if s.holdsTargets || s.elem != nil && s.elem.holdsLinks {
		c.steps = append(c.steps, step{s, v, depth})
	}
}
