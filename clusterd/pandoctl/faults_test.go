package main

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/lease"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/seedjoin/member"
)

// fault is a row of TestFaultsAndRemedies.
type fault struct {
	name      string
	setup     drillSetup
	inject    func(d *drill)
	condition *health.Condition
	exit      int
	text      string         // pattern in the problem
	remedy    string         // the part of its remedy that follow carries out
	also      func(d *drill) // further checks while the fault lasts
	follow    func(d *drill)
}

func TestFaultsAndRemedies(t *testing.T) {
	longtest.OrRace(t)
	for _, faults := range [][]fault{nodeFaults(), quorumFaults(), diskFaults(), damageFaults(), ringFaults(), configurationFaults(), topologyFaults(), typedFaults(), sendFaults(), messageFaults()} {
		for _, f := range faults {
			t.Run(f.name, func(t *testing.T) {
				if f.setup.withRing || f.setup.configure != nil {
					longtest.Only(t)
				}
				runDrill(t, f.setup, f.run)
			})
		}
	}
}

func (f fault) run(d *drill) {
	f.inject(d)
	line := regexp.MustCompile(f.text + ".* -> .*" + regexp.QuoteMeta(f.remedy))
	d.awaitStatus(fmt.Sprintf("code %d, %s and %q", f.exit, f.condition.Code, line), func(code int, text string) bool {
		return code == f.exit && line.MatchString(text) && d.scrape()[f.condition.Code]
	})
	if f.also != nil {
		f.also(d)
	}
	f.follow(d)
}

func nodeFaults() []fault {
	return []fault{{
		name:      "a node has just crashed",
		inject:    func(d *drill) { d.crash(3) },
		condition: health.MembersUnreachable, exit: 1, text: "n3:1: it is not responding", remedy: "restart it with its directory",
		follow: func(d *drill) { d.restart(3) },
	}, {
		name:      "a node is dead for good",
		inject:    func(d *drill) { d.crash(3) },
		condition: health.StoreNodesMissing, exit: 1, text: "only 2 of the 3 nodes", remedy: "add new nodes",
		also: func(d *drill) {
			d.expect("status", 1, `REMOVED .*\nn3:1 +unreachable +2000-01-01T00:00:\d\dZ`)
			d.expect("why n3:1", 0, "it was removed at .* because it was unreachable")
			d.expect("safe-to-stop n2:1", 1, "not safe to stop n2:1: .*only 2 of the 3 nodes")
		},
		follow: func(d *drill) {
			d.startWith(new(machine))
			d.awaitHealthy()
			d.expect("status -admin n4:1", 0, `n3:1 +unreachable`) // which happened before it started
		},
	}, {
		name: "two nodes have left gracefully",
		inject: func(d *drill) {
			d.stop(3)
			d.expect("leave -dry-run n2:1", 0, "warning: shards will have only 1 of 3 replicas")
			d.stop(2)
		},
		condition: health.StoreNodesMissing, exit: 1, text: "only 1 of the 3 nodes", remedy: "restart the missing nodes with their directories",
		also: func(d *drill) {
			time.Sleep(3 * time.Minute)
			d.expect("status", 1, "8 replicas of shards are missing")
			if got := d.log.count("code=store_nodes_missing"); got != 1 {
				d.T.Errorf("got %d warnings in the log, want 1", got)
			}
		},
		follow: func(d *drill) { d.restart(2, 3) },
	}, {
		name: "a node is ready with an empty disk",
		inject: func(d *drill) {
			d.crash(3)
			d.machines[3] = new(machine)
			d.machines[3].durable.delay.Store(int64(150 * time.Millisecond))
			d.restart(3)
			d.Eventually("it is ready", func() bool { return d.Node(3).Healthy() == nil })
		},
		condition: health.StoreReplicasMissing, text: "replicas of shards are missing", remedy: "until pandoctl safe-to-stop allows it",
		follow: func(d *drill) {
			d.expect("safe-to-stop n2:1 -wait 1m", 0, `(?s)^it is safe to stop n2:1\nwaiting: .*majority`)
			d.crash(2)
			time.Sleep(10 * time.Second)
			d.depositAndCheck(0)
			d.restart(2)
		},
	}, {
		name:      "a link is broken",
		inject:    func(d *drill) { d.Cut(2, 3) },
		condition: health.LinkBroken, exit: 1, text: "between n2:1 and n3:1 is broken", remedy: "the network between them",
		follow: func(d *drill) { d.HealAll() },
	}}
}

