package upgradetest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

const rooms = 6

// TestSystemUpgradeChat rolls the chat forward and back. In each room two users talk,
// one with the released client and one with the present one; at each step somebody new
// comes and reads what was said.
func TestSystemUpgradeChat(t *testing.T) {
	from, to := startParallel(t)
	c := newCluster(t, "chat", func(c *cluster, node int) []string { return []string{"-http", c.public[node]} }, membersSettled)
	c.form(from)
	var all []*room
	for i := range rooms {
		all = append(all, openRoom(t, fmt.Sprint("room", i), c.public[i%nodes], from, to))
	}
	for _, r := range all {
		r.begun()
	}
	step := func(node int, b build) {
		t.Helper()
		c.replace(node, b)
		for _, r := range all {
			r.visit(c.public[node], b)
		}
		c.tell("%s", report(all))
	}
	for node := nodes - 1; node >= 0; node-- {
		step(node, to)
	}
	c.tell("all nodes run %s; now back", to.version)
	for node := range nodes {
		step(node, from)
	}
	for _, r := range all {
		r.close()
	}
}

// report tells what the rooms' users have noticed since the last one.
func report(all []*room) string {
	lines, gap := 0, time.Duration(0)
	for _, r := range all {
		for _, u := range r.users {
			lines += len(u.lines())
			gap = max(gap, u.longest())
		}
	}
	return fmt.Sprintf("%d lines read by %d users; longest time without a line in a room %v", lines, 2*len(all), gap.Round(time.Millisecond))
}

// membersSettled asks each node whether it sees all of them up.
func membersSettled(c *cluster) error {
	for node, address := range c.public {
		var state struct {
			Members []struct {
				Address, Status string
				Reachable       bool
			}
		}
		answer, err := (&http.Client{Timeout: replyTime}).Get("http://" + address + "/members")
		if err != nil {
			return err
		}
		err = json.NewDecoder(answer.Body).Decode(&state)
		_ = answer.Body.Close() // it was read
		if err != nil {
			return err
		}
		up := 0
		for _, m := range state.Members {
			if m.Status == "up" && m.Reachable {
				up++
			}
		}
		if up != nodes || len(state.Members) != nodes {
			return fmt.Errorf("node %d sees %+v, want %d members up", node, state.Members, nodes)
		}
	}
	return nil
}

// room is a room and two users who talk there.
type room struct {
	t      *testing.T
	name   string
	users  []*user
	visits [][]string // what those who came later have read
}

func openRoom(t *testing.T, name, address string, clients ...build) *room {
	t.Helper()
	r := &room{t: t, name: name}
	for i, b := range clients {
		r.users = append(r.users, join(t, address, name, fmt.Sprintf("%s-user%d", name, i), b))
	}
	for i, u := range r.users { // each sees the other before the first line is said
		u.process.Says(settleTime, r.users[len(r.users)-1-i].name)
	}
	for _, u := range r.users {
		go u.talk() // until the user is to stop
	}
	return r
}

// begun waits until both have read a line.
func (r *room) begun() {
	r.t.Helper()
	for _, u := range r.users {
		proctest.Eventually(r.t, settleTime, func() error {
			if lines := u.lines(); lines[0] == "" {
				return fmt.Errorf("%s has read no line", u.name)
			}
			return nil
		})
	}
}

// visit lets somebody come, say one line, and leave.
func (r *room) visit(address string, b build) {
	r.t.Helper()
	u := join(r.t, address, r.name, fmt.Sprintf("%s-visitor%d", r.name, len(r.visits)), b)
	u.say("good day")
	u.leave()
	u.missedNothing()
	r.visits = append(r.visits, u.lines())
}

// lastLines is the least history that a room shows to a new user, if it has that much.
const lastLines = 100

// close ends the talk, and checks that all was heard by everybody: once, in one order,
// and each one's lines in the order in which they were said.
func (r *room) close() {
	r.t.Helper()
	total := len(r.visits)
	for _, u := range r.users {
		total += u.stop()
	}
	for _, u := range r.users {
		for end := time.Now().Add(patience); len(u.lines()) < total && time.Now().Before(end); {
			time.Sleep(proctest.Poll)
		}
	}
	heard := r.users[0].lines()
	for _, u := range r.users {
		if lines := u.lines(); !slices.Equal(lines, heard) {
			i := 0
			for i < min(len(lines), len(heard)) && lines[i] == heard[i] {
				i++
			}
			r.t.Errorf("%s has read %d lines, %s %d; they differ from line %d on: %q, %q",
				u.name, len(lines), r.users[0].name, len(heard), i+1, lines[i:min(i+3, len(lines))], heard[i:min(i+3, len(heard))])
		}
		u.leave()
		u.missedNothing()
	}
	next := map[string]int{}
	for _, line := range heard {
		for _, u := range r.users {
			if line == fmt.Sprintf("%s: %d", u.name, next[u.name]) {
				next[u.name]++
			}
		}
	}
	for _, u := range r.users {
		if next[u.name] != u.said || len(heard) != total {
			r.t.Errorf("%s: %d of the %d lines of %s were read in order, and %d of %d in all", r.name, next[u.name], u.said, u.name, len(heard), total)
		}
	}
	for i, lines := range r.visits {
		said := fmt.Sprintf("%s-visitor%d: good day", r.name, i)
		first, came := slices.Index(heard, lines[0]), slices.Index(heard, said)
		if first < 0 || came-first < min(came, lastLines-1) || !slices.Equal(lines, heard[first:min(first+len(lines), len(heard))]) {
			r.t.Errorf("%s: visitor %d, who came at line %d, has read %d lines from %d on, which are not those of the room", r.name, i, came, len(lines), first)
		}
	}
}
