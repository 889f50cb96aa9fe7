package wire

import (
	"encoding/binary"
	"maps"
	"slices"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"
)

// BatchHead is the room that a batch needs before its envelopes: the frame's
// head and the sequence number.
const BatchHead = HeadLen + 9

// The field numbers of Batch and Envelope in remotepb.
const (
	batchSeq       = 1
	batchEnvelopes = 2

	envelopeTo             = 1
	envelopeToRef          = 2
	envelopeFromAddress    = 3
	envelopeFromAddressRef = 4
	envelopeFrom           = 5
	envelopeFromRef        = 6
	envelopeType           = 7
	envelopeTypeRef        = 8
	envelopePayload        = 9
	envelopeHeaders        = 10

	headerKey   = 1
	headerValue = 2
)

// Text is a string field of an outgoing envelope. Ref is its number in the name table. If Ref is 0, S is
// sent literally.
type Text struct {
	S   string
	Ref uint32
}

// Outgoing is an envelope to be written. An absent text is the zero Text.
type Outgoing struct {
	To, FromAddress, From, Type Text
	Headers                     map[string]string
	TimeLeft                    TimeLeft
	Payload                     []byte
}

// BeginBatch appends a batch without envelopes to b, which must be empty. Its
// number is given by EndBatch.
func BeginBatch(b []byte) []byte {
	b = append(b, 0, 0, 0, 0, byte(KindBatch))
	b = protowire.AppendTag(b, batchSeq, protowire.Fixed64Type)
	return protowire.AppendFixed64(b, 0)
}

// EndBatch sets the length and sequence number of a batch. b must hold exactly that frame. It may be called
// again with another number.
func EndBatch(b []byte, seq uint64) {
	binary.LittleEndian.PutUint64(b[HeadLen+1:], seq)
	endFrame(b)
}

// AppendEnvelope appends e to the batch that b ends with.
func AppendEnvelope(b []byte, e *Outgoing) []byte {
	b = protowire.AppendTag(b, batchEnvelopes, protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(e.size()))
	b = e.AppendHead(b)
	return append(b, e.Payload...)
}

// AppendHead appends the envelope up to its payload, which is to follow.
func (e *Outgoing) AppendHead(b []byte) []byte {
	b = e.appendTexts(b)
	if len(e.Headers) > 0 {
		b = e.appendHeaders(b)
	}
	if e.TimeLeft.Valid {
		b = e.TimeLeft.append(b)
	}
	if len(e.Payload) > 0 {
		b = protowire.AppendTag(b, envelopePayload, protowire.BytesType)
		b = protowire.AppendVarint(b, uint64(len(e.Payload)))
	}
	return b
}

func (e *Outgoing) appendTexts(b []byte) []byte {
	b = e.To.append(b, envelopeTo)
	b = e.FromAddress.append(b, envelopeFromAddress)
	b = e.From.append(b, envelopeFrom)
	return e.Type.append(b, envelopeType)
}

// appendHeaders writes the headers in the order of their keys.
func (e *Outgoing) appendHeaders(b []byte) []byte {
	for _, k := range slices.Sorted(maps.Keys(e.Headers)) {
		b = appendHeader(b, k, e.Headers[k])
	}
	return b
}

func appendHeader(b []byte, k, v string) []byte {
	b = protowire.AppendTag(b, envelopeHeaders, protowire.BytesType)
	b = protowire.AppendVarint(b, uint64(headerSize(k, v)))
	b = protowire.AppendTag(b, headerKey, protowire.BytesType)
	b = protowire.AppendString(b, k)
	b = protowire.AppendTag(b, headerValue, protowire.BytesType)
	return protowire.AppendString(b, v)
}

func headerSize(k, v string) int {
	return 2 + protowire.SizeBytes(len(k)) + protowire.SizeBytes(len(v))
}

// CheckHeaders reports whether headers are within the limits.
func CheckHeaders(headers map[string]string) bool {
	if len(headers) > MaxHeaders {
		return false
	}
	n := 0
	for k, v := range headers {
		if !utf8.ValidString(k) || !utf8.ValidString(v) {
			return false
		}
		n += len(k) + len(v)
	}
	return n <= MaxHeaderBytes
}

// MaxSize returns an upper bound on the bytes that AppendEnvelope appends for e.
func (e *Outgoing) MaxSize() int { return e.size() + 11 }

func (e *Outgoing) size() int {
	n := e.To.size() + e.FromAddress.size() + e.From.size() + e.Type.size()
	if len(e.Headers) > 0 { // even ranging over a nil map costs more than the rest of this function
		n += e.headersSize()
	}
	if e.TimeLeft.Valid {
		n += e.TimeLeft.size()
	}
	if len(e.Payload) > 0 {
		n += 1 + protowire.SizeBytes(len(e.Payload))
	}
	return n
}

