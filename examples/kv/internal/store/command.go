package store

import (
	"strings"
)

// Flags are a command's flags, as COMMAND reports them.
type Flags uint8

// The flags.
const (
	Write    Flags = 1 << iota // may change keys
	ReadOnly                   // never does
	DenyOOM                    // may need memory
	Fast                       // takes about the same time whatever the keys hold
	Movable                    // its key positions depend on its arguments
	Internal                   // only nodes may send it, not clients
)

// Names are the flags' names, in the order in which COMMAND lists them.
func (f Flags) Names() []string {
	var names []string
	for i, name := range []string{"write", "readonly", "denyoom", "fast", "movablekeys"} {
		if f&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Command is one command on keys.
type Command struct {
	Name  string // in lower case
	Arity int    // number of arguments, including the name; negative = at least
	Flags Flags
	// The keys are the arguments from First to Last, in steps of Step. A negative Last counts from
	// the end. All are 0 without fixed key positions.
	First, Last, Step int
	run               func(*call)
}

// ArityOK reports whether the command accepts this many arguments, including its name.
func (c *Command) ArityOK(words int) bool {
	return words == c.Arity || c.Arity < 0 && words >= -c.Arity
}

// WrongArity returns the error for a wrong number of arguments.
func (c *Command) WrongArity() string {
	return "ERR wrong number of arguments for '" + c.Name + "' command"
}

// Keys appends the command's keys to list. args must satisfy [Command.ArityOK].
func (c *Command) Keys(list [][]byte, args [][]byte) [][]byte {
	if c.Flags&Movable != 0 {
		return append(list, numKeysArgs(args)...)
	}
	last := c.Last
	if last < 0 {
		last += len(args)
	}
	for i := c.First; c.First > 0 && i <= last && i < len(args); i += c.Step {
		list = append(list, args[i])
	}
	return list
}

// numKeysArgs returns the keys that follow a numkeys argument, or nil if that is invalid.
func numKeysArgs(args [][]byte) [][]byte {
	n, ok := ParseInt(args[1])
	if !ok || n < 1 || n > int64(len(args)-2) {
		return nil
	}
	return args[2 : 2+n]
}

// maxNameLen bounds the length of a command's name.
const maxNameLen = 16

// Lookup finds a command by its name in any case, nil if there is none.
func Lookup(name []byte) *Command {
	var small [maxNameLen]byte
	if len(name) > maxNameLen {
		return nil
	}
	for i, b := range name {
		if b >= 'A' && b <= 'Z' {
			b += 'a' - 'A'
		}
		small[i] = b
	}
	return commands[string(small[:len(name)])]
}

// Commands lists all commands that clients may send, in no order.
func Commands() []*Command {
	var list []*Command
	for _, c := range commands {
		if c.Flags&Internal == 0 {
			list = append(list, c)
		}
	}
	return list
}

// commands never changes.
var commands = table(
	// strings
	oneKey("append", 3, Write|DenyOOM|Fast, (*call).append),
	oneKey("decr", 2, Write|DenyOOM|Fast, (*call).decr),
	oneKey("decrby", 3, Write|DenyOOM|Fast, (*call).decrby),
	oneKey("get", 2, ReadOnly|Fast, (*call).get),
	oneKey("getdel", 2, Write|Fast, (*call).getdel),
	oneKey("getex", -2, Write|Fast, (*call).getex),
	oneKey("getrange", 4, ReadOnly, (*call).getrange),
	oneKey("getset", 3, Write|DenyOOM|Fast, (*call).getset),
	oneKey("incr", 2, Write|DenyOOM|Fast, (*call).incr),
	oneKey("incrby", 3, Write|DenyOOM|Fast, (*call).incrby),
	oneKey("incrbyfloat", 3, Write|DenyOOM|Fast, (*call).incrbyfloat),
	allKeys("mget", -2, ReadOnly|Fast, 1, (*call).mget),
	allKeys("mset", -3, Write|DenyOOM, 2, (*call).mset),
	allKeys("msetnx", -3, Write|DenyOOM, 2, (*call).msetnx),
	oneKey("psetex", 4, Write|DenyOOM, (*call).psetex),
	oneKey("set", -3, Write|DenyOOM, (*call).set),
	oneKey("setex", 4, Write|DenyOOM, (*call).setex),
	oneKey("setnx", 3, Write|DenyOOM|Fast, (*call).setnx),
	oneKey("setrange", 4, Write|DenyOOM, (*call).setrange),
	oneKey("strlen", 2, ReadOnly|Fast, (*call).strlen),
	oneKey("substr", 4, ReadOnly, (*call).getrange),
	// keys
	twoKeys("copy", -3, Write|DenyOOM, (*call).copy),
	allKeys("del", -2, Write, 1, (*call).del),
	allKeys("exists", -2, ReadOnly|Fast, 1, (*call).exists),
	oneKey("expire", -3, Write|Fast, (*call).expire),
	oneKey("expireat", -3, Write|Fast, (*call).expireat),
	oneKey("expiretime", 2, ReadOnly|Fast, (*call).expiretime),
	oneKey("persist", 2, Write|Fast, (*call).persist),
	oneKey("pexpire", -3, Write|Fast, (*call).pexpire),
	oneKey("pexpireat", -3, Write|Fast, (*call).pexpireat),
	oneKey("pexpiretime", 2, ReadOnly|Fast, (*call).pexpiretime),
	oneKey("pttl", 2, ReadOnly|Fast, (*call).pttl),
	twoKeys("rename", 3, Write, (*call).rename),
	twoKeys("renamenx", 3, Write|Fast, (*call).renamenx),
	allKeys("touch", -2, ReadOnly|Fast, 1, (*call).exists),
	oneKey("ttl", 2, ReadOnly|Fast, (*call).ttl),
	oneKey("type", 2, ReadOnly|Fast, (*call).kind),
	allKeys("unlink", -2, Write|Fast, 1, (*call).del),
	// hashes
	oneKey("hdel", -3, Write|Fast, (*call).hdel),
	oneKey("hexists", 3, ReadOnly|Fast, (*call).hexists),
	oneKey("hget", 3, ReadOnly|Fast, (*call).hget),
	oneKey("hgetall", 2, ReadOnly, (*call).hgetall),
	oneKey("hincrby", 4, Write|DenyOOM|Fast, (*call).hincrby),
	oneKey("hincrbyfloat", 4, Write|DenyOOM|Fast, (*call).hincrbyfloat),
	oneKey("hkeys", 2, ReadOnly, (*call).hkeys),
	oneKey("hlen", 2, ReadOnly|Fast, (*call).hlen),
	oneKey("hmget", -3, ReadOnly|Fast, (*call).hmget),
	oneKey("hmset", -4, Write|DenyOOM|Fast, (*call).hset),
	oneKey("hrandfield", -2, ReadOnly, (*call).hrandfield),
	oneKey("hscan", -3, ReadOnly, (*call).hscan),
	oneKey("hset", -4, Write|DenyOOM|Fast, (*call).hset),
	oneKey("hsetnx", 4, Write|DenyOOM|Fast, (*call).hsetnx),
	oneKey("hstrlen", 3, ReadOnly|Fast, (*call).hstrlen),
	oneKey("hvals", 2, ReadOnly, (*call).hvals),
	// lists
	oneKey("lindex", 3, ReadOnly, (*call).lindex),
	oneKey("linsert", 5, Write|DenyOOM, (*call).linsert),
	oneKey("llen", 2, ReadOnly|Fast, (*call).llen),
	twoKeys("lmove", 5, Write|DenyOOM, (*call).lmove),
	oneKey("lpop", -2, Write|Fast, (*call).lpop),
	oneKey("lpos", -3, ReadOnly, (*call).lpos),
	oneKey("lpush", -3, Write|DenyOOM|Fast, (*call).lpush),
	oneKey("lpushx", -3, Write|DenyOOM|Fast, (*call).lpushx),
	oneKey("lrange", 4, ReadOnly, (*call).lrange),
	oneKey("lrem", 4, Write, (*call).lrem),
	oneKey("lset", 4, Write|DenyOOM, (*call).lset),
	oneKey("ltrim", 4, Write, (*call).ltrim),
	oneKey("rpop", -2, Write|Fast, (*call).rpop),
	twoKeys("rpoplpush", 3, Write|DenyOOM, (*call).rpoplpush),
	oneKey("rpush", -3, Write|DenyOOM|Fast, (*call).rpush),
	oneKey("rpushx", -3, Write|DenyOOM|Fast, (*call).rpushx),
	// sets
	oneKey("sadd", -3, Write|DenyOOM|Fast, (*call).sadd),
	oneKey("scard", 2, ReadOnly|Fast, (*call).scard),
	allKeys("sdiff", -2, ReadOnly, 1, (*call).sdiff),
	allKeys("sdiffstore", -3, Write|DenyOOM, 1, (*call).sdiffstore),
	allKeys("sinter", -2, ReadOnly, 1, (*call).sinter),
	&Command{Name: "sintercard", Arity: -3, Flags: ReadOnly | Movable, run: (*call).sintercard},
	allKeys("sinterstore", -3, Write|DenyOOM, 1, (*call).sinterstore),
	oneKey("sismember", 3, ReadOnly|Fast, (*call).sismember),
	oneKey("smembers", 2, ReadOnly, (*call).smembers),
	oneKey("smismember", -3, ReadOnly|Fast, (*call).smismember),
	twoKeys("smove", 4, Write|Fast, (*call).smove),
	oneKey("spop", -2, Write|Fast, (*call).spop),
	oneKey("srandmember", -2, ReadOnly, (*call).srandmember),
	oneKey("srem", -3, Write|Fast, (*call).srem),
	oneKey("sscan", -3, ReadOnly, (*call).sscan),
	allKeys("sunion", -2, ReadOnly, 1, (*call).sunion),
	allKeys("sunionstore", -3, Write|DenyOOM, 1, (*call).sunionstore),
	// internal
	&Command{Name: "@count", Arity: 1, Flags: ReadOnly | Internal, run: (*call).slotCount},
	oneKey("@get", 2, ReadOnly|Fast|Internal, (*call).slotGet),
	&Command{Name: "@flush", Arity: 1, Flags: Write | Internal, run: (*call).slotFlush},
	&Command{Name: "@random", Arity: 1, Flags: ReadOnly | Internal, run: (*call).slotRandom},
	&Command{Name: "@scan", Arity: -2, Flags: ReadOnly | Internal, run: (*call).slotScan},
)

func oneKey(name string, arity int, f Flags, run func(*call)) *Command {
	return &Command{name, arity, f, 1, 1, 1, run}
}

func twoKeys(name string, arity int, f Flags, run func(*call)) *Command {
	return &Command{name, arity, f, 1, 2, 1, run}
}

func allKeys(name string, arity int, f Flags, step int, run func(*call)) *Command {
	return &Command{name, arity, f, 1, -1, step, run}
}

func table(list ...*Command) map[string]*Command {
	m := make(map[string]*Command, len(list))
	for _, c := range list {
		if len(c.Name) > maxNameLen || c.Name != strings.ToLower(c.Name) {
			panic("store: name of command " + c.Name)
		}
		m[c.Name] = c
	}
	return m
}
