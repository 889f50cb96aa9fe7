package launcher

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// TestFreeAddresses: two programs at a time get other addresses, also where nobody listens yet.
func TestFreeAddresses(t *testing.T) {
	const many = 250
	all, err := FreeAddresses(many)
	if err != nil {
		t.Fatal(err)
	}
	if os.Getenv("PANDO_TEST_PORTS") != "" {
		fmt.Println(strings.Join(all, "\n"))
		return
	}
	other := exec.Command(os.Args[0], "-test.run=^TestFreeAddresses$")
	other.Env = append(os.Environ(), "PANDO_TEST_PORTS=1")
	out, err := other.Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.SplitSeq(string(out), "\n") {
		if strings.HasPrefix(line, "127.") {
			all = append(all, line)
		}
	}
	if slices.Sort(all); len(slices.Compact(slices.Clone(all))) != 2*many {
		t.Errorf("got %d addresses, want %d different ones: %q", len(all), 2*many, all)
	}
}
