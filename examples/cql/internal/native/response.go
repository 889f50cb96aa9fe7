package native

import (
	"encoding/binary"
	"maps"
	"net/netip"
	"slices"

	"github.com/pando-go/pando/examples/cql/internal/value"
)

// The responses of a node, besides [Error].
type (
	// Ready completes the handshake.
	Ready struct{}
	// Supported answers [Options].
	Supported map[string][]string
	// Authenticate requests credentials and names Cassandra's authenticator class.
	Authenticate string
	// AuthSuccess accepts the credentials.
	AuthSuccess struct{}

	// Void is the result of a write.
	Void struct{}
	// SetKeyspace is the result of USE.
	SetKeyspace string
	// Rows is the result of a SELECT.
	Rows struct {
		Columns     []Column
		Rows        [][][]byte // nil = null
		PagingState []byte     // nil: there are no more
		NoMetadata  bool       // the client knows the columns
	}
	// Prepared is the result of [Prepare].
	Prepared struct {
		ID      []byte
		Values  []Column
		Key     []int    // which of the values are the partition key
		Columns []Column // of the rows, if there will be any
	}
	// SchemaChange is the result of a statement that changes the schema, and an [Event].
	SchemaChange struct {
		Change          string // CREATED, UPDATED, DROPPED
		Keyspace, Table string // Table "": the keyspace
	}
	// NodeChange is an [Event]: the type TOPOLOGY_CHANGE has NEW_NODE and REMOVED_NODE,
	// STATUS_CHANGE has UP and DOWN.
	NodeChange struct {
		Type, Change string
		Address      netip.AddrPort
	}
	// Event notifies clients that have registered for its type.
	Event struct{ Change EventBody }
)

// EventBody is a [NodeChange] or a [SchemaChange].
type EventBody interface {
	// EventType is what clients register for.
	EventType() string
	appendEvent(b []byte) []byte
}

// Column describes a column of a result, or a value of a statement.
type Column struct {
	Keyspace, Table, Name string
	Type                  value.Type
}

func (Ready) op() Op        { return OpReady }
func (Supported) op() Op    { return OpSupported }
func (Authenticate) op() Op { return OpAuthenticate }
func (AuthSuccess) op() Op  { return OpAuthSuccess }
func (Void) op() Op         { return OpResult }
func (SetKeyspace) op() Op  { return OpResult }
func (Rows) op() Op         { return OpResult }
func (Prepared) op() Op     { return OpResult }
func (SchemaChange) op() Op { return OpResult }
func (Event) op() Op        { return OpEvent }

func (Ready) append(b []byte) []byte          { return b }
func (a Authenticate) append(b []byte) []byte { return appendString(b, string(a)) }
func (AuthSuccess) append(b []byte) []byte    { return appendBytes(b, nil) }

func (s Supported) append(b []byte) []byte {
	b = appendShort(b, len(s))
	for _, key := range slices.Sorted(maps.Keys(s)) {
		b = appendStrings(appendString(b, key), s[key])
	}
	return b
}

// The kinds of results.
const (
	kindVoid = iota + 1
	kindRows
	kindSetKeyspace
	kindPrepared
	kindSchemaChange
)

func (Void) append(b []byte) []byte { return appendInt(b, kindVoid) }
func (k SetKeyspace) append(b []byte) []byte {
	return appendString(appendInt(b, kindSetKeyspace), string(k))
}

// The flags of metadata.
const (
	morePages  = 2
	noMetadata = 4
)

func (r Rows) append(b []byte) []byte {
	b = appendInt(b, kindRows)
	flags := 0
	if r.PagingState != nil {
		flags |= morePages
	}
	if r.NoMetadata {
		flags |= noMetadata
	}
	b = appendInt(appendInt(b, flags), len(r.Columns))
	if r.PagingState != nil {
		b = appendBytes(b, r.PagingState)
	}
	if !r.NoMetadata {
		b = appendColumns(b, r.Columns)
	}
	b = appendInt(b, len(r.Rows))
	for _, row := range r.Rows {
		for _, v := range row {
			b = appendBytes(b, v)
		}
	}
	return b
}

func (p Prepared) append(b []byte) []byte {
	b = appendInt(b, kindPrepared)
	b = append(appendShort(b, len(p.ID)), p.ID...)
	b = appendInt(appendInt(appendInt(b, 0), len(p.Values)), len(p.Key))
	for _, i := range p.Key {
		b = appendShort(b, i)
	}
	b = appendColumns(b, p.Values)
	if p.Columns == nil {
		return appendInt(appendInt(b, noMetadata), 0)
	}
	return appendColumns(appendInt(appendInt(b, 0), len(p.Columns)), p.Columns)
}

func appendColumns(b []byte, all []Column) []byte {
	for _, c := range all {
		b = appendString(appendString(appendString(b, c.Keyspace), c.Table), c.Name)
		b = appendType(b, c.Type)
	}
	return b
}

func appendType(b []byte, t value.Type) []byte {
	b = appendShort(b, int(t.Kind))
	for _, of := range t.Of {
		b = appendType(b, of)
	}
	return b
}

func (c SchemaChange) append(b []byte) []byte { return c.appendEvent(appendInt(b, kindSchemaChange)) }

// EventType is SCHEMA_CHANGE.
func (SchemaChange) EventType() string { return "SCHEMA_CHANGE" }

func (c SchemaChange) appendEvent(b []byte) []byte {
	b = appendString(b, c.Change)
	if c.Table == "" {
		return appendString(appendString(b, "KEYSPACE"), c.Keyspace)
	}
	return appendString(appendString(appendString(b, "TABLE"), c.Keyspace), c.Table)
}

// EventType is TOPOLOGY_CHANGE or STATUS_CHANGE.
func (c NodeChange) EventType() string { return c.Type }

func (c NodeChange) appendEvent(b []byte) []byte {
	b = appendString(b, c.Change)
	ip := c.Address.Addr().AsSlice()
	b = append(append(b, byte(len(ip))), ip...)
	return binary.BigEndian.AppendUint32(b, uint32(c.Address.Port()))
}

func (e Event) append(b []byte) []byte {
	return e.Change.appendEvent(appendString(b, e.Change.EventType()))
}
