package viewchain

import "github.com/pando-go/pando/clusterd/internal/membership/memberstate"

// Views travel as the difference to the one before. The last one is kept: it is sent to
// many.

// PatchTo returns the patch from the decided view to a later one.
func (c *Chain) PatchTo(to *memberstate.View) *memberstate.Patch {
	if p := c.cachedPatch; p == nil || p.Base != c.Decided.Number || p.BaseTerm != c.Decided.Term || !p.Names(to) {
		c.cachedPatch = memberstate.Diff(c.Decided, to)
	}
	return c.cachedPatch
}

// CachePatch remembers a received patch.
func (c *Chain) CachePatch(p *memberstate.Patch) { c.cachedPatch = p }

// CachedPatch returns the remembered patch if it leads to v, else nil.
func (c *Chain) CachedPatch(v *memberstate.View) *memberstate.Patch {
	if c.cachedPatch == nil || !c.cachedPatch.Names(v) {
		return nil
	}
	return c.cachedPatch
}

// Resolve returns the view that a patch leads to, and its base, which is decided. Both are nil if
// this node lacks the base. It changes nothing.
func (c *Chain) Resolve(p *memberstate.Patch) (view, base *memberstate.View, err error) {
	for _, v := range []*memberstate.View{c.Decided, c.Acked} {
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
