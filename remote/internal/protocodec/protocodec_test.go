//go:build !novtproto

package protocodec

import (
	"bytes"
	"math"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/remote/internal/protocodec/internal/kindspb"
)

func everyKind() *kindspb.Kinds {
	return &kindspb.Kinds{
		Yes: true, I32: -1, S64: math.MinInt64, U32: 7, F64: 8, Small: 0.5, Large: math.Inf(-1), Text: "é", Raw: []byte{0xff},
		Color: kindspb.Color_COLOR_RED, Maybe: new(""), Numbers: []int64{-1, 1}, Texts: []string{"", "a"},
		Leaves: []*kindspb.Leaf{{}, {Text: "b"}}, Labels: map[string]string{"k": "v"}, ByNumber: map[int32]*kindspb.Leaf{-1: {Text: "c"}},
		Choice: &kindspb.Kinds_ChosenLeaf{ChosenLeaf: &kindspb.Leaf{}}, Far: "d",
	}
}

func tree(depth int) (t *kindspb.Tree) {
	for range depth {
		t = &kindspb.Tree{Child: t}
	}
	return t
}

// checkArrives sends m to a receiver with generated methods, and to one without.
func checkArrives(t *testing.T, m proto.Message) {
	t.Helper()
	used := bytes.Repeat([]byte("x"), 256) // an even number of these bytes is a well-formed field
	name, out, err := Append(append(used[:0], "head"...), m)
	payload, ok := bytes.CutPrefix(out, []byte("head"))
	if err != nil || !ok || name != string(proto.MessageName(m)) {
		t.Fatalf("%T: got %q, %q, %v", m, name, out, err)
	}
	plain := m.ProtoReflect().New().Interface()
	if err := proto.Unmarshal(payload, plain); err != nil || !proto.Equal(plain, m) {
		t.Errorf("package proto read %v, %v, want %v", plain, err, m)
	}
	got, err := NewDecoder(m.ProtoReflect().Type()).Decode(payload)
	clear(payload)
	if err != nil || !proto.Equal(got, m) {
		t.Errorf("got %v, %v, want %v", got, err, m)
	}
}

func TestMessagesArrive(t *testing.T) {
	embedding := struct{ *kindspb.Leaf }{&kindspb.Leaf{Text: "a"}}
	for _, m := range []proto.Message{everyKind(), new(kindspb.Kinds), tree(3), tree(3 * maxDepth), wrapperspb.String("a"), embedding} {
		checkArrives(t, m)
	}
}

func TestCurrentMethodsAreUsed(t *testing.T) {
	for _, m := range []generated{everyKind(), tree(maxDepth), new(kindspb.MarchPause), new(kindspb.V060Pause)} {
		_, payload, _ := Append(nil, m)
		if typ := typeOf(m); typ == nil || !typ.layout.accepts(payload, 0) {
			t.Errorf("%T is left to package proto", m)
		}
	}
	if typeOf(everyKind()).recursive {
		t.Error("a type that is contained twice counts as recursive")
	}
}

func TestStaleMethodsLoseNoField(t *testing.T) {
	stale := &kindspb.Stale{Text: "a", Added: 1}
	checkArrives(t, stale)
	checkArrives(t, &kindspb.Holder{Stale: map[string]*kindspb.Stale{"k": stale}})
}

