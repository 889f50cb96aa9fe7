package saved

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"reflect"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/rawstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// maxBytes bounds a state and its timers. It leaves room for the rest of a request or a turn.
const maxBytes = typed.MaxBytes - 16<<10

// calls are the methods of a store, without the type of its state.
type calls interface {
	callRead(ctx context.Context, via entity.Caller, id string) (readResult, error)
	callClaim(ctx context.Context, via entity.Caller, id string, r claimRequest) error
	callWrite(ctx context.Context, via entity.Caller, id string, r writeRequest) error
}

// storeKind is a typed kind that keeps copies.
type storeKind struct {
	calls calls
	codec rawstate.Codec
	state reflect.Type
}

// storedCopy implements router.Copy with calls to a typed entity.
type storedCopy struct {
	*storeKind
	sys      *actor.System
	kind, id string            // of the in-memory entity
	unknown  *rawstate.Unknown // the fields that a newer program has saved, or nil
}

// System implements entity.Caller.
func (c *storedCopy) System() *actor.System { return c.sys }

func (c *storedCopy) Accepts(state any) error {
	if reflect.TypeOf(state) != reflect.PointerTo(c.state) {
		return fmt.Errorf("must embed sharding.Movable[%v], because that is the state of the typed kind %s", c.state, c.codec.Name())
	}
	return nil
}

func (c *storedCopy) Encode(state any) (version int, data []byte, err error) {
	data, err = c.codec.Encode(c.sys, state, c.unknown)
	return c.codec.Version(), data, err
}

func (c *storedCopy) Decode(ctx context.Context, version int, data []byte) (state any, err error) {
	if err := c.codec.Admit(ctx, c.sys); err != nil {
		return nil, err
	}
	state = reflect.New(c.state).Interface()
	c.unknown, err = c.codec.Decode(ctx, c.sys, cmp.Or(version, c.codec.Version()), data, state)
	return state, err
}

// Fits counts the state even if a write omits it, because a read returns both parts.
func (c *storedCopy) Fits(content router.Content) error {
	if size := len(content.State) + base64.StdEncoding.EncodedLen(len(content.Timers)); size > maxBytes {
		return fmt.Errorf("with its timers it has %d bytes, and the limit is %d", size, maxBytes)
	}
	return nil
}

func (c *storedCopy) Read(ctx context.Context) (router.Content, router.Fence, error) {
	if err := c.codec.Admit(ctx, c.sys); err != nil {
		return router.Content{}, router.Fence{}, err
	}
	r, err := c.calls.callRead(ctx, c, c.id)
	if err == nil && r.State == nil {
		c.unknown = nil
	}
	return router.Content{Version: r.Version, State: r.State, Timers: r.Timers}, router.Fence{Token: r.Token, Seq: r.Seq}, err
}

func (c *storedCopy) Claim(ctx context.Context, token uint64, read router.Fence, wakeIn time.Duration) error {
	return classify(c.calls.callClaim(ctx, c, c.id, claimRequest{
		Token: token, OldToken: read.Token, OldSeq: read.Seq, Kind: c.kind, WakeIn: wakeIn,
	}))
}

func (c *storedCopy) Write(ctx context.Context, w router.Write) error {
	return classify(c.calls.callWrite(ctx, c, c.id, writeRequest{
		Token: w.Token, Seq: w.Seq, Replaces: w.Replaces, Version: w.Version, State: w.State, Timers: w.Timers,
		Kind: c.kind, WakeIn: w.WakeIn, Last: w.Last, Delete: w.Delete,
	}))
}

// classify translates the error of a call for the router.
func classify(err error) error {
	switch {
	case errors.Is(err, errFenced):
		return router.ErrReplaced
	case errors.Is(err, entity.ErrPermanent), errors.Is(err, entity.ErrRejected):
		return fmt.Errorf("%w: %w", router.ErrUnstorable, err)
	}
	return err
}
