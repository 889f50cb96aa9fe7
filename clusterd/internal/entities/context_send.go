package entities

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// Send adds a message to the outbox, which is stored with the changes of this message.
func (c *Context) Send(to actor.Addressable, msg proto.Message) error {
	k, err := c.receiver(to)
	switch {
	case err != nil:
		return err
	case msg == nil:
		return fmt.Errorf("durable: send to %s/%s: no message", k.Kind, k.ID)
	case !c.fitsCaps(caps.Counts{Sends: len(c.sends) + 1}):
		c.fault = ErrFull
		return ErrFull
	}
	data, err := proto.Marshal(msg)
	if err != nil {
		return fmt.Errorf("durable: send: %w", err)
	}
	c.sends = append(c.sends, &durablepb.Send{
		Kind: k.Kind, Id: k.ID, Since: time.Now().UnixNano(),
		Type: string(msg.ProtoReflect().Descriptor().FullName()), Data: data, Trace: encodeTrace(c.trace),
	})
	return nil
}

// receiver reads a ref. Who is no durable entity has no kind here, and the text of its ref
// as the id.
func (c *Context) receiver(to actor.Addressable) (shardstate.Key, error) {
	if to == nil || to.PID() == nil {
		return shardstate.Key{}, errors.New("durable: send: to the zero Ref")
	}
	pid, sys := to.PID(), c.System()
	volatile := shardstate.Key{ID: withCluster(actor.RefOf[any](sys, pid).String(), "")}
	if actor.IsTunnelAddress(pid.Address) {
		return shardstate.Key{}, errors.New("durable: send: only its gateway reaches an actor of a client: publish to a topic instead")
	}
	if pid.Address != actor.EntityAddress {
		return volatile, nil
	}
	kind, id, _ := strings.Cut(pid.Id, "/")
	if !router.ValidID(id) {
		return shardstate.Key{}, ErrBadID
	}
	if c.run.rt.kinds[kind] != nil {
		return shardstate.Key{Kind: kind, ID: id}, nil
	}
	if _, known := sys.Proto().ProcessRegistry.Get(pid); !known || !ValidKindName(kind) || shardstate.IsTyped(kind) {
		return shardstate.Key{}, errNoKind(kind)
	}
	return volatile, nil
}

func errNoKind(kind string) error {
	return fmt.Errorf("durable: no kind %q on this node: give it to Host or Proxy, in a test to Run or Kit.Host", kind)
}