func quorumFaults() []fault {
	const lost = "n1:1 has no quorum because it cannot reach n2:1, n3:1"
	returnAtNewAddresses := func(d *drill) {
		d.crash(2, 3)
		time.Sleep(10 * time.Second)
		d.startWith(d.machines[2])
		d.startWith(d.machines[3])
	}
	return []fault{{
		name:      "a node is partitioned",
		inject:    func(d *drill) { d.Split([]int{1}, []int{2, 3}) },
		condition: health.QuorumLost, exit: 1, text: lost, remedy: "repair the network",
		follow: func(d *drill) { d.HealAll() },
	}, {
		name:      "most nodes have crashed",
		inject:    func(d *drill) { d.crash(2, 3) },
		condition: health.QuorumLost, exit: 1, text: lost, remedy: "restart them with their directories at the same addresses",
		follow: func(d *drill) { d.restart(2, 3) },
	}, {
		name:      "most nodes have new addresses",
		inject:    returnAtNewAddresses,
		condition: health.QuorumLost, exit: 1, text: lost, remedy: "run pandoctl recover",
		follow: func(d *drill) { d.must("recover") },
	}, {
		name:      "most nodes have new addresses and there is no token",
		setup:     drillSetup{configure: func(_ *drill, _ int, cfg *clusterd.Config) { cfg.Seeds = []string{"n1:1"} }},
		inject:    returnAtNewAddresses,
		condition: health.QuorumLost, exit: 1, text: lost, remedy: "restart the remaining members with their directories",
		follow: func(d *drill) { d.restart(1) },
	}, {
		name:      "most replicas are gone",
		inject:    loseMajority,
		condition: health.ShardsWithoutPrimary, exit: 1, text: "4 shards have no primary", remedy: "start or repair the nodes that hold their replicas",
		also:   func(d *drill) { d.expect("status", 1, "8 replicas of shards are missing") },
		follow: func(d *drill) { d.restart(2, 3) },
	}, {
		name:      "the lease store is down",
		setup:     drillSetup{configure: func(d *drill, _ int, cfg *clusterd.Config) { cfg.Downing = lease.Majority{Store: lease.New(&d.lease)} }},
		inject:    func(d *drill) { d.lease.down.Store(true) },
		condition: health.NodeUnhealthy, exit: 1, text: "cannot acquire external lease: .*connection refused", remedy: "can reach the store of the external lease",
		also: func(d *drill) {
			d.expect("why n3:1", 0, "external lease")
			if _, body := d.get(1, "/ready"); !strings.Contains(body, "connection refused") {
				d.T.Errorf("/ready: got %q, want the error of the lease store", body)
			}
		},
		follow: func(d *drill) { d.lease.down.Store(false) },
	}}
}

func loseMajority(d *drill) {
	d.crash(2, 3)
	time.Sleep(10 * time.Second)
	d.must("recover")
}

func diskFaults() []fault {
	fill := func(percent int64) func(*drill) {
		return func(d *drill) { d.machines[3].durable.percentUsed.Store(percent); d.write() }
	}
	delay := func(by time.Duration) func(*drill) {
		return func(d *drill) {
			d.machines[3].durable.delay.Store(int64(by))
			for range 20 {
				d.write()
				time.Sleep(500 * time.Millisecond)
			}
		}
	}
	return []fault{{
		name:      "a disk has failed",
		inject:    func(d *drill) { d.machines[3].durable.broken.Store(true); d.write() },
		condition: health.StoreFailing, exit: 1, text: "n3:1: its store has failed", remedy: "start this node with an empty directory",
		also: func(d *drill) {
			time.Sleep(10 * time.Second)
			d.expect("nodes", 1, `n2:1 [ \d]+healthy\nn3:1 [ \d]+its store has failed`)
			d.expect("node n3:1", 0, "health +its store has failed")
			d.expect("why n3:1", 0, "(?s)its store has failed.* [1-4] of its replicas are catching up")
			d.expect("safe-to-stop n2:1", 1, "a store of n3:1 is faulty")
			d.expect("safe-to-stop n3:1", 0, "it is safe")
		},
		follow: func(d *drill) { d.crash(3); d.machines[3] = new(machine); d.restart(3) },
	}, {
		name:      "replicas are unreadable",
		inject:    func(d *drill) { time.Sleep(time.Second); d.crash(3); truncateCommands(d, 3); d.restart(3) },
		condition: health.StoreReplicasFailed, exit: 1, text: "n3:1: it cannot read its replicas", remedy: "start this node with an empty directory",
		follow: func(d *drill) { d.crash(3); d.machines[3] = new(machine); d.restart(3) },
	}, {
		name: "a disk is nearly full", inject: fill(85),
		condition: health.StoreNearlyFull, text: "n3:1: its disk is nearly full", remedy: "a larger disk",
		follow: fill(40),
	}, {
		name: "a disk is full", inject: fill(92),
		condition: health.StoreFull, exit: 1, text: "n3:1: its disk is full", remedy: "a larger disk",
		also:   func(d *drill) { d.expect("nodes", 1, `n3:1 [ \d]+its disk is full`) },
		follow: fill(40),
	}, {
		name: "a disk is slow", inject: delay(400 * time.Millisecond),
		condition: health.StoreSlow, exit: 1, text: "n3:1: a write to its disk takes", remedy: "check the disk",
		follow: delay(0),
	}, {
		name: "a directory was cloned",
		inject: func(d *drill) {
			clone := new(machine)
			d.check(clone.durable.Apply(contents(&d.machines[2].durable), true))
			d.startWith(clone)
		},
		condition: health.StoreUnused, exit: 1, text: "n4:1: its store is not used", remedy: "start this node with an empty directory",
		follow: func(d *drill) { d.crash(4); d.machines[4] = new(machine); d.restart(4) },
	}}
}

