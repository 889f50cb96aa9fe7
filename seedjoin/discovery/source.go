package discovery

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/pando-go/pando/seedjoin/member"
)

// Source provides the addresses of contact points.
type Source interface {
	// Discover returns the host:port of each contact point, in any order. It is called repeatedly
	// but never concurrently, and must return when ctx is done. After an error, a panic or an empty
	// result, the previous list stays in effect.
	Discover(ctx context.Context) ([]string, error)
}

// Static is a Source that returns a fixed list.
type Static []string

// Discover returns the list.
func (s Static) Discover(context.Context) ([]string, error) { return slices.Clone(s), nil }

// OneFamily removes the IPv6 addresses from list, unless there are no others. Sources that list a
// process under all its addresses use it so that the process does not count as two seeds and vote
// twice.
func OneFamily(list []string) []string {
	isIPv6 := func(address string) bool { return strings.HasPrefix(address, "[") }
	if rest := slices.DeleteFunc(slices.Clone(list), isIPv6); len(rest) > 0 {
		return rest
	}
	return list
}

// Limit is the maximum number of contact points in a list. The lowest addresses are kept, so that
// all nodes choose the same ones.
const Limit = 64

// normalize sorts the list, and drops duplicates and entries beyond the limit. It rejects a list
// with an invalid address: a partial list is worse than an old one.
func normalize(list []string) (normalized []string, dropped int, err error) {
	var faults []error
	list = slices.Clone(list)
	for i, a := range list {
		list[i] = strings.TrimSpace(a)
		if fault := checkAddress(list[i]); fault != nil && len(faults) < 3 {
			faults = append(faults, fault)
		}
	}
	if len(faults) > 0 {
		return nil, 0, errors.Join(faults...)
	}
	slices.SortFunc(list, member.CompareAddress)
	list = slices.Compact(list)
	dropped = max(0, len(list)-Limit)
	return list[:len(list)-dropped], dropped, nil
}

func checkAddress(address string) error {
	if strings.ContainsAny(address, "@=") { // not quoted, because it may have a password
		return fmt.Errorf("%w: an entry has credentials or parameters: want host:port", ErrBadList)
	}
	host, port, err := net.SplitHostPort(address)
	if err != nil || strings.ContainsAny(host, " \t\r\n/#") || !utf8.ValidString(host) {
		return fmt.Errorf("%w: %.100q: want host:port", ErrBadList, address)
	}
	if p, err := strconv.ParseUint(port, 10, 16); err != nil || p == 0 || host == "" || len(address) > 512 {
		return fmt.Errorf("%w: %.100q: want host:port", ErrBadList, address)
	}
	return nil
}
