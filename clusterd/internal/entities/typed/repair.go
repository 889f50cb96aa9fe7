package typed

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// Methods of every kind with which an operator repairs an entity. They run no handler, and store only
// what a handler could.
const (
	StateQuery   = "$state"
	RepairMethod = "$repair"
	// PreviewQuery runs the same code as RepairMethod. The effects of a query are discarded.
	PreviewQuery = "$preview"
)

// Codes with which a repair is rejected, in addition to [BadCallCode].
const (
	// NoEntityCode means that the entity stores nothing that the repair could apply to.
	NoEntityCode = "$no-entity"
	// ConflictCode means that the entity is not as the operator expects.
	ConflictCode = "$conflict"
)

// Repair is an operator's change of one entity. Exactly one of Cancel, Delete, Map and Revision is set.
type Repair struct {
	// Cancel is the name of a timer or task.
	Cancel string `json:"cancel,omitempty"`
	// Delete removes the state, the maps and the timers.
	Delete bool `json:"delete,omitempty"`
	// Map names a map whose item with the given Key is deleted. Without a Key, all its items are.
	Map string  `json:"map,omitempty"`
	Key *string `json:"key,omitempty"`
	// Revision identifies the stored state that State replaces.
	Revision string `json:"revision,omitempty"`
	// State is JSON for the type of the given Version.
	State   []byte `json:"-"`
	Version int    `json:"version,omitempty"`
}

// JoinHeader returns a line of JSON followed by a state. Quoting could make the state too large for a call.
func JoinHeader[H Repair | inspect.StateHeader](header H, state []byte) []byte {
	line, _ := json.Marshal(header) // it cannot fail for these types
	return append(append(line, '\n'), state...)
}

// SplitHeader is the inverse of [JoinHeader].
func SplitHeader[H Repair | inspect.StateHeader](data []byte) (header H, state []byte, err error) {
	line, state, _ := bytes.Cut(data, []byte("\n"))
	err = json.Unmarshal(line, &header)
	return header, state, err
}

func (k *Kind) addRepairMethods() {
	k.Add(&Method{Name: DumpQuery, Role: Query, ReadsShard: true, Run: dump})
	k.Add(&Method{Name: StateQuery, Role: Query, Run: (*Turn).editableState})
	k.Add(&Method{Name: PreviewQuery, Role: Query, Run: (*Turn).repair})
	k.Add(&Method{Name: RepairMethod, Role: Write, Run: (*Turn).repair})
}

// reject returns the outcome for an operator's mistake, which does not count as a failed handler.
func reject(code, format string, args ...any) *durablepb.Outcome {
	outcome := Errorf(durablepb.Outcome_REJECTED, format, args...)
	outcome.Code = code
	return outcome
}

func (t *Turn) editableState() *durablepb.Outcome {
	if len(t.Record.State) == 0 {
		return reject(NoEntityCode, "the entity has no stored state")
	}
	version, text := shardstate.SplitState(t.Record.State)
	header := inspect.StateHeader{Kind: DeclaredName(t.Kind.Name), ID: t.ID, Version: version, Revision: t.revision()}
	var err error
	if editor := t.Kind.Editors[version]; editor != nil {
		text, err = editor.ToJSON(text)
	}
	if err == nil && !json.Valid(text) {
		err = errors.New("it is damaged, or the program does not declare its version")
	}
	result := JoinHeader(header, text)
	if err == nil && len(result) > MaxBytes {
		err = fmt.Errorf("it would take %d bytes; the limit is %d", len(result), MaxBytes)
	}
	if err != nil {
		header.Error = Failed(err).Text
		result = JoinHeader(header, nil)
	}
	return OK(result)
}

func (t *Turn) revision() string {
	h := sha256.New()
	fmt.Fprintf(h, "%s\x00%s\x00", t.Kind.Name, t.ID)
	h.Write(t.Record.State)
	return hex.EncodeToString(h.Sum(nil)[:16])
}

