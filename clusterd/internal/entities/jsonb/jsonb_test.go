package jsonb

import (
	"strings"
	"testing"
)

var accepted = map[string]bool{
	`{"e":true,"n":12345,"f":1e+308}`:    true,
	`["\ud83d\ude00","\\u0000","\""]`:    true,
	`"` + strings.Repeat("[", 600) + `"`: true,
	``:                                   false, `"\u0000"`: false, `"\ud83d"`: false, `"\ude00\n"`: false, "\"\xff\"": false, `1e999999`: false, "\x08\x01": false,
}

func FuzzAccepts(f *testing.F) {
	for data := range accepted {
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data string) {
		got := Accepts([]byte(data))
		if want, known := accepted[data]; known && got != want {
			t.Errorf("Accepts(%q) = %v, want %v", data, got, want)
		}
	})
}
