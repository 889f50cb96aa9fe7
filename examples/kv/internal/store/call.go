package store

import (
	"fmt"
	"strings"

	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// Error replies, in Redis's words.
const (
	errWrongType = "WRONGTYPE Operation against a key holding the wrong kind of value"
	errSyntax    = "ERR syntax error"
	errInteger   = "ERR value is not an integer or out of range"
	errFloat     = "ERR value is not a valid float"
	errOverflow  = "ERR increment or decrement would overflow"
	errNaN       = "ERR increment would produce NaN or Infinity"
	errPositive  = "ERR value is out of range, must be positive"
	errNoKey     = "ERR no such key"
	errIndex     = "ERR index out of range"
	errOffset    = "ERR offset is out of range"
	errTooLong   = "ERR string exceeds maximum allowed size (proto-max-bulk-len)"
	errCursor    = "ERR invalid cursor"
	errRange     = "ERR value is out of range"
)

// UnknownCommand is the error for a command that does not exist.
func UnknownCommand(args [][]byte) string {
	var b strings.Builder
	fmt.Fprintf(&b, "ERR unknown command '%.128s', with args beginning with: ", args[0])
	for _, a := range args[1:] {
		if b.Len() >= 128 {
			break
		}
		fmt.Fprintf(&b, "'%.*s' ", 128, a)
	}
	return b.String()
}

// call is the state of one running command.
type call struct {
	s      *Store
	w      *resp.Writer
	args   [][]byte
	cmd    *Command
	change [][]byte // replicated instead of args, if set
	begin  int      // where its reply begins in w
	failed int      // where the error ends, 0 without one
}

// fail makes an error the whole reply.
func (c *call) fail(text string) {
	c.w.Buf = c.w.Buf[:c.begin]
	c.w.Error(text)
	c.failed = len(c.w.Buf)
}

// lookupKind returns the item at key, or nil if it is missing. If the item is not of kind k, it
// writes WRONGTYPE and ok is false.
func (c *call) lookupKind(key []byte, k Kind) (it *item, ok bool) {
	it = c.s.lookup(key)
	if it != nil && it.kind != k {
		c.fail(errWrongType)
		return nil, false
	}
	return it, true
}

// lookupOrCreate is like lookupKind but creates a missing item. The caller must not leave it empty.
func (c *call) lookupOrCreate(key []byte, k Kind) (it *item, ok bool) {
	it, ok = c.lookupKind(key, k)
	if it != nil || !ok {
		return it, ok
	}
	it = &item{key: string(key), kind: k}
	switch k {
	case Hash:
		it.hash = new(dict[[]byte])
	case List:
		it.list = new(deque)
	case Set:
		it.set = new(dict[struct{}])
	}
	c.s.put(it)
	return it, true
}

// int parses an integer argument, or writes an error.
func (c *call) int(word []byte) (int64, bool) {
	n, ok := ParseInt(word)
	if !ok {
		c.fail(errInteger)
	}
	return n, ok
}

// is compares an argument with an upper-case option name, ignoring case.
func is(word []byte, option string) bool {
	if len(word) != len(option) {
		return false
	}
	for i, b := range word {
		if b >= 'a' && b <= 'z' {
			b -= 'a' - 'A'
		}
		if b != option[i] {
			return false
		}
	}
	return true
}

// bulkOrNull writes b, or a null if there is false.
func (c *call) bulkOrNull(b []byte, there bool) {
	if !there {
		c.w.Null()
		return
	}
	c.w.Bulk(b)
}

// clampRange converts an inclusive range of n elements to the half-open [i, j). Negative indexes
// count from the end. An empty range has i == j.
func clampRange(first, last int64, n int) (i, j int) {
	size := int64(n)
	if first < 0 {
		first = max(first+size, 0)
	}
	if last < 0 {
		last += size
	}
	last = min(last, size-1)
	if first > last {
		return 0, 0
	}
	return int(first), int(last) + 1
}
