package datadir

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

var quiet = slog.New(slog.DiscardHandler)

// openOld opens a bbolt store as the node of an older release does.
func openOld(t testing.TB, dir string) *bolt.DB {
	t.Helper()
	must(t, os.MkdirAll(dir, 0o700))
	db, err := bolt.Open(mainFile(dir), 0o600, &bolt.Options{NoSync: true, NoFreelistSync: true, Timeout: time.Nanosecond})
	must(t, err)
	db.AllocSize = 1 << 20
	return db
}

// putInBucket sets keys in one bucket of a bbolt store.
func putInBucket(t testing.TB, dir, bucket string, puts ...store.Op) {
	t.Helper()
	db := openOld(t, dir)
	must(t, errors.Join(db.Update(func(tx *bolt.Tx) error { return putAll(tx, bucket, puts) }), db.Close()))
}

func putAll(tx *bolt.Tx, bucket string, puts []store.Op) error {
	b, err := tx.CreateBucketIfNotExists([]byte(bucket))
	for i := 0; i < len(puts) && err == nil; i++ {
		err = b.Put(puts[i].Key, puts[i].Value)
	}
	return err
}

// putOld writes to a bbolt store that records its format and its file's ID.
func putOld(t testing.TB, dir string, puts ...store.Op) {
	t.Helper()
	putInBucket(t, dir, "shards", puts...)
	id, err := storedir.FileID(mainFile(dir))
	must(t, err)
	putInBucket(t, dir, "place", store.Put([]byte("file"), id))
	putInBucket(t, dir, "format", store.Put([]byte("format"), []byte{0, 0, 0, 1}))
}

// pairs returns incompressible values for consecutive keys.
func pairs(first, count, size int) (puts []store.Op) {
	noise := rand.NewChaCha8([32]byte{byte(first), byte(first >> 8), byte(first >> 16)})
	for n := range count {
		value := make([]byte, size)
		_, _ = noise.Read(value)
		puts = append(puts, store.Put(fmt.Appendf(nil, "key%09d", first+n), value))
	}
	return puts
}

func names(t *testing.T, dir string) (names []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// checkConverts opens a store twice. It must use Pebble, have exactly the pairs, and have no other files.
func checkConverts(t *testing.T, dir string, copied bool, want []store.Op) {
	t.Helper()
	for range 2 {
		s, err := OpenWithLogger(dir, quiet)
		must(t, err)
		var got []store.Op
		must(t, s.Range(nil, nil, func(k, v []byte) error { got = append(got, store.Put(bytes.Clone(k), bytes.Clone(v))); return nil }))
		equal := slices.EqualFunc(got, want, func(a, b store.Op) bool { return bytes.Equal(a.Key, b.Key) && bytes.Equal(a.Value, b.Value) })
		if !equal || s.Copied() != (copied && detectsCopies) {
			t.Fatalf("got %d pairs (intact: %v) and Copied %v, want %d and %v", len(got), equal, s.Copied(), len(want), copied)
		}
		must(t, s.Close())
		if got := names(t, dir); !slices.Equal(got, []string{storedir.PebbleDir, storedir.MainFile}) {
			t.Fatalf("got the files %q, want only those of a Pebble store", got)
		}
	}
}

// checkRefused expects that Open fails, and changes neither the main file nor the list of files.
func checkRefused(t *testing.T, dir string) error {
	t.Helper()
	before, err := os.ReadFile(mainFile(dir))
	must(t, err)
	files := names(t, dir)
	s, refusal := OpenWithLogger(dir, quiet)
	if refusal == nil {
		t.Fatal("the store has opened: ", s.Close())
	}
	if after, _ := os.ReadFile(mainFile(dir)); !bytes.Equal(after, before) || !slices.Equal(names(t, dir), files) {
		t.Fatalf("the directory was changed, and has the files %q: %v", names(t, dir), refusal)
	}
	return refusal
}

func TestOpenConverts(t *testing.T) {
	mixed := slices.Concat(pairs(0, 3000, 1000), pairs(3000, 2, 0), pairs(3002, 1, 3<<20), []store.Op{store.Put(bytes.Repeat([]byte("z"), bolt.MaxKeySize), nil)})
	for name, test := range map[string]struct {
		create func(t *testing.T, dir string)
		copied bool
		want   []store.Op
	}{
		"several batches":      {func(t *testing.T, dir string) { putOld(t, dir, mixed...) }, false, mixed},
		"no recorded ID":       {func(t *testing.T, dir string) { putInBucket(t, dir, "shards", mixed[:9]...) }, false, mixed[:9]},
		"no data":              {func(t *testing.T, dir string) { putOld(t, dir) }, false, nil},
		"interrupted creation": {func(t *testing.T, dir string) { must(t, openOld(t, dir).Close()) }, false, nil},
		"ballast": {func(t *testing.T, dir string) {
			putOld(t, dir, mixed[:9]...)
			putInBucket(t, dir, "ballast", pairs(0, 2, 64<<10)...)
		}, false, mixed[:9]},
		"copy": {func(t *testing.T, dir string) {
			original := t.TempDir()
			putOld(t, original, mixed[:9]...)
			must(t, os.CopyFS(dir, os.DirFS(original)))
		}, true, mixed[:9]},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			test.create(t, dir)
			checkConverts(t, dir, test.copied, test.want)
		})
	}
}

