package multiraft

import "fmt"

// raftPanic is what the Raft library panics with when a replica's data
// contradicts its group; Machine turns it into a Failure of that one replica.
type raftPanic string

// discardLogger is the logger of every group. It keeps only the library's panics: all else is
// visible as roles, routes and failures.
type discardLogger struct{}

func (discardLogger) Debug(...any)            {}
func (discardLogger) Debugf(string, ...any)   {}
func (discardLogger) Error(...any)            {}
func (discardLogger) Errorf(string, ...any)   {}
func (discardLogger) Info(...any)             {}
func (discardLogger) Infof(string, ...any)    {}
func (discardLogger) Warning(...any)          {}
func (discardLogger) Warningf(string, ...any) {}

func (discardLogger) Fatal(v ...any)            { panic(raftPanic(fmt.Sprint(v...))) }
func (discardLogger) Fatalf(f string, v ...any) { panic(raftPanic(fmt.Sprintf(f, v...))) }
func (discardLogger) Panic(v ...any)            { panic(raftPanic(fmt.Sprint(v...))) }
func (discardLogger) Panicf(f string, v ...any) { panic(raftPanic(fmt.Sprintf(f, v...))) }
