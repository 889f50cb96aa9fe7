package syntax

import (
	"errors"
	"reflect"
	"runtime"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	place := func(i int) Term { return Term{Kind: BindMarker, Index: i} }
	limit := place(1)
	ttl, stamp := Term{Kind: Integer, Text: "60"}, place(2)
	for text, want := range map[string]Statement{
		"USE \"Shop\"": &Use{"Shop"},
		"create keyspace if not exists shop with replication = {'class': 'SimpleStrategy', 'replication_factor': 3} and durable_writes = true;": &CreateKeyspace{
			Name: "shop", IfNotExists: true, Replication: map[string]string{"class": "SimpleStrategy", "replication_factor": "3"}},
		"CREATE TABLE shop.carts (id text PRIMARY KEY, n int)": &CreateTable{
			Table: Name{"shop", "carts"}, Columns: []Column{{"id", "text"}, {"n", "int"}}, Partition: []string{"id"}},
		"CREATE TABLE t (a text, b int, c blob, PRIMARY KEY ((a), b)) WITH CLUSTERING ORDER BY (b DESC) AND comment = 'it''s' AND caching = {'keys': 'ALL'}": &CreateTable{
			Table: Name{"", "t"}, Columns: []Column{{"a", "text"}, {"b", "int"}, {"c", "blob"}}, Partition: []string{"a"}, Clustering: []string{"b"},
			Order: []Order{{"b", true}}, Options: []Option{{Name: "comment", Value: Term{Kind: String, Text: "it's"}}, {Name: "caching", Map: map[string]string{"keys": "ALL"}}}},
		"DROP TABLE IF EXISTS shop.carts": &DropTable{Name{"shop", "carts"}, true},
		"DROP KEYSPACE shop":              &DropKeyspace{Name: "shop"},
		"TRUNCATE TABLE t":                &Truncate{Name{"", "t"}},
		"DESC TABLE shop.carts":           &Describe{"table", Name{"shop", "carts"}},
		"DESCRIBE KEYSPACES":              &Describe{What: "keyspaces"},
		"INSERT INTO t (a, b) VALUES (?, :n) USING TTL 60 AND TIMESTAMP ?": &Insert{
			Table: Name{"", "t"}, Columns: []string{"a", "b"}, Values: []Term{place(0), {Kind: BindMarker, Text: "n", Index: 1}}, Using: Using{&stamp, &ttl}},
		"UPDATE t SET a = 0xFF, b = -1.5e3 WHERE c IN (1, null) AND d = now()": &Update{
			Table: Name{"", "t"}, Set: []Assignment{{"a", Term{Kind: Blob, Text: "FF"}}, {"b", Term{Kind: Float, Text: "-1.5e3"}}},
			Where: []Relation{{Column: "c", Operator: "in", Values: []Term{{Kind: Integer, Text: "1"}, {Kind: Null}}},
				{Column: "d", Operator: "=", Values: []Term{{Kind: Call, Text: "now"}}}}},
		"DELETE a FROM t WHERE b = 123e4567-e89b-12d3-a456-426614174000 -- all": &Delete{
			Table: Name{"", "t"}, Columns: []string{"a"}, Where: []Relation{{Column: "b", Operator: "=", Values: []Term{{Kind: UUID, Text: "123e4567-e89b-12d3-a456-426614174000"}}}}},
		"BEGIN UNLOGGED BATCH DELETE FROM t WHERE a = 'x'; APPLY BATCH": &Batch{
			Unlogged: true, Statements: []Statement{&Delete{Table: Name{"", "t"}, Where: []Relation{{Column: "a", Operator: "=", Values: []Term{{Kind: String, Text: "x"}}}}}}},
		"SELECT a, count(*) AS n, writetime(\"B\") FROM t WHERE token(a) > ? ORDER BY b DESC LIMIT ? ALLOW FILTERING": &Select{
			Table: Name{"", "t"}, Columns: []Selector{{Column: "a"}, {Function: "count", As: "n"}, {Function: "writetime", Column: "B"}},
			Where: []Relation{{Column: "a", Token: true, Operator: ">", Values: []Term{place(0)}}}, Order: []Order{{"b", true}}, Limit: &limit},
		"SELECT * FROM system.local WHERE key='local'": &Select{
			Table: Name{"system", "local"}, Where: []Relation{{Column: "key", Operator: "=", Values: []Term{{Kind: String, Text: "local"}}}}},
	} {
		if got, err := Parse(text); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %+v, %v\nwant %+v", text, got, err, want)
		}
	}
}

