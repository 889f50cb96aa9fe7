package store_test

import (
	"runtime"
	"testing"
	"weak"

	"github.com/pando-go/pando/examples/kv/internal/kvtest"
	"github.com/pando-go/pando/examples/kv/internal/resp"
	"github.com/pando-go/pando/examples/kv/internal/store"
)

// TestCommandIsNotRetained: arguments are parts of a connection's read buffer. If each of 16384
// slots kept its last command or reply, a node without keys could hold gigabytes.
func TestCommandIsNotRetained(t *testing.T) {
	s := store.New(1)
	for _, command := range []string{
		"get missing", "unknown x", "get", "set a 1", "set a 2 ex 100", "getset a 3", "append b 1", "setrange c 0 x",
		"mset d 1 e 2", "rename d f", "hset h x 1", "hsetnx h y 1", "rpush l 1 2", "lpush l 0", "lset l 0 x",
		"linsert l before x y", "sadd s 1 2", "smove s t 1", "spop s",
	} {
		request, words := make([]byte, 0, 1<<10), kvtest.Words(command)
		for i, word := range words {
			request = append(request, word...)
			words[i] = request[len(request)-len(word) : len(request) : len(request)]
		}
		w := &resp.Writer{Buf: make([]byte, 0, 1<<10)}
		s.Do(1, words, w)
		in, out := weak.Make(&request[0]), weak.Make(&w.Buf[0])
		runtime.GC()
		if in.Value() != nil || out.Value() != nil {
			t.Errorf("%s: the request is kept: %v; the reply: %v", command, in.Value() != nil, out.Value() != nil)
		}
	}
	runtime.KeepAlive(s)
}