func TestConversionUsesTheDefaultLogger(t *testing.T) {
	var log strings.Builder
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(&log, nil)))
	dir := t.TempDir()
	putOld(t, dir)
	put(t, dir)
	put(t, dir)
	for _, want := range []string{"converting store from bbolt to Pebble", "converted store from bbolt to Pebble"} {
		if got := log.String(); strings.Count(got, want) != 1 || strings.Count(got, "dir=") != 2 {
			t.Errorf("got %q, want %q once, with the directory", got, want)
		}
	}
}

func TestProgressIsLogged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		s := progressStore{Store: new(store.Memory), log: slog.New(slog.NewTextHandler(&log, nil)), size: 4 << 20}
		must(t, s.Apply(pairs(0, 4, 1<<20), true))
		must(t, s.Range(nil, nil, func(_, _ []byte) error { time.Sleep(progressInterval / 2); return nil }))
		if got := log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "percent=75") {
			t.Errorf("got %q, want one line at 75 percent", got)
		}
	})
}

// The variables that make a test play its child process.
const childDir, childStep = "DATADIR_TEST_DIR", "DATADIR_TEST_STEP"

func child(t *testing.T, dir string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), childDir+"="+dir)
	return cmd
}

const crashStatus = 77

// exitContext ends the process at the nth call of Err, without any cleanup.
type exitContext struct {
	context.Context
	n int
}

func (c *exitContext) Err() error {
	if c.n--; c.n == 0 {
		os.Exit(crashStatus)
	}
	return nil
}

// stageOf tells from the files how far a conversion has come.
func stageOf(t *testing.T, dir string) string {
	kind, err := storedir.KindOf(mainFile(dir))
	must(t, err)
	return fmt.Sprint(kind, names(t, dir))
}

// TestSystemConversionSurvivesCrashes ends a process after every step and batch of a conversion. As long
// as the store is a bbolt file, an older release can then write to it.
func TestSystemConversionSurvivesCrashes(t *testing.T) {
	if dir := os.Getenv(childDir); dir != "" {
		n, err := strconv.Atoi(os.Getenv(childStep))
		must(t, err)
		s, err := open(&exitContext{t.Context(), n}, dir, quiet)
		must(t, err)
		must(t, s.Close())
		return
	}
	t.Parallel()
	for _, copied := range []bool{false, true} {
		crashAtEachStep(t, copied)
	}
}

