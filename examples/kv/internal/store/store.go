package store

import (
	"math/rand/v2"

	"github.com/pando-go/pando/examples/kv/internal/resp"
)

// Kind is the type of a key's value.
type Kind uint8

// The kinds.
const (
	String Kind = iota
	Hash
	List
	Set
)

// String is the name that TYPE answers.
func (k Kind) String() string { return [...]string{"string", "hash", "list", "set"}[k] }

// item is a key with its value. kind selects one of str, hash, list and set.
type item struct {
	key      string
	kind     Kind
	str      []byte
	hash     *dict[[]byte]
	list     *deque
	set      *dict[struct{}]
	deadline int64  // Unix ms; 0 = no expiry
	version  uint64 // the store's clock at the last change
}

// Store is the keys of one slot. See the package's comment.
type Store struct {
	keys    dict[*item]
	now     int64  // ms since 1970; never goes back
	clock   uint64 // changes so far
	removed uint64 // clock at the last removal of a key
	expires deadlines
	random  *rand.Rand
	call    call // reused for every command
	refusal string

	replaying bool // Do was called by Replay
}

// New makes an empty store. seed decides what SPOP and the like pick.
func New(seed uint64) *Store {
	return &Store{random: rand.New(rand.NewPCG(seed, seed>>32))}
}

// Len returns the number of keys, including expired ones that are not removed yet.
func (s *Store) Len() int { return s.keys.len() }

// RefuseGrowth makes [DenyOOM] commands fail with reason. An empty reason allows them again.
func (s *Store) RefuseGrowth(reason string) { s.refusal = reason }

// MayGrow reports whether the named command may make a store larger.
func MayGrow(name []byte) bool {
	c := Lookup(name)
	return c != nil && c.Flags&DenyOOM != 0
}

// Do runs one command at a time in Unix milliseconds and writes its reply. It returns a command
// with the same effect on an equal store at that time, or nil if nothing changed. The store's time
// never goes back. args[0] is the command's name in any case.
func (s *Store) Do(at int64, args [][]byte, w *resp.Writer) (change [][]byte) {
	c := &s.call
	*c = call{s: s, w: w, args: args, cmd: Lookup(args[0]), begin: len(w.Buf)}
	defer func() { *c = call{} }() // it refers to the buffers of the request and the reply
	s.Advance(at)
	switch {
	case c.cmd == nil:
		w.Error(UnknownCommand(args))
		return nil
	case !c.cmd.ArityOK(len(args)):
		w.Error(c.cmd.WrongArity())
		return nil
	}
	if s.refusal != "" && c.cmd.Flags&DenyOOM != 0 {
		w.Error(s.refusal)
		return nil
	}
	before := s.clock
	c.cmd.run(c)
	if c.failed > 0 { // a second reply would be taken for the next command's
		w.Buf = w.Buf[:c.failed]
	}
	if s.clock == before {
		return nil
	}
	if c.change != nil {
		return c.change
	}
	return args
}

// Replay applies a change, which may come from a node of another release.
func (s *Store) Replay(at int64, change [][]byte) {
	s.replaying = true
	s.Do(at, change, &resp.Writer{})
	s.replaying = false
}

// Version returns a value that changes whenever the key does. For a missing key it changes whenever
// any key is removed, so WATCH notices a key that was created and deleted. Missing and existing
// keys never share a version.
func (s *Store) Version(key []byte) uint64 {
	if it := s.lookup(key); it != nil {
		return it.version
	}
	return ^s.removed // after an expiry, removed is the version that the next change gets
}

// lookup returns the item at key, nil if there is none or it has expired.
func (s *Store) lookup(key []byte) *item {
	it, ok := s.keys.get(key)
	if !ok {
		return nil
	}
	if it.deadline != 0 && it.deadline <= s.now {
		s.dropExpired(key)
		return nil
	}
	return it
}

// dropExpired removes a key without counting a change, since every replica expires it by the
// timestamps.
func (s *Store) dropExpired(key []byte) {
	s.keys.drop(key)
	s.removed = s.clock + 1
}

// drop removes a key.
func (s *Store) drop(it *item) {
	s.clock++
	s.keys.drop([]byte(it.key))
	s.removed = s.clock
}

// touch notes a change of an item.
func (s *Store) touch(it *item) {
	s.clock++
	it.version = s.clock
}

// put stores an item, replacing any at its key. An expired item is removed first, so the new one
// gets the same scan position on every replica.
func (s *Store) put(it *item) {
	if key := []byte(it.key); s.lookup(key) != nil {
		s.keys.put(key, it)
	} else {
		s.keys.add(it.key, it)
	}
	s.touch(it)
}

// setDeadline changes when an item expires; 0 = never.
func (s *Store) setDeadline(it *item, at int64) {
	it.deadline = at
	if at != 0 {
		s.expires.add(s, it)
	}
	s.touch(it)
}

// dropIfEmpty removes an item that has become empty.
func (s *Store) dropIfEmpty(it *item) {
	if it.kind == Hash && it.hash.len() == 0 || it.kind == List && it.list.len() == 0 || it.kind == Set && it.set.len() == 0 {
		s.drop(it)
	}
}
