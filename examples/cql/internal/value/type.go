// Package value defines the CQL types with their wire encoding, literals and sort order.
//
//	b, err := value.Int.Parse(term)     // a value in a statement, encoded
//	err = value.Int.Check(b)            // a value that a client has encoded
//	key := value.Int.AppendKey(nil, b)  // keys have the order of their values
//
// It is pure.
package value

import (
	"fmt"
	"strings"
)

// Kind is the protocol's ID of a type.
type Kind uint16

// Type is a CQL type. Two are equal if they print the same.
type Type struct {
	Kind Kind
	Of   []Type // the types in a collection
}

// The types that columns may have.
var (
	ASCII     = Type{Kind: 0x01}
	Bigint    = Type{Kind: 0x02}
	Blob      = Type{Kind: 0x03}
	Boolean   = Type{Kind: 0x04}
	Double    = Type{Kind: 0x07}
	Float     = Type{Kind: 0x08}
	Int       = Type{Kind: 0x09}
	Timestamp = Type{Kind: 0x0B}
	UUID      = Type{Kind: 0x0C}
	Text      = Type{Kind: 0x0D}
	TimeUUID  = Type{Kind: 0x0F}
	Inet      = Type{Kind: 0x10}
	Date      = Type{Kind: 0x11}
	Time      = Type{Kind: 0x12}
	Smallint  = Type{Kind: 0x13}
	Tinyint   = Type{Kind: 0x14}
)

const (
	kindList = 0x20
	kindMap  = 0x21
	kindSet  = 0x22
)

// List is a list of a type. Only system tables and IN ? use collections.
func List(of Type) Type { return Type{kindList, []Type{of}} }

// Set is a set of a type.
func Set(of Type) Type { return Type{kindSet, []Type{of}} }

// Map is a map from one type to another.
func Map(key, of Type) Type { return Type{kindMap, []Type{key, of}} }

var names = map[Kind]string{
	0x01: "ascii", 0x02: "bigint", 0x03: "blob", 0x04: "boolean", 0x07: "double", 0x08: "float", 0x09: "int", 0x0B: "timestamp",
	0x0C: "uuid", 0x0D: "text", 0x0F: "timeuuid", 0x10: "inet", 0x11: "date", 0x12: "time", 0x13: "smallint", 0x14: "tinyint",
	kindList: "list", kindMap: "map", kindSet: "set",
}

// String is the name that statements use.
func (t Type) String() string {
	if len(t.Of) == 0 {
		return names[t.Kind]
	}
	var of []string
	for _, o := range t.Of {
		of = append(of, o.String())
	}
	return names[t.Kind] + "<" + strings.Join(of, ", ") + ">"
}

// Named returns the type of a column by its name in a statement.
func Named(name string) (Type, error) {
	name = strings.ToLower(name)
	if name == "varchar" {
		return Text, nil
	}
	for kind, n := range names {
		if n == name && kind < kindList {
			return Type{Kind: kind}, nil
		}
	}
	return Type{}, fmt.Errorf("the type %.40s is not supported by this server", name)
}

// lengths has the types whose values all have the same length.
var lengths = map[Kind]int{
	Bigint.Kind: 8, Boolean.Kind: 1, Double.Kind: 8, Float.Kind: 4, Int.Kind: 4, Timestamp.Kind: 8,
	UUID.Kind: 16, TimeUUID.Kind: 16, Date.Kind: 4, Time.Kind: 8, Smallint.Kind: 2, Tinyint.Kind: 1,
}
