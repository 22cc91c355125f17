package command

import (
	"github.com/clusterspec/clusterspec/reference/clock"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/internal/engine"
)

// Access has the flags of a key specification.
type Access = engine.Access

// AppendStep is the work on the append-only file that is due before any reply of a turn is sent.
type AppendStep = engine.AppendStep

// Buffers is the memory of a client's connection, in bytes.
type Buffers = engine.Buffers

// Call is an execution of a command.
type Call = engine.Call

// CallingHost is a Host with further methods, which atomic slot migration and DEBUG need.
type CallingHost = engine.CallingHost

// ChannelArgs describes which arguments of a command are channels, for the permission check.
type ChannelArgs = engine.ChannelArgs

// Command is a row of the command table.
type Command = engine.Command

// CountedKeys describes keys that follow their number.
type CountedKeys = engine.CountedKeys

// DumpStep is a step of saving a snapshot.
type DumpStep = engine.DumpStep

// Engine executes commands on the data of one node.
type Engine = engine.Engine

// Failure is an error reply of a command. docs/generated/cluster-commands.md lists those of CLUSTER, and a test
// triggers each of them, on a node of ours and on redis-server.
type Failure = engine.Failure

// FileSwitch changes the files of the append-only file.
type FileSwitch = engine.FileSwitch

// Flags are properties of a command.
type Flags = engine.Flags

// Host is the interface to the node, which has connections, files and the log.
type Host = engine.Host

// Injection replaces the replies of matching requests by an error, for tests of clients.
type Injection = engine.Injection

// Keys describes which arguments of a command are keys.
type Keys = engine.Keys

// KeywordKeys describes keys from a keyword such as KEYS to the end of the request.
type KeywordKeys = engine.KeywordKeys

// PrimaryLink is the state of a replica's link to its primary.
type PrimaryLink = engine.PrimaryLink

// Process describes the process for INFO.
type Process = engine.Process

// ReplicaLink is a replica as its primary sees it.
type ReplicaLink = engine.ReplicaLink

// Request is a parsed request.
type Request = engine.Request

// Session is a client's connection.
type Session = engine.Session

// ShutdownHow has the options of SHUTDOWN.
type ShutdownHow = engine.ShutdownHow

// Status is the result of executing a request.
type Status = engine.Status

// StoreKey describes a key after one of several keywords.
type StoreKey = engine.StoreKey

// Traffic has the network counters of clients and replication, in bytes and system calls.
type Traffic = engine.Traffic

// Usage is the resource usage of a process.
type Usage = engine.Usage

// UsersFile is the ACL file (aclfile).
type UsersFile = engine.UsersFile

// OpenSlotsField is the RDB field with the open slots.
const OpenSlotsField = engine.OpenSlotsField

// Never is a Deadline that is never reached.
const Never = engine.Never

// RedisVersion is the compatible version of Redis in HELLO and INFO.
const RedisVersion = engine.RedisVersion

const (
	Done    = engine.Done
	Parked  = engine.Parked
	Blocked = engine.Blocked
	Closing = engine.Closing
)

// The flags of a command (CMD_*).
const (
	Write           = engine.Write
	ReadOnly        = engine.ReadOnly
	DenyOOM         = engine.DenyOOM
	OfModule        = engine.OfModule
	Admin           = engine.Admin
	PubSub          = engine.PubSub
	NoScript        = engine.NoScript
	Blocking        = engine.Blocking
	Loading         = engine.Loading
	Stale           = engine.Stale
	SkipMonitor     = engine.SkipMonitor
	SkipSlowlog     = engine.SkipSlowlog
	AsksItself      = engine.AsksItself
	Fast            = engine.Fast
	NoAuth          = engine.NoAuth
	NoMandatoryKeys = engine.NoMandatoryKeys
	NoAsyncLoading  = engine.NoAsyncLoading
	NoMulti         = engine.NoMulti
	MovableKeys     = engine.MovableKeys
	AllowBusy       = engine.AllowBusy
	MayReplicate    = engine.MayReplicate
	Protected       = engine.Protected
	ShardChannel    = engine.ShardChannel
	NotQueued       = engine.NotQueued
	RunsScript      = engine.RunsScript
	InSubscription  = engine.InSubscription
	Peeks           = engine.Peeks
	Keyspace        = engine.Keyspace
	Connection      = engine.Connection
	AdminCategory   = engine.AdminCategory
	Dangerous       = engine.Dangerous
	OfElements      = engine.OfElements
)

// The flags of key specifications (CMD_KEY_*).
const (
	ReadKey      = engine.ReadKey
	ReadWriteKey = engine.ReadWriteKey
	OverwriteKey = engine.OverwriteKey
	RemoveKey    = engine.RemoveKey
	ReturnsValue = engine.ReturnsValue
	UpdatesValue = engine.UpdatesValue
	InsertsValue = engine.InsertsValue
	DeletesValue = engine.DeletesValue
	NotAKey      = engine.NotAKey
	Incomplete   = engine.Incomplete
	Varies       = engine.Varies
)

// ShardSlots reports whether replicas take open slots from their primary, as in the emulated release.
func ShardSlots(o *config.Config) bool { return engine.ShardSlots(o) }

// VotesAnytime reports whether primaries of the emulated release vote again without delay.
func VotesAnytime(o *config.Config) bool { return engine.VotesAnytime(o) }

// CountsNodes reports whether CLUSTER INFO of the emulated release has the numbers of failed nodes and of bytes.
func CountsNodes(o *config.Config) bool { return engine.CountsNodes(o) }

// LostIsFailed reports whether a node with these options marks another as failed when a new one has its address.
func LostIsFailed(o *config.Config) bool { return engine.LostIsFailed(o) }

// ElectionDelay returns the default delay before a replica requests votes, that of the emulated release.
func ElectionDelay(o *config.Config) clock.Millis { return engine.ElectionDelay(o) }

// Redirections are the errors that any command with keys, and EXEC, can get from a node that does not serve them.
func Redirections() []Failure { return engine.Redirections() }

// CheckRenames returns an error if a rename-command is invalid.
func CheckRenames(renames [][2]string) error { return engine.CheckRenames(renames) }

// All returns the commands by name, each followed by its subcommands.
func All() []*Command { return engine.All() }
