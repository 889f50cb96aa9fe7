package main

import (
	"bufio"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/slots"
)

func TestAssignKeys(t *testing.T) {
	const (
		low  = "a low:1@2 myself,master - 0 0 1 connected 0-99 100 101-8191\n"
		rest = "b high:1@2 master - 0 0 2 connected 8192-16383 [5->-a]\nc replica:1@2 slave a 0 0 1 connected\n"
	)
	all, err := assignKeys(low+rest, 100_000)
	if err != nil || len(all) != 2 {
		t.Fatalf("got %d primaries and %v, want 2", len(all), err)
	}
	used := map[uint16]bool{}
	for _, p := range all {
		for _, key := range p.keys {
			slot := slots.Of(string(key))
			if used[slot] = true; (slot < 8192) != (p.address == "low:1") {
				t.Fatalf("slot %d goes to %s", slot, p.address)
			}
		}
	}
	if len(used) < slots.Count*9/10 {
		t.Errorf("the keys are in %d slots, want nearly all", len(used))
	}
	if _, err := assignKeys(low, 100); err == nil {
		t.Error("half of the slots have no node: got no error")
	}
}

func TestSkipReply(t *testing.T) {
	for reply, ok := range map[string]bool{
		"+OK\r\n": true, "$-1\r\n": true, "$0\r\n\r\n": true, "$3\r\na\nb\r\n": true,
		"-MOVED 1 a:1\r\n": false, ":1\r\n": false, "$3\r\na": false, "\n": false, "": false,
	} {
		in := bufio.NewReader(strings.NewReader(reply))
		if err := skipReply(in); (err == nil) != ok || in.Buffered() > 0 {
			t.Errorf("%q: got %v with %d bytes left, want success: %v", reply, err, in.Buffered(), ok)
		}
	}
}
