// Cqlbench measures reads and writes of 100-byte rows against a Cassandra-compatible cluster, at each
// consistency level, with 1 and 32 clients. With -beside, it alternates with a second cluster, such
// as Cassandra itself, and prints the ratios.
//
//	go run . -hosts 127.0.0.1,127.0.0.2,127.0.0.3
//	go run . -hosts 127.0.0.1,127.0.0.2,127.0.0.3 -beside 127.0.1.1,127.0.1.2,127.0.1.3
//
// It creates the keyspace bench with replication factor 3, and overwrites its table.
package main

import (
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	gocql "github.com/apache/cassandra-gocql-driver/v2"
)

var (
	hosts  = flag.String("hosts", "127.0.0.1", "comma-separated `addresses` of the cluster's nodes")
	beside = flag.String("beside", "", "`addresses` of the cluster to compare with")
	rounds = flag.Int("rounds", 5, "`number` of rounds; medians are printed")
	length = flag.Duration("d", 2*time.Second, "`duration` of each measurement")
	keys   = flag.Int("keys", 100_000, "`number` of rows, which are written first")
)

const size = 100 // of a value

func main() {
	log.SetFlags(0)
	flag.Parse()
	clusters := []*cluster{open(*hosts)}
	if *beside != "" {
		clusters = append(clusters, open(*beside))
	}
	for _, c := range clusters {
		log.Printf("%s: writing %d rows", c.hosts, *keys)
		c.fill()
	}
	results := make([]map[load][]result, len(clusters))
	for i := range results {
		results[i] = map[load][]result{}
	}
	for round := range *rounds {
		log.Printf("round %d of %d", round+1, *rounds)
		for _, l := range loads() {
			for i, c := range clusters {
				results[i][l] = append(results[i][l], c.measure(l))
			}
		}
	}
	fmt.Println("| | rows/s | p50 ms | p99 ms |\n|---|---:|---:|---:|")
	for _, l := range loads() {
		fmt.Printf("| %s |", l)
		for _, of := range []func(result) float64{result.perSecond, quantile(0.5), quantile(0.99)} {
			fmt.Printf(" %s |", compared(results, l, of))
		}
		fmt.Println()
	}
	for i, c := range clusters {
		for l, all := range results[i] {
			for _, r := range all {
				if r.failed > 0 {
					fmt.Fprintf(os.Stderr, "%s, %s: %d failed, the last with: %v\n", c.hosts, l, r.failed, r.err)
				}
			}
		}
	}
}

// compared formats the median of a figure and its ratios to the second cluster.
func compared(results []map[load][]result, l load, of func(result) float64) string {
	var own, ratios []float64
	for round, r := range results[0][l] {
		own = append(own, of(r))
		if len(results) > 1 {
			ratios = append(ratios, of(r)/of(results[1][l][round]))
		}
	}
	text := fmt.Sprintf("%.4g", median(own))
	if len(ratios) > 0 {
		text += fmt.Sprintf(", × %.2f [%.2f–%.2f]", median(ratios), slices.Min(ratios), slices.Max(ratios))
	}
	return text
}

func median(list []float64) float64 {
	slices.Sort(list)
	return list[len(list)/2]
}

// load is the workload of one measurement.
type load struct {
	write   bool
	level   gocql.Consistency
	clients int
}

func (l load) String() string {
	return fmt.Sprintf("%s %s, %d", map[bool]string{true: "write", false: "read"}[l.write], l.level, l.clients)
}

func loads() (all []load) {
	for _, clients := range []int{1, 32} {
		for _, write := range []bool{true, false} {
			for _, level := range []gocql.Consistency{gocql.One, gocql.Quorum, gocql.All} {
				all = append(all, load{write, level, clients})
			}
		}
	}
	return all
}

type cluster struct {
	hosts   string
	session *gocql.Session
}

func open(hosts string) *cluster {
	cfg := gocql.NewCluster(strings.Split(hosts, ",")...)
	cfg.PoolConfig.HostSelectionPolicy = gocql.TokenAwareHostPolicy(gocql.RoundRobinHostPolicy())
	cfg.Timeout = 10 * time.Second
	session, err := cfg.CreateSession()
	if err != nil {
		log.Fatalf("%s: %v", hosts, err)
	}
	for _, statement := range []string{
		"CREATE KEYSPACE IF NOT EXISTS bench WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 3}",
		"CREATE TABLE IF NOT EXISTS bench.rows (name text PRIMARY KEY, value blob)",
	} {
		if err := session.Query(statement).Exec(); err != nil {
			log.Fatalf("%s: %s: %v", hosts, statement, err)
		}
	}
	return &cluster{hosts, session}
}

func (c *cluster) do(l load, key int) error {
	name := fmt.Sprint("row ", key)
	if l.write {
		value := make([]byte, size)
		value[0] = byte(rand.Int())
		return c.session.Query("INSERT INTO bench.rows (name, value) VALUES (?, ?)", name, value).Consistency(l.level).Exec()
	}
	var value []byte
	return c.session.Query("SELECT value FROM bench.rows WHERE name = ?", name).Consistency(l.level).Scan(&value)
}

// fill writes each row once.
func (c *cluster) fill() {
	const clients = 32
	var wg sync.WaitGroup
	for client := range clients {
		wg.Go(func() {
			for key := client; key < *keys; key += clients {
				if err := c.do(load{write: true, level: gocql.Quorum}, key); err != nil {
					log.Fatalf("%s: %v", c.hosts, err)
				}
			}
		})
	}
	wg.Wait()
}

// result is what one measurement found.
type result struct {
	took   time.Duration
	times  []time.Duration // of those that succeeded, sorted
	failed int
	err    error
}

func (r result) perSecond() float64 { return float64(len(r.times)) / r.took.Seconds() }

func quantile(q float64) func(result) float64 {
	return func(r result) float64 {
		if len(r.times) == 0 {
			return 0
		}
		return float64(r.times[int(q*float64(len(r.times)-1))]) / 1e6
	}
}

func (c *cluster) measure(l load) (r result) {
	var mu sync.Mutex
	var wg sync.WaitGroup
	begin := time.Now()
	for range l.clients {
		wg.Go(func() {
			var own result
			for time.Since(begin) < *length {
				start := time.Now()
				if err := c.do(l, rand.IntN(*keys)); err != nil {
					own.failed, own.err = own.failed+1, err
					continue
				}
				own.times = append(own.times, time.Since(start))
			}
			mu.Lock()
			defer mu.Unlock()
			r.times = append(r.times, own.times...)
			r.failed += own.failed
			if own.err != nil {
				r.err = own.err
			}
		})
	}
	wg.Wait()
	r.took = time.Since(begin)
	slices.Sort(r.times)
	return r
}
