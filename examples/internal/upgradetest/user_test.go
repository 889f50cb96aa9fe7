package upgradetest

import (
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// talkPause is the time between two lines of one user.
const talkPause = 50 * time.Millisecond

// user is a process of chat join.
type user struct {
	t       *testing.T
	name    string
	process *proctest.Process
	in      io.WriteCloser
	said    int // lines, once ended is closed
	enough  chan struct{}
	ended   chan struct{}

	mu    sync.Mutex
	heard strings.Builder
	last  time.Time
	gap   time.Duration // the longest time without a line, since longest was called
}

func join(t *testing.T, address, room, name string, b build) *user {
	t.Helper()
	u := &user{t: t, name: name, enough: make(chan struct{}), ended: make(chan struct{})}
	cmd := exec.Command(b.program("chat"), "join", "-http", address, "-room", room, "-user", name)
	cmd.Stdout = u
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	u.in, u.process = in, proctest.StartCommand(t, cmd)
	return u
}

// Write takes the room's lines, as the process prints them.
func (u *user) Write(p []byte) (int, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if now := time.Now(); u.last.IsZero() {
		u.last = now
	} else {
		u.gap, u.last = max(u.gap, now.Sub(u.last)), now
	}
	return u.heard.Write(p)
}

// lines are all that the user has read.
func (u *user) lines() []string {
	u.mu.Lock()
	defer u.mu.Unlock()
	return strings.Split(strings.TrimSuffix(u.heard.String(), "\n"), "\n")
}

func (u *user) longest() time.Duration {
	u.mu.Lock()
	defer u.mu.Unlock()
	gap := u.gap
	u.gap = 0
	return gap
}

// say gives the process a line. It fails if that has ended, which leave reports.
func (u *user) say(line string) bool {
	_, err := fmt.Fprintln(u.in, line)
	return err == nil
}

// talk counts until stop.
func (u *user) talk() {
	defer close(u.ended)
	tick := time.NewTicker(talkPause)
	defer tick.Stop()
	for u.say(fmt.Sprint(u.said)) {
		u.said++
		select {
		case <-tick.C:
		case <-u.enough:
			return
		}
	}
}

// stop ends the talk and returns how many lines were said.
func (u *user) stop() int {
	close(u.enough)
	<-u.ended
	return u.said
}

// leave waits until the room has all that was said; nobody was refused.
func (u *user) leave() {
	u.t.Helper()
	_ = u.in.Close() // the process may have ended
	if code := u.process.Ends(patience); code != 0 {
		u.t.Errorf("%s: got exit code %d, want 0", u.name, code)
	}
}

// missedNothing: no line was given up.
func (u *user) missedNothing() {
	u.t.Helper()
	for _, loss := range []string{"* some lines are missing", "* the room lost some lines"} {
		if strings.Contains(u.process.Log.String(), loss) {
			u.t.Errorf("%s was told %q", u.name, loss)
		}
	}
}
