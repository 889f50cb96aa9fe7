package clusterd

import (
	"errors"
	"slices"
	"testing"
	"time"
)

// TestDeprecatedServiceMethodsForward runs a service that uses the methods of Node instead of its
// ServiceHandle, from installation to a graceful leave.
func TestDeprecatedServiceMethodsForward(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		start := func(address string) (*Node, *probe) {
			p, cfg := &probe{hold: true}, c.config(address)
			cfg.Transport.MaxMessage = 8 << 20
			cfg.Services = []Service{installer(func(n *Node) error {
				p.node = n
				return errors.Join(n.Host("thing"), n.Publish("color", "red"), n.Compare("format", "x"),
					n.KeepsData("probe", "1"), n.RequireProtocol(2), n.Attach("probe", p))
			})}
			return c.start(cfg), p
		}
		a, _ := start("a:1")
		b, p := start("b:1")
		c.sees(a, "a:1", "b:1")
		c.sees(b, "a:1", "b:1")

		info := a.View().Members[1].Info
		for method, ok := range map[string]bool{
			"Host":               slices.Equal(info.Kinds, []string{"thing"}),
			"Publish":            b.serviceMeta["color"] == "red",
			"Compare":            len(b.serviceSettings) == 1 && b.serviceSettings[0].Value == "x",
			"ClusterHasData":     a.ClusterHasData("probe") && !a.ClusterHasData("other"),
			"DataGivenUp":        !b.DataGivenUp(),
			"RequireProtocol":    b.Finalized() == 2,
			"RequireMessageSize": b.RequireMessageSize(8<<20) == nil && b.RequireMessageSize(9<<20) != nil,
			"Attachment":         b.Attachment("probe") == p && (*Node)(nil).Attachment("probe") == nil,
		} {
			if !ok {
				t.Errorf("Node.%s does not behave like the method of ServiceHandle", method)
			}
		}

		time.Sleep(time.Second)
		_, _, before := p.told()
		b.Poke("probe")
		c.eventually("Poke causes a Tick", func() bool { _, _, ticks := p.told(); return ticks > before })
		a.Post(b.Self().Node, "probe", []byte("hi"))
		c.eventually("the posted message arrives", func() bool { _, got, _ := p.told(); return slices.Contains(got, "a:1 hi") })
		time.AfterFunc(2*time.Second, func() { b.Drained("probe") })
		if err := b.Leave(t.Context()); err != nil {
			t.Errorf("Leave() = %v, want nil after Drained", err)
		}
	})
}
