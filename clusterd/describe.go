package clusterd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/wire"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// Description is the part of a node's member record that can change while it runs: see the fields
// of these names in [Config].
type Description struct {
	Roles   []string
	Zone    string
	Version string
	Meta    map[string]string
}

// Description returns a copy of this node's current description.
func (n *Node) Description() Description {
	if d := n.description.Load(); d != nil {
		return d.clone()
	}
	own := Description{n.cfg.Roles, n.cfg.Zone, n.cfg.Version, n.cfg.Meta}.clone()
	maps.DeleteFunc(own.Meta, func(key, _ string) bool { _, services := n.serviceMeta[key]; return services })
	return own
}

func (d Description) clone() Description {
	d.Roles, d.Meta = slices.Clone(d.Roles), maps.Clone(d.Meta)
	return d
}

// Describe replaces this node's description until the node stops. Other members learn of the change
// by gossip. A new zone or role causes a new view, and with it new placement. A new version or
// weight applies from the next view on. The kinds that this node hosts do not change.
//
// Describe validates d as [Start] validates a Config. It may also return [ErrStopped] or the
// context's error. After a context error the change may still take effect.
func (n *Node) Describe(ctx context.Context, d Description) error {
	d = d.clone()
	for key := range d.Meta {
		if _, taken := n.serviceMeta[key]; taken {
			return fmt.Errorf("clusterd: describe: Meta key %q belongs to a service", key)
		}
	}
	c := n.configWith(&d)
	info := c.info(n.kinds)
	if err := errors.Join(c.checkMeta(), info.Validate(), checkEncodable(info, nil)); err != nil {
		return fmt.Errorf("clusterd: describe: %w", err)
	}
	n.description.Store(&d)
	return n.command(ctx, "describe", membership.Describe{}) // the loop fills it in
}

// checkEncodable returns an error if info and settings do not fit in a Join message. Without the
// check the node would wait for ever for the reply to a message that was never sent.
func checkEncodable(info member.Info, settings []seedjoin.Setting) error {
	_, err := wire.Append(nil, &core.Packet{Join: &seedjoin.Message{Body: seedjoin.Join{Info: info, Settings: settings}}})
	if err != nil {
		return fmt.Errorf("cannot encode this node's description or settings: %w", err)
	}
	return nil
}

// configWith returns the node's configuration with a description applied; nil changes nothing.
func (n *Node) configWith(now *Description) Config {
	c := n.cfg
	if now != nil {
		c.Roles, c.Zone, c.Version, c.Meta = now.Roles, now.Zone, now.Version, map[string]string{}
		maps.Copy(c.Meta, now.Meta)
		maps.Copy(c.Meta, n.serviceMeta)
	}
	return c
}
