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
func (t table) unnest(args []any) (string, []any) {
	params := make([]string, len(t))
	for i, c := range t {
		sqlType, array := c.array()
		args = append(args, array)
		params[i] = "unnest($" + strconv.Itoa(len(args)) + "::" + sqlType + ")"
	}
	return "(SELECT " + strings.Join(params, ", ") + ")", args
}

func (c column) array() (sqlType string, array any) {
	switch {
	case c.ints != nil:
		return "bigint[]", c.ints
	case c.texts != nil:
		return "text[]", c.texts
	case c.blobs != nil:
		return "bytea[]", c.blobs
	}
	return "boolean[]", c.bools
}
