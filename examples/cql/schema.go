package main

import (
	"cmp"
	"context"
	"crypto/md5"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/examples/cql/cqlpb"
	"github.com/pando-go/pando/examples/cql/internal/native"
	"github.com/pando-go/pando/examples/cql/internal/syntax"
	"github.com/pando-go/pando/examples/cql/internal/value"
)

// The schema is replicated to every node.
var (
	keyspaces     = replicated.NewMap[*cqlpb.Keyspace]("cql.keyspaces")
	tables        = replicated.NewMap[*cqlpb.Table]("cql.tables") // KEYSPACE.TABLE
	versions      = replicated.NewMap[string]("cql.versions")     // of the schema, by the addresses of members
	droppedTables = replicated.NewMap[string]("cql.dropped")      // ids of tables whose rows are yet to be removed
	plainName     = regexp.MustCompile(`^[A-Za-z0-9_]{1,48}$`)    // of keyspaces and tables, as in Cassandra
)

// table is a table as statements see it.
type table struct {
	keyspace, name string
	id             string
	columns        []column // the partition key first, then the clustering column if there is one
	clustered      bool
	descending     bool
	ttl            uint32 // default TTL in seconds
	comment        string
	rows           func(*server) [][]any // of a system table
	stored         *cqlpb.Table          // the stored definition; nil for a system table
}

type column struct {
	name string
	typ  value.Type
}

// keyColumns is how many columns the primary key has.
func (t *table) keyColumns() int {
	if t.clustered {
		return 2
	}
	return 1
}

// find returns the index of a column.
func (t *table) find(name string) (int, error) {
	i := slices.IndexFunc(t.columns, func(c column) bool { return c.name == name })
	if i < 0 {
		return 0, native.Invalidf("Undefined column name %.48s in table %s.%s", name, t.keyspace, t.name)
	}
	return i, nil
}

func (t *table) describe(i int) native.Column {
	return native.Column{Keyspace: t.keyspace, Table: t.name, Name: t.columns[i].name, Type: t.columns[i].typ}
}

// tableOf decodes a stored table. Its id is a hash of the definition, so two nodes that create the
// same table concurrently agree.
func tableOf(keyspace, name string, m *cqlpb.Table) *table {
	t := &table{keyspace: keyspace, name: name, clustered: m.Clustered, descending: m.Descending, ttl: m.Ttl, comment: m.Comment, stored: m}
	sum := md5.New()
	fmt.Fprintln(sum, keyspace, name, m.Keyspace, m.Generation, m.Clustered, m.Descending)
	for _, c := range m.Columns {
		fmt.Fprintln(sum, c.Type, c.Name)
		t.columns = append(t.columns, column{c.Name, value.Type{Kind: value.Kind(c.Type)}})
	}
	t.id = uuidText(uuidOf(sum.Sum(nil)))
	return t
}

// uuidOf turns an MD5 sum into a version 3 UUID.
func uuidOf(sum []byte) (id [16]byte) {
	copy(id[:], sum)
	id[6], id[8] = id[6]&0x0F|0x30, id[8]&0x3F|0x80
	return id
}

func uuidText(id [16]byte) string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", id[:4], id[4:6], id[6:8], id[8:10], id[10:])
}

// schema is the schema as one node knows it.
type schema struct {
	node    *clusterd.Node
	changed func(native.SchemaChange) // tells clients; from the goroutine of watch

	change  sync.Mutex // held while this node changes the schema
	mu      sync.Mutex
	version string
}

// keyspace returns a keyspace unless it is unknown or dropped.
func (s *schema) keyspace(name string) (*cqlpb.Keyspace, error) {
	if k, ok := keyspaces.At(s.node).Get(name); ok && !k.Dropped {
		return k, nil
	}
	return nil, unknownKeyspace(name)
}

func unknownKeyspace(name string) error {
	return native.Invalidf("Keyspace '%.48s' does not exist", name)
}

