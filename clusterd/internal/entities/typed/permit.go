package typed

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// LimitKind is a built-in kind whose entities grant permits to limited tasks. Its methods take a
// [PermitRequest]. A task sends an acquire when it starts and a release when it ends, with or without a
// permit. Both may be repeated, and so may a grant: see [Turn.Granted].
const (
	LimitKind     = shardstate.TypedPrefix + "pando.limit"
	AcquireMethod = "acquire"
	ReleaseMethod = "release"
	// GrantMethod is a method of every kind.
	GrantMethod = "$grant"
)

// Limit bounds the running tasks of one type that have the same key, in the whole cluster.
type Limit struct {
	Kind, Method string // of the task for which it was made
	N            int
	// Key returns the key for a request. After an error the turn has failed.
	Key func(t *Turn, request []byte) string
}

// PermitRequest identifies one start of a task. It is stored as JSON.
type PermitRequest struct {
	TaskKey string
	// A release lacks the following fields.
	Kind, ID, Method, Name string `json:",omitempty"`
	Limit                  int    `json:",omitempty"` // for a node whose program has none
}

// requestPermit makes a new task wait.
func (t *Turn) requestPermit(name string, limit *Limit, task *durablepb.Invocation) {
	prefix, key := DeclaredName(limit.Kind)+"/"+limit.Method+"/", limit.Key(t, task.Request)
	if CheckText("key", prefix+key) != nil || strings.ContainsAny(key, "{}") { // braces would choose the shard
		key = fmt.Sprintf("%x", sha256.Sum256([]byte(key)))
	}
	task.LimitId, task.AwaitsPermit = prefix+key, true
	t.postPermit(task.LimitId, AcquireMethod, PermitRequest{task.TaskKey, limit.Kind, t.ID, limit.Method, name, limit.N})
}

// releasePermit gives up a task's permit, or its place in the queue.
func (t *Turn) releasePermit(task *durablepb.Invocation) {
	if task.LimitId != "" {
		t.postPermit(task.LimitId, ReleaseMethod, PermitRequest{TaskKey: task.TaskKey})
	}
}

func (t *Turn) postPermit(limitID, method string, r PermitRequest) {
	t.post(&durablepb.Target{Kind: LimitKind, Id: limitID, Method: method}, &durablepb.Invocation{Request: r.encode()})
}

func (r PermitRequest) encode() []byte {
	data, _ := json.Marshal(r) // it cannot fail for this type
	return data
}

// Grant lets a waiting task run. t must be a turn of the limit entity for which the task waits.
func (t *Turn) Grant(r PermitRequest) {
	t.UsesReserve = true
	t.post(&durablepb.Target{Kind: r.Kind, Id: r.ID, Method: GrantMethod}, t.grantOf(r))
}

// Remind repeats a grant after the commit, without storing it.
func (t *Turn) Remind(r PermitRequest) {
	t.Reminders = append(t.Reminders, &durablepb.Send{Kind: r.Kind, Id: r.ID, Type: GrantMethod, Data: shardstate.Marshal(t.grantOf(r))})
}

func (t *Turn) grantOf(r PermitRequest) *durablepb.Invocation {
	return &durablepb.Invocation{Request: r.encode(), LimitId: t.ID}
}

// DecodeGrant returns the request that a grant answers.
func DecodeGrant(grant *durablepb.Invocation) (r PermitRequest, err error) {
	err = json.Unmarshal(grant.Request, &r)
	return r, err
}

// Granted handles a grant, however late or often it arrives. A waiting task becomes due. If the task has ended
// or its record is damaged, the permit is returned.
func (t *Turn) Granted() *durablepb.Outcome {
	r, err := DecodeGrant(t.In)
	if err != nil {
		return Failed(err)
	}
	timer := t.timer(shardstate.TaskPrefix + r.Name)
	switch task, _ := DecodeInvocation(timer.GetData()); {
	case task.TaskKey != r.TaskKey || timer.GetDue() == never:
		t.UsesReserve = true
		t.releasePermit(&durablepb.Invocation{TaskKey: r.TaskKey, LimitId: t.In.LimitId})
	case task.AwaitsPermit && !task.Cancelled:
		task.AwaitsPermit = false
		t.putTimer(timer.Name, timer.Type, time.Time{}, task)
	}
	return OK(nil)
}

// LimitedTask returns the kind's task of this name if it has a limit, and otherwise nil.
func (k *Kind) LimitedTask(method string) *Task {
	if m := k.Methods[method]; m != nil && m.Task != nil && m.Task.Limit != nil {
		return m.Task
	}
	return nil
}
