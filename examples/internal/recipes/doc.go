// Package recipes has the code of docs/entities/recipes.md, for copying into an application. Each file is
// one recipe, and does not depend on the others.
package recipes