func TestParseRejectsInvalidAndUnsupportedStatements(t *testing.T) {
	for text, want := range map[string]string{
		"":                            "line 1:0 found the end where a statement was expected",
		"SELEKT 1":                    "line 1:0 no viable alternative at input 'selekt'",
		"SELECT *\n FORM t":           "line 2:1 found 'form' where 'from' was expected",
		"SELECT * FROM t; SELECT":     "line 1:17 found 'select' where the end was expected",
		"SELECT * FROM t WHERE a = '": "line 1:26 unterminated text after '",
		"SELECT * FROM t WHERE a ~ 1": "line 1:24 no viable alternative at character '~'",
		"USE é":                       "line 1:4 no viable alternative at character 'é'",
		"SELECT * FROM t /* x":        "line 1:16 unterminated comment",
		"DELETE FROM t":               "line 1:13 found the end where 'where' was expected",

		"INSERT INTO t (a) VALUES (1) IF NOT EXISTS":  "a condition (if): not supported by this server",
		"UPDATE t SET n = n + 1 WHERE a = 1":          "a change that depends on the value: not supported by this server",
		"CREATE TABLE t (a frozen<list<int>>)":        "the type frozen<list<int>>: not supported by this server",
		"CREATE INDEX ON t (a)":                       "create index: not supported by this server",
		"ALTER TABLE t ADD b int":                     "alter: not supported by this server",
		"SELECT DISTINCT a FROM t":                    "distinct: not supported by this server",
		"INSERT INTO t (a) VALUES ([1, 2])":           "a value with several parts: not supported by this server",
		"INSERT INTO t (a) VALUES (f(f(f(f(f(1))))))": "a deeper nesting of functions: not supported by this server",
	} {
		_, err := Parse(text)
		var mistake *Error
		if err == nil || err.Error() != want {
			t.Errorf("%q: got %v, want %s", text, err, want)
		} else if offered := !strings.HasSuffix(want, ErrUnsupported.Error()); errors.As(err, &mistake) != offered || errors.Is(err, ErrUnsupported) == offered {
			t.Errorf("%q: got a %T", text, err)
		}
	}
	if _, err := Parse("SELECT a" + strings.Repeat(",a", MaxTokens) + " FROM t"); !errors.Is(err, ErrUnsupported) {
		t.Errorf("a very long statement: got %v", err)
	}
}

// TestLongType: refusing a type costs memory in proportion to its length.
func TestLongType(t *testing.T) {
	text := "CREATE TABLE t (a tuple<int" + strings.Repeat(",int", 5000) + ">)"
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Parse(text)
	runtime.ReadMemStats(&after)
	if !errors.Is(err, ErrUnsupported) {
		t.Errorf("got %.80v, want %v", err, ErrUnsupported)
	}
	if got, limit := int(after.TotalAlloc-before.TotalAlloc), 200*len(text); got > limit {
		t.Errorf("allocated %d bytes, want at most %d", got, limit)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("SELECT a, count(*) AS n FROM t WHERE token(a) > ? AND b IN ('x', 0x00) ORDER BY b DESC LIMIT 3")
	f.Add("CREATE TABLE t (a text, PRIMARY KEY ((a), b)) WITH CLUSTERING ORDER BY (b DESC) AND x = {'a': 1}")
	f.Add("BEGIN BATCH UPDATE t USING TTL 1 SET a = -NaN WHERE b = $$ $$; APPLY BATCH")
	f.Fuzz(func(t *testing.T, text string) {
		s, err := Parse(text)
		var mistake *Error
		if err != nil && !errors.As(err, &mistake) && !errors.Is(err, ErrUnsupported) {
			t.Errorf("got a %T: %v", err, err)
		}
		if (s == nil) != (err != nil) {
			t.Errorf("got %v and %v", s, err)
		}
	})
}
