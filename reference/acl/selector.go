package acl

import (
	"cmp"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/glob"
)

// Selector is a set of rules. It allows a request if it allows the command and all keys and channels.
type Selector struct {
	commands    permissions
	allKeys     bool
	keys        []keyPattern
	allChannels bool
	channels    []string // patterns

	allDatabases bool
	databases    []int

	server *Users
}

// keyPattern allows access to matching keys.
type keyPattern struct {
	pattern     string
	read, write bool
}

// newSelector returns a selector that allows nothing.
func (us *Users) newSelector() Selector {
	return Selector{commands: permissions{commands: us.commands}, allChannels: us.OpenChannels, allDatabases: true,
		server: us}
}

func (s *Selector) clone() Selector {
	c := *s
	c.commands, c.keys, c.channels = s.commands.clone(), slices.Clone(s.keys), slices.Clone(s.channels)
	return c
}

// set applies a rule.
func (s *Selector) set(rule string) error {
	switch word := strings.ToLower(rule); word {
	case "allkeys", "~*", "resetkeys":
		s.allKeys, s.keys = word != "resetkeys", nil
	case "allchannels", "&*", "resetchannels":
		s.allChannels, s.channels = word != "resetchannels", nil
	case "allcommands", "+@all":
		s.commands.setAll(true)
	case "nocommands", "-@all":
		s.commands.setAll(false)
	case "alldbs", "resetdbs":
		if s.server.NoDatabases {
			return errSyntax
		}
		s.allDatabases, s.databases = word == "alldbs", nil
	default:
		switch {
		case rule == "":
			return errSyntax
		case strings.HasPrefix(word, "db=") && !s.server.NoDatabases:
			return s.setDatabases(rule[len("db="):])
		case rule[0] == '+', rule[0] == '-':
			return s.commands.set(rule)
		case rule[0] == '~', rule[0] == '%':
			return s.addKeys(rule)
		case rule[0] == '&':
			return s.addChannels(rule[1:])
		}
		return errSyntax
	}
	return nil
}

// addKeys applies a key rule: ~pattern, %R~pattern for reading, %W~pattern for writing.
func (s *Selector) addKeys(rule string) error {
	if s.allKeys {
		return errAllKeys
	}
	kinds, pattern := "RW", rule[1:]
	if rule[0] == '%' {
		kinds, pattern, _ = strings.Cut(pattern, "~")
	}
	k := keyPattern{pattern: pattern}
	switch strings.ToUpper(kinds) {
	case "RW", "WR":
		k.read, k.write = true, true
	case "R":
		k.read = true
	case "W":
		k.write = true
	}
	if !k.read && !k.write || strings.ContainsAny(pattern, blanks) {
		return errSyntax
	}
	for i := range s.keys {
		if known := &s.keys[i]; known.pattern == k.pattern {
			known.read, known.write = known.read || k.read, known.write || k.write
			return nil
		}
	}
	s.keys = append(s.keys, k)
	return nil
}

func (s *Selector) addChannels(pattern string) error {
	switch {
	case s.allChannels:
		return errAllChannels
	case strings.ContainsAny(pattern, blanks):
		return errSyntax
	case !slices.Contains(s.channels, pattern):
		s.channels = append(s.channels, pattern)
	}
	return nil
}

// allowsKey reports whether the access to a key is allowed.
func (s *Selector) allowsKey(k *Key) bool {
	return s.allKeys || slices.ContainsFunc(s.keys, func(p keyPattern) bool {
		return (p.read || !k.Reads) && (p.write || !k.Writes) && glob.Match([]byte(p.pattern), k.Name, false)
	})
}

// allowsChannel reports whether a channel is allowed. A pattern of PSUBSCRIBE must be equal to a rule.
func (s *Selector) allowsChannel(c *Channel) bool {
	return s.allChannels || slices.ContainsFunc(s.channels, func(pattern string) bool {
		if c.Pattern {
			return pattern == string(c.Name)
		}
		return glob.Match([]byte(pattern), c.Name, false)
	})
}

// Commands returns the rules for commands as in ACL GETUSER.
func (s *Selector) Commands() string {
	if s.server.TellsEffect {
		return s.commands.describeEffect()
	}
	return s.commands.String()
}

// Keys returns the rules for keys.
func (s *Selector) Keys() string {
	if s.allKeys {
		return "~*"
	}
	var rules []string
	for _, k := range s.keys {
		switch {
		case k.read && k.write:
			rules = append(rules, "~"+k.pattern)
		case k.read:
			rules = append(rules, "%R~"+k.pattern)
		default:
			rules = append(rules, "%W~"+k.pattern)
		}
	}
	return strings.Join(rules, " ")
}

// Channels returns the rules for channels.
func (s *Selector) Channels() string {
	if s.allChannels {
		return "&*"
	}
	var rules []string
	for _, pattern := range s.channels {
		rules = append(rules, "&"+pattern)
	}
	return strings.Join(rules, " ")
}

// String returns the rules of an equal selector.
func (s *Selector) String() string {
	var words []string
	if keys := s.Keys(); keys != "" {
		words = append(words, keys)
	}
	if !s.allChannels {
		words = append(words, "resetchannels")
	}
	if channels := s.Channels(); channels != "" {
		words = append(words, channels)
	}
	if s.ShowsDatabases() {
		words = append(words, cmp.Or(s.Databases(), "resetdbs"))
	}
	return strings.Join(append(words, s.Commands()), " ")
}
