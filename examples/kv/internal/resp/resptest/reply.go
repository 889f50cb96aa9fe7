// Package resptest reads replies of either version of the protocol in tests.
package resptest

import (
	"bufio"
	"bytes"
	"io"
	"strconv"
	"strings"
)

// Read copies one reply, including nested elements.
func Read(in *bufio.Reader, to *bytes.Buffer) error {
	line, err := in.ReadString('\n')
	if err != nil {
		return err
	}
	to.WriteString(line)
	n, _ := strconv.Atoi(strings.TrimSpace(line[1:]))
	switch line[0] {
	case '$', '=':
		if n >= 0 {
			b := make([]byte, n+2)
			if _, err := io.ReadFull(in, b); err != nil {
				return err
			}
			to.Write(b)
		}
	case '%':
		n *= 2
		fallthrough
	case '*', '~', '>':
		for range max(n, 0) {
			if err := Read(in, to); err != nil {
				return err
			}
		}
	}
	return nil
}

// IsOne reports whether b is exactly one complete reply.
func IsOne(b []byte) bool {
	var first bytes.Buffer
	err := Read(bufio.NewReader(bytes.NewReader(b)), &first)
	return err == nil && first.Len() == len(b)
}
