package datadir

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/remote/wholefile"
)

// Relocate moves the directory of a stopped node to a new or empty directory, typically on another
// disk. Unlike a directory that was moved there by other tools, the result does not count as a copy.
//
// Relocate copies all files and verifies the stores. It then replaces each old store with a note
// that no node can open, and only afterwards marks the new store as the original, so two originals
// never exist. Files that belong to no store also remain in from. After an error or a crash, call
// Relocate again with the same arguments. A bbolt store is converted in its new directory, as by [Open].
func Relocate(ctx context.Context, from, to string) error {
	from, to, err := resolvePair(from, to)
	if err != nil {
		return err
	}
	dirs, err := List(from)
	if err != nil {
		return err
	}
	var moves []*move
	for _, dir := range dirs {
		rel, err := filepath.Rel(from, dir)
		if err != nil {
			return err
		}
		m := &move{from: dir, to: filepath.Join(to, rel)}
		if err := m.lock(ctx); err != nil {
			return err
		}
		defer m.file.Close()
		moves = append(moves, m)
	}
	if !moves[0].retired && !storedir.Exists(mainFile(moves[0].to)) {
		if err := copyStaged(ctx, from, to); err != nil {
			return err
		}
	}
	if err := checkFilesExist(from, to); err != nil {
		return err
	}
	var checks, changes []func() error
	for _, m := range moves {
		checks = append(checks, func() error { return m.verify(ctx) })
		changes = append(changes, m.retire, m.adopt, m.removeData)
	}
	return runSteps(ctx, append(checks, changes...)...)
}

// resolvePair returns absolute paths without symbolic links, and refuses overlapping ones.
func resolvePair(from, to string) (_, _ string, err error) {
	if from == "" || to == "" {
		return "", "", errors.New("a directory name is empty")
	}
	from, to = resolve(from), resolve(to)
	for _, pair := range [][2]string{{from, to}, {to, from}} {
		if rel, err := filepath.Rel(pair[0], pair[1]); err == nil && filepath.IsLocal(rel) {
			return "", "", fmt.Errorf("%s and %s overlap: want two separate directories", from, to)
		}
	}
	return from, to, nil
}

// resolve resolves the symbolic links in the part of a path that exists.
func resolve(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		path = abs
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}

func copyStaged(ctx context.Context, from, to string) error {
	staging, err := wholefile.StageDir(to)
	if err != nil {
		return err
	}
	if err := copyTree(ctx, from, staging); err != nil {
		return errors.Join(err, os.RemoveAll(staging))
	}
	if err := wholefile.CommitDir(staging, to); err != nil {
		return err
	}
	for dir := to; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		_ = wholefile.SyncDir(filepath.Dir(dir)) // a parent that cannot be opened was not created here
	}
	return nil
}

// checkFilesExist detects a crash during wholefile.CommitDir, which may move only some files.
func checkFilesExist(from, to string) error {
	entries, err := os.ReadDir(from)
	for _, e := range entries {
		if e.Name() != "lost+found" && !storedir.Exists(filepath.Join(to, e.Name())) {
			return fmt.Errorf("%s lacks %s: it is incomplete, or %s was moved elsewhere", to, e.Name(), from)
		}
	}
	return err
}

// move relocates one store.
type move struct {
	from, to string
	file     *os.File // the locked main file in from
	retired  bool     // an earlier run has replaced the old store with the note
	content  digest   // the digest of the old store, unless it is retired
	note     []byte   // identifies the main file in to; set by verify
}

// lock reads the old store and locks it.
func (m *move) lock(ctx context.Context) error {
	kind, err := storedir.KindOf(mainFile(m.from))
	if err != nil {
		return err
	}
	m.retired = kind == storedir.Moved
	if !m.retired {
		if m.content, err = digestOfOriginal(ctx, m.from); err != nil {
			return err
		}
	}
	if m.file, err = storedir.OpenLocked(mainFile(m.from), os.O_RDWR); err != nil {
		return fmt.Errorf("%s: %w", m.from, err)
	}
	return nil
}

func digestOfOriginal(ctx context.Context, dir string) (digest, error) {
	s, err := openCopy(dir)
	if err != nil {
		return digest{}, err
	}
	defer s.Close()
	if s.Copied() {
		return digest{}, fmt.Errorf("%s is itself a copy: relocate the original, or see pandoctl adopt", dir)
	}
	return digestOf(ctx, s)
}

// verify checks that the new store has the old one's data, or is the one that the note identifies.
func (m *move) verify(ctx context.Context) error {
	if !m.retired {
		if err := m.prepareTarget(ctx); err != nil {
			return fmt.Errorf("%w; %s is unchanged", err, m.from)
		}
	}
	id, err := storedir.FileID(mainFile(m.to))
	if err != nil {
		return fmt.Errorf("%s: %w", mainFile(m.to), err)
	}
	m.note = fmt.Appendf(nil, "%sto file %x in ", storedir.MovedMagic, id)
	if !m.retired {
		return nil
	}
	stored := make([]byte, len(m.note))
	if _, err := m.file.ReadAt(stored, 0); err != nil || !bytes.Equal(stored, m.note) {
		return fmt.Errorf("%s was moved to another directory, which the text file %s names", m.from, m.file.Name())
	}
	return nil
}

// prepareTarget verifies the new store. It converts a bbolt store now, because that replaces the main
// file, which the note identifies.
func (m *move) prepareTarget(ctx context.Context) error {
	if err := verify(ctx, m.to, m.content); err != nil {
		return err
	}
	if kind, err := storedir.KindOf(mainFile(m.to)); kind != storedir.Bolt {
		return err
	}
	return convert(ctx, m.to, slog.Default())
}

// retire overwrites the old main file in place, which also works on a full disk.
func (m *move) retire() error {
	text := fmt.Appendf(nil, "%s%s\n", m.note, m.to)
	if _, err := m.file.WriteAt(text, 0); err != nil {
		return err
	}
	if err := m.file.Sync(); err != nil {
		return err
	}
	return errors.Join(m.file.Truncate(int64(len(text))), m.file.Sync())
}

func (m *move) adopt() error {
	s, err := Open(m.to)
	if err != nil {
		return err
	}
	return errors.Join(s.Adopt(), s.Close())
}

func (m *move) removeData() error { return os.RemoveAll(pebbleDir(m.from)) }

// Adopt marks all stores in or below dir as originals. It is for a directory that was transferred
// with other tools, for example to another machine. It converts bbolt stores, like [Open].
//
// The caller must be sure that the directory was copied after its node last stopped, and that
// neither the original nor another copy is ever started. Adopt cannot check this, and adopting an
// outdated copy can lose acknowledged writes. Prefer [Relocate].
func Adopt(dir string) error {
	return forEachStore(dir, func(_ string, s Store) error { return s.Adopt() })
}
