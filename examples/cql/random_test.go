package main

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/internal/proctest"
)

var (
	seedsFlag     = flag.Uint64("seeds", 2, "how many seeds TestRandomStatements tries")
	cassandraFlag = flag.String("cassandra", "", "`address` of a Cassandra node in which TestSystemSameAsCassandra may create a keyspace")
)

func createModelTables(v *testClient, name string) {
	v.t.Helper()
	v.cql(strings.Replace(keyspace, "shop", name, 1))
	expectAnswers(v, "USE "+name, "using "+name)
	for _, t := range modelTables {
		expectAnswers(v, "CREATE TABLE "+t.name+" "+t.definition, "created")
	}
}

// TestRandomStatements writes at ONE to replicas that cannot reach each other, with TTLs. Reads at ALL
// must match the model at once, and reads at ONE after anti-entropy.
func TestRandomStatements(t *testing.T) {
	proctest.LongOnly(t)
	for seed := range *seedsFlag {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			runScenario(t, 3, func(k *kit) {
				m, clients := newModel(seed, true), []*testClient{k.connect(1), k.connect(2), k.connect(3)}
				createModelTables(clients[0], "shop")
				clients[1].cql("USE shop")
				clients[2].cql("USE shop")
				check := func(level native.Level, text, want string) {
					if got := clients[m.rnd.IntN(3)].query(level, text); got != want {
						k.T.Fatalf("%s at %s\n got %q\nwant %q", text, level, got, want)
					}
				}
				for range 12 {
					lagging := m.rnd.Perm(3)
					k.Split([]int{lagging[0] + 1}, []int{lagging[1] + 1, lagging[2] + 1})
					for range 80 {
						check(native.One, m.statement(), "void")
						time.Sleep(15 * time.Millisecond)
					}
					k.HealAll()
					for _, level := range []native.Level{native.All, native.One} {
						for range 40 {
							text, want := m.query()
							check(level, text, want)
						}
						text, want := m.scan(pick(m, modelTables...))
						check(level, text, want)
						time.Sleep(3 * time.Second)
					}
				}
			})
		})
	}
}

// TestSystemSameAsCassandra sends 20,000 random changes to Cassandra and to three real nodes. After
// each, a random query must return the model's rows from both.
func TestSystemSameAsCassandra(t *testing.T) {
	if *cassandraFlag == "" {
		t.Skip("needs -cassandra")
	}
	addresses := rows(t, 2)
	proctest.Start(t, asCQL, "-listen", addresses[0], "-clients", addresses[1]).Says(upTime, "all 3 nodes are up")
	m, name := newModel(1, false), fmt.Sprint("pando_", time.Now().Unix())
	servers := []*testClient{connectTCP(t, *cassandraFlag), connectTCP(t, addresses[1])}
	for _, v := range servers {
		createModelTables(v, name)
		defer v.cql("DROP KEYSPACE " + name)
	}
	compared := 0
	for i := range 20_000 {
		statement := m.statement()
		query, want := m.query()
		if i%100 == 99 {
			query, want = m.scan(pick(m, modelTables...))
		}
		for _, v := range servers {
			if got := v.cql(statement); !strings.HasSuffix(got, "void") {
				t.Fatalf("%s, statement %d: %s: got %s", v.conn.RemoteAddr(), i, statement, got)
			}
			if got := v.inPages(query, 1+i%7); got != want {
				t.Fatalf("%s, after statement %d: %s\n got %q\nwant %q", v.conn.RemoteAddr(), i, query, got, want)
			}
		}
		compared += len(slices.Collect(strings.Lines(want)))
	}
	t.Logf("compared %d rows", compared)
}
