package reliable

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"
)

// pack encodes a message with the name of its type, as a google.protobuf.Any. Only these bytes are stored
// and resent, so the caller may modify m afterwards.
func pack(m proto.Message) ([]byte, error) {
	a, err := anypb.New(m)
	if err != nil {
		return nil, fmt.Errorf("reliable: %T: %w", m, err)
	}
	return proto.Marshal(a)
}

// unpack is the inverse of pack. It keeps nothing of b.
func unpack[M proto.Message](b []byte) (none M, _ error) {
	var a anypb.Any
	if err := proto.Unmarshal(b, &a); err != nil {
		return none, fmt.Errorf("reliable: %w", err)
	}
	got, err := a.UnmarshalNew()
	if err != nil {
		return none, fmt.Errorf("reliable: type %.100q: %w", a.TypeUrl, err)
	}
	m, ok := got.(M)
	if !ok {
		return none, fmt.Errorf("reliable: this consumer accepts %T, not %s", none, a.MessageName())
	}
	return m, nil
}
