package typed

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// InspectQuery is a method of every kind that returns an inspect.Contents as JSON. As a query it does not
// wait for a running turn, and the backend loads the entity if necessary.
const InspectQuery = "$inspect"

// HeldBy begins the note in which a limit's entity names its holders.
const HeldBy = "held by "

// describeHolders notes the oldest holders of the limit that is the turn's entity.
func describeHolders(c *inspect.Contents, t *Turn) {
	var names []string
	limit, _ := QueueOf(&t.Record)
	for _, h := range readHolders(t, limit) {
		names = append(names, fmt.Sprintf("task %s of %s/%s", h.Name, DeclaredName(h.Kind), h.ID))
	}
	if rest := limit.Running - len(names); rest > 0 {
		names = append(names, fmt.Sprintf("%d not listed", rest))
	}
	if len(names) > 0 {
		c.Notef("%s%s", HeldBy, strings.Join(names, ", "))
	}
}

// FormatEvent returns the data of an event for an operator.
func (k *Kind) FormatEvent(e *durablepb.FeedEntry) inspect.Value {
	if e.Json || k.DecodeEvent == nil {
		return inspect.Encoded(e.Data, inspect.MaxPayloadBytes)
	}
	return inspect.Payload(e.Data, func() (any, error) { return k.DecodeEvent(e) })
}

func (t *Turn) inspect() *durablepb.Outcome {
	var c inspect.Contents
	version, stored := shardstate.SplitState(t.Record.State)
	c.Version = version
	if len(t.Record.State) == 0 {
		c.Notef("the entity has no stored state")
	} else if !json.Valid(stored) && t.Kind.DecodeState != nil { // JSON is shown as stored, with unknown fields
		c.SetState(func() (any, error) { return t.Kind.DecodeState(t.Record.State) })
	}
	if c.State == nil && len(stored) > 0 {
		c.State = new(inspect.Encoded(stored, inspect.MaxStateBytes))
	}
	if t.HasTimer(deletionMark) {
		c.Notef("the entity has been deleted before; callers with an identity see only the events since then")
	}
	DescribeTimers(&c, t.listedTimers())
	describeMaps(&c, t)
	if t.Kind.Name == LimitKind {
		describeHolders(&c, t)
	}
	data, err := json.Marshal(c)
	if err != nil {
		return Failed(err)
	}
	return OK(data)
}

// DescribeTimers adds the timers and tasks of a typed or durable entity to its contents.
func DescribeTimers(c *inspect.Contents, stored []*shardstate.Timer) {
	for _, t := range stored {
		in := new(durablepb.Invocation)
		if shardstate.IsTyped(t.Key.Kind) {
			in, _ = DecodeInvocation(t.Msg.Data) // a damaged timer is listed without details
		}
		var request inspect.Value
		if len(in.Request) > 0 {
			share := inspect.MaxRequestsBytes / min(len(stored), 2*inspect.MaxTimers)
			request = inspect.Encoded(in.Request, min(share, inspect.MaxPayloadBytes))
		}
		if t.IsTask() {
			c.Tasks = append(c.Tasks, describeTask(t, in, request))
			continue
		}
		timer := inspect.Timer{Name: strings.TrimPrefix(t.PublicName(), "\x00"), Method: t.Msg.Type, Request: request, Due: time.Unix(0, t.Due).UTC()}
		if in.ParkedTimer != "" {
			timer.Parked, timer.Due = true, time.Unix(0, in.Since).UTC()
		}
		if s := in.Schedule; s != nil {
			timer.Repeats = cmp.Or(strings.TrimSpace(s.Cron+" "+s.Zone), "every "+time.Duration(s.Period).String())
		}
		c.Timers = append(c.Timers, timer)
	}
	slices.SortStableFunc(c.Timers, func(a, b inspect.Timer) int { return a.Due.Compare(b.Due) })
	if max(len(c.Timers), len(c.Tasks)) > inspect.MaxTimers {
		c.Notef("the entity has %d timers and %d tasks; at most %d of each are shown", len(c.Timers), len(c.Tasks), inspect.MaxTimers)
		c.Timers, c.Tasks = c.Timers[:min(len(c.Timers), inspect.MaxTimers)], c.Tasks[:min(len(c.Tasks), inspect.MaxTimers)]
	}
}

func describeTask(t *shardstate.Timer, in *durablepb.Invocation, request inspect.Value) inspect.Task {
	task := inspect.Task{Name: strings.TrimPrefix(t.Name, shardstate.TaskPrefix), Method: t.Msg.Type, Request: request, Status: "running"}
	switch {
	case t.Due == never:
		task.Status = "finished"
	case in.Cancelled:
		task.Status = "cancelled"
	case in.AwaitsPermit:
		task.Status, task.Limit, task.Reason = "waiting", in.LimitId, "waiting for a permit of the limit "+in.LimitId
	}
	if in.Since != 0 {
		task.Started = time.Unix(0, in.Since).UTC()
	}
	return task
}
