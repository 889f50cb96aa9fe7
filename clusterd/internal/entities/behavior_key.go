package entities

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file gives idempotency keys to the behaviors of package durable.

// The types of replies that are not protobuf messages.
const (
	stringReply = "$string"
	bytesReply  = "$bytes"
)

func keyedRequestOf(ask *durablepb.KeyedAsk) keyedRequest {
	sum := sha256.Sum256(ask.Data)
	return keyedRequest{key: ask.Key, method: ask.Type, fingerprint: sum[:16]}
}

// answerFromKey answers a keyed ask that must not reach the behavior, and reports whether it did.
func answerFromKey(r *run, e *entity, m *call) bool {
	ask, ok := m.msg.(*durablepb.KeyedAsk)
	if !ok {
		return false
	}
	out, invalid := output{to: m.from}, typed.CheckText("idempotency key", ask.Key)
	switch stored := r.log.Receipts().Key(e.key, ask.Key); {
	case invalid != nil:
		out.fail = fmt.Errorf("%w: %w", ErrNotDone, invalid)
	case stored == nil:
		out.fail = logError(r.log.Receipts().Check(e.key, &durablepb.Receipt{Key: ask.Key}))
		if out.fail == nil {
			return false
		}
	case !keyedRequestOf(ask).repeats(stored):
		out.fail = &actor.Failure{Code: "durable.key-reused", Text: "durable: " + typed.ErrKeyReused.Error()}
	default:
		out.answer, out.fail = decodeReply(stored.Outcome)
	}
	if m.from != nil {
		r.hold(e, commitlog.Stronger(Quorum, e.kind.Level), m, 0, []output{out})
	}
	return true
}

// keyReceipt returns the receipt for the reply among a message's outputs. It returns nil if the message
// has no key, or if the reply invites a retry.
func keyReceipt(r *run, e *entity, m *call, outputs []output) (*durablepb.Receipt, error) {
	ask, ok := m.msg.(*durablepb.KeyedAsk)
	if !ok {
		return nil, nil
	}
	i := slices.IndexFunc(outputs, func(o output) bool { return o.to != nil })
	if i < 0 {
		return nil, errors.New("durable: the behavior must reply to a message with an idempotency key")
	}
	if errors.Is(outputs[i].fail, ErrNotDone) {
		return nil, nil
	}
	outcome, err := encodeReply(outputs[i])
	if err != nil {
		return nil, err
	}
	receipt := &durablepb.Receipt{Outcome: outcome}
	keyedRequestOf(ask).addTo(receipt, e, r.now())
	return receipt, nil
}

func encodeReply(o output) (outcome *durablepb.Outcome, err error) {
	if o.fail != nil {
		f := failure(o.fail)
		errors.As(o.fail, &f)
		outcome = typed.Errorf(durablepb.Outcome_REJECTED, "%s", f.Text)
		outcome.Code = strings.ToValidUTF8(f.Code[:min(len(f.Code), MaxKindName)], "")
		return outcome, nil
	}
	outcome = typed.OK(nil)
	switch reply := o.answer.(type) {
	case string:
		outcome.Type, outcome.Result = stringReply, []byte(reply)
	case []byte:
		outcome.Type, outcome.Result = bytesReply, bytes.Clone(reply)
	case proto.Message:
		outcome.Type = string(proto.MessageName(reply))
		outcome.Result, err = proto.Marshal(reply)
	default:
		err = fmt.Errorf("durable: cannot store a %T under an idempotency key: reply with a protobuf message, a string or a []byte", reply)
	}
	return outcome, err
}

func decodeReply(o *durablepb.Outcome) (any, error) {
	switch {
	case o.GetStatus() != durablepb.Outcome_OK:
		return nil, &actor.Failure{Code: o.GetCode(), Text: o.GetText()}
	case o.Type == stringReply:
		return string(o.Result), nil
	case o.Type == bytesReply:
		return bytes.Clone(o.Result), nil
	}
	reply, err := shardstate.Decode(shardstate.Message{Type: o.Type, Data: o.Result})
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnknownOutcome, err)
	}
	return reply, nil
}
