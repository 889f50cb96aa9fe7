package main

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// The tables of the random statements have one or two value columns, and each kind of clustering.
var modelTables = []modelTable{
	{"one", "(p int, c int, a text, PRIMARY KEY (p, c))", []string{"a"}, []int{0, 1, 2, 3, 4, 5}},
	{"two", "(p int, c int, a text, b text, PRIMARY KEY (p, c))", []string{"a", "b"}, []int{0, 1, 2, 3, 4, 5}},
	{"down", "(p int, c int, a text, b text, PRIMARY KEY (p, c)) WITH CLUSTERING ORDER BY (c DESC)", []string{"a", "b"}, []int{5, 4, 3, 2, 1, 0}},
	{"flat", "(p int PRIMARY KEY, a text)", []string{"a"}, []int{0}},
}

// modelPartitions are in token order.
var modelPartitions = []int{1, 0, 2}

type modelTable struct {
	name, definition string
	columns          []string
	keys             []int // in clustering order
}

func (t modelTable) clustered() bool { return len(t.keys) > 1 }

// model generates statements and predicts results. It shares no code with the server: it records
// every write and deletion for each cell that it covers, and a read picks the winner.
type model struct {
	rnd   *rand.Rand
	ttls  bool
	clock int
	cells map[modelCell][]modelWrite
}

type modelCell struct {
	table  string
	p, c   int
	column string // "" = the row marker
}

type modelWrite struct {
	timestamp int
	value     string
	expires   int64 // 0 = never, deletion = a tombstone
}

const deletion = math.MaxInt64

func newModel(seed uint64, ttls bool) *model {
	return &model{rnd: rand.New(rand.NewPCG(seed, 1)), ttls: ttls, cells: map[modelCell][]modelWrite{}}
}

func pick[T modelTable | int | string](m *model, from ...T) T { return from[m.rnd.IntN(len(from))] }

// statement returns a change or a batch, and records it.
func (m *model) statement() string {
	m.clock++
	t, p := pick(m, modelTables...), pick(m, modelPartitions...)
	if m.rnd.IntN(5) > 0 {
		return m.change(t, p)
	}
	var changes []string
	for range 2 + m.rnd.IntN(4) {
		if changes = append(changes, m.change(t, p)); m.rnd.IntN(4) == 0 {
			t, p = pick(m, modelTables...), pick(m, modelPartitions...)
		}
	}
	return "BEGIN BATCH " + strings.Join(changes, "; ") + " APPLY BATCH"
}

// change returns an INSERT, UPDATE or DELETE. Timestamps rise slowly, with many inversions and ties.
func (m *model) change(t modelTable, p int) string {
	c, timestamp, column := pick(m, t.keys...), m.clock/25+m.rnd.IntN(6)-3, pick(m, t.columns...)
	record := func(c int, column, value string, expires int64) {
		at := modelCell{t.name, p, c, column}
		m.cells[at] = append(m.cells[at], modelWrite{timestamp, value, expires})
	}
	using, ttl, expires := fmt.Sprint("USING TIMESTAMP ", timestamp), "", int64(0)
	if m.ttls && m.rnd.IntN(3) == 0 {
		seconds := 1 + m.rnd.Int64N(8)
		ttl, expires = fmt.Sprint(" AND TTL ", seconds), time.Now().Unix()+seconds
	}
	set := func(column string) string {
		value := pick(m, "", "aa", "b", "c", "null")
		if value == "null" {
			record(c, column, "", deletion)
			return value
		}
		record(c, column, value, expires)
		return "'" + value + "'"
	}
	names, values, where, deleted := "p", fmt.Sprint(p), fmt.Sprint("p = ", p), []int{c}
	if t.clustered() {
		names, values, where = "p, c", fmt.Sprint(p, ", ", c), fmt.Sprint(where, " AND c = ", c)
	}
	switch kind := m.rnd.IntN(12); {
	case kind < 5:
		record(c, "", "", expires)
		for _, column := range t.columns {
			if m.rnd.IntN(4) > 0 {
				names, values = names+", "+column, values+", "+set(column)
			}
		}
		return fmt.Sprintf("INSERT INTO %s (%s) VALUES (%s) %s", t.name, names, values, using+ttl)
	case kind < 9:
		return fmt.Sprintf("UPDATE %s %s SET %s = %s WHERE %s", t.name, using+ttl, column, set(column), where)
	case kind == 9:
		record(c, column, "", deletion)
		return fmt.Sprintf("DELETE %s FROM %s %s WHERE %s", column, t.name, using, where)
	case kind == 10:
		where, deleted = m.slice(t, p)
	}
	for _, c := range deleted {
		for _, column := range append([]string{""}, t.columns...) {
			record(c, column, "", deletion)
		}
	}
	return fmt.Sprintf("DELETE FROM %s %s WHERE %s", t.name, using, where)
}

