package shardstate

import (
	"errors"
	"fmt"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
)

// NewCommand returns an empty command, and an empty change of the ledger that the caller may add to it. They take
// one allocation, which includes the lists for one write.
func NewCommand() (*durablepb.Command, *durablepb.LedgerChange) {
	space := new(struct {
		command  durablepb.Command
		ledger   durablepb.LedgerChange
		changes  [1]*durablepb.Change
		receipts [1]*durablepb.Receipt
	})
	space.command.Changes, space.ledger.Receipts = space.changes[:0], space.receipts[:0]
	return &space.command, &space.ledger
}

// DecodeCommand has the result of proto.Unmarshal, which may refer to data.
//
// Every follower decodes every write, so this function decodes the usual fields itself, and allocates the messages
// together that have the same lifetime. It leaves all other fields to package proto.
func DecodeCommand(data []byte) (cmd *durablepb.Command, err error) {
	cmd, ledger := NewCommand()
	if len(data) >= nocopy.MinSize {
		err = nocopy.Unmarshal(data, cmd, len(data))
	} else {
		err = decodeCommand(data, cmd, ledger)
	}
	if err != nil {
		return nil, fmt.Errorf("command: %w", err)
	}
	return cmd, nil
}

func decodeCommand(data []byte, cmd *durablepb.Command, ledger *durablepb.LedgerChange) error {
	f := fieldReader{rest: data}
	for f.next() {
		switch f.tag {
		case 1<<3 | varintField:
			cmd.Run = f.number
		case 2<<3 | varintField:
			cmd.Seq = f.number
		case 3<<3 | bytesField:
			ch, err := decodeChange(f.bytes)
			cmd.Changes, f.err = append(cmd.Changes, ch), err
		case 5<<3 | bytesField:
			cmd.Ledger, f.err = ledger, decodeLedgerChange(f.bytes, ledger)
		default:
			f.mergeInto(cmd)
		}
	}
	return f.err
}

func decodeChange(data []byte) (*durablepb.Change, error) {
	space := new(struct {
		change durablepb.Change
		prior  durablepb.Prior
	})
	ch, f := &space.change, fieldReader{rest: data}
	for f.next() {
		switch f.tag {
		case 1<<3 | bytesField:
			ch.Kind = f.text()
		case 2<<3 | bytesField:
			ch.Id = f.text()
		case 4<<3 | varintField:
			ch.Replace = f.number != 0
		case 5<<3 | bytesField:
			ch.State = append([]byte(nil), f.bytes...)
		case 13<<3 | bytesField:
			ch.Prior, f.err = &space.prior, merge(f.bytes, &space.prior)
		default:
			f.mergeInto(ch)
		}
	}
	return ch, f.err
}

func decodeLedgerChange(data []byte, ledger *durablepb.LedgerChange) error {
	f := fieldReader{rest: data}
	for f.next() {
		switch f.tag {
		case 1<<3 | fixed64Field:
			ledger.Time = int64(f.number)
		case 2<<3 | bytesField:
			r, err := decodeReceipt(f.bytes)
			ledger.Receipts, f.err = append(ledger.Receipts, r), err
		default:
			f.mergeInto(ledger)
		}
	}
	return f.err
}

func decodeReceipt(data []byte) (*durablepb.Receipt, error) {
	space := new(struct {
		receipt durablepb.Receipt
		outcome durablepb.Outcome
	})
	r, f := &space.receipt, fieldReader{rest: data}
	for f.next() {
		switch f.tag {
		case 1<<3 | bytesField:
			r.Outcome, f.err = &space.outcome, merge(f.bytes, &space.outcome)
		case 2<<3 | fixed64Field:
			r.Session = f.number
		case 3<<3 | varintField:
			r.Number = f.number
		case 4<<3 | fixed64Field:
			r.Expiry = int64(f.number)
		default:
			f.mergeInto(r)
		}
	}
	return r, f.err
}

// A field's tag is its number, followed by three bits for one of these types.
const (
	varintField  = uint64(protowire.VarintType)
	fixed64Field = uint64(protowire.Fixed64Type)
	bytesField   = uint64(protowire.BytesType)
)

// fieldReader reads the fields of a message until it has an error.
type fieldReader struct {
	rest []byte
	err  error

	tag    uint64
	whole  []byte // the field with its tag
	number uint64 // the value of a varintField or a fixed64Field
	bytes  []byte // the value of a bytesField
}

func (f *fieldReader) next() bool {
	if f.err != nil || len(f.rest) == 0 {
		return false
	}
	number, typ, tagSize := protowire.ConsumeTag(f.rest)
	size := tagSize
	switch value := f.rest[max(tagSize, 0):]; {
	case tagSize < 0:
	case typ == protowire.VarintType:
		f.number, size = protowire.ConsumeVarint(value)
	case typ == protowire.Fixed64Type:
		f.number, size = protowire.ConsumeFixed64(value)
	case typ == protowire.BytesType:
		f.bytes, size = protowire.ConsumeBytes(value)
	default:
		size = protowire.ConsumeFieldValue(number, typ, value)
	}
	if f.err = protowire.ParseError(size); f.err != nil {
		return false
	}
	f.tag, f.whole, f.rest = protowire.EncodeTag(number, typ), f.rest[:tagSize+size], f.rest[tagSize+size:]
	return true
}

func (f *fieldReader) text() string {
	if !utf8.Valid(f.bytes) {
		f.err = errors.New("string field contains invalid UTF-8")
	}
	return string(f.bytes)
}

func (f *fieldReader) mergeInto(m proto.Message) { f.err = merge(f.whole, m) }

var merge = proto.UnmarshalOptions{Merge: true}.Unmarshal