// table returns a table. An unqualified name refers to the keyspace inUse.
func (s *schema) table(n syntax.Name, inUse string) (*table, error) {
	n.Keyspace = cmp.Or(n.Keyspace, inUse)
	if n.Keyspace == "" {
		return nil, native.Invalidf("No keyspace has been specified. USE a keyspace, or explicitly specify keyspace.tablename")
	}
	// A stored table comes first: an earlier release let users create a keyspace named virtualSchema.
	t, err := s.storedTable(n)
	if all := systemTables[n.Keyspace]; all != nil && err != nil {
		if t := all[n.Table]; t != nil {
			return t, nil
		}
		return nil, native.Invalidf("unconfigured table %.48s", n.Table)
	}
	return t, err
}

// storedTable returns a user's table by its qualified name.
func (s *schema) storedTable(n syntax.Name) (*table, error) {
	k, err := s.keyspace(n.Keyspace)
	if err != nil {
		return nil, err
	}
	m, ok := tables.At(s.node).Get(n.Keyspace + "." + n.Table)
	if !ok || m.Dropped || m.Keyspace != k.Generation {
		return nil, native.Invalidf("unconfigured table %.48s", n.Table)
	}
	return tableOf(n.Keyspace, n.Table, m), nil
}

// hasChanged reports whether the definition has changed since t was resolved.
func (s *schema) hasChanged(t *table) bool {
	m, _ := tables.At(s.node).Get(t.keyspace + "." + t.name)
	return m != t.stored
}

// keyspaceSet holds the user keyspaces of one moment, by name. A listing uses one set throughout, so
// that a concurrent DROP KEYSPACE cannot separate a keyspace from its tables.
type keyspaceSet map[string]*cqlpb.Keyspace

// names returns the sorted names of the keyspaces.
func (set keyspaceSet) names() []string { return slices.Sorted(maps.Keys(set)) }

// keyspaces returns the user keyspaces.
func (s *schema) keyspaces() keyspaceSet {
	set := keyspaceSet{}
	for name, k := range keyspaces.At(s.node).All() {
		if !k.Dropped {
			set[name] = k
		}
	}
	return set
}

// tables returns the user tables, sorted by name.
func (s *schema) tables() []*table { return s.tablesIn(s.keyspaces()) }

// tablesIn returns the tables of a set of keyspaces, sorted by name.
func (s *schema) tablesIn(set keyspaceSet) (all []*table) {
	for name, m := range tables.At(s.node).All() {
		keyspace, name, _ := strings.Cut(name, ".")
		if k := set[keyspace]; k != nil && !m.Dropped && m.Keyspace == k.Generation {
			all = append(all, tableOf(keyspace, name, m))
		}
	}
	slices.SortFunc(all, func(a, b *table) int { return cmp.Or(cmp.Compare(a.keyspace, b.keyspace), cmp.Compare(a.name, b.name)) })
	return all
}

// current returns the schema version, which is equal on nodes with equal schemas.
func (s *schema) current() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.version
}

// schemaObject is a keyspace or table, with a text that changes with its definition.
type schemaObject struct {
	name native.SchemaChange // Change is empty
	text string
}

// objects returns all keyspaces, then all tables, sorted by name.
func (s *schema) objects() (all []schemaObject) {
	set := s.keyspaces()
	for _, name := range set.names() {
		k := set[name]
		var text strings.Builder
		text.WriteString(fmt.Sprintln(name, k.Generation, k.Volatile))
		for _, key := range slices.Sorted(maps.Keys(k.Replication)) {
			text.WriteString(fmt.Sprintln(key, k.Replication[key]))
		}
		all = append(all, schemaObject{native.SchemaChange{Keyspace: name}, text.String()})
	}
	for _, t := range s.tablesIn(set) {
		all = append(all, schemaObject{native.SchemaChange{Keyspace: t.keyspace, Table: t.name}, fmt.Sprintln(t.id, t.ttl, t.comment)})
	}
	return all
}