func damageFaults() []fault {
	damage := func(name string, setup drillSetup, disk func(*machine) *faultyDisk) fault {
		return fault{
			name: name + " is damaged", setup: setup,
			inject:    func(d *drill) { disk(d.machines[3]).findDamage(errors.New("wrong checksum")) },
			condition: health.StoreDamaged, exit: 1, text: "n3:1: wrong checksum", remedy: "start this node with an empty directory",
			also: func(d *drill) {
				d.expect("safe-to-stop n1:1", 1, "a store of n3:1 is faulty")
				d.expect("safe-to-stop n3:1", 0, "it is safe")
			},
			follow: func(d *drill) { d.crash(3); d.machines[3] = new(machine); d.restart(3) },
		}
	}
	return []fault{
		damage("the store of entities", drillSetup{}, func(m *machine) *faultyDisk { return &m.durable }),
		damage("the store of the ring", drillSetup{withRing: true}, func(m *machine) *faultyDisk { return &m.ring }),
		damage("the store of replicated data", drillSetup{withRing: true}, func(m *machine) *faultyDisk { return &m.replicated }),
	}
}

// truncateCommands damages the writes in a stopped node's Raft logs. Their checksums stay valid, since
// the node would otherwise refuse to start.
func truncateCommands(d *drill, node int) {
	const entryTag, headerSize = 'e', 9 // as in package layout
	disk := &d.machines[node].durable
	for _, op := range contents(disk) {
		if end := bytes.Index(op.Value, []byte(accounts.Name)); op.Key[0] == entryTag && end >= 0 {
			entry := bytes.Clone(op.Value[:end])
			storeformat.Seal(entry[headerSize:], op.Key, entry[:headerSize])
			d.check(disk.Apply([]store.Op{store.Put(op.Key, entry)}, true))
		}
	}
}

func ringFaults() []fault {
	setup := drillSetup{withRing: true}
	return []fault{{
		name: "a ring node is dead", setup: setup,
		inject:    func(d *drill) { d.crash(3) },
		condition: health.RingNodesMissing, exit: 1, text: "nodes missing in the ring: 1", remedy: "restart the missing nodes",
		also:   func(d *drill) { d.expect("safe-to-stop n2:1", 1, "every ring range") },
		follow: func(d *drill) { d.restart(3) },
	}, {
		name: "most ring nodes are dead", setup: setup, inject: loseMajority,
		condition: health.RingQuorumLost, exit: 1, text: "512 ring ranges have lost a majority", remedy: "restart the missing nodes",
		follow: func(d *drill) { d.restart(2, 3) },
	}, {
		name: "the disk of the ring has failed", setup: setup,
		inject:    func(d *drill) { d.machines[3].ring.broken.Store(true); d.write() },
		condition: health.RingStoreFailing, exit: 1, text: "n3:1: the ring cannot write", remedy: "repair the disk",
		follow: func(d *drill) { d.machines[3].ring.broken.Store(false) },
	}, {
		name: "the disk of replicated data has failed", setup: setup,
		inject:    func(d *drill) { d.machines[3].replicated.broken.Store(true); d.write() },
		condition: health.ReplicatedStoreFailing, exit: 1, text: "n3:1: changes to replicated data are in memory only", remedy: "repair the disk",
		follow: func(d *drill) { d.machines[3].replicated.broken.Store(false) },
	}}
}

// TestFinalizeEndsRollingUpgrade rolls a cluster to a future release.
func TestFinalizeEndsRollingUpgrade(t *testing.T) {
	longtest.OrRace(t)
	runDrill(t, drillSetup{}, func(d *drill) {
		d.configure = func(_ *drill, _ int, cfg *clusterd.Config) { cfg.Harness.Protocol = member.Protocol + 1 }
		for node := 1; node <= 3; node++ {
			if node > 1 {
				d.expect("finalize", 1, "these members run the previous release: .*n3:1")
			}
			d.expect("safe-to-stop -wait 1m "+d.Address(node), 0, "it is safe")
			d.stop(node)
			d.restart(node)
			d.Settle()
		}
		d.expect("finalize", 0, "can no longer roll back")
		d.expect("finalize", 0, "already finalized")
	})
}

