// Package syntax reads the statements of CQL, Cassandra's query language.
//
//	statement, err := syntax.Parse("SELECT name FROM shop.carts WHERE id = ?")
//
// It is pure and knows no schema: the caller checks columns and types. [MaxTokens] bounds the syntax
// tree, and the depth of recursion is limited.
package syntax