func (e *Outgoing) headersSize() (n int) {
	for k, v := range e.Headers {
		n += 1 + protowire.SizeBytes(headerSize(k, v))
	}
	return n
}

// append writes t's string as field num, or its reference as field num+1.
func (t Text) append(b []byte, num protowire.Number) []byte {
	switch {
	case t.Ref != 0:
		b = append(b, byte(num+1)<<3|byte(protowire.VarintType))
		return protowire.AppendVarint(b, uint64(t.Ref))
	case t.S != "":
		b = append(b, byte(num)<<3|byte(protowire.BytesType))
		return protowire.AppendString(b, t.S)
	}
	return b
}

func (t Text) size() int {
	switch {
	case t.Ref != 0:
		return 1 + protowire.SizeVarint(uint64(t.Ref))
	case t.S != "":
		return 1 + protowire.SizeBytes(len(t.S))
	}
	return 0
}

// ParsedText is a string field of a received envelope. Ref is its number in the name table. If Ref is 0, B
// holds the string, as a slice of the frame's body.
type ParsedText struct {
	B   []byte
	Ref uint32
}

// IsZero reports whether the text is absent.
func (s ParsedText) IsZero() bool { return s.Ref == 0 && len(s.B) == 0 }

// Head is a parsed envelope without its payload. It refers to the frame's body, except for Headers.
type Head struct {
	To, FromAddress, From, Type ParsedText
	Headers                     map[string]string
	TimeLeft                    TimeLeft
}

// Envelope is an envelope that was read. It refers to the frame's body.
type Envelope struct {
	*Head
	Payload []byte
}

// Batch is a batch that was read. It refers to the frame's body, and can be reused.
//
// Consecutive envelopes that differ only in payload share a Head: the first is parsed, the others
// are only compared. Payloads are kept as offsets, since pointers would cost garbage collection
// time.
type Batch struct {
	Seq   uint64
	body  []byte
	heads []Head
	spans []span
}

// span is the payload of an envelope, and the number of its head.
type span struct{ head, from, to uint32 }

// maxKept is the largest capacity, in envelopes, that a Batch retains when it is reused.
const maxKept = 4096

// Len returns the number of envelopes.
func (b *Batch) Len() int { return len(b.spans) }

// At returns an envelope.
func (b *Batch) At(i int) Envelope {
	s := b.spans[i]
	return Envelope{&b.heads[s.head], b.body[s.from:s.to:s.to]}
}

func (b *Batch) reset(body []byte) {
	if cap(b.spans) > maxKept || cap(b.heads) > maxKept {
		*b = Batch{}
	}
	b.Seq, b.body, b.heads, b.spans = 0, body, b.heads[:0], b.spans[:0]
}

// Read parses the body of a batch, whose name references must be at most names. Any error
// invalidates the whole batch.
func (b *Batch) Read(body []byte, names int) error {
	b.reset(body)
	var prefix headPrefix
	for at := 0; at < len(body); {
		if from, to := prefix.match(body, at); to > 0 && len(b.spans) < MaxEnvelopes {
			b.spans = append(b.spans, span{uint32(len(b.heads) - 1), uint32(from), uint32(to)})
			at = to
			continue
		}
		f, n := nextField(body[at:])
		if n < 0 {
			return Malformed("batch: %v", protowire.ParseError(n))
		}
		at += n
		switch {
		case f.num == batchSeq && f.typ == protowire.Fixed64Type:
			b.Seq = f.v
		case f.num == batchEnvelopes && f.typ == protowire.BytesType:
			if len(b.spans) >= MaxEnvelopes {
				return Malformed("batch of more than %d envelopes", MaxEnvelopes)
			}
			if err := b.add(at-len(f.b), at, names, &prefix); err != nil {
				return err
			}
		}
	}
	if b.Seq == 0 {
		return Malformed("batch without a sequence number")
	}
	return nil
}

// ReadEnvelope parses a single envelope as a batch of one. It must not refer to the name table.
func (b *Batch) ReadEnvelope(envelope []byte) error {
	b.reset(envelope)
	return b.add(0, len(envelope), 0, new(headPrefix))
}

// add reads the envelope at body[from:to], and sets prefix for the next one.
func (b *Batch) add(from, to, names int, prefix *headPrefix) error {
	b.heads = append(b.heads, Head{})
	h := &b.heads[len(b.heads)-1]
	p, err := h.parse(b.body[from:to], names, prefix)
	if err != nil {
		return err
	}
	b.spans = append(b.spans, span{uint32(len(b.heads) - 1), uint32(from) + p.from, uint32(from) + p.to})
	return nil
}

// headPrefix is the encoded head of the previous envelope, with which the next is compared. nil
// matches nothing.
type headPrefix []byte

