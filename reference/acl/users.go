// Package acl implements the users of a server, and the rules for the commands, keys and channels that each may use.
// Rules have the syntax of ACL SETUSER, redis.conf and ACL files.
//
// A user starts without permissions and is changed by one rule after the other (user.go). Its selectors have the rules
// for commands, keys and channels (selector.go, commands.go). A request is allowed if a single selector allows all of
// it (check.go).
package acl

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Default is the name of the default user, as which connections start.
const Default = "default"

// Users are the users of a server, created by NewUsers.
type Users struct {
	// OpenChannels allows all channels to new users (acl-pubsub-default allchannels).
	OpenChannels bool
	// NoDatabases disables rules for databases. TellsDatabases shows them even if they allow everything.
	NoDatabases, TellsDatabases bool
	// TellsSanitizing shows sanitize-payload for users without a rule about it.
	TellsSanitizing bool
	// TellsEffect shows rules for commands with the same effect, not those that were given.
	TellsEffect bool
	// Comments allows comments in ACL files, which start with #.
	Comments bool

	commands *Commands
	byName   map[string]*User
}

// NewUsers returns a set with the default user, who may do everything without a password.
func NewUsers(commands *Commands) *Users {
	us := &Users{commands: commands}
	us.byName = map[string]*User{Default: us.initialDefaultUser()}
	return us
}

// initialDefaultUser returns the initial default user.
func (us *Users) initialDefaultUser() *User {
	u := us.newUser(Default)
	for _, rule := range []string{"+@all", "~*", "&*", "on", "nopass"} {
		if err := u.set(rule); err != nil {
			panic(err)
		}
	}
	return u
}

// Find returns a user, or nil. The pointer stays valid until the user is deleted.
func (us *Users) Find(name string) *User { return us.byName[name] }

// All returns the users sorted by name.
func (us *Users) All() []*User {
	return slices.SortedFunc(maps.Values(us.byName), func(a, b *User) int { return strings.Compare(a.Name, b.Name) })
}

// Change applies rules to a user, which is created if necessary: all rules, or none and an error with the text of
// Redis.
func (us *Users) Change(name string, rules []string) error {
	u := us.byName[name]
	next := us.newUser(name)
	if u != nil {
		next = u.clone()
	}
	rules, err := joinSelectors(rules)
	if err != nil {
		return err
	}
	for _, rule := range rules {
		if err := next.set(rule); err != nil {
			return fmt.Errorf("Error in ACL SETUSER modifier '%s': %w", rule, err) //lint:ignore ST1005 Redis's text
		}
	}
	if u == nil {
		us.byName[name] = next
	} else {
		*u = *next
	}
	return nil
}

// Delete removes a user and reports whether it existed.
func (us *Users) Delete(name string) bool {
	if us.byName[name] == nil {
		return false
	}
	delete(us.byName, name)
	return true
}

// Lines returns a line per user, as in redis.conf and ACL files.
func (us *Users) Lines() (lines []string) {
	for _, u := range us.All() {
		lines = append(lines, "user "+u.Name+" "+u.String())
	}
	return lines
}

// Declare creates the users of a configuration file. A declaration is a name with its rules.
func (us *Users) Declare(declarations [][]string) error {
	seen := make(map[string]bool)
	for _, words := range declarations {
		name, rules := words[0], words[1:]
		switch {
		case !ValidName(name):
			return fmt.Errorf("user %q: a name has no blanks", name)
		case seen[name]:
			//lint:ignore ST1005 Redis's text
			return fmt.Errorf("Duplicate user found. A user can only be defined once in config files: %s", name)
		case name == Default:
			rules = append([]string{"reset"}, rules...)
		}
		seen[name] = true
		if err := us.Change(name, rules); err != nil {
			return fmt.Errorf("user %q: %w", name, err)
		}
	}
	return nil
}

// Load replaces all users by those of an ACL file: all of them, or none and an error that lists, with the texts of
// Redis, the problem in each line. path is the name of the file in the error. The default user keeps its identity and
// gets the rules of the file.
func (us *Users) Load(text, path string) error {
	loaded := make(map[string]*User)
	var problems strings.Builder
	for n, line := range strings.Split(text, "\n") {
		if line = strings.Trim(line, " \t\r\n"); line != "" && !(us.Comments && line[0] == '#') {
			us.loadLine(loaded, strings.Split(line, " "), fmt.Sprintf("%s:%d", path, n+1), &problems)
		}
	}
	if problems.Len() > 0 {
		return fmt.Errorf("%sWARNING: ACL errors detected, no change to the previously active ACL rules was performed",
			problems.String())
	}
	standard, next := us.byName[Default], loaded[Default]
	if next == nil {
		next = us.initialDefaultUser()
	}
	*standard = *next
	loaded[Default] = standard
	us.byName = loaded
	return nil
}

// loadLine parses a line and adds its user to loaded; at identifies the line in problems.
func (us *Users) loadLine(loaded map[string]*User, words []string, at string, problems *strings.Builder) {
	switch {
	case words[0] != "user" || len(words) < 2:
		fmt.Fprintf(problems, "%s should start with user keyword followed by the username. ", at)
		return
	case !ValidName(words[1]):
		fmt.Fprintf(problems, "'%s: username '%s' contains invalid characters. ", at, words[1])
		return
	case loaded[words[1]] != nil:
		fmt.Fprintf(problems, "WARNING: Duplicate user '%s' found on line %s. ", words[1],
			at[strings.LastIndexByte(at, ':')+1:])
		return
	}
	u := us.newUser(words[1])
	loaded[u.Name] = u
	rules, err := joinSelectors(words[2:])
	if err != nil {
		fmt.Fprintf(problems, "%s: Unmatched parenthesis in selector definition.", at)
	}
	said := false
	for _, rule := range rules {
		switch err := u.set(strings.Trim(rule, "\t\r\n")); {
		case err == errUnknown:
			fmt.Fprintf(problems, "%s: Error in applying operation '%s': %s. ", at, rule, err)
		case err != nil && !said:
			fmt.Fprintf(problems, "%s: %s. ", at, err)
			said = true
		}
	}
}

// ValidName reports whether a name is allowed. One with blanks could not be read back from a file.
func ValidName(name string) bool { return !strings.ContainsAny(name, blanks) }

// blanks are the characters of C's isspace, and NUL.
const blanks = " \t\n\v\f\r\x00"

// joinSelectors joins the words of each selector in parentheses to one rule.
func joinSelectors(words []string) (rules []string, err error) {
	open, start := "", ""
	for _, word := range words {
		switch {
		case strings.HasPrefix(word, "(") && !strings.HasSuffix(word, ")"):
			open, start = word, word
		case open == "":
			rules = append(rules, word)
		case strings.HasSuffix(word, ")"):
			rules, open = append(rules, open+" "+word), ""
		default:
			open += " " + word
		}
	}
	if open != "" {
		return nil, fmt.Errorf("Unmatched parenthesis in acl selector starting at '%s'.", start) //lint:ignore ST1005 Redis's text
	}
	return rules, nil
}
