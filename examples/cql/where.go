package main

import (
	"encoding/binary"
	"math"

	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// conditions holds the restrictions of a WHERE clause.
type conditions struct {
	partitions, keys restriction
	from, to         bound    // of the clustering column
	after, upTo      bound    // of the token
	filters          []filter // of a system table, which has no other conditions
}

// restriction holds the values of an = or IN restriction.
type restriction struct {
	terms []operand
	list  *operand // IN ?: one bind marker for the whole list
}

// bound is one end of a range. A nil value means unbounded.
type bound struct {
	value     *operand
	inclusive bool // the value itself belongs to the range
}

// where looks up the columns of WHERE.
func (c *compiler) where(t *table, all []syntax.Relation) (w conditions, err error) {
	for _, r := range all {
		at, err := t.find(r.Column)
		switch {
		case err != nil:
			return w, err
		case r.Token && at == 0 && r.Operator != "in":
			err = c.tokenRange(t, &w, r)
		case r.Token || at >= t.keyColumns():
			return w, native.Invalidf("Cannot execute this query: a condition on %.48s is not supported by this server, only those on the primary key", r.Column)
		case r.Operator == "=" || r.Operator == "in":
			err = c.restrict(t, at, [...]*restriction{&w.partitions, &w.keys}[at], r)
		case at == 0:
			return w, native.Invalidf("Only EQ and IN relation are supported on the partition key (unless you use the token() function)")
		default:
			err = c.rangeBound(t, &w.from, &w.to, t.columns[1], r)
		}
		if err != nil {
			return w, err
		}
	}
	keys := w.keys.terms != nil || w.keys.list != nil
	switch {
	case keys && (w.from.value != nil || w.to.value != nil):
		return w, native.Invalidf("%s cannot be restricted by more than one relation if it includes an Equal", t.columns[1].name)
	case w.partitions.terms == nil && w.partitions.list == nil && (keys || w.from.value != nil || w.to.value != nil):
		return w, native.Invalidf("a condition on %s requires a condition on %s", t.columns[1].name, t.columns[0].name)
	case (w.partitions.terms != nil || w.partitions.list != nil) && (w.after.value != nil || w.upTo.value != nil):
		return w, native.Invalidf("conditions on %s and on its token cannot be combined", t.columns[0].name)
	}
	return w, nil
}

// restrict reads = and IN.
func (c *compiler) restrict(t *table, at int, to *restriction, r syntax.Relation) error {
	column := t.columns[at]
	if to.terms != nil || to.list != nil {
		return native.Invalidf("%s cannot be restricted by more than one relation if it includes an Equal", column.name)
	}
	if r.List {
		o, err := c.operand(t, "in("+column.name+")", value.List(column.typ), r.Values[0])
		to.list = &o
		return err
	}
	to.terms = make([]operand, 0, len(r.Values))
	for _, term := range r.Values {
		o, err := c.operand(t, column.name, column.typ, term)
		if err != nil {
			return err
		}
		to.terms = append(to.terms, o)
	}
	if at == 0 && r.Operator == "=" && to.terms[0].marker > 0 {
		c.key = []int{to.terms[0].marker - 1}
	}
	return nil
}

func (c *compiler) tokenRange(t *table, w *conditions, r syntax.Relation) error {
	token := column{"partition key token", value.Bigint}
	if r.Operator == "=" {
		if w.after.value != nil || w.upTo.value != nil {
			return native.Invalidf("%s cannot be restricted by more than one relation if it includes an Equal", t.columns[0].name)
		}
		o, err := c.operand(t, token.name, token.typ, r.Values[0])
		w.after, w.upTo = bound{&o, true}, bound{&o, true}
		return err
	}
	return c.rangeBound(t, &w.after, &w.upTo, token, r)
}

// rangeBound reads < <= > >=.
func (c *compiler) rangeBound(t *table, from, to *bound, of column, r syntax.Relation) error {
	if r.Operator[0] == '<' {
		from = to
	}
	if from.value != nil {
		return native.Invalidf("More than one restriction was found for the same end of the range of %s", of.name)
	}
	o, err := c.operand(t, of.name, of.typ, r.Values[0])
	*from = bound{&o, len(r.Operator) == 2}
	return err
}

// values evaluates the restriction and removes duplicates.
func (c restriction) values(r *request) (all [][]byte, err error) {
	seen := map[string]bool{}
	add := func(b []byte) {
		if !seen[string(b)] {
			seen[string(b)] = true
			all = append(all, b)
		}
	}
	for i := range c.terms {
		v, err := c.terms[i].value(r)
		if err != nil {
			return nil, err
		}
		add(v.Bytes)
	}
	if c.list == nil {
		return all, nil
	}
	v := r.Values[c.list.marker-1]
	parts, err := c.list.typ.Elements(v.Bytes)
	if err != nil {
		return nil, native.Invalidf("value %d: %s", c.list.marker, err)
	}
	if err := r.reserve(valueBytes * len(parts)); err != nil {
		return nil, err
	}
	for _, b := range parts {
		add(b)
	}
	return all, nil
}

// partitionOf returns the key of the partition in a request.
func partitionOf(t *table, o *operand, r *request) (string, error) {
	v, err := o.value(r)
	if err != nil {
		return "", err
	}
	return partitionKey(t, v.Bytes)
}

func partitionKey(t *table, b []byte) (string, error) {
	switch {
	case b == nil:
		return "", native.Invalidf("Invalid null value in condition for column %s", t.columns[0].name)
	case len(b) == 0:
		return "", native.Invalidf("Key may not be empty")
	}
	return string(b), nil
}

// keysIn evaluates the restriction and converts its values to keys.
func (c restriction) keysIn(t *table, r *request, key func(*table, []byte) (string, error)) (all []string, err error) {
	values, err := c.values(r)
	for _, b := range values {
		k, err := key(t, b)
		if err != nil {
			return nil, err
		}
		all = append(all, k)
	}
	return all, err
}

// keyOf returns the clustering key in a request.
func keyOf(t *table, o *operand, r *request) (string, error) {
	v, err := o.value(r)
	if err != nil {
		return "", err
	}
	return clusteringKey(t, v.Bytes)
}

func clusteringKey(t *table, b []byte) (string, error) {
	if b == nil {
		return "", native.Invalidf("Invalid null value in condition for column %s", t.columns[1].name)
	}
	key := t.columns[1].typ.AppendKey(nil, b)
	if t.descending {
		key = value.Descending(key)
	}
	return string(key), nil
}

// clusteringValue is the inverse of clusteringKey.
func clusteringValue(t *table, key string) ([]byte, error) {
	b := []byte(key)
	if t.descending {
		var err error
		if b, err = value.Ascending(b); err != nil {
			return nil, err
		}
	}
	return t.columns[1].typ.DecodeKey(b)
}

// rowRangeOf returns the rows between two bounds.
func rowRangeOf(t *table, partition string, from, to bound, r *request) (in rowRange, err error) {
	in.partition = partition
	if t.descending {
		from, to = to, from
	}
	if from.value != nil {
		if in.from, err = keyOf(t, from.value, r); err != nil {
			return in, err
		}
		if !from.inclusive {
			in.from += "\x00" // the smallest greater key
		}
	}
	if to.value != nil {
		if in.to, err = keyOf(t, to.value, r); err != nil {
			return in, err
		}
		if to.inclusive {
			in.to += "\x00"
		}
		if in.to == "" { // before the first key
			in.to, in.from = "\x00", "\x00"
		}
	}
	return in, nil
}

// tokenRangeOf returns the rows between two tokens; ok is false if there can be none.
func tokenRangeOf(after, upTo bound, r *request) (in tokenRange, ok bool, err error) {
	in = tokenRange{after: math.MinInt64, upTo: math.MaxInt64}
	for _, end := range []struct {
		of *bound
		to *int64
	}{{&after, &in.after}, {&upTo, &in.upTo}} {
		if end.of.value == nil {
			continue
		}
		v, err := end.of.value.value(r)
		switch {
		case err != nil:
			return in, false, err
		case len(v.Bytes) != 8:
			return in, false, native.Invalidf("Invalid null token value")
		}
		*end.to = int64(binary.BigEndian.Uint64(v.Bytes))
	}
	if after.value != nil && after.inclusive && in.after > math.MinInt64 {
		in.after--
	}
	if in.upTo == math.MinInt64 { // no key has this token, which stands for the end of the ring
		in.upTo = math.MaxInt64
	} else if upTo.value != nil && !upTo.inclusive {
		in.upTo--
	}
	return in, in.after < in.upTo, nil
}
