package script

// Errors of redis.call as Redis words them.
const (
	errNoArguments    = "ERR Please specify at least one argument for this redis lib call"
	errArgumentType   = "ERR Lua redis lib command arguments must be strings or integers"
	ErrUnknownCommand = "ERR Unknown Redis command called from script"
	ErrArity          = "ERR Wrong number of args calling Redis command from script"
	ErrNotAllowed     = "ERR This Redis command is not allowed from script"
	errCheckedCommand = "ERR Invalid command passed to redis.acl_check_cmd()"
	errCheckedArity   = "ERR Wrong number of args for redis.acl_check_cmd()"
)

// valkeyWording has these errors as Valkey words them since a version.
var valkeyWording = map[string]struct{ since, text string }{
	errNoArguments:    {"8.0.0", "ERR Please specify at least one argument for this call"},
	errArgumentType:   {"8.0.0", "ERR Command arguments must be strings or integers"},
	ErrUnknownCommand: {"8.0.0", "ERR Unknown command called from script"},
	ErrArity:          {"8.0.0", "ERR Wrong number of args calling command from script"},
	ErrNotAllowed:     {"9.0.0", "ERR This Valkey command is not allowed from script"},
	errCheckedCommand: {"8.0.0", "ERR Invalid command passed to server.acl_check_cmd()"},
}

// Worded returns an error of redis.call in the words of the server that scripts see.
func (in *Interpreter) Worded(text string) string {
	if other, ok := valkeyWording[text]; ok && in.isValkeySince(other.since) {
		return other.text
	}
	return text
}

func (in *Interpreter) isValkeySince(version string) bool {
	return in.ServerName == "valkey" && versionNumber(in.ServerVersion) >= versionNumber(version)
}