func TestOlderGeneratorsAlterNothing(t *testing.T) {
	zero := math.Copysign(0, -1)
	march, v060 := &kindspb.MarchStep{Kind: &kindspb.MarchStep_Pause{}, Seq: 7}, &kindspb.V060Step{Kind: &kindspb.V060Step_Pause{}, Seq: 7}
	for _, m := range []proto.Message{
		march, &kindspb.MarchPlan{Id: 1, Steps: []*kindspb.MarchStep{march, nil, march}},
		&kindspb.MarchFar{Kind: &kindspb.MarchFar_Pause{}},
		&kindspb.MarchPoint{X: zero}, &kindspb.MarchPoint{Y: float32(zero)},
		&kindspb.MarchMap{Points: map[string]*kindspb.MarchPoint{"a": {X: zero}}},
		v060, &kindspb.V060Plan{Id: 1, Steps: []*kindspb.V060Step{v060, nil, v060}},
		&kindspb.V060Point{X: zero}, &kindspb.V060Point{Y: float32(zero)},
		&kindspb.V060Map{Points: map[string]*kindspb.V060Point{"a": {X: zero}}},
		&kindspb.Kinds{Large: zero, Small: float32(zero), Choice: &kindspb.Kinds_ChosenLeaf{}},
	} {
		checkArrives(t, m)
	}
}

// mismeasured stands for a defect that no sample reveals.
type mismeasured struct {
	*kindspb.Leaf
	by int
}

func (m mismeasured) SizeVT() int { return m.Leaf.SizeVT() + m.by }

func TestWrongSizeIsNoticed(t *testing.T) {
	for by := -1; by <= 1; by++ {
		if _, ok := appendGenerated(nil, mismeasured{&kindspb.Leaf{Text: "a"}, by}); ok != (by == 0) {
			t.Errorf("a size that is off by %d: got %v", by, ok)
		}
	}
}

func TestTypeWithExtensionsIsUnsupported(t *testing.T) {
	b := layoutBuilder{layouts: map[protoreflect.FullName]*layout{}}
	if b.build(new(descriptorpb.FieldDescriptorProto).ProtoReflect().Descriptor()); !b.unsupported {
		t.Error("the extensions of a nested message were not found")
	}
}

func TestSenderRefusesInvalidUTF8(t *testing.T) {
	const bad = "caf\xc3"
	for _, m := range []*kindspb.Kinds{
		{Text: bad}, {Maybe: new(bad)}, {Texts: []string{"", bad}}, {Leaves: []*kindspb.Leaf{{Text: bad}}}, {Far: bad},
		{Labels: map[string]string{bad: ""}}, {Labels: map[string]string{"": bad}}, {ByNumber: map[int32]*kindspb.Leaf{1: {Text: bad}}},
		{Choice: &kindspb.Kinds_ChosenText{ChosenText: bad}}, {Choice: &kindspb.Kinds_ChosenLeaf{ChosenLeaf: &kindspb.Leaf{Text: bad}}},
	} {
		if _, payload, err := Append(nil, m); err == nil {
			t.Errorf("sent %q, which package proto cannot read", payload)
		}
	}
}

func TestReceiverLimitsRecursion(t *testing.T) {
	var reversed []byte
	for range 2 * protowire.DefaultRecursionLimit {
		head := protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.BytesType), uint64(len(reversed)))
		slices.Reverse(head)
		reversed = append(reversed, head...)
	}
	slices.Reverse(reversed)
	if _, err := NewDecoder(tree(1).ProtoReflect().Type()).Decode(reversed); err == nil {
		t.Error("decoded a message that is deeper than the limit of package proto")
	}
}

// FuzzForward checks that package proto can read whatever a node has decoded and sent on.
func FuzzForward(f *testing.F) {
	_, payload, _ := Append(nil, everyKind())
	f.Add(payload)
	f.Add([]byte("\x42\x01\xff"))
	d := NewDecoder(everyKind().ProtoReflect().Type())
	f.Fuzz(func(t *testing.T, payload []byte) {
		if proto.Unmarshal(payload, new(kindspb.Kinds)) != nil {
			_, _ = d.Decode(payload) // no node sends it, and it must not cause a panic
			return
		}
		m, err := d.Decode(payload)
		if err != nil {
			return
		}
		if _, out, err := Append(nil, m); err == nil && proto.Unmarshal(out, new(kindspb.Kinds)) != nil {
			t.Errorf("sent %q, which package proto cannot read", out)
		}
	})
}
