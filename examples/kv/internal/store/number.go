package store

import (
	"math/big"
	"strconv"
	"strings"
)

// ParseInt parses an integer as Redis does: no plus sign, no leading zeros, no spaces.
func ParseInt(b []byte) (int64, bool) {
	if len(b) == 0 || len(b) > 20 {
		return 0, false
	}
	digits := b
	if b[0] == '-' {
		digits = b[1:]
	}
	if len(digits) == 0 || digits[0] < '0' || digits[0] > '9' || digits[0] == '0' && len(b) > 1 {
		return 0, false
	}
	n, err := strconv.ParseInt(string(b), 10, 64)
	return n, err == nil
}

// ParseInt32 is ParseInt for 32 bits. fault is the error reply, or "".
func ParseInt32(b []byte) (n int64, fault string) {
	n, ok := ParseInt(b)
	switch {
	case !ok:
		return 0, errInteger
	case n != int64(int32(n)):
		return 0, "ERR value is out of range, value must between -2147483648 and 2147483647"
	}
	return n, ""
}

// addOverflows reports whether a+b overflows an int64.
func addOverflows(a, b int64) bool {
	sum := a + b
	return b > 0 && sum < a || b < 0 && sum > a
}

// Floating-point numbers are the 80-bit ones that INCRBYFLOAT is defined by.
const (
	mantissa    = 64
	maxExponent = 16384  // for a mantissa from 0.5 to 1
	minExponent = -16445 // smaller numbers underflow to 0
	maxDigits   = 5 << 10
)

// parseFloat reads a decimal or hexadecimal fraction, with an exponent or without, or
// infinity. A number that is out of range is returned with false.
func parseFloat(b []byte) (*big.Float, bool) {
	text := strings.ToLower(string(b))
	number := strings.TrimLeft(text, "+-")
	if number == "inf" || number == "infinity" {
		return new(big.Float).SetInf(text[0] == '-'), len(text)-len(number) < 2
	}
	allowed := "0123456789.+-e"
	if strings.HasPrefix(number, "0x") {
		allowed = "0123456789.+-abcdefxp"
	}
	if len(b) >= maxDigits || strings.Trim(text, allowed) != "" {
		return nil, false
	}
	f, _, err := big.ParseFloat(text, 0, mantissa, big.ToNearestEven)
	if err != nil {
		return nil, false
	}
	return f, !outOfRange(f)
}

// outOfRange reports whether f overflows, or underflows to 0.
func outOfRange(f *big.Float) bool {
	if f.Sign() == 0 {
		return f.Acc() != big.Exact
	}
	exponent := f.MantExp(nil)
	return f.IsInf() || exponent > maxExponent || exponent < minExponent
}

// formatFloat prints 17 decimal places and trims trailing zeros. Tiny numbers skip package big,
// which would compute all their digits.
func formatFloat(f *big.Float) []byte {
	if f.MantExp(nil) < -60 {
		return []byte("0")
	}
	text := f.Text('f', 17)
	text = strings.TrimRight(strings.TrimRight(text, "0"), ".")
	if text == "-0" || text == "" {
		text = "0"
	}
	return []byte(text)
}
