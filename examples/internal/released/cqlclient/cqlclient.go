// Package cqlclient is a minimal client for version 4 of Cassandra's native protocol, for
// compatibility tests. It shares no code with the CQL sample, so it cannot change along with it.
package cqlclient

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"time"
)

const (
	opError   = 0x00
	opStartup = 0x01
	opQuery   = 0x07

	levelQuorum  = 0x04
	skipMetadata = 0x02 // flag of a query
	resultRows   = 0x02
	noMetadata   = 0x04 // flag of a result

	maxBody = 16 << 20
)

// Query executes a statement at level QUORUM on a new connection. It returns the cells of all rows
// in order, as the protocol encodes them; a null is nil.
func Query(address, statement string) ([][]byte, error) {
	conn, err := net.DialTimeout("tcp", address, time.Minute)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		return nil, err
	}
	if _, err := roundTrip(conn, opStartup, []byte("\x00\x01\x00\x0bCQL_VERSION\x00\x053.0.0")); err != nil {
		return nil, err
	}
	result, err := roundTrip(conn, opQuery, append(appendSized(nil, []byte(statement)), 0, levelQuorum, skipMetadata))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", statement, err)
	}
	return readCells(result)
}

func roundTrip(conn net.Conn, opcode byte, body []byte) ([]byte, error) {
	if _, err := conn.Write(appendSized([]byte{4, 0, 0, 0, opcode}, body)); err != nil {
		return nil, err
	}
	var header [5]byte // version, flags, stream, opcode
	if _, err := io.ReadFull(conn, header[:]); err != nil {
		return nil, err
	}
	reply, err := readSized(conn)
	if err == nil && header[4] == opError {
		return nil, fmt.Errorf("server error %q", reply)
	}
	return reply, err
}

func readCells(result []byte) (cells [][]byte, err error) {
	result, hasRows := bytes.CutPrefix(result, []byte{0, 0, 0, resultRows})
	if !hasRows {
		return nil, nil
	}
	r := bytes.NewReader(result)
	var header struct{ Flags, Columns, Rows int32 }
	if err := binary.Read(r, binary.BigEndian, &header); err != nil {
		return nil, err
	}
	if header.Flags != noMetadata {
		return nil, fmt.Errorf("unexpected result flags %#x", header.Flags)
	}
	for range header.Columns * header.Rows {
		cell, err := readSized(r)
		if err != nil {
			return nil, err
		}
		cells = append(cells, cell)
	}
	return cells, nil
}

func appendSized(to, value []byte) []byte {
	return append(binary.BigEndian.AppendUint32(to, uint32(len(value))), value...)
}

// readSized reads a length and that many bytes. A negative length means nil.
func readSized(r io.Reader) ([]byte, error) {
	var size int32
	if err := binary.Read(r, binary.BigEndian, &size); err != nil || size < 0 {
		return nil, err
	}
	if size > maxBody {
		return nil, fmt.Errorf("value of %d bytes is too large", size)
	}
	value := make([]byte, size)
	_, err := io.ReadFull(r, value)
	return value, err
}
