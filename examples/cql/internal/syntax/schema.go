package syntax

import "strings"

// This file reads the statements about the schema.

func (p *parser) create() Statement {
	switch {
	case p.accept("keyspace"):
		return p.createKeyspace()
	case p.accept("table"), p.accept("columnfamily"):
		return p.createTable()
	case p.token.kind == word:
		p.unsupported("create " + p.token.text)
	}
	p.fail("'keyspace' or 'table'")
	return nil
}

func (p *parser) drop() Statement {
	switch {
	case p.accept("keyspace"):
		return &DropKeyspace{IfExists: p.ifExists(), Name: p.name("a keyspace's name")}
	case p.accept("table"), p.accept("columnfamily"):
		return &DropTable{IfExists: p.ifExists(), Table: p.table()}
	case p.token.kind == word:
		p.unsupported("drop " + p.token.text)
	}
	p.fail("'keyspace' or 'table'")
	return nil
}

func (p *parser) createKeyspace() Statement {
	s := &CreateKeyspace{IfNotExists: p.ifNotExists(), Name: p.name("a keyspace's name")}
	p.expect("with")
	for {
		switch at := p.token; p.name("an option") {
		case "replication":
			p.expect("=")
			s.Replication = p.stringMap()
		case "durable_writes":
			p.expect("=")
			s.Volatile = strings.EqualFold(p.term().Text, "false")
		default:
			p.stop(p.lexer.errorf(at.at, "unknown keyspace option %v", at))
		}
		if !p.accept("and") {
			return s
		}
	}
}

// stringMap reads a map of texts and numbers.
func (p *parser) stringMap() map[string]string {
	all := map[string]string{}
	p.expect("{")
	if !p.is("}") {
		p.list(func() {
			key := p.term().Text
			p.expect(":")
			all[key] = p.term().Text
		})
	}
	p.expect("}")
	return all
}

func (p *parser) createTable() Statement {
	s := &CreateTable{IfNotExists: p.ifNotExists(), Table: p.table()}
	p.expect("(")
	p.list(func() {
		if len(s.Columns) > 0 && (p.is(")") || p.is(",")) { // Cassandra allows extra commas
			return
		}
		if p.is("primary") {
			p.advance()
			p.expect("key", "(")
			p.primaryKey(s)
			return
		}
		c := Column{Name: p.name("a column's name"), Type: p.typeName()}
		s.Columns = append(s.Columns, c)
		if p.accept("static") {
			p.unsupported("a static column")
		}
		if p.accept("primary") {
			p.expect("key")
			s.Partition = append(s.Partition, c.Name)
		}
	})
	p.expect(")")
	if p.accept("with") {
		for p.tableOption(s); p.accept("and"); p.tableOption(s) {
		}
	}
	return s
}

// typeName reads a type, which may have types in it.
func (p *parser) typeName() string {
	name := p.name("a type")
	if !p.is("<") {
		return name
	}
	var parameters strings.Builder
	for open := 0; open > 0 || p.is("<"); {
		switch {
		case p.is("<"):
			open++
		case p.is(">"):
			open--
		case !p.is(",") && p.token.kind != word:
			p.fail("a type")
		}
		parameters.WriteString(p.advance().text)
	}
	p.unsupported("the type " + name + parameters.String())
	return ""
}

func (p *parser) primaryKey(s *CreateTable) {
	if p.accept("(") {
		s.Partition = append(s.Partition, p.names("a column's name")...)
		p.expect(")")
	} else {
		s.Partition = append(s.Partition, p.name("a column's name"))
	}
	if p.accept(",") {
		s.Clustering = append(s.Clustering, p.names("a column's name")...)
	}
	p.expect(")")
}

func (p *parser) tableOption(s *CreateTable) {
	if p.accept("clustering") {
		p.expect("order", "by", "(")
		s.Order = append(s.Order, p.order()...)
		p.expect(")")
		return
	}
	o := Option{Name: p.name("an option")}
	if o.Name == "compact" {
		p.unsupported("compact storage")
	}
	p.expect("=")
	if p.is("{") {
		o.Map = p.stringMap()
	} else {
		o.Value = p.term()
	}
	s.Options = append(s.Options, o)
}

func (p *parser) order() (all []Order) {
	p.list(func() {
		o := Order{Column: p.name("a column's name")}
		o.Descending = p.accept("desc")
		if !o.Descending {
			p.accept("asc")
		}
		all = append(all, o)
	})
	return all
}

// describe reads DESCRIBE, which cqlsh sends to the server.
func (p *parser) describe() Statement {
	p.accept("full")
	if p.accept("only") {
		p.unsupported("describe only")
	}
	s := &Describe{}
	switch what := p.token; {
	case p.accept("keyspaces"), p.accept("tables"), p.accept("cluster"), p.accept("schema"),
		p.accept("types"), p.accept("functions"), p.accept("aggregates"):
		s.What = what.text
	case p.accept("keyspace"):
		s.What = "keyspace"
		if p.token.kind == word || p.token.kind == quoted {
			s.Name.Keyspace = p.name("a keyspace's name")
		}
	case p.accept("table"), p.accept("columnfamily"):
		s.What, s.Name = "table", p.table()
	default:
		s.Name = p.table()
	}
	if p.accept("with") {
		p.expect("internals")
	}
	return s
}