func crashAtEachStep(t *testing.T, copied bool) {
	var stages []string
	for n := 1; ; n++ {
		dir, want := t.TempDir(), append(pairs(0, 1, 1<<20), pairs(1, 1, 10)...)
		if putOld(t, dir, want...); copied {
			dir = copyOf(t, dir)
		}
		crash := func() bool {
			cmd := child(t, dir)
			cmd.Env = append(cmd.Env, fmt.Sprint(childStep, "=", n))
			out, err := cmd.CombinedOutput()
			if err != nil && cmd.ProcessState.ExitCode() != crashStatus {
				t.Fatalf("step %d: %v\n%s", n, err, out)
			}
			return err != nil
		}
		if !crash() {
			break
		}
		stages = append(stages, stageOf(t, dir))
		if strings.HasPrefix(stageOf(t, dir), string(storedir.Bolt)) {
			crash() // the next attempt begins with what this one has left
		}
		if strings.HasPrefix(stageOf(t, dir), string(storedir.Bolt)) {
			want = append(want, pairs(2, 1, 10)...)
			putInBucket(t, dir, "shards", want[2])
		}
		checkConverts(t, dir, copied, want)
	}
	want := []string{
		"bolt[shards.db]", "bolt[migration.part shards.db]",
		"bolt[data.pebble migration.part shards.db]", "pebble[data.pebble migration.part shards.db]",
	}
	if got := slices.Compact(stages); !slices.Equal(got, want) {
		t.Errorf("got crashes at %q, want %q", got, want)
	}
}

func TestDamagedBoltFileIsRefused(t *testing.T) {
	dir := t.TempDir()
	putOld(t, dir, pairs(0, 100, 500)...)
	intact, err := os.ReadFile(mainFile(dir))
	must(t, err)
	for name, damaged := range map[string][]byte{
		"order of keys": bytes.ReplaceAll(intact, []byte("key000000013"), []byte("key100000013")),
		"truncated":     intact[:5*os.Getpagesize()],
		"text":          []byte("no store"),
	} {
		must(t, os.WriteFile(mainFile(dir), damaged, 0o600))
		err := checkRefused(t, dir)
		if !errors.Is(err, storeformat.ErrDamaged) || !strings.Contains(err.Error(), dir) || !strings.Contains(err.Error(), "restore a backup") {
			t.Errorf("%s: got %v, want damage with the directory and advice", name, err)
		}
	}
}

func TestLaterBoltFormatIsRefused(t *testing.T) {
	dir := t.TempDir()
	putOld(t, dir)
	putInBucket(t, dir, "format", store.Put([]byte("format"), []byte{0, 0, 0, 7}))
	wantError(t, checkRefused(t, dir), "format 7, and this release knows formats up to 1")
}

// A main file that was damaged, or overwritten with a backup, must not cost a store its newer data.
func TestPebbleFilesAreNotTakenForLeftovers(t *testing.T) {
	dir, old := t.TempDir(), t.TempDir()
	put(t, dir, pairs(0, 1, 10)...)
	putOld(t, old)
	backup, err := os.ReadFile(mainFile(old))
	must(t, err)
	for want, content := range map[string][]byte{"has both a bbolt file and Pebble's files": backup, "damaged": []byte("pando pebblest0re")} {
		must(t, os.WriteFile(mainFile(dir), content, 0o600))
		wantError(t, checkRefused(t, dir), want)
	}
}

func TestBoltStoreInUseIsRefused(t *testing.T) {
	t.Parallel()
	dir, want := t.TempDir(), pairs(0, 3, 10)
	putOld(t, dir, want...)
	node := openOld(t, dir)
	wantError(t, checkRefused(t, dir), store.ErrLocked.Error())
	must(t, node.Close())
	reader, err := OpenCopy(dir)
	must(t, err)
	wantError(t, checkRefused(t, dir), store.ErrLocked.Error())
	must(t, reader.Close())
	checkConverts(t, dir, false, want)
}

func TestConversionExcludesOtherUsers(t *testing.T) {
	t.Parallel()
	c := conversion{dir: t.TempDir()}
	putOld(t, c.dir)
	must(t, c.lock())
	defer c.source.Close()
	wantError(t, checkRefused(t, c.dir), store.ErrLocked.Error())
	_, err := bolt.Open(mainFile(c.dir), 0o600, &bolt.Options{Timeout: time.Nanosecond})
	wantError(t, err, "timeout")
}
