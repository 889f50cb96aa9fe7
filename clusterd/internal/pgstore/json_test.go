package pgstore

import (
	"strings"
	"testing"
)

var fitsJSONB = map[string]bool{
	`{"e":true,"n":12345,"f":1e+308}`:    true,
	`["\ud83d\ude00","\\u0000","\""]`:    true,
	`"` + strings.Repeat("[", 600) + `"`: true,
	``:                                   false, `"\u0000"`: false, `"\ud83d"`: false, `"\ude00\n"`: false, "\"\xff\"": false, `1e999999`: false, "\x08\x01": false,
}

func FuzzSplitJSON(f *testing.F) {
	for data := range fitsJSONB {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data string) {
		text, bytes := splitJSON([]byte(data))
		if want, known := fitsJSONB[data]; text+string(bytes) != data || known && want != (text != "") {
			t.Errorf("splitJSON(%q) = %q, %q", data, text, bytes)
		}
	})
}