// slice returns a condition for a partition or a range of it, and the keys that meet it.
func (m *model) slice(t modelTable, p int) (where string, keys []int) {
	where, keys = fmt.Sprint("p = ", p), slices.Clone(t.keys)
	for _, operator := range []string{pick(m, "", ">", ">="), pick(m, "", "<", "<=")} {
		if bound := pick(m, t.keys...); operator != "" && t.clustered() {
			where += fmt.Sprintf(" AND c %s %d", operator, bound)
			keys = slices.DeleteFunc(keys, func(c int) bool {
				return !map[string]bool{">": c > bound, ">=": c >= bound, "<": c < bound, "<=": c <= bound}[operator]
			})
		}
	}
	return where, keys
}

// query returns a SELECT on one partition, and its result.
func (m *model) query() (text, want string) {
	t, p := pick(m, modelTables...), pick(m, modelPartitions...)
	where, keys := m.slice(t, p)
	if t.clustered() && m.rnd.IntN(3) == 0 {
		x, y, z := pick(m, t.keys...), pick(m, t.keys...), pick(m, t.keys...)
		where = fmt.Sprintf("p = %d AND c IN (%d, %d, %d)", p, x, y, z)
		keys = slices.DeleteFunc(slices.Clone(t.keys), func(c int) bool { return c != x && c != y && c != z })
	}
	if order := pick(m, "", "ASC", "DESC"); order != "" && t.clustered() {
		where += " ORDER BY c " + order
		if slices.Sort(keys); order == "DESC" {
			slices.Reverse(keys)
		}
	}
	rows, limit := m.rows(t, p, keys), 1+m.rnd.IntN(8)
	return fmt.Sprintf("%s WHERE %s LIMIT %d", t.selectAll(), where, limit), strings.Join(rows[:min(limit, len(rows))], "\n")
}

// scan returns a SELECT of a whole table, and its result.
func (m *model) scan(t modelTable) (text, want string) {
	var rows []string
	for _, p := range modelPartitions {
		rows = append(rows, m.rows(t, p, t.keys)...)
	}
	return t.selectAll(), strings.Join(rows, "\n")
}

func (t modelTable) selectAll() string {
	text := "SELECT p"
	if t.clustered() {
		text += ", c"
	}
	for _, column := range t.columns {
		text += fmt.Sprintf(", %s, writetime(%[1]s)", column)
	}
	return text + " FROM " + t.name
}

func (m *model) rows(t modelTable, p int, keys []int) (rows []string) {
	for _, c := range keys {
		text := fmt.Sprint(p)
		if t.clustered() {
			text = fmt.Sprint(p, c)
		}
		_, exists := m.winner(modelCell{t.name, p, c, ""})
		for _, column := range t.columns {
			if w, live := m.winner(modelCell{t.name, p, c, column}); live {
				text, exists = fmt.Sprintf("%s %s %d", text, w.value, w.timestamp), true
			} else {
				text += " null null"
			}
		}
		if exists {
			rows = append(rows, text)
		}
	}
	return rows
}

func (m *model) winner(at modelCell) (w modelWrite, live bool) {
	if len(m.cells[at]) == 0 {
		return w, false
	}
	w = slices.MaxFunc(m.cells[at], func(a, b modelWrite) int {
		return cmp.Or(cmp.Compare(a.timestamp, b.timestamp), cmp.Compare(a.expires, b.expires), cmp.Compare(a.value, b.value))
	})
	return w, w.expires == 0 || w.expires != deletion && w.expires > time.Now().Unix()
}
