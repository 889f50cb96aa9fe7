package sim

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// A view can be active where n2 has only acknowledged it. Whom it admitted hosts under a
// lease, which must have ended before a branch without that member becomes active.
func TestASuccessionWaitsForTheLeaseOfANewMember(t *testing.T) {
	var p interpreter
	for l := range strings.SplitSeq(`seeds n1
start n1 n2
settle 10s
lose commit n1 n3 > n2
start n3
run 300ms
cut n1 n2 | n3
crash n1
start n1`, "\n") {
		if _, err := p.exec(l); err != nil {
			t.Fatal(err)
		}
	}
	s := p.sim
	n2, n3 := &s.node(2).seen.views, &s.node(3).seen.views
	if _, leased := s.Lease(3); !leased || n3.Active.Number != n2.Decided.Number+1 {
		t.Fatalf("n3 has a lease: %t, in view %d; want one in the view after %d", leased, n3.Active.Number, n2.Decided.Number)
	}
	for n2.Identity == n3.Identity || n2.Active != n2.Decided {
		if s.Run(10 * time.Millisecond); s.Err() != nil || s.Now() > time.Minute {
			t.Fatalf("n2 does not go on: %v", s.Err())
		}
	}
	if lease, valid := s.Lease(3); valid {
		t.Errorf("n2 goes on without n3, whose lease lasts %v yet", lease.Until.Sub(s.clock(s.node(3))))
	}
}

// A view that n2 has only acknowledged is active elsewhere, and has removed somebody whom n2 would
// go on with. What that one hosted runs at a member without a vote, whose lease outlasts the voters.
func TestNoSuccessionWithAMemberThatAnAcknowledgedViewRemoves(t *testing.T) {
	race.SkipPure(t)
	for removed, script := range map[string]string{
		"the leader": `nonvoting n3
start n1 n2 n3
settle 10s
lose commit delta heartbeat gone n1 n3 > n2
down n2 at n1
run 50ms
cut n1 n3 | n2
run 3s
heal
cut n1 n2 | n3
crash n1
start n1`,
		"a voter": `nonvoting n6
start n1 n2 n3 n4 n5 n6
settle 10s
lose commit delta heartbeat gone n1 n4 n5 n6 > n2
cut n1 n4 n5 n6 | n3
down n3 at n1
run 50ms
cut n1 n4 n5 n6 | n2
run 2300ms
heal
cut n1 n2 n3 n4 n5 | n6
crash n1 n4 n5
start n1 n4 n5`,
		"a member without a vote": `nonvoting n3 n4
start n1 n2 n3 n4
settle 10s
lose commit delta heartbeat gone n1 n4 > n2
cut n1 n4 | n3
down n3 at n1
run 50ms
cut n1 n4 | n2
run 2300ms
heal
cut n1 n2 n3 | n4
crash n1
start n1`,
	} {
		t.Run(removed, func(t *testing.T) {
			for seed := 1; seed <= 20; seed++ {
				text := fmt.Sprintf("seed %d\nrejoin 1s\nseeds n1\n%s\nrun 5s\nheal\nfinish 90s", seed, script)
				if _, err := ParseScript(text).Run(Config{}); err != nil {
					t.Errorf("seed %d: %.150s", seed, err)
				}
			}
		})
	}
}
