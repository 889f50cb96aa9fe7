package clusterd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/clusterd/internal/wire"
	"github.com/pando-go/pando/seedjoin"
)

// Description is what a node tells all members of itself, and can change: see the fields
// of these names in [Config].
type Description struct {
	Roles   []string
	Zone    string
	Version string
	Meta    map[string]string
}

// Description returns what this node tells of itself. It is the caller's. Any goroutine.
func (n *Node) Description() Description {
	if d := n.described.Load(); d != nil {
		return d.clone()
	}
	own := Description{n.cfg.Roles, n.cfg.Zone, n.cfg.Version, n.cfg.Meta}.clone()
	maps.DeleteFunc(own.Meta, func(key, _ string) bool { _, services := n.published[key]; return services })
	return own
}

func (d Description) clone() Description {
	d.Roles, d.Meta = slices.Clone(d.Roles), maps.Clone(d.Meta)
	return d
}

// Describe replaces what this node tells of itself, until it ends. The others hear of it
// by gossip. Another zone or role makes a new view, which placement follows; another
// version or weight counts from the next one on. The kinds that this node hosts stay those
// of its start. Errors: those of [Start] for such a Config, ErrStopped, and ctx's, after
// which it may still take effect. Any goroutine.
func (n *Node) Describe(ctx context.Context, d Description) error {
	d = d.clone()
	for key := range d.Meta {
		if _, taken := n.published[key]; taken {
			return fmt.Errorf("clusterd: describe: Meta key %q is a service's", key)
		}
	}
	c := n.config(&d)
	info := c.info(n.kinds)
	if err := errors.Join(c.checkMeta(), info.Validate(), checkTold(info, nil)); err != nil {
		return fmt.Errorf("clusterd: describe: %w", err)
	}
	n.described.Store(&d)
	return n.command(ctx, "describe", engine.Describe{}) // the loop fills it in
}

// checkTold reports what cannot be told to the other members: a node would wait in vain for
// whoever it tells that.
func checkTold(info member.Info, settings []seedjoin.Setting) error {
	_, err := wire.Append(nil, &core.Packet{Join: &seedjoin.Message{Body: seedjoin.Join{Info: info, Settings: settings}}})
	if err != nil {
		return fmt.Errorf("this node's description or settings cannot be told to others: %w", err)
	}
	return nil
}

// config is the node's configuration with what it tells of itself now; nil for that of its
// start.
func (n *Node) config(now *Description) Config {
	c := n.cfg
	if now != nil {
		c.Roles, c.Zone, c.Version, c.Meta = now.Roles, now.Zone, now.Version, map[string]string{}
		maps.Copy(c.Meta, now.Meta)
		maps.Copy(c.Meta, n.published)
	}
	return c
}