// match returns the bounds of the payload if the field at batch[at:] is an envelope with this head.
// The payload ends where the field does. Otherwise it returns zeros.
func (l headPrefix) match(batch []byte, at int) (from, to int) {
	if l == nil || batch[at] != batchEnvelopes<<3|byte(protowire.BytesType) {
		return 0, 0
	}
	size, at := length(batch, at+1)
	end := at + size
	if size < len(l) || end > len(batch) || string(batch[at:at+len(l)]) != string(l) {
		return 0, 0
	}
	at += len(l)
	if at == end {
		return end, end
	}
	if batch[at] != envelopePayload<<3|byte(protowire.BytesType) {
		return 0, 0
	}
	size, at = length(batch[:end], at+1)
	if size < 0 || at+size != end {
		return 0, 0
	}
	return at, end
}

// length parses the length prefix at b[at:], and returns it with the offset of the data. n is -1 if the
// prefix is missing or longer than two bytes.
func length(b []byte, at int) (n, next int) {
	switch {
	case at < len(b) && b[at] < 0x80:
		return int(b[at]), at + 1
	case at+1 < len(b) && b[at+1] < 0x80:
		return int(b[at]&0x7f) | int(b[at+1])<<7, at + 2
	}
	return -1, 0
}

// parse parses an envelope, and returns the position of its payload. It sets prefix to the bytes before the
// payload, for comparison with the next envelope. prefix is nil if the payload is not last, or if there are
// headers, since each message needs its own map.
func (h *Head) parse(b []byte, names int, prefix *headPrefix) (payload span, _ error) {
	*prefix = b
	for at := 0; at < len(b); {
		f, n := nextField(b[at:])
		if n < 0 {
			return payload, Malformed("envelope: %v", protowire.ParseError(n))
		}
		end := at + n
		var err error
		switch {
		case f.typ == protowire.BytesType && f.num == envelopePayload:
			payload = span{from: uint32(end - len(f.b)), to: uint32(end)}
			*prefix = b[:at]
			if end < len(b) {
				*prefix = nil
			}
		case f.typ == protowire.BytesType:
			err = h.setBytes(f.num, f.b)
		case f.typ == protowire.VarintType:
			err = h.setRef(f.num, f.v, names)
		}
		if err != nil {
			return payload, err
		}
		at = end
	}
	if h.Headers != nil {
		*prefix = nil
	}
	return payload, h.check()
}

func (h *Head) setBytes(num protowire.Number, v []byte) error {
	if num == envelopeHeaders {
		return h.setHeader(v)
	}
	t := h.text(num)
	if t == nil {
		return nil // a later version's field
	}
	if len(v) > MaxText {
		return Malformed("envelope: text of %d bytes, limit %d", len(v), MaxText)
	}
	if !utf8.Valid(v) {
		return Malformed("envelope: text is not UTF-8")
	}
	t.B = v
	return nil
}

func (h *Head) setHeader(b []byte) error {
	var key, value []byte
	for len(b) > 0 {
		f, n := nextField(b)
		if n < 0 {
			return Malformed("header: %v", protowire.ParseError(n))
		}
		b = b[n:]
		switch {
		case f.num == headerKey && f.typ == protowire.BytesType:
			key = f.b
		case f.num == headerValue && f.typ == protowire.BytesType:
			value = f.b
		}
	}
	if !utf8.Valid(key) || !utf8.Valid(value) {
		return Malformed("header is not UTF-8")
	}
	if string(key) == timeLeftKey {
		h.TimeLeft = parseTimeLeft(value)
		return nil
	}
	if len(h.Headers) >= MaxHeaders || h.headerBytes()+len(key)+len(value) > MaxHeaderBytes {
		return Malformed("headers exceed %d entries or %d bytes", MaxHeaders, MaxHeaderBytes)
	}
	if h.Headers == nil {
		h.Headers = make(map[string]string)
	}
	h.Headers[string(key)] = string(value)
	return nil
}

func (h *Head) headerBytes() int {
	n := 0
	for k, v := range h.Headers {
		n += len(k) + len(v)
	}
	return n
}

func (h *Head) setRef(num protowire.Number, v uint64, names int) error {
	t := h.text(num - 1)
	if t == nil {
		return nil // a later version's field
	}
	if v > uint64(names) {
		return Malformed("envelope: name %d of %d", v, names)
	}
	t.Ref = uint32(v)
	return nil
}

func (h *Head) text(num protowire.Number) *ParsedText {
	switch num {
	case envelopeTo:
		return &h.To
	case envelopeFromAddress:
		return &h.FromAddress
	case envelopeFrom:
		return &h.From
	case envelopeType:
		return &h.Type
	}
	return nil
}

func (h *Head) check() error {
	switch {
	case h.To.IsZero():
		return Malformed("envelope without a receiver")
	case h.Type.IsZero():
		return Malformed("envelope without a type")
	}
	return nil
}
