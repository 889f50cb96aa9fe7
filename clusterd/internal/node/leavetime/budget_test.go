package leavetime

import (
	"testing"
	"time"
)

func TestAllow(t *testing.T) {
	const s = time.Second
	start := time.Unix(1000, 0)
	for _, tt := range []struct {
		name      string
		deadlines []time.Duration
		overdue   time.Duration
		limit     time.Duration
		share     Share
		want      time.Duration
	}{
		{"no deadline", nil, 0, 5 * s, Half, 5 * s},
		{"own limit", []time.Duration{6 * s}, 0, 5 * s, Rest, 5 * s},
		{"share", []time.Duration{6 * s}, 0, 5 * s, Half, 3 * s},
		{"reserve", []time.Duration{5 * s}, 0, 5 * s, Rest, 4 * s},
		{"within the reserve", []time.Duration{s}, 0, 5 * s, Rest, s / 4},
		{"too late", []time.Duration{-s}, 0, 5 * s, Rest, 0},
		{"earliest caller", []time.Duration{9 * s, 3 * s, 7 * s}, 0, NoLimit, Rest, 2 * s},
		{"overdue", []time.Duration{time.Hour}, 15 * s, NoLimit, Rest, 14 * s},
		{"distant deadline", []time.Duration{2 * NoLimit}, 0, 5 * s, Rest, 5 * s},
	} {
		b := Budget{reserve: s}
		for _, d := range tt.deadlines {
			b.EndBy(start.Add(d))
		}
		if tt.overdue > 0 {
			b.SetOverdue(start.Add(tt.overdue))
		}
		if got := b.Allow(start, tt.limit, tt.share); got != tt.want {
			t.Errorf("%s: got %v, want %v", tt.name, got, tt.want)
		}
	}
}
