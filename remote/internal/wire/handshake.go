package wire

import (
	"net"
	"strconv"
	"unicode/utf8"

	"github.com/pando-go/pando/remote/internal/remotepb"
)

// MaxAddress is the limit of an address and of a cluster's name, in bytes.
const MaxAddress = 261

// NonceLen and MacLen are the lengths of the nonce and the MAC in the proof of a join secret, in bytes.
const (
	NonceLen = 32
	MacLen   = 32
)

// The kinds of frames by which a join secret is proved.
const (
	KindChallenge Kind = 16 + iota
	KindProof
)

// Versions is a range of protocol versions.
type Versions struct{ Min, Max uint32 }

// Common returns the highest version in both ranges.
func (v Versions) Common(o Versions) (uint32, bool) {
	high := min(v.Max, o.Max)
	return high, high >= v.Min && high >= o.Min && high > 0
}

// CheckAddress reports whether an address reads host:port with a port number.
func CheckAddress(address string) bool {
	if len(address) > MaxAddress || !utf8.ValidString(address) {
		return false
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || host == "" {
		return false
	}
	n, err := strconv.ParseUint(port, 10, 16)
	return err == nil && n > 0
}

// expect reads a frame that must be of the kind want.
func expect[T any, M message[T]](want, kind Kind, body []byte) (M, error) {
	if kind != want {
		return nil, Malformed("got %v, want %v", kind, want)
	}
	return Unmarshal[T, M](kind, body)
}

// ParseHello reads and checks a Hello.
func ParseHello(kind Kind, body []byte) (*remotepb.Hello, error) {
	h, err := expect[remotepb.Hello](KindHello, kind, body)
	if err != nil {
		return nil, err
	}
	switch {
	case h.MinVersion == 0 || h.MinVersion > h.MaxVersion:
		return nil, Malformed("hello: versions %d to %d", h.MinVersion, h.MaxVersion)
	case !CheckAddress(h.Address):
		return nil, Malformed("hello: address %.300q", h.Address)
	case !CheckAddress(h.Dialled):
		return nil, Malformed("hello: dialled address %.300q", h.Dialled)
	case h.Uid == 0:
		return nil, Malformed("hello: UID 0")
	case len(h.Cluster) > MaxAddress:
		return nil, Malformed("hello: cluster name of %d bytes", len(h.Cluster))
	case len(h.Nonce) != 0 && len(h.Nonce) != NonceLen:
		return nil, Malformed("hello: nonce of %d bytes", len(h.Nonce))
	case h.Lane < remotepb.Lane_LANE_CONTROL || h.Lane > remotepb.Lane_LANE_TUNNEL:
		return nil, Malformed("hello: lane %d", h.Lane)
	case h.Index >= MaxLanes:
		return nil, Malformed("hello: user lane %d", h.Index)
	}
	return h, nil
}

// ParseWelcome reads and checks the answer to a Hello that offered v.
func ParseWelcome(kind Kind, body []byte, v Versions) (*remotepb.Welcome, error) {
	w, err := expect[remotepb.Welcome](KindWelcome, kind, body)
	if err != nil {
		return nil, err
	}
	switch {
	case w.Version < v.Min || w.Version > v.Max:
		return nil, Malformed("welcome: version %d was not offered", w.Version)
	case !CheckAddress(w.Address):
		return nil, Malformed("welcome: address %.300q", w.Address)
	case w.Uid == 0:
		return nil, Malformed("welcome: UID 0")
	}
	return w, nil
}

// ParseChallenge reads and checks a Challenge.
func ParseChallenge(kind Kind, body []byte) (*remotepb.Challenge, error) {
	c, err := expect[remotepb.Challenge](KindChallenge, kind, body)
	if err == nil && len(c.Nonce) != NonceLen {
		return nil, Malformed("challenge: nonce of %d bytes", len(c.Nonce))
	}
	return c, err
}

// ParseProof parses a Proof and checks its form. The caller verifies the MAC.
func ParseProof(kind Kind, body []byte) (*remotepb.Proof, error) {
	p, err := expect[remotepb.Proof](KindProof, kind, body)
	if err == nil && len(p.Mac) != MacLen {
		return nil, Malformed("proof of %d bytes", len(p.Mac))
	}
	return p, err
}
