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
// [PermitRequest]. A task sends one acquire when it starts and one release when it ends, with or without
// a permit. Sends keep their order, so no permit is left behind.
const (
	LimitKind     = shardstate.TypedPrefix + "pando.limit"
	AcquireMethod = "acquire"
	ReleaseMethod = "release"
	// grantMethod is a method of every kind.
	grantMethod = "$grant"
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
	if !t.MayStoreMaps {
		t.Abort(Refused("task limits need a finalized upgrade: run pandoctl finalize once all nodes have this release"))
	}
	prefix, key := DeclaredName(limit.Kind)+"/"+limit.Method+"/", limit.Key(t, task.Request)
	if CheckText("key", prefix+key) != nil || strings.ContainsAny(key, "{}") { // braces would choose the shard
		key = fmt.Sprintf("%x", sha256.Sum256([]byte(key)))
	}
	task.LimitId, task.AwaitsPermit = prefix+key, true
	t.postPermit(LimitKind, task.LimitId, AcquireMethod, PermitRequest{task.TaskKey, limit.Kind, t.ID, limit.Method, name, limit.N})
}

// releasePermit gives up a task's permit, or its place in the queue.
func (t *Turn) releasePermit(task *durablepb.Invocation) {
	if task.LimitId != "" {
		t.postPermit(LimitKind, task.LimitId, ReleaseMethod, PermitRequest{TaskKey: task.TaskKey})
	}
}

// Grant lets a waiting task run.
func (t *Turn) Grant(r PermitRequest) {
	t.UsesReserve = true
	t.postPermit(r.Kind, r.ID, grantMethod, r)
}

func (t *Turn) postPermit(kind, id, method string, r PermitRequest) {
	request, _ := json.Marshal(r) // it cannot fail for this type
	t.post(&durablepb.Target{Kind: kind, Id: id, Method: method}, &durablepb.Invocation{Request: request})
}

// granted makes a waiting task due, unless it has been cancelled or has ended.
func (t *Turn) granted() *durablepb.Outcome {
	var r PermitRequest
	if err := json.Unmarshal(t.In.Request, &r); err != nil {
		return Failed(err)
	}
	timer := t.timer(shardstate.TaskPrefix + r.Name)
	if task, _ := DecodeInvocation(timer.GetData()); task.AwaitsPermit && task.TaskKey == r.TaskKey && !task.Cancelled {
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
