package main

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/pando-go/pando/seedjoin/member"
)

// This file reads the events as the page does.

// apply makes the change in a reader's state.
func (s *clusterState) apply(c change) {
	s.ClusterID, s.Leader, s.Converged = c.ClusterID, c.Leader, c.Converged
	if c.Member == nil {
		return
	}
	i := slices.IndexFunc(s.Members, func(m memberState) bool { return m.Address == c.Member.Address })
	switch {
	case c.Member.Status == member.Removed.String():
		if i >= 0 && s.Members[i].UID == c.Member.UID {
			s.Members = slices.Delete(s.Members, i, i+1)
		}
	case i >= 0:
		s.Members[i] = *c.Member
	default:
		s.Members = append(s.Members, *c.Member)
		slices.SortFunc(s.Members, func(a, b memberState) int { return member.CompareAddress(a.Address, b.Address) })
	}
}

// readEvents reads GET /events of one node and hands each state of the cluster
// to see, until the stream or ctx ends.
func readEvents(ctx context.Context, client *http.Client, address string, see func(clusterState)) error {
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/events", nil)
	if err != nil {
		return err
	}
	answer, err := client.Do(r)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("events of %s: %s", address, answer.Status)
	}
	var state clusterState
	return eachEvent(answer.Body, func(name string, data []byte) error {
		switch name {
		case eventSnapshot:
			state = clusterState{}
			if err := json.Unmarshal(data, &state); err != nil {
				return err
			}
		case eventChange:
			var c change
			if err := json.Unmarshal(data, &c); err != nil {
				return err
			}
			state.apply(c)
		default:
			return nil
		}
		see(state)
		return nil
	})
}

// eachEvent splits a stream of server-sent events, until its end or f's error.
func eachEvent(r io.Reader, f func(name string, data []byte) error) error {
	in := bufio.NewScanner(r)
	in.Buffer(nil, maxStateBytes)
	name, data := "", []byte(nil)
	for in.Scan() {
		field, value, _ := strings.Cut(in.Text(), ":")
		value = strings.TrimPrefix(value, " ")
		switch {
		case in.Text() == "" && data != nil:
			if err := f(name, data); err != nil {
				return err
			}
			name, data = "", nil
		case field == "event":
			name = value
		case field == "data":
			data = append(data, value...)
		}
	}
	return in.Err()
}
