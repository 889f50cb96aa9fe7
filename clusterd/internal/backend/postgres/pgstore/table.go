package pgstore

import (
	"strconv"
	"strings"
)

// table holds rows as one array per column, so a statement takes any number of rows in a fixed number of
// parameters.
type table []column

// column uses one of its slices.
type column struct {
	ints  []int64
	texts []string
	blobs [][]byte
	bools []bool
}

// add appends a row. A uint64 keeps its bits, and a nil []byte is NULL.
func (t *table) add(values ...any) {
	if *t == nil {
		*t = make(table, len(values))
	}
	for i, value := range values {
		switch c := &(*t)[i]; v := value.(type) {
		case int:
			c.ints = append(c.ints, int64(v))
		case int64:
			c.ints = append(c.ints, v)
		case uint64:
			c.ints = append(c.ints, int64(v))
		case string:
			c.texts = append(c.texts, v)
		case []byte:
			c.blobs = append(c.blobs, v)
		case bool:
			c.bools = append(c.bools, v)
		default:
			panic("pgstore: unsupported column type")
		}
	}
}

// unnest appends the columns to a statement's arguments, and returns the SQL that yields the rows. The
// table must not be empty. In a FROM clause, the server would first copy each array into a tuple store.
//
// A single row is passed as plain values, which spares a lone caller the encoding and unnesting of arrays.
func (t table) unnest(args []any) (string, []any) {
	params := make([]string, len(t))
	for i, c := range t {
		params[i], args = c.param(args)
	}
	return "(SELECT " + strings.Join(params, ", ") + ")", args
}

// param appends the column to a statement's arguments, and returns the expression that yields its values.
func (c column) param(args []any) (string, []any) {
	switch {
	case c.ints != nil:
		return param(args, "bigint", c.ints)
	case c.texts != nil:
		return param(args, "text", c.texts)
	case c.blobs != nil:
		return param(args, "bytea", c.blobs)
	}
	return param(args, "boolean", c.bools)
}

func param[T any](args []any, sqlType string, values []T) (string, []any) {
	placeholder := "$" + strconv.Itoa(len(args)+1) + "::" + sqlType
	if len(values) == 1 {
		return placeholder, append(args, values[0])
	}
	return "unnest(" + placeholder + "[])", append(args, values)
}
