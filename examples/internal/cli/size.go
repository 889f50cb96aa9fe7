package cli

import (
	"fmt"
	"strconv"
	"strings"
)

// Size is a flag with a number of bytes, as Redis writes it: 100, 5k, 5kb, 1m, 1mb, 1g, 1gb.
type Size int64

var units = []struct {
	name string
	size int64
}{{"gb", 1 << 30}, {"mb", 1 << 20}, {"kb", 1 << 10}, {"g", 1e9}, {"m", 1e6}, {"k", 1e3}, {"b", 1}, {"", 1}}

// String uses the largest binary unit that divides the size.
func (b Size) String() string {
	for _, u := range units[:3] {
		if b != 0 && int64(b)%u.size == 0 {
			return fmt.Sprint(int64(b)/u.size, u.name)
		}
	}
	return strconv.FormatInt(int64(b), 10)
}

// Set reads a size.
func (b *Size) Set(text string) error {
	for _, u := range units {
		number, ok := strings.CutSuffix(strings.ToLower(text), u.name)
		if !ok {
			continue
		}
		n, err := strconv.ParseInt(number, 10, 64)
		if err != nil || n < 0 || n*u.size/u.size != n {
			break
		}
		*b = Size(n * u.size)
		return nil
	}
	return fmt.Errorf("want a size such as 256mb")
}
