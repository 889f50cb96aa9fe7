package clusterbackup

import (
	"encoding/binary"
	"errors"
	"io"
)

// Reader decodes a stream. Call Plan first. Then, for each part, call Next and read until io.EOF.
type Reader struct {
	From io.Reader
	// OnFrame is called after each frame, with its status text if any. An error stops the reader.
	OnFrame func(status string) error

	data   []byte // the unread rest of a data frame
	inPart bool
	count  int64
}

// Plan reads the beginning of the stream.
func (r *Reader) Plan() (Plan, error) {
	line := make([]byte, len(magic))
	if _, err := io.ReadFull(r.From, line); err != nil {
		return Plan{}, noEOF(err)
	}
	if string(line) != magic {
		return Plan{}, errors.New("the data is not a cluster backup, or is from a later release")
	}
	return decodeValue[Plan](r.nextFrame())
}

// Next begins the next part.
func (r *Reader) Next() (Header, error) {
	r.inPart, r.count = true, 0
	return decodeValue[Header](r.nextFrame())
}

// Count returns how many bytes of the current part have been received.
func (r *Reader) Count() int64 { return r.count }

// Read reads the data of the current part.
func (r *Reader) Read(b []byte) (int, error) {
	for len(r.data) == 0 {
		if !r.inPart {
			return 0, io.EOF
		}
		switch f, err := r.nextFrame(); {
		case err != nil:
			return 0, err
		case f.kind() == dataFrame:
			r.data = f.payload()
			r.count += int64(len(r.data))
		case f.kind() == endFrame:
			r.inPart = false
		default:
			return 0, errMalformed
		}
	}
	n := copy(b, r.data)
	r.data = r.data[n:]
	return n, nil
}

// nextFrame returns the next frame that is not a status.
func (r *Reader) nextFrame() (frame, error) {
	for {
		f, err := readFrame(r.From)
		if err != nil {
			return nil, noEOF(err)
		}
		if f.kind() != statusFrame {
			return f, r.OnFrame("")
		}
		if err := r.OnFrame(string(f.payload())); err != nil {
			return nil, err
		}
	}
}

func readFrame(r io.Reader) (frame, error) {
	f := make(frame, frameHeaderSize)
	if _, err := io.ReadFull(r, f); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint32(f[4:])
	if size > maxPayload {
		return nil, errMalformed
	}
	f = append(f, make([]byte, size)...)
	if _, err := io.ReadFull(r, f.payload()); err != nil {
		return nil, err
	}
	return f, f.check()
}
