package gossipstore

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"
)

// TestHashTree compares the tree with a map, and two trees that came to the same content
// in different ways.
func TestHashTree(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var a, b hashTree
	held := map[string]*Entry{}
	put := func(tree *hashTree, key string, e *Entry) {
		tree.replace(tree.get(keyHashOf("t", key), "t", key), e)
	}
	for i := range 50_000 {
		key := strconv.Itoa(r.IntN(5000))
		if old := held[key]; r.IntN(3) == 0 && old != nil {
			put(&a, key, nil)
			delete(held, key)
			continue
		}
		held[key] = &Entry{Table: "t", Key: key, Stamp: Stamp{int64(i), 1}, keyHash: keyHashOf("t", key)}
		put(&a, key, held[key])
	}
	bytes := 0
	for key, e := range held {
		put(&b, key, e)
		bytes += e.Size()
		if a.get(e.keyHash, "t", key) != e {
			t.Fatalf("%s is not found", key)
		}
	}
	if a.root.n != len(held) || a.bytes != bytes {
		t.Errorf("got %d entries of %d bytes, want %d of %d", a.root.n, a.bytes, len(held), bytes)
	}
	if a.root.sum != b.root.sum {
		t.Error("two trees with one content have different sums")
	}
	for i := range fanout {
		p := tablePrefix("t").child(i)
		if got, want := a.at(p), b.at(p); got.sum != want.sum || got.n != want.n {
			t.Errorf("part %d: got %d entries, want %d", i, got.n, want.n)
		}
	}
}

// TestTableScanSkipsOtherTables: who reads one of many small tables looks at few entries of others.
func TestTableScanSkipsOtherTables(t *testing.T) {
	const many = 10_000
	var tree hashTree
	for i := range many {
		for _, n := range []Name{{fmt.Sprint("small ", i), "x"}, {"large", fmt.Sprint(i)}} {
			tree.replace(nil, &Entry{Table: n.Table, Key: n.Key, keyHash: keyHashOf(n.Table, n.Key)})
		}
	}
	looks := 0
	for i := range many {
		looks += tree.at(tablePrefix(fmt.Sprint("small ", i))).n
	}
	if looks > 3*many {
		t.Errorf("%d looks for %d entries, want 3 each at most", looks, many)
	}
}
