package pebblestore

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/pando-go/pando/clusterd/internal/storage/storedir"
	"github.com/pando-go/pando/remote/wholefile"
)

const (
	markerHeader = storedir.PebbleMagic + "format 1\n"
	// The watermark has a sector to itself, so that a torn write cannot damage the header.
	watermarkOffset = 512
	watermarkSize   = 12
)

// marker is the directory's locked main file. It names the format and holds the watermark: the
// number of a batch that is known to be durable. The watermark is written after each sync but not
// synced itself, so after a power loss it may be too low. It is never too high.
type marker struct {
	file      *os.File
	id        []byte // the file's storedir.FileID
	watermark uint64 // 0 until the store has been created
	torn      bool   // the stored watermark has a wrong checksum
}

var errGone = errors.New("the store's files were deleted, moved or replaced, or its disk is not mounted")

func openMarker(dir string, readOnly bool) (*marker, error) {
	path := filepath.Join(dir, storedir.MainFile)
	switch kind, err := storedir.KindOf(path); {
	case err != nil:
		return nil, err
	case kind == storedir.Moved:
		return nil, storedir.MovedError(path)
	case kind == storedir.Bolt:
		return nil, errors.New("it is not a Pebble store: open it with datadir.Open, which converts a bbolt directory")
	}
	flag := os.O_RDWR | os.O_CREATE
	if readOnly {
		flag = os.O_RDONLY
	}
	if hasData(dir) && !storedir.Exists(path) {
		return nil, damagedf("%s is missing", storedir.MainFile)
	}
	file, err := storedir.OpenLocked(path, flag)
	if err != nil {
		return nil, err
	}
	m := &marker{file: file}
	if err := m.load(dir); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return m, nil
}

func hasData(dir string) bool { return storedir.Exists(filepath.Join(dir, storedir.PebbleDir)) }

func (m *marker) load(dir string) (err error) {
	if m.id, err = storedir.FileID(m.file.Name()); err != nil {
		return err
	}
	b, err := io.ReadAll(io.LimitReader(m.file, watermarkOffset+watermarkSize))
	switch {
	case err != nil:
		return err
	case len(b) == 0 && !hasData(dir):
		return nil
	case len(b) >= len(markerHeader) && !bytes.HasPrefix(b, []byte(markerHeader)):
		return fmt.Errorf("unknown format %q: use the release that wrote the directory", b[:len(markerHeader)])
	case len(b) < watermarkOffset+watermarkSize:
		return damagedf("%s is truncated", storedir.MainFile)
	}
	m.watermark = binary.BigEndian.Uint64(b[watermarkOffset:])
	if !bytes.Equal(b[watermarkOffset:], encodeWatermark(m.watermark)) {
		m.watermark, m.torn = 1, true
	}
	return nil
}

// create durably claims the directory, before Pebble writes to it.
func (m *marker) create() error {
	b := make([]byte, watermarkOffset)
	copy(b, markerHeader)
	if _, err := m.file.WriteAt(append(b, encodeWatermark(0)...), 0); err != nil {
		return err
	}
	dir := filepath.Dir(m.file.Name())
	_ = wholefile.SyncDir(filepath.Dir(dir)) // the parent may not be readable
	return errors.Join(m.file.Sync(), wholefile.SyncDir(dir))
}

func (m *marker) setWatermark(batch uint64) error {
	m.watermark = batch
	_, err := m.file.WriteAt(encodeWatermark(batch), watermarkOffset)
	return err
}

func encodeWatermark(batch uint64) []byte {
	b := binary.BigEndian.AppendUint64(make([]byte, 0, watermarkSize), batch)
	return binary.BigEndian.AppendUint32(b, crc32.ChecksumIEEE(b))
}

// checkPath returns an error if the directory's path no longer leads to this store.
func (m *marker) checkPath() error {
	if !storedir.IsAt(m.file, m.file.Name()) {
		return errGone
	}
	return nil
}
