//go:build !novtproto

package kindspb

// SizeVT ignores the field Added.
func (m *Stale) SizeVT() int { return (&Leaf{Text: m.GetText()}).SizeVT() }

// MarshalToSizedBufferVT omits the field Added.
func (m *Stale) MarshalToSizedBufferVT(b []byte) (int, error) {
	return (&Leaf{Text: m.GetText()}).MarshalToSizedBufferVT(b)
}

// UnmarshalVT treats the field Added as unknown.
func (m *Stale) UnmarshalVT(b []byte) error {
	var leaf Leaf
	err := leaf.UnmarshalVT(b)
	m.Text, m.unknownFields = leaf.Text, leaf.unknownFields
	return err
}
