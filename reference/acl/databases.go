package acl

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Rules for databases (Valkey 9.1): alldbs, the initial state of a selector, resetdbs and db=0,1.

// Database is a database that a request uses.
type Database struct {
	Number int
	Word   []byte // the argument with its number, or the command
	Place  int    // index of that argument
}

var errDatabase = errors.New("The provided database ID is out of range") //lint:ignore ST1005 Valkey's text

// setDatabases applies db=, which replaces the allowed databases.
func (s *Selector) setDatabases(list string) error {
	var numbers []int
	for _, word := range strings.Split(list, ",") {
		n, err := strconv.Atoi(word)
		switch {
		case errors.Is(err, strconv.ErrRange), err == nil && (n < 0 || n > math.MaxInt32):
			return errDatabase
		case err != nil:
			return errSyntax
		}
		numbers = append(numbers, n)
	}
	slices.Sort(numbers)
	s.allDatabases, s.databases = false, slices.Compact(numbers)
	return nil
}

func (s *Selector) allowsDatabase(d Database) bool {
	return s.allDatabases || slices.Contains(s.databases, d.Number)
}

// LimitsDatabases reports whether a user's rules restrict databases.
func (u *User) LimitsDatabases() bool {
	return slices.ContainsFunc(u.Selectors(), func(s *Selector) bool { return !s.allDatabases })
}

// Databases returns the rules for databases as in Valkey's ACL GETUSER.
func (s *Selector) Databases() string {
	if s.allDatabases {
		return "alldbs"
	}
	var numbers []string
	for _, n := range s.databases {
		numbers = append(numbers, strconv.Itoa(n))
	}
	if numbers == nil {
		return ""
	}
	return "db=" + strings.Join(numbers, ",")
}

// ShowsDatabases reports whether to show the rules for databases. Some releases always do, others do not have them.
func (s *Selector) ShowsDatabases() bool { return s.server.TellsDatabases || !s.allDatabases }

// TellsDatabases is the former name of ShowsDatabases.
//
// Deprecated: use ShowsDatabases.
func (s *Selector) TellsDatabases() bool { return s.ShowsDatabases() }
