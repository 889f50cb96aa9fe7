package token

import (
	"bytes"
	"math"
	"testing"
)

// TestCassandrasTokens: the tokens are those that Cassandra's Murmur3Partitioner gives.
func TestCassandrasTokens(t *testing.T) {
	for _, c := range []struct {
		name string
		key  []byte
		want int64
	}{
		{"digits", []byte("123"), -7468325962851647638},
		{"blocks and a signed rest", bytes.Repeat([]byte{0x00, 0xff, 0x10, 0xfa, 0x99}, 10), 5837342703291459765},
		{"signed bytes", bytes.Repeat([]byte{0xfe}, 8), -8927430733708461935},
		{"small bytes", bytes.Repeat([]byte{0x10}, 8), 1446172840243228796},
		{"one block and a rest", []byte("9223372036854775807"), 7162290910810015547},
		{"word", []byte("foo"), -2129773440516405919},
		{"empty", nil, math.MinInt64},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := Of(c.key); got != c.want {
				t.Errorf("got %d, want %d", got, c.want)
			}
		})
	}
}

func TestUnsignedKeepsTheOrder(t *testing.T) {
	if Unsigned(math.MinInt64) != 0 || Unsigned(-1) >= Unsigned(0) || Unsigned(math.MaxInt64) != math.MaxUint64 {
		t.Errorf("got %x, %x, %x, %x", Unsigned(math.MinInt64), Unsigned(-1), Unsigned(0), Unsigned(math.MaxInt64))
	}
}

func BenchmarkOf(b *testing.B) {
	key := []byte("customer/0123456789")
	b.ReportAllocs()
	for b.Loop() {
		Of(key)
	}
}