// refresh recomputes the version and publishes it to the other nodes.
func (s *schema) refresh() []schemaObject {
	s.mu.Lock()
	defer s.mu.Unlock()
	parts, sum := s.objects(), md5.New()
	for _, p := range parts {
		fmt.Fprint(sum, p.text)
	}
	if version := uuidText(uuidOf(sum.Sum(nil))); version != s.version {
		s.version = version
		_ = versions.At(s.node).Set(s.node.Self().Address, version) // an error: the node ends, or its memory is full
	}
	return parts
}

// watch follows the changes of all nodes until ctx ends.
func (s *schema) watch(ctx context.Context) {
	news := make(chan struct{}, 1)
	var wait sync.WaitGroup
	defer wait.Wait()
	wait.Go(func() { signalChanges(ctx, keyspaces.At(s.node), news) })
	wait.Go(func() { signalChanges(ctx, tables.At(s.node), news) })
	var told []schemaObject
	for {
		select {
		case <-news:
			now := s.refresh()
			s.notifyChanges(told, now)
			told = now
		case <-ctx.Done():
			return
		}
	}
}

// signalChanges signals news whenever m changes.
func signalChanges[V any](ctx context.Context, m replicated.MapAt[V], news chan<- struct{}) {
	for range m.Changes(ctx) {
		select {
		case news <- struct{}{}:
		default:
		}
	}
}

// notifyChanges sends an event for each difference. Keyspaces are created before their tables and
// dropped after them.
func (s *schema) notifyChanges(before, now []schemaObject) {
	there := map[native.SchemaChange]string{}
	for _, p := range now {
		there[p.name] = p.text
	}
	for _, p := range slices.Backward(before) {
		if there[p.name] == "" {
			p.name.Change = "DROPPED"
			s.changed(p.name)
		}
	}
	clear(there)
	for _, p := range before {
		there[p.name] = p.text
	}
	for _, p := range now {
		switch there[p.name] {
		case p.text:
			continue
		case "":
			p.name.Change = "CREATED"
		default:
			p.name.Change = "UPDATED"
		}
		s.changed(p.name)
	}
}

// agreementTimeout is how long a schema change waits for the other nodes. Drivers check schema
// agreement themselves.
const agreementTimeout = 2 * time.Second

// catchUp reads a table and its keyspace from a majority, before either is changed. The later of two
// definitions wins, so one made in ignorance of the other would hide acknowledged rows.
func (s *schema) catchUp(ctx context.Context, n syntax.Name, inUse string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, agreementTimeout)
	defer cancel()
	keyspace := cmp.Or(n.Keyspace, inUse)
	if !plainName.MatchString(keyspace) {
		return nil // no node has it
	}
	if _, _, err = keyspaces.At(s.node).GetAt(ctx, replicated.Quorum, keyspace); err == nil && plainName.MatchString(n.Table) {
		_, _, err = tables.At(s.node).GetAt(ctx, replicated.Quorum, keyspace+"."+n.Table)
	}
	if err != nil {
		return &native.Error{Code: native.CodeUnavailable, Text: "a schema change needs a majority of the nodes: " + err.Error(),
			Level: native.Quorum, Need: len(s.node.View().Members)/2 + 1}
	}
	return nil
}

// storeDefinition stores a keyspace or table on a majority, and waits a moment for the other nodes.
func storeDefinition[V proto.Message](ctx context.Context, s *schema, m replicated.MapAt[V], key string, v V) error {
	brief, cancel := context.WithTimeout(ctx, agreementTimeout)
	defer cancel()
	err := m.SetAt(brief, replicated.All, key, v)
	if newest, ok := m.Get(key); ok && err != nil && brief.Err() != nil { // a node is away, and gets it later
		err = m.SetAt(ctx, replicated.Quorum, key, newest)
	}
	s.refresh()
	if err != nil {
		return &native.Error{Code: native.CodeServer, Text: "the schema change may or may not take effect: " + err.Error()}
	}
	return nil
}
