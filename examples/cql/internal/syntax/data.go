package syntax

// This file reads the statements about rows.

func (p *parser) insert() Statement {
	if p.accept("json") {
		p.unsupported("json")
	}
	p.expect("into")
	s := &Insert{Table: p.table()}
	if p.is("json") {
		p.unsupported("json")
	}
	p.expect("(")
	s.Columns = p.names("a column's name")
	p.expect(")", "values", "(")
	p.list(func() { s.Values = append(s.Values, p.term()) })
	p.expect(")")
	p.noCondition()
	s.Using = p.using()
	return s
}

// noCondition refuses IF, which needs consensus.
func (p *parser) noCondition() {
	if p.is("if") {
		p.unsupported("a condition (if)")
	}
}

func (p *parser) using() (u Using) {
	if !p.accept("using") {
		return u
	}
	for {
		to := &u.Timestamp
		if p.accept("ttl") {
			to = &u.TTL
		} else {
			p.expect("timestamp")
		}
		t := p.term()
		*to = &t
		if !p.accept("and") {
			return u
		}
	}
}

func (p *parser) update() Statement {
	s := &Update{Table: p.table(), Using: p.using()}
	p.expect("set")
	p.list(func() {
		a := Assignment{Column: p.name("a column's name")}
		if p.is("[") || p.is(".") {
			p.unsupported("a change to a part of a value")
		}
		p.expect("=")
		a.Value = p.assigned()
		if p.is("+") || p.is("-") {
			p.unsupported("a change that depends on the value")
		}
		s.Set = append(s.Set, a)
	})
	s.Where = p.where()
	p.noCondition()
	return s
}

// assigned reads the right side of an assignment. It refuses a column, as in counter = counter + 1.
func (p *parser) assigned() Term {
	before := p.token
	if before.kind == quoted {
		p.unsupported("a change that depends on the value")
	}
	if before.kind != word {
		return p.term()
	}
	switch before.text {
	case "null", "true", "false", "nan", "infinity":
		return p.term()
	}
	p.advance()
	if !p.is("(") {
		p.unsupported("a change that depends on the value")
	}
	return p.call(before.text, maxCallDepth)
}

func (p *parser) delete() Statement {
	s := &Delete{}
	if !p.is("from") {
		s.Columns = p.names("a column's name")
		if p.is("[") || p.is(".") {
			p.unsupported("a change to a part of a value")
		}
	}
	p.expect("from")
	s.Table = p.table()
	if p.accept("using") {
		p.expect("timestamp")
		s.Using.Timestamp = new(p.term())
	}
	s.Where = p.where()
	p.noCondition()
	return s
}

func (p *parser) batch() Statement {
	s := &Batch{Unlogged: p.accept("unlogged")}
	if p.is("counter") {
		p.unsupported("a counter")
	}
	p.expect("batch")
	s.Using = p.using()
	for !p.is("apply") {
		switch {
		case p.accept("insert"):
			s.Statements = append(s.Statements, p.insert())
		case p.accept("update"):
			s.Statements = append(s.Statements, p.update())
		case p.accept("delete"):
			s.Statements = append(s.Statements, p.delete())
		default:
			p.fail("'insert', 'update', 'delete' or 'apply'")
		}
		p.accept(";")
	}
	p.expect("apply", "batch")
	return s
}

func (p *parser) where() (all []Relation) {
	p.expect("where")
	for {
		all = append(all, p.relation())
		if !p.accept("and") {
			return all
		}
	}
}

func (p *parser) relation() (r Relation) {
	if p.is("(") {
		p.unsupported("a multi-column condition")
	}
	r.Column = p.name("a column's name")
	if r.Column == "token" && p.accept("(") {
		r.Token, r.Column = true, p.name("a column's name")
		if p.is(",") {
			p.unsupported("a token of several columns")
		}
		p.expect(")")
	}
	r.Operator = p.token.text
	switch {
	case p.accept("="), p.accept("<"), p.accept("<="), p.accept(">"), p.accept(">="):
		r.Values = []Term{p.term()}
	case p.accept("in"):
		r.Values, r.List = p.in()
	case p.is("contains"), p.is("like"), p.is("is"), p.is("["), p.is("!="), p.is("not"), p.is("between"):
		p.unsupported("the condition " + p.token.text)
	default:
		p.fail("a comparison")
	}
	return r
}

func (p *parser) in() (values []Term, list bool) {
	if p.is("?") || p.is(":") {
		return []Term{p.bindMarker()}, true
	}
	p.expect("(")
	if !p.is(")") {
		p.list(func() { values = append(values, p.term()) })
	}
	p.expect(")")
	return values, false
}

func (p *parser) selects() Statement {
	s := &Select{}
	if !p.accept("*") {
		p.list(func() { s.Columns = append(s.Columns, p.selector()) })
	}
	p.expect("from")
	s.Table = p.table()
	if p.is("where") {
		s.Where = p.where()
	}
	if p.is("group") {
		p.unsupported("group by")
	}
	if p.accept("order") {
		p.expect("by")
		s.Order = p.order()
	}
	if p.is("per") {
		p.unsupported("per partition limit")
	}
	if p.accept("limit") {
		t := p.term()
		s.Limit = &t
	}
	if p.accept("allow") { // ignored: the compiler refuses filters
		p.expect("filtering")
	}
	return s
}

// selector reads a column, or a function of one.
func (p *parser) selector() (s Selector) {
	first := p.token
	s.Column = p.name("a column's name")
	switch {
	case first.kind == word && (first.text == "json" || first.text == "distinct") && !p.is(",") && !p.is("from") && !p.is("as"):
		p.unsupported(first.text)
	case p.accept("("):
		s.Function = s.Column
		p.function(&s)
	}
	if p.accept("as") {
		s.As = p.name("a name")
	}
	return s
}

func (p *parser) function(s *Selector) {
	switch s.Function {
	case "count":
		s.Column = ""
		if !p.accept("*") && !(p.token.term == Integer && p.advance().text == "1") {
			p.unsupported("count of a column")
		}
	case "writetime", "ttl", "token":
		s.Column = p.name("a column's name")
	case "now", "uuid", "currenttimestamp":
		s.Column = ""
		if !p.is(")") {
			p.unsupported("an argument of " + s.Function)
		}
	case "totimestamp":
		s.Column = ""
		if !p.accept("now") || !p.accept("(") || !p.accept(")") {
			p.unsupported("totimestamp of anything but now()")
		}
	default:
		p.unsupported("the function " + s.Function)
	}
	p.expect(")")
}
