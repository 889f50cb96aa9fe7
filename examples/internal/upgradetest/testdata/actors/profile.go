package main

import (
	"encoding/json"
	"math"
	"math/big"
	"net/netip"
	"time"
)

// profile has the ordinary values that each version must carry in messages, replies and moving states.
type profile struct {
	*Contact
	Text       string
	Floats     []float64
	Small      float32
	Largest    uint64
	Quoted     int64  `json:",string"`
	Omitted    string `json:"omitted,omitempty"`
	Bytes      []byte
	Array      [2]int8
	Nil, Empty []int
	Zero       *int
	Duration   time.Duration
	Times      map[time.Time]time.Time
	ByNumber   map[int][]*Contact
	ByAddress  map[netip.Addr]*big.Int
	Raw        json.RawMessage
}

// Contact is embedded in a profile, and also nested in it.
type Contact struct{ Name string }

func newProfile() profile {
	at := time.Date(2026, 3, 28, 9, 0, 0, 123456789, time.UTC)
	return profile{
		Contact:   &Contact{"Ada"},
		Text:      "<é> & \"😀\"\\\n\x00\u2028\ufffd",
		Floats:    []float64{0.1, -1e21, math.SmallestNonzeroFloat64, math.MaxFloat64},
		Small:     math.MaxFloat32,
		Largest:   math.MaxUint64,
		Quoted:    math.MinInt64,
		Bytes:     []byte{0, 0xff},
		Array:     [2]int8{-128, 127},
		Empty:     []int{},
		Zero:      new(int),
		Duration:  math.MaxInt64,
		Times:     map[time.Time]time.Time{at: {}, {}: at},
		ByNumber:  map[int][]*Contact{-1: {nil, {}}},
		ByAddress: map[netip.Addr]*big.Int{netip.MustParseAddr("fe80::1%eth0"): new(big.Int).Lsh(big.NewInt(-1), 100)},
		Raw:       json.RawMessage(`{"a":[1]}`),
	}
}
