package boltfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/store"
)

// filled returns a file with 30 keys in several leaves, and its used part.
func filled(t *testing.T) (path string, content []byte) {
	t.Helper()
	var puts []store.Op
	for n := range 30 {
		puts = append(puts, store.Put(fmt.Appendf(nil, "%06d", n), make([]byte, os.Getpagesize()/8)))
	}
	path = build(t, puts...)
	content, err := os.ReadFile(path)
	r := mustOpen(t, path)
	check(t, errors.Join(err, r.view(func(tx *bolt.Tx) error { content = content[:tx.Size()]; return nil }), r.Close()))
	return path, content
}

func overwrite(t *testing.T, path string, content []byte) {
	t.Helper()
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestFlippedBitInTheTree: whichever bit of a page's header or first elements flips, the file is
// refused or has all its keys. The process neither ends nor hangs.
func TestFlippedBitInTheTree(t *testing.T) {
	path, content := filled(t)
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	rng := rand.New(rand.NewPCG(1, 2))
	for page := 2 * os.Getpagesize(); page < len(content); page += os.Getpagesize() {
		for at := page; at < page+48; at++ {
			bit := rng.IntN(8)
			if _, err := file.WriteAt([]byte{content[at] ^ 1<<bit}, int64(at)); err != nil {
				t.Fatal(err)
			}
			if c, err := Open(path); err == nil {
				n := 0
				if err := c.Range(nil, nil, func(_, _ []byte) error { n++; return nil }); err != nil || n != 30 {
					t.Errorf("bit %d of byte %d: opened with %d keys of 30, %v", bit, at, n, err)
				}
				check(t, c.Close())
			} else if !errors.Is(err, errDamaged) {
				t.Errorf("bit %d of byte %d: got %v, want errDamaged", bit, at, err)
			}
			if _, err := file.WriteAt(content[at:at+1], int64(at)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestDamageIsRefused(t *testing.T) {
	path, content := filled(t)
	size := os.Getpagesize()
	loop := bytes.Clone(content)
	for at := 2 * size; at < len(loop); at += size {
		if binary.NativeEndian.Uint16(loop[at+8:]) == 1 { // a branch, which becomes its own child
			copy(loop[at+24:at+32], loop[at:at+8])
		}
	}
	for name, damaged := range map[string][]byte{
		"name of the bucket": bytes.ReplaceAll(content, dataBucket, []byte("shardr")),
		"order of keys":      bytes.ReplaceAll(content, []byte("000013"), []byte("100013")),
		"loop":               loop,
		"no meta page":       append(make([]byte, 2*size), content[2*size:]...),
		"half":               content[:len(content)/2],
		"one page":           content[:size],
		"100 bytes":          content[:100],
		"text":               bytes.Repeat([]byte("no store "), 10_000),
	} {
		overwrite(t, path, damaged)
		if _, err := Open(path); !errors.Is(err, errDamaged) {
			t.Fatalf("%s: got %v, want errDamaged", name, err)
		}
		if after, _ := os.ReadFile(path); !bytes.Equal(after, damaged) {
			t.Errorf("%s: the file was changed", name)
		}
	}
}

// TestDamagedMetaPage: bbolt falls back to the other one, and so may lose the last batch.
func TestDamagedMetaPage(t *testing.T) {
	for page := range 2 {
		path, content := filled(t)
		content[page*os.Getpagesize()+40] ^= 1
		overwrite(t, path, content)
		if !mustOpen(t, path).IsCopy([]byte("nowhere")) { // the ID that the file records
			t.Errorf("page %d: the file does not count as a copy", page)
		}
	}
}

// TestSoundFilesAreTaken: whatever shape writes and deletions give the tree, it is no damage.
func TestSoundFilesAreTaken(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoFreelistSync: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	handle, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer handle.Close()
	rng := rand.New(rand.NewPCG(3, 4))
	key := func() []byte { return fmt.Appendf(nil, "%04d%s", rng.IntN(10_000), make([]byte, 1<<rng.IntN(13))) }
	for round := range 300 {
		if err := db.View(func(tx *bolt.Tx) error { _, err := verifyTx(tx, handle); return err }); err != nil {
			t.Fatalf("round %d: %v", round, err)
		}
		check(t, db.Update(func(tx *bolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists(dataBucket)
			check(t, err)
			for range rng.IntN(60) {
				check(t, b.Put(key(), make([]byte, 1<<rng.IntN(15)-1)))
			}
			if round%3 == 0 {
				deleteRange(t, b, key(), key())
			}
			if round%50 == 49 {
				deleteRange(t, b, nil, []byte("z"))
			}
			return nil
		}))
	}
}

func deleteRange(t *testing.T, b *bolt.Bucket, from, to []byte) {
	c := b.Cursor()
	for k, _ := c.Seek(from); k != nil && bytes.Compare(k, to) < 0; k, _ = c.Seek(k) {
		check(t, c.Delete())
	}
}
