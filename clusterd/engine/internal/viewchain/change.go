package viewchain

import "github.com/pando-go/pando/clusterd/engine/member"

// Views travel as the difference to the one before. The last one is kept: it is sent to
// many.

// Change returns what leads from the decided view to a later one.
func (c *Chain) Change(to *member.View) *member.Patch {
	if p := c.latest; p == nil || p.Base != c.Decided.Number || p.BaseTerm != c.Decided.Term || !p.Names(to) {
		c.latest = member.Diff(c.Decided, to)
	}
	return c.latest
}

// Keep remembers a difference that came in.
func (c *Chain) Keep(p *member.Patch) { c.latest = p }

// Kept returns the remembered difference if it leads to v, else nil.
func (c *Chain) Kept(v *member.View) *member.Patch {
	if c.latest == nil || !c.latest.Names(v) {
		return nil
	}
	return c.latest
}

// Resolve returns the view that a difference leads to, as far as this node holds what it
// builds on, which is decided; nil if it does not. It changes nothing.
func (c *Chain) Resolve(p *member.Patch) (view, base *member.View, err error) {
	for _, v := range []*member.View{c.Decided, c.Acked} {
		if p.Base != v.Number || p.BaseTerm != v.Term {
			continue
		}
		if p.Names(c.Acked) {
			return c.Acked, v, nil
		}
		if view, err = p.Apply(v); err != nil {
			return nil, nil, err
		}
		return view, v, nil
	}
	return nil, nil, nil
}
