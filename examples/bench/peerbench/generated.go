package main

import (
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/runtime/protoiface"
)

// generatedSuffix ends the name of a runtime that is given the methods of vtprotobuf.
const generatedSuffix = "-vt"

// generated is a message with the methods of vtprotobuf.
type generated interface {
	SizeVT() int
	MarshalToSizedBufferVT(b []byte) (int, error)
	UnmarshalVT(b []byte) error
}

// withGenerated returns a variant of a runtime whose calls of package proto lead to the generated methods. None of
// the other runtimes has a setting for that.
func withGenerated(p remotePeer) remotePeer {
	return remotePeer{
		peer{name: p.name + generatedSuffix, title: p.title + ", vtprotobuf"},
		func(s sideConfig) (far, error) {
			if err := installGenerated(s.payload.protobuf(0)); err != nil {
				return far{}, err
			}
			return p.serve(s)
		},
		func(ctx context.Context, s sideConfig, address string) (near, error) {
			if err := installGenerated(s.payload.protobuf(0)); err != nil {
				return nil, err
			}
			return p.dial(ctx, s, address)
		},
	}
}

// installGenerated replaces the fast path of package proto for the type of m, in the whole process.
func installGenerated(m proto.Message) error {
	if _, ok := m.(generated); !ok {
		return errors.New("this build has no generated methods")
	}
	methods := m.ProtoReflect().ProtoMethods()
	methods.Size = func(in protoiface.SizeInput) protoiface.SizeOutput {
		return protoiface.SizeOutput{Size: in.Message.Interface().(generated).SizeVT()}
	}
	methods.Marshal = func(in protoiface.MarshalInput) (protoiface.MarshalOutput, error) {
		m := in.Message.Interface().(generated)
		size := m.SizeVT()
		out := slices.Grow(in.Buf, size)[:len(in.Buf)+size]
		_, err := m.MarshalToSizedBufferVT(out[len(in.Buf):])
		return protoiface.MarshalOutput{Buf: out}, err
	}
	methods.Unmarshal = func(in protoiface.UnmarshalInput) (protoiface.UnmarshalOutput, error) {
		return protoiface.UnmarshalOutput{Flags: protoiface.UnmarshalInitialized}, in.Message.Interface().(generated).UnmarshalVT(in.Buf)
	}
	return nil
}
