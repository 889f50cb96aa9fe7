package launcher

import (
	"bufio"
	"bytes"
	"io"
)

// lineMax is the length in bytes at which a line of output is split.
const lineMax = 64 << 10

// EachLine calls f for each line of r, including an unterminated last one.
func EachLine(r io.Reader, f func(line string)) {
	in := bufio.NewReaderSize(r, lineMax)
	for {
		line, err := in.ReadSlice('\n')
		if len(line) > 0 {
			f(string(bytes.TrimRight(line, "\r\n")))
		}
		if err != nil && err != bufio.ErrBufferFull {
			return
		}
	}
}
