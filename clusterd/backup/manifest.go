package backup

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/clusterbackup"
	"github.com/pando-go/pando/clusterd/store/datadir"
	"github.com/pando-go/pando/remote/wholefile"
)

// The files of a cluster backup.
const (
	manifestFile    = "pando-backup.json"
	entitiesFile    = clusterbackup.EntitiesFile
	storeFilePrefix = "store-"
)

const (
	manifestFormat  = 1
	maxManifestSize = 16 << 20
)

// manifest describes a cluster backup. It is written last, and a backup without it is invalid.
type manifest struct {
	Cluster string        `json:"cluster_id"`
	Time    time.Time     `json:"time"`
	Pause   time.Duration `json:"pause_ns"`
	Stores  []*savedStore `json:"stores"`
	Omitted []string      `json:"not_included,omitempty"`
	Losses  []string      `json:"losses,omitempty"`
}

// savedStore lists the files from which one store of each new node is restored.
type savedStore struct {
	Kind   kind        `json:"kind"`
	Name   string      `json:"name"`      // as the program has registered it
	Dir    string      `json:"directory"` // relative to a node's directory
	Engine string      `json:"engine"`    // only written; see clusterbackup.Engine
	Files  []savedFile `json:"files"`
}

type savedFile struct {
	Name   string `json:"name"`
	Node   string `json:"node,omitempty"`
	Size   int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// kind determines how a store is verified and restored. It is also the default name of its directory.
type kind string

const (
	kindEntities   kind = "entities"
	kindRing       kind = "ring"
	kindReplicated kind = "replicated"
	kindCustom     kind = "custom" // the program's own keys, in a store of Pando
	kindOpaque     kind = "opaque" // a snapshot in the program's own format
)

var services = map[kind]Service{kindEntities: Durable, kindRing: Ring, kindReplicated: Replicated}

// perNode reports whether each node's file may have data that no other file has.
func (k kind) perNode() bool { return k == kindCustom || k == kindOpaque }

// merged reports whether a restore merges the files of all nodes.
func (k kind) merged() bool { return k == kindEntities || k == kindRing }

// String names the store in messages.
func (s *savedStore) String() string {
	if s.Kind.perNode() {
		return storeLabel(s.Name)
	}
	return string(services[s.Kind])
}

func storeLabel(name string) string {
	if name == "" {
		return "the store"
	}
	return fmt.Sprintf("the store %q", name)
}

// sealedManifest is the content of the manifest's file.
type sealedManifest struct {
	Format int             `json:"format"`
	Backup json.RawMessage `json:"backup"`
	SHA256 string          `json:"sha256"` // of Backup without white space
}

func (s sealedManifest) checksum() string {
	var compact bytes.Buffer
	_ = json.Compact(&compact, s.Backup) // invalid JSON gets a wrong checksum
	return fmt.Sprintf("%x", sha256.Sum256(compact.Bytes()))
}

func (m *manifest) write(dir string) error {
	body, err := json.Marshal(m)
	if err != nil {
		return err
	}
	sealed := sealedManifest{Format: manifestFormat, Backup: body}
	sealed.SHA256 = sealed.checksum()
	text, err := json.MarshalIndent(sealed, "", "  ")
	if err != nil {
		return err
	}
	return wholefile.Write(filepath.Join(dir, manifestFile), append(text, '\n'), 0o600)
}

func readManifest(dir string) (m manifest, err error) {
	if _, err := os.ReadDir(dir); err != nil {
		return m, invalidError{err}
	}
	f, err := os.Open(filepath.Join(dir, manifestFile))
	switch {
	case errors.Is(err, os.ErrNotExist) && IsCluster(dir):
		return m, fmt.Errorf("%w: %s has no %s: the backup did not finish, or was copied in part", ErrDamaged, dir, manifestFile)
	case errors.Is(err, os.ErrNotExist):
		return m, invalidError{fmt.Errorf("%s is not a finished cluster backup: it has no %s", dir, manifestFile)}
	case err != nil:
		return m, err
	}
	defer f.Close()
	var sealed sealedManifest
	switch err = json.NewDecoder(io.LimitReader(f, maxManifestSize)).Decode(&sealed); {
	case err != nil:
	case sealed.Format > manifestFormat:
		return m, invalidError{fmt.Errorf("%s has format %d, which needs a later release", f.Name(), sealed.Format)}
	case sealed.SHA256 != sealed.checksum():
		err = errors.New("wrong checksum")
	default:
		if err = json.Unmarshal(sealed.Backup, &m); err == nil && slices.ContainsFunc(m.Stores, (*savedStore).invalid) {
			err = errors.New("invalid entry for a store")
		}
	}
	if err != nil {
		return m, fmt.Errorf("%w: %s: %w", ErrDamaged, f.Name(), err)
	}
	return m, nil
}

// invalid reports whether an entry is unusable, or refers to paths outside the backup or the target.
func (s *savedStore) invalid() bool {
	return s == nil || !s.Kind.perNode() && services[s.Kind] == "" || !filepath.IsLocal(s.Dir) || len(s.Files) == 0 ||
		slices.ContainsFunc(s.Files, func(f savedFile) bool { return !filepath.IsLocal(f.Name) })
}

// IsCluster reports whether path is the directory of a cluster backup, even a damaged one.
func IsCluster(path string) bool {
	entries, _ := os.ReadDir(path) // empty unless it is a directory
	has := func(prefix string) bool {
		return slices.ContainsFunc(entries, func(e os.DirEntry) bool { return strings.HasPrefix(e.Name(), prefix) })
	}
	if has(manifestFile) {
		return true
	}
	if !has(entitiesFile) && !has(storeFilePrefix+"0") {
		return false
	}
	stores, _ := datadir.List(path)
	return len(stores) == 0 // a node's directory may contain files of any name
}

// verify compares a file with its entry in the manifest.
func (f savedFile) verify(ctx context.Context, dir string, report reporter) error {
	path := filepath.Join(dir, f.Name)
	switch info, err := os.Stat(path); {
	case errors.Is(err, os.ErrNotExist):
		return fmt.Errorf("%w: %s is missing", ErrDamaged, path)
	case err != nil:
		return err
	case info.Size() != f.Size || !info.Mode().IsRegular():
		return fmt.Errorf("%w: %s has %d bytes, want %d", ErrDamaged, path, info.Size(), f.Size)
	}
	got, err := hashFile(ctx, path, report)
	if err == nil && got.SHA256 != f.SHA256 {
		err = fmt.Errorf("%w: %s has a wrong checksum", ErrDamaged, path)
	}
	return err
}

func hashFile(ctx context.Context, path string, report reporter) (savedFile, error) {
	sum, name := sha256.New(), filepath.Base(path)
	size, err := readFile(ctx, sum, path, func(done, all int64) { report.progress("checking "+name, done, all) })
	return savedFile{Name: name, Size: size, SHA256: fmt.Sprintf("%x", sum.Sum(nil))}, err
}
