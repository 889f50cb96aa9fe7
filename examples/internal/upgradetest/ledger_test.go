package upgradetest

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/tidwall/redcon"
)

// ledger holds keys of each type that are written once and then only read. They survive only through
// storage and hand-off.
type ledger struct {
	t         *testing.T
	addresses []string
	entries   []entry
}

// entry is one key.
type entry struct {
	key, when string
	write     [][]string // commands without the key
	read      []string
	want      string // the reply to read, as it is sent
}

// perType is how many keys of each type a call of write makes.
const perType = 25

// write adds keys of each type, with commands that create them and change a part.
func (l *ledger) write(when string) {
	l.t.Helper()
	first := len(l.entries)
	for i := first; i < first+perType; i++ {
		l.entries = append(l.entries,
			entry{fmt.Sprint("string", i), when, [][]string{{"SET", "one", "EX", "3600"}, {"APPEND", "two"}}, []string{"GET"}, "$6\r\nonetwo\r\n"},
			entry{fmt.Sprint("hash", i), when, [][]string{{"HSET", "a", "1", "b", "2"}, {"HINCRBY", "a", "4"}}, []string{"HMGET", "a", "b"}, "*2\r\n$1\r\n5\r\n$1\r\n2\r\n"},
			entry{fmt.Sprint("list", i), when, [][]string{{"RPUSH", "x", "y", "z"}, {"LPOP"}}, []string{"LRANGE", "0", "-1"}, "*2\r\n$1\r\ny\r\n$1\r\nz\r\n"},
			entry{fmt.Sprint("set", i), when, [][]string{{"SADD", "m", "n"}, {"SREM", "m"}}, []string{"SMEMBERS"}, "*1\r\n$1\r\nn\r\n"},
		)
	}
	l.each(l.entries[first:], func(c *client, e entry) error {
		for _, words := range e.write {
			if reply, err := ask(c, e.key, words); err != nil || reply.Type == redcon.Error {
				return fmt.Errorf("%q was refused: %s %v", words, reply, err)
			}
		}
		return nil
	})
}

// check reads all that was ever written.
func (l *ledger) check() {
	l.t.Helper()
	l.each(l.entries, func(c *client, e entry) error {
		if reply, err := ask(c, e.key, e.read); err != nil || string(reply.Raw) != e.want {
			return fmt.Errorf("%q: got %q, %v; want %q", e.read, reply.Raw, err, e.want)
		}
		return nil
	})
}

// each does something to entries, to several at a time.
func (l *ledger) each(entries []entry, do func(*client, entry) error) {
	l.t.Helper()
	var all sync.WaitGroup
	for part := range slices.Chunk(entries, len(entries)/8+1) {
		all.Go(func() {
			c := &client{nodes: l.addresses}
			defer c.close("")
			for _, e := range part {
				if err := do(c, e); err != nil {
					l.t.Errorf("%s, written %s: %v", e.key, e.when, err)
				}
			}
		})
	}
	all.Wait()
}

// ask repeats a command on a key until it is answered.
func ask(c *client, key string, words []string) (redcon.RESP, error) {
	for begun := time.Now(); ; time.Sleep(retryPause) {
		reply, err := c.do(append([]string{words[0], key}, words[1:]...)...)
		if err == nil || errors.Is(err, errLost) || time.Since(begun) > patience {
			return reply, err
		}
	}
}
