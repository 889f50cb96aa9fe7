package router

import (
	"fmt"
	"reflect"
	"sync"

	"github.com/pando-go/pando/actor"
)

// An actor.Timer in the State of a sharding.Movable is restored, and then stops the timer that has moved. One in any
// other field is not, so the timers of such a behavior must not move: the program could no longer stop them.

var timerType = reflect.TypeFor[actor.Timer]()

// isState reports whether f is the State of a sharding.Movable.
func isState(f reflect.StructField) bool { return f.Tag.Get("pando") == "state" }

// isEncoded reports whether a field within a State is part of its JSON.
func isEncoded(f reflect.StructField) bool {
	return f.Tag.Get("json") != "-" && (f.IsExported() || f.Anonymous && f.Type.Kind() == reflect.Struct)
}

// timerObstacles caches timerObstacle by the type of a behavior.
var timerObstacles sync.Map

// timerObstacle returns why the timers of an entity with these behaviors cannot move, or "".
func timerObstacle(behaviors ...any) string {
	for _, b := range behaviors {
		t := reflect.TypeOf(b)
		obstacle, ok := timerObstacles.Load(t)
		if !ok {
			obstacle = ""
			if path := strayTimer(position{t, outsideState}, t.String(), map[position]bool{}); path != "" {
				obstacle = fmt.Sprintf("the actor.Timer in %s does not move; keep it in the State of a Movable, or renew the timer in Started", path)
			}
			timerObstacles.Store(t, obstacle)
		}
		if obstacle != "" {
			return obstacle.(string)
		}
	}
	return ""
}

// position is a type at some place in a behavior.
type position struct {
	typ   reflect.Type
	place place
}

type place uint8

const (
	outsideState place = iota // the behavior, or something that it embeds
	inState
	inOtherField
)

// field returns the place of a field of a struct that is at p.
func (p place) field(f reflect.StructField) place {
	switch {
	case p == outsideState && isState(f), p == inState && isEncoded(f):
		return inState
	case p == outsideState && f.Anonymous:
		return outsideState
	}
	return inOtherField
}

// strayTimer returns the path of a Timer that is not part of the state, or "".
func strayTimer(p position, path string, seen map[position]bool) string {
	if p.typ == timerType && p.place != inState {
		return path
	}
	if seen[p] {
		return ""
	}
	seen[p] = true
	switch p.typ.Kind() {
	case reflect.Map:
		if found := strayTimer(position{p.typ.Key(), inOtherField}, path, seen); found != "" {
			return found
		}
		fallthrough
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return strayTimer(position{p.typ.Elem(), p.place}, path, seen)
	case reflect.Struct:
		for f := range p.typ.Fields() {
			if found := strayTimer(position{f.Type, p.place.field(f)}, path+"."+f.Name, seen); found != "" {
				return found
			}
		}
	}
	return ""
}

// timersIn returns the Timers in the state of a behavior.
func timersIn(behavior reflect.Value) []actor.Timer {
	f := timerFinder{seen: map[pointer]bool{}}
	f.walk(behavior, outsideState)
	for i := 0; i < len(f.queue); i++ {
		f.walkParts(f.queue[i].value, f.queue[i].at)
	}
	return f.found
}

type timerFinder struct {
	found []actor.Timer
	seen  map[pointer]bool // a state can have cycles
	queue []placedValue    // pointers and maps, so that a long chain needs no stack
}

type placedValue struct {
	value reflect.Value
	at    place
}

type pointer struct {
	typ     reflect.Type
	address uintptr
}

func (f *timerFinder) walk(v reflect.Value, at place) {
	if at == inOtherField || !v.IsValid() || !holdsTimer(v.Type()) {
		return
	}
	if v.Kind() != reflect.Pointer && v.Kind() != reflect.Map {
		f.walkParts(v, at)
	} else if p := (pointer{v.Type(), v.Pointer()}); !f.seen[p] {
		f.seen[p], f.queue = true, append(f.queue, placedValue{v, at})
	}
}

func (f *timerFinder) walkParts(v reflect.Value, at place) {
	switch v.Kind() {
	case reflect.Pointer:
		f.walk(v.Elem(), at)
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, element := range v.Seq2() { // order: timers are independent
			f.walk(element, at)
		}
	case reflect.Struct:
		if v.Type() == timerType && at == inState {
			f.found = append(f.found, v.Interface().(actor.Timer))
			return
		}
		for field, value := range v.Fields() {
			f.walk(value, at.field(field))
		}
	}
}

// timerHolders caches holdsTimer by reflect.Type.
var timerHolders sync.Map

// holdsTimer reports whether a value of type t can contain a Timer.
func holdsTimer(t reflect.Type) bool {
	holds, ok := timerHolders.Load(t)
	if !ok {
		holds, _ = timerHolders.LoadOrStore(t, strayTimer(position{t, inOtherField}, t.String(), map[position]bool{}) != "")
	}
	return holds.(bool)
}