func (t *Turn) repair() *durablepb.Outcome {
	r, state, err := SplitHeader[Repair](t.In.Request)
	r.State = state
	switch {
	case err != nil:
		return BadCall(err)
	case len(t.Record.State)+len(t.listedTimers())+len(t.Record.Maps) == 0:
		return reject(NoEntityCode, "the entity has no stored state, timers or tasks")
	case t.Kind.IsJob(t.ID) && t.timer(shardstate.TaskPrefix+r.Cancel) == nil:
		return reject(ConflictCode, "only an unfinished run of a job can be cancelled; its schedule is part of the program")
	case IsGroupsKind(t.Kind.Name) && !t.Kind.Unhosted:
		return reject(ConflictCode, "this is a group of an index: repair the listed entities instead")
	case r.Map != "":
		return repairMap(t, r.Map, r.Key)
	case r.Cancel != "":
		return t.cancelWork(r.Cancel)
	case r.Delete:
		return t.deleteEntity()
	}
	return t.replaceState(r)
}

func (t *Turn) cancelWork(name string) *durablepb.Outcome {
	var effects [][]byte
	if timer := t.timer(name); timer.GetDue() == never {
		effects = append(effects, fmt.Appendf(nil, "the timer %q is removed; if pandoctl parked lists it, discard it there too", name))
	} else if timer != nil {
		effects = append(effects, fmt.Appendf(nil, "the timer %q is removed", name))
	}
	switch task := t.timer(shardstate.TaskPrefix + name); {
	case task != nil && task.Due != never:
		effects = append(effects, fmt.Appendf(nil, "the task %q is cancelled; its outcome is unknown unless a running attempt still completes", name))
	case len(effects) > 0:
	case task != nil:
		return reject(ConflictCode, "the task %q has finished, and its outcome is waiting to be handled", name)
	case t.timer(expiryTimer) != nil && name == expiryTimer[1:]:
		return reject(ConflictCode, "the expiry cannot be cancelled: it follows from the kind's option ExpireAfter")
	default:
		return reject(ConflictCode, "the entity has no timer or task named %q: pandoctl entity lists them", name)
	}
	t.Cancel(name)
	return OK(bytes.Join(effects, []byte(", and ")))
}

func (t *Turn) deleteEntity() *durablepb.Outcome {
	tasks := 0
	for _, timer := range t.Record.Timers {
		if timer.IsTask() {
			tasks++
		}
	}
	_, state := shardstate.SplitState(t.Record.State)
	text := fmt.Appendf(nil, "the state (%d bytes) and %d timers are deleted", len(state), len(t.listedTimers())-tasks)
	for _, m := range applicationMaps(t) {
		text = fmt.Appendf(text, "; so are the %d items of the map %s", m.Count, m.Name)
	}
	if t.Kind.PurgeOnDelete {
		text = fmt.Appendf(text, "; the kind has PurgeOnDelete, so its %v are removed too", shardstate.AllParts&^shardstate.DeletedParts)
	} else if tasks > 0 {
		text = fmt.Appendf(text, "; %d unfinished tasks continue, and their outcomes may create the entity again", tasks)
	}
	t.Delete()
	return OK(text)
}

func (t *Turn) replaceState(r Repair) *durablepb.Outcome {
	version, old := shardstate.SplitState(t.Record.State)
	editor := t.Kind.Editors[r.Version]
	switch {
	case r.Revision != t.revision():
		return reject(ConflictCode, "the state has changed since it was read: run pandoctl state again, and repeat the edit")
	case editor == nil:
		return reject(BadCallCode, "the program on the entity's node has no type for version %d of the state; it has the versions %v", r.Version, t.Kind.Versions)
	case max(version, r.Version) > t.Kind.Versions[0]:
		return reject(ConflictCode, "the entity's node writes version %d, so it cannot replace or store version %d: upgrade it first", t.Kind.Versions[0], max(version, r.Version))
	}
	data, err := editor.FromJSON(r.State)
	switch {
	case err != nil:
		return reject(BadCallCode, "the new state does not fit the stored type: %v", err)
	case len(data) > MaxBytes:
		return reject(BadCallCode, "the new state has %d bytes when it is encoded; the limit is %d", len(data), MaxBytes)
	case r.Version == version && bytes.Equal(data, old):
		return OK([]byte("nothing is changed, because the new state equals the stored one"))
	}
	t.SetState(r.Version, data)
	return OK(fmt.Appendf(nil, "the state with revision %s (%d bytes) is replaced by %d bytes of version %d", r.Revision, len(old), len(data), r.Version))
}
