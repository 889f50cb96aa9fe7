package syntax

// Statement is one of the types below.
type Statement interface{ statement() }

// Name names a table.
type Name struct {
	Keyspace string // "": the one in use
	Table    string
}

// The statements.
type (
	// Use is USE keyspace.
	Use struct{ Keyspace string }
	// CreateKeyspace is CREATE KEYSPACE.
	CreateKeyspace struct {
		Name        string
		IfNotExists bool
		Replication map[string]string
		Volatile    bool // durable_writes = false
	}
	// DropKeyspace is DROP KEYSPACE.
	DropKeyspace struct {
		Name     string
		IfExists bool
	}
	// CreateTable is CREATE TABLE.
	CreateTable struct {
		Table       Name
		IfNotExists bool
		Columns     []Column
		Partition   []string
		Clustering  []string
		Order       []Order
		Options     []Option
	}
	// DropTable is DROP TABLE.
	DropTable struct {
		Table    Name
		IfExists bool
	}
	// Truncate is TRUNCATE.
	Truncate struct{ Table Name }
	// Describe is DESCRIBE. What is the next keyword in lower case, such as "tables", or "" before a
	// bare name.
	Describe struct {
		What string
		Name Name
	}

	// Insert is INSERT.
	Insert struct {
		Table   Name
		Columns []string
		Values  []Term
		Using
	}
	// Update is UPDATE.
	Update struct {
		Table Name
		Set   []Assignment
		Where []Relation
		Using
	}
	// Delete is DELETE.
	Delete struct {
		Table   Name
		Columns []string // none: the row
		Where   []Relation
		Using
	}
	// Batch is BEGIN BATCH. Its statements are Insert, Update and Delete.
	Batch struct {
		Unlogged   bool
		Statements []Statement
		Using
	}
	// Select is SELECT.
	Select struct {
		Table   Name
		Columns []Selector // none: *
		Where   []Relation
		Order   []Order
		Limit   *Term
	}
)

func (*Use) statement()            {}
func (*CreateKeyspace) statement() {}
func (*DropKeyspace) statement()   {}
func (*CreateTable) statement()    {}
func (*DropTable) statement()      {}
func (*Truncate) statement()       {}
func (*Describe) statement()       {}
func (*Insert) statement()         {}
func (*Update) statement()         {}
func (*Delete) statement()         {}
func (*Batch) statement()          {}
func (*Select) statement()         {}

// The parts of statements.
type (
	// Column is a column of CREATE TABLE.
	Column struct{ Name, Type string }
	// Order is a column of CLUSTERING ORDER BY or ORDER BY.
	Order struct {
		Column     string
		Descending bool
	}
	// Option is a WITH option other than the clustering order.
	Option struct {
		Name  string
		Value Term // Kind None: a map
		Map   map[string]string
	}
	// Using is the USING clause.
	Using struct{ Timestamp, TTL *Term }
	// Assignment is column = value.
	Assignment struct {
		Column string
		Value  Term
	}
	// Relation is a condition of WHERE.
	Relation struct {
		Column   string
		Token    bool   // the condition is about token(Column)
		Operator string // = < <= > >= in
		Values   []Term // one, except for IN
		List     bool   // Values is one bind marker for the whole IN list
	}
	// Selector is a column of SELECT: Function is "" or count, writetime, ttl, token, now, uuid,
	// currenttimestamp, or totimestamp, whose argument is now().
	Selector struct {
		Function, Column string // Column is "" if the function takes none
		As               string // "": none was given
	}
)

// Kind classifies a [Term].
type Kind int

// The kinds of terms.
const (
	None       Kind = iota
	Null            // NULL
	String          // 'text'
	Integer         // 12
	Float           // 1.5, NaN, Infinity
	Boolean         // true
	UUID            // 123e4567-e89b-12d3-a456-426614174000
	Blob            // 0x00ff: Text has the digits
	BindMarker      // ? or :name; Text is the name
	Call            // a function: Text is its name
)

// Term is a value in a statement.
type Term struct {
	Kind  Kind
	Text  string
	Index int    // of a BindMarker, from 0
	Args  []Term // of a Call
}
