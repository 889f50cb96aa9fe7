//go:build unix

package seedflag

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// Whoever presses Ctrl-C twice, quickly, does not wait for a node that cannot leave, and is
// told why it has ended. The other node stands still, so that there is no quorum to leave by.
func TestSystemSecondSignal(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	for sample, start := range samples(t) {
		t.Run(sample, func(t *testing.T) {
			t.Parallel()
			listen, admin := proctest.Ports(t, 2), proctest.Ports(t, 2)
			var nodes []*proctest.Process
			for i := range listen {
				nodes = append(nodes, start(t, nil, "-listen", listen[i], "-admin", admin[i], "-seeds", strings.Join(listen, ",")))
			}
			for i := range admin {
				proctest.Eventually(t, time.Minute, func() error { return sees(admin[i], listen[1-i]) })
			}
			signal := func(i int, s os.Signal) {
				if err := nodes[i].Cmd.Process.Signal(s); err != nil {
					t.Fatal(err)
				}
			}
			signal(1, syscall.SIGSTOP)
			signal(0, os.Interrupt)
			proctest.Eventually(t, time.Minute, func() error { // a busy machine may take both signals for one
				if err := sees(admin[0], ""); err == nil || !strings.Contains(err.Error(), "leaving") {
					return fmt.Errorf("the node does not leave: %v", err)
				}
				return nil
			})
			time.Sleep(200 * time.Millisecond) // as fast as somebody who is in a hurry
			signal(0, os.Interrupt)
			if code := nodes[0].Ends(30 * time.Second); code != 1 {
				t.Errorf("got exit code %d, want 1", code)
			}
			if got := nodes[0].Log.String(); !strings.Contains(got, "stopped at once by a second signal") || strings.Contains(got, "canceled") {
				t.Errorf("got %s", got)
			}
		})
	}
}
