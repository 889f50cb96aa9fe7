package member

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Node is one incarnation of a cluster node: an address, and a UID that increases with each start
// at that address. UID 0 stands for any incarnation at the address.
type Node struct {
	Address string // host:port, as advertised
	UID     uint64 // see NextUID
}

// String returns address#uid with the UID in lower-case hexadecimal.
func (n Node) String() string { return n.Address + "#" + strconv.FormatUint(n.UID, 16) }

// IsZero reports whether n is the zero Node.
func (n Node) IsZero() bool { return n == Node{} }

// Compare orders nodes by address as [CompareAddress] does, then by UID.
func (n Node) Compare(o Node) int {
	if c := CompareAddress(n.Address, o.Address); c != 0 {
		return c
	}
	return cmp.Compare(n.UID, o.UID)
}

const randomBits = 20

// NextUID returns the UID for a new incarnation: the Unix milliseconds of now, then 20 random bits.
// If necessary it raises the milliseconds to one above those of highest, the greatest UID known for
// the address. So UIDs grow even if the clock was set back, provided that the last one is
// remembered.
func NextUID(now time.Time, highest, random uint64) uint64 {
	ms := uint64(max(now.UnixMilli(), 1))
	if highest != 0 {
		ms = max(ms, highest>>randomBits+1)
	}
	return ms<<randomBits | random&(1<<randomBits-1)
}

// CompareAddress orders addresses by host, then numerically by port. Non-numeric ports sort first.
//
// Every lookup in a sorted table calls this function, so it avoids parsing ordinary ports: of two
// numbers without leading zeros, the longer one is larger.
func CompareAddress(a, b string) int {
	if a == b {
		return 0
	}
	ac, bc := plainPortIndex(a), plainPortIndex(b)
	switch {
	case ac < 0 || bc < 0:
		return compareAddressSlow(a, b)
	case a[:ac] != b[:bc]:
		return strings.Compare(a[:ac], b[:bc])
	case len(a) != len(b):
		return cmp.Compare(len(a), len(b))
	}
	return strings.Compare(a, b)
}

// maxPortDigits is how many digits a plain port has at most.
const maxPortDigits = 9

// plainPortIndex returns where the colon before the port is, -1 unless that is a decimal number
// without leading zeros.
func plainPortIndex(address string) int {
	i := len(address)
	for i > 0 && '0' <= address[i-1] && address[i-1] <= '9' {
		i--
	}
	if i == 0 || i == len(address) || len(address)-i > maxPortDigits || address[i-1] != ':' || address[i] == '0' {
		return -1
	}
	return i - 1
}

// compareAddressSlow is CompareAddress for any two addresses. Where host and port are equal as
// numbers the text decides, so that only equal addresses are equal.
func compareAddressSlow(a, b string) int {
	ah, ap := splitHostPort(a)
	bh, bp := splitHostPort(b)
	return cmp.Or(strings.Compare(ah, bh), cmp.Compare(ap, bp), strings.Compare(a, b))
}

// splitHostPort returns port -1 for what is not host:port.
func splitHostPort(address string) (host string, port int) {
	colon := strings.LastIndexByte(address, ':')
	if colon < 0 {
		return address, -1
	}
	n, err := strconv.Atoi(address[colon+1:])
	if err != nil {
		return address[:colon], -1
	}
	return address[:colon], n
}

// maxAddress is the maximum length of an address in bytes.
const maxAddress = 512

// Validate returns an error unless the node names one incarnation.
func (n Node) Validate() error {
	if n.Address == "" || len(n.Address) > maxAddress {
		return fmt.Errorf("member: address of %d bytes, want 1 to %d", len(n.Address), maxAddress)
	}
	if n.UID == 0 {
		return fmt.Errorf("member: %s has no UID", n.Address)
	}
	return nil
}
