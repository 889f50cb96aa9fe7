// Package recipes has solutions for common needs of a web backend, for copying into an application. Each file
// is one recipe, and does not depend on the others. README.md explains them.
package recipes
