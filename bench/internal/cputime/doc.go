// Package cputime tells how much processor time this process has used, on every system.
package cputime
