package viewchain

import "github.com/pando-go/pando/seedjoin/member"

// Views travel as the difference to the one before. The last one is kept: it is sent to
// many.

// PatchTo returns the patch from the decided view to a later one.
func (c *Chain) PatchTo(to *member.View) *member.Patch {
	if p := c.cachedPatch; p == nil || p.Base != c.Decided.Number || p.BaseTerm != c.Decided.Term || !p.Names(to) {
		c.cachedPatch = member.Diff(c.Decided, to)
	}
	return c.cachedPatch
}

// CachePatch remembers a received patch.
func (c *Chain) CachePatch(p *member.Patch) { c.cachedPatch = p }

// CachedPatch returns the remembered patch if it leads to v, else nil.
func (c *Chain) CachedPatch(v *member.View) *member.Patch {
	if c.cachedPatch == nil || !c.cachedPatch.Names(v) {
		return nil
	}
	return c.cachedPatch
}

// Resolve returns the view that a patch leads to, and its base, which is decided. Both are nil if
// this node lacks the base. It changes nothing.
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
