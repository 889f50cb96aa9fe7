package value

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/examples/cql/internal/syntax"
)

// Parse encodes a literal: any term except BindMarker, Call and Null.
func (t Type) Parse(term syntax.Term) ([]byte, error) {
	if !t.takes(term.Kind) {
		return nil, fmt.Errorf("%.40q is not a valid value of type %s", term.Text, t)
	}
	b, err := t.parse(term)
	if err == nil {
		err = t.Check(b)
	}
	if err != nil {
		return nil, fmt.Errorf("%.40q is not a valid value of type %s: %w", term.Text, t, err)
	}
	return b, nil
}

func (t Type) takes(k syntax.Kind) bool {
	switch t.Kind {
	case ASCII.Kind, Text.Kind, Inet.Kind:
		return k == syntax.String
	case Bigint.Kind, Int.Kind, Smallint.Kind, Tinyint.Kind:
		return k == syntax.Integer
	case Double.Kind, Float.Kind:
		return k == syntax.Integer || k == syntax.Float
	case Timestamp.Kind, Date.Kind, Time.Kind:
		return k == syntax.Integer || k == syntax.String
	case UUID.Kind, TimeUUID.Kind:
		return k == syntax.UUID
	case Blob.Kind:
		return k == syntax.Blob
	case Boolean.Kind:
		return k == syntax.Boolean
	}
	return false
}

func (t Type) parse(term syntax.Term) ([]byte, error) {
	text := term.Text
	switch t.Kind {
	case ASCII.Kind, Text.Kind:
		return []byte(text), nil
	case Blob.Kind:
		return hex.DecodeString(text)
	case Boolean.Kind:
		return Encode(text == "true"), nil
	case UUID.Kind, TimeUUID.Kind:
		return hex.DecodeString(strings.ReplaceAll(text, "-", ""))
	case Inet.Kind:
		ip, err := netip.ParseAddr(text)
		return ip.Unmap().AsSlice(), err
	case Double.Kind:
		f, err := parseFloat(text, 64)
		return binary.BigEndian.AppendUint64(nil, math.Float64bits(f)), err
	case Float.Kind:
		f, err := parseFloat(text, 32)
		return binary.BigEndian.AppendUint32(nil, math.Float32bits(float32(f))), err
	case Date.Kind:
		return parseDate(term)
	case Timestamp.Kind:
		if term.Kind == syntax.String {
			at, err := parseTime(text)
			return Encode(at.UnixMilli()), err
		}
	case Time.Kind:
		if term.Kind == syntax.String {
			at, err := time.Parse("15:04:05", text)
			return Encode(int64(at.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)))), err
		}
	}
	n, err := strconv.ParseInt(text, 10, 8*lengths[t.Kind])
	return binary.BigEndian.AppendUint64(nil, uint64(n))[8-lengths[t.Kind]:], err
}

// parseFloat returns the NaN of Java and of most drivers, whose bits differ from those of Go's.
func parseFloat(text string, bits int) (float64, error) {
	if strings.EqualFold(strings.TrimPrefix(text, "-"), "nan") {
		return math.Float64frombits(0x7FF8000000000000), nil
	}
	return strconv.ParseFloat(text, bits)
}

// parseDate encodes days, with 1970-01-01 at 2^31.
func parseDate(term syntax.Term) ([]byte, error) {
	if term.Kind == syntax.Integer {
		n, err := strconv.ParseUint(term.Text, 10, 32)
		return binary.BigEndian.AppendUint32(nil, uint32(n)), err
	}
	at, err := time.Parse(time.DateOnly, term.Text)
	return binary.BigEndian.AppendUint32(nil, uint32(at.Unix()/86400+1<<31)), err
}

// layouts are the ways to write a timestamp. One without a zone is in UTC.
var layouts = func() (all []string) {
	for _, clock := range []string{"", " 15:04", " 15:04:05", "T15:04", "T15:04:05"} {
		for _, zone := range []string{"", "Z0700", "Z07:00", "Z07", " Z0700", " Z07:00", " Z07", " UTC", " GMT"} {
			all = append(all, time.DateOnly+clock+zone)
		}
	}
	return all
}()

func parseTime(text string) (at time.Time, err error) {
	for _, layout := range layouts {
		if at, err = time.Parse(layout, text); err == nil {
			return at, nil
		}
	}
	return at, errors.New("want a time such as 2011-02-03 04:05:06+0000")
}