func configurationFaults() []fault {
	const year = 365 * 24 * time.Hour
	validFor := year
	withTLS := drillSetup{configure: func(_ *drill, i int, cfg *clusterd.Config) { cfg.TLS = nodeTLS(fmt.Sprint("n", i), validFor) }}
	issue := func(period time.Duration) func(*drill) {
		return func(d *drill) { d.stop(3); validFor = period; d.restart(3) }
	}
	limitMemory := func(bytes int64) func(*drill) {
		return func(d *drill) { d.memoryLimit = bytes; d.restart(3) }
	}
	return []fault{{
		name: "the memory limit is reached", inject: limitMemory(1),
		condition: health.StoreMemoryFull, exit: 1, text: "n3:1: it has reached its memory limit", remedy: "raise durable.Config.MemoryLimit",
		follow: limitMemory(1 << 30),
	}, {
		name: "a certificate expires soon", setup: withTLS, inject: issue(48 * time.Hour),
		condition: health.CertificateExpiring, text: "n3:1: its TLS certificate or CA expires at 2000-01-03", remedy: "renew the certificate",
		follow: issue(year),
	}, {
		name: "a certificate has expired", setup: withTLS, inject: issue(10 * time.Second),
		condition: health.CertificateExpired, exit: 1, text: "n3:1: its TLS certificate or CA expired at", remedy: "renew the certificate",
		follow: issue(year),
	}}
}

// nodeTLS returns a configuration with a certificate that was issued a year ago, always by the same CA.
func nodeTLS(host string, validFor time.Duration) *tls.Config {
	key, issued := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)), time.Now().AddDate(-1, 0, 0)
	ca := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, NotBefore: issued, NotAfter: issued.AddDate(10, 0, 0)}
	ca.Subject.CommonName = "test CA"
	sign := func(template *x509.Certificate) *x509.Certificate {
		der, signErr := x509.CreateCertificate(rand.Reader, template, ca, key.Public(), key)
		cert, err := x509.ParseCertificate(der)
		if err != nil {
			panic(errors.Join(signErr, err))
		}
		return cert
	}
	roots := x509.NewCertPool()
	roots.AddCert(sign(ca))
	leaf := sign(&x509.Certificate{DNSNames: []string{host}, NotBefore: issued, NotAfter: time.Now().Add(validFor)})
	return &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{{Certificate: [][]byte{leaf.Raw}, PrivateKey: key}}}
}

// The test runs at a tenth of the real times: a node is away for 30 s instead of the five minutes that
// the manual allows, and no problem may last for a tenth of the delay of its alert.
func TestRollingRestartRaisesNoAlert(t *testing.T) {
	longtest.Only(t)
	runDrill(t, drillSetup{withRing: true}, func(d *drill) {
		since := map[string]time.Time{}
		observe := func(period time.Duration) {
			for end := time.Now().Add(period); time.Now().Before(end); time.Sleep(5 * time.Second) {
				raised := d.scrape()
				for _, c := range health.Conditions() {
					if !raised[c.Code] {
						delete(since, c.Code)
						continue
					}
					since[c.Code] = cmp.Or(since[c.Code], time.Now())
					if lasted := time.Since(since[c.Code]); lasted >= c.AlertAfter/10 {
						d.T.Fatalf("%s has lasted %v, and its alert fires after %v", c.Code, lasted, c.AlertAfter)
					}
				}
			}
		}
		for i := 1; i <= 3; i++ {
			d.write()
			if status, body := d.get(i, "/safe-to-stop?wait=1m"); status != http.StatusOK {
				d.T.Fatalf("node %d: got %d %s", i, status, body)
			}
			d.stop(i)
			observe(30 * time.Second)
			d.restart(i)
			observe(15 * time.Second)
		}
		d.awaitHealthy()
		d.says(false, "REMOVED", "status")
		d.expect("status", 0, `(?s)^cluster test \(.*\nn3:1 +up +\d\ds `)
	})
}

func TestShardsDoNotMoveToADeadNode(t *testing.T) {
	runDrill(t, drillSetup{}, func(d *drill) {
		d.crash(3)
		for range 50 {
			time.Sleep(200 * time.Millisecond)
			for _, s := range d.shards() {
				if s.MovingTo == "n3:1" {
					d.T.Fatalf("got %+v", s)
				}
			}
		}
		d.restart(3)
	})
}
