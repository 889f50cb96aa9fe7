// Package overloadtest overloads real processes with messages, entities and connections. It has only tests.
package overloadtest
