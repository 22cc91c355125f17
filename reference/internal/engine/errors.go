package engine

import (
	"fmt"
	"strings"
)

// RedisVersion is the compatible version of Redis in HELLO and INFO.
const RedisVersion = "7.2.0"

// Error replies that are constant or used in several places, without the leading "-".
const (
	errNoDatabase = "ERR DB index is out of range"
	errSameKey    = "ERR source and destination objects are the same"

	errNoAuth        = "NOAUTH Authentication required."
	errWrongPassword = "WRONGPASS invalid username-password pair or user is disabled."
	errNoPasswordSet = "ERR AUTH <password> called without any password configured for the default user. " +
		"Are you sure your configuration is correct?"
	errHelloNoAuth = "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO %sAUTH " +
		"<user> <pass> option can be used to authenticate the client and select the RESP protocol version at the " +
		"same time"
	errNotInTransaction = "ERR Command not allowed inside a transaction"
	errReadOnlyReplica  = "READONLY You can't write against a read only replica."
	errOOM              = "OOM command not allowed when used memory > 'maxmemory'."
	errStaleReplica     = "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."
	errFewReplicas      = "NOREPLICAS Not enough good replicas to write."
	errReplicaLink      = "ERR Replica can't interact with the keyspace"
	errDebugNotAllowed  = `ERR DEBUG command not allowed. If the enable-debug-command option is set to "local", ` +
		`you can run it from a local connection, otherwise you need to set this option in the configuration file, ` +
		`and then restart the server.`

	errClusterDisabled = "ERR This instance has cluster support disabled"

	errExecAbort     = "EXECABORT Transaction discarded because of previous errors."
	errUnblocked     = "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"
	ErrSyntax        = "ERR syntax error"
	ErrNotInteger    = "ERR value is not an integer or out of range"
	ErrNotFloat      = "ERR value is not a valid float"
	ErrWrongType     = "WRONGTYPE Operation against a key holding the wrong kind of value"
	ErrNoSuchKey     = "ERR no such key"
	ErrOverflow      = "ERR increment or decrement would overflow"
	ErrOutOfRange    = "ERR value is out of range"
	ErrTooLong       = "ERR string exceeds maximum allowed size (proto-max-bulk-len)"
	errInvalidCursor = "ERR invalid cursor"
)

// Failures that several rows of the table share.
var (
	notInteger = Failure{ErrNotInteger, "an argument is not an integer"}
	badWord    = Failure{ErrSyntax, "the last argument is not one of these options"}
	badForm    = Failure{"ERR unknown subcommand or wrong number of arguments for '<subcommand>'. Try CLUSTER " +
		"HELP.", "the arguments do not have this form"}
	invalidSlot    = Failure{errInvalidSlot, "a slot is not a number from 0 to 16383"}
	slotTwice      = Failure{"ERR Slot <slot> specified multiple times", "a slot is given twice"}
	rangeBackwards = Failure{"ERR start slot number <start> is greater than end slot number <end>",
		"the end of a range is less than its start"}
)

// errOnlyDatabase is the error of commands for other databases in a cluster.
func errOnlyDatabase(what string) string { return "ERR " + what + " is not allowed in cluster mode" }

// ErrWrongArity returns the error for a wrong number of arguments of a command.
func ErrWrongArity(name string) string {
	return fmt.Sprintf("ERR wrong number of arguments for '%.128s' command", name)
}

// ErrExpireTime is the error for an expiry that is not positive or too large.
func ErrExpireTime(name string) string {
	return fmt.Sprintf("ERR invalid expire time in '%s' command", name)
}

// errExecAbortedBy is the error of EXEC when it is rejected itself, for the reason in text.
func errExecAbortedBy(text string) string {
	return "EXECABORT Transaction discarded because of: " + strings.TrimPrefix(text, "ERR ")
}

// errUnknownSubcommand is the error for an unknown subcommand of container, which is in upper case.
func errUnknownSubcommand(word []byte, container string) string {
	return fmt.Sprintf("ERR unknown subcommand '%s'. Try %s HELP.", CString(word, ErrorWordBytes), container)
}

// BadSubcommand replies with an error when the number of arguments does not fit the subcommand's form.
func (c *Call) BadSubcommand() {
	c.Error(fmt.Sprintf("ERR unknown subcommand or wrong number of arguments for '%s'. Try %s HELP.",
		CString(c.Args[1], ErrorWordBytes), strings.ToUpper(string(c.Args[0]))))
}

// ErrorWordBytes limits how much of an argument is quoted in an error.
const ErrorWordBytes = 128

// errUnknownCommand quotes the first arguments of an unknown command (commandCheckExistence).
func errUnknownCommand(args [][]byte) string {
	var words []byte
	for _, arg := range args[1:] {
		if len(words) >= ErrorWordBytes {
			break
		}
		words = fmt.Appendf(words, "'%s' ", CString(arg, ErrorWordBytes-len(words)))
	}
	return fmt.Sprintf("ERR unknown command '%s', with args beginning with: %s", CString(args[0], ErrorWordBytes),
		words)
}

// errSubscribed is the error of commands that are not allowed for a RESP2 client with subscriptions.
func errSubscribed(name string) string {
	return fmt.Sprintf(
		"ERR Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this "+
			"context", name)
}

// CString truncates an argument as C would: at a NUL byte, and after limit bytes.
func CString(word []byte, limit int) []byte {
	for i, b := range word {
		if b == 0 || i == limit {
			return word[:i]
		}
	}
	return word
}
