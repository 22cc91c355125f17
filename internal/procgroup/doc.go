// Package procgroup starts a program in a process group of its own, so that it can be killed with its children.
package procgroup
