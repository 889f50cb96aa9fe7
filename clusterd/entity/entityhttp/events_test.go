package entityhttp_test

import (
	"context"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity/entityhttp"
)

const position, gap = "event: position\ndata: {}\nid: ", "event: gap\ndata: {}\nid:"

// Some libraries adopt an ID as soon as they have read its line, and report a message at each blank line.
func TestEveryMessageHasDataBeforeItsID(t *testing.T) {
	framing := regexp.MustCompile(`^retry: 1000\n((event: \w+\n)?data: .+\n(id:.*\n)?\n|:\n)+$`)
	forEachStream(t, entityhttp.Config{MaxStreamTime: time.Minute}, func(s site, path string) {
		s.emit(hidden)
		if got := s.want(200, "\n:\n", "GET "+path, "", acceptStream, "Last-Event-ID: malformed").Body; !framing.Match(got.Bytes()) {
			s.Errorf("got %q, want it to match %s", got, framing)
		}
	})
}

// endingWriter ends its request at the first write.
type endingWriter struct {
	*httptest.ResponseRecorder
	end context.CancelFunc
}

func (w endingWriter) Write(text []byte) (int, error) {
	w.end()
	return w.ResponseRecorder.Write(text)
}

func TestStreamDoesNotEndBetweenAnIDAndItsBlankLine(t *testing.T) {
	streamOf := func(textBytes int) (body string) {
		runOn(t, inTestKit, entityhttp.Config{}, func(s site) {
			s.post(strings.Repeat("x", textBytes))
			ctx, cancel := context.WithCancel(s.Context())
			defer cancel()
			w := endingWriter{httptest.NewRecorder(), cancel}
			s.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "GET", "/boards/b/events", nil))
			body = w.Body.String()
		})
		return body
	}
	const size = 16<<10 + 1 // one byte more than a write
	if got := len(streamOf(1 + size - len(streamOf(1)))); got != size {
		t.Errorf("got %d bytes, want all %d", got, size)
	}
}

func TestParametersOfStreamLibraries(t *testing.T) {
	run(t, entityhttp.Config{}, func(s site) {
		s.post("one", "two", "three")
		r := s.open("/boards/b/events?access_token=t")
		first := r.want("one").lastID
		second := r.want("two").lastID
		s.open("/boards/b/events?after=" + first + "&lastEventId=" + second).want("three")
		s.open("/boards/b/events?lastEventId="+first, "Last-Event-ID: "+second).want("three")
		s.open("/boards/b?access_token=t&plus=1&lastEventId=").want("data: 4")
		third := r.want("three").lastID
		wantDuration(s, 0, time.Second, func() {
			s.open("/boards/b/events?lastEventId=" + third).want(position + third)
			s.open("/boards/empty/events?lastEventId=").want(position)
		})
		s.want(201, "4", "POST /boards/b?access_token=t", hello)
	})
}

func TestBurstThatOverflowsANewHistoryIsAGap(t *testing.T) {
	for _, c := range []struct{ burst, want []string }{
		{[]string{"one", "two"}, []string{"one", "two"}},
		{[]string{"one", "two", "three", "four"}, []string{gap, "two", "three", "four"}},
		{[]string{"one", hidden, hidden, "four"}, []string{gap, "four"}},
	} {
		run(t, entityhttp.Config{}, func(s site) {
			r := s.open("/boards/b/events")
			cursor := r.want(position).lastID
			s.emit(c.burst...)
			r.want(c.want...)
			s.open("/boards/b/events", "Last-Event-ID: "+cursor).want(c.want...)
		})
	}
}

func TestHiddenEventsAdvanceTheCursor(t *testing.T) {
	for _, lifetime := range []time.Duration{2 * time.Second, time.Minute} { // without and with a heartbeat
		run(t, entityhttp.Config{MaxStreamTime: lifetime}, func(s site) {
			s.post("one")
			r := s.open("/boards/b/events").want("one")
			for range 4 {
				s.emit(hidden)
				s.Advance(time.Second / 4) // all before the first heartbeat
			}
			r.want(position, cleanEnd)
			s.post("two")
			s.open("/boards/b/events", "Last-Event-ID: "+r.lastID).want("two", cleanEnd)
		})
	}
}

func TestEventsAfterNow(t *testing.T) {
	const path = "/boards/b/events?after=now"
	for _, earlier := range [][]string{nil, {"a", "b", "c", "d"}} {
		run(t, entityhttp.Config{}, func(s site) {
			s.post(earlier...)
			var r *reader
			wantDuration(s, 0, time.Second, func() { r = s.open(path).want(position) })
			resume := "Last-Event-ID: " + r.lastID
			s.post("one")
			r.want("one")
			s.open(path, resume).want("one")

			s.emit("e", "f", "g", "h")
			r.want(gap)
			afterGap, late := "Last-Event-ID: "+r.lastID, s.open(path, resume).want(gap)
			s.post("two")
			r.want("two")
			late.want("two")
			s.open(path, afterGap).want("two")
		})
	}
}
