package engine

import (
	"bytes"
	"strconv"
	"strings"

	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/defect"
	"github.com/clusterspec/clusterspec/reference/keyspace"
)

// Keyspace notifications: changes of keys are published on this node, in a channel for the key and one for the event
// (notify-keyspace-events). key_access.go and key_object.go report every change. The event usually follows from the
// command; commands with several effects name each event.

// notifications is the state of keyspace notifications.
type notifications struct {
	events config.KeyEvents
	as     string   // event of the next change; empty: that of the command
	fields [][]byte // hash fields of the next change, if events include them
}

// keyEvent is the event of a command.
type keyEvent struct {
	name  string
	class config.KeyEvents
	anew  bool // replacing a key counts as creating it
	edits bool // the value that it stores is an edited one, not a replacement

	unmissed bool // a missing key causes no keymiss event
}

// eventClasses are the event classes by group of commands. Others are generic.
var eventClasses = map[string]config.KeyEvents{
	"string": config.StringEvents, "bitmap": config.StringEvents,
	"hyperloglog": config.StringEvents, "list": config.ListEvents,
	"set": config.SetEvents, "hash": config.HashEvents, "sorted-set": config.ZSetEvents,
	"geo": config.ZSetEvents, "stream": config.StreamEvents, "array": config.ArrayEvents,
}

// eventNames are the events whose name is not that of the command.
var eventNames = map[string]string{
	"setnx": "set", "setex": "set", "psetex": "set", "getset": "set", "mset": "set", "msetnx": "set", "bitop": "set",
	"incr": "incrby", "decr": "incrby", "decrby": "incrby", "bitfield": "setbit", "pfmerge": "pfadd",
	"lpushx": "lpush", "rpushx": "rpush", "blpop": "lpop", "brpop": "rpop",
	"hmset": "hset", "hsetnx": "hset",
	"zincrby": "zincr", "geoadd": "zadd", "bzpopmin": "zpopmin", "bzpopmax": "zpopmax",
	"georadius": "georadiusstore", "georadiusbymember": "georadiusstore",
	"copy": "copy_to", "restore-asking": "restore",
}

// eventOf returns the event of a command.
func eventOf(cmd *Command) keyEvent {
	e := keyEvent{name: strings.Replace(cmd.Name, "|", "-", 1), class: eventClasses[cmd.Group]}
	if name := eventNames[cmd.Name]; name != "" {
		e.name = name
	}
	if e.class == 0 {
		e.class = config.GenericEvents
	}
	switch cmd.Name {
	case "sort":
		e.name, e.class = "sortstore", config.ListEvents
	case "rename", "renamenx", "copy", "restore", "restore-asking":
		e.anew = true
	}
	switch e.name {
	case "append", "setrange", "setbit", "incrby", "incrbyfloat", "increx", "pfadd":
		e.edits = true
	}
	e.unmissed = strings.HasPrefix(cmd.Name, "object|")
	return e
}

// EventName returns the name of the command's event.
func (c *Call) EventName() string { return c.Cmd.event.name }

// NoEvent marks a change without an event.
const NoEvent = "-"

// NameEvent sets the event of the next change, if it is not that of the command.
func (c *Call) NameEvent(event string) {
	if c.notifications.events != 0 {
		c.notifications.as = event
	}
}

// noteChange publishes that the running command has changed a key.
func (c *Call) noteChange(key []byte) {
	event := c.Cmd.event.name
	if c.notifications.as != "" {
		event, c.notifications.as = c.notifications.as, ""
	}
	fields := c.notifications.fields
	c.notifications.fields = nil
	if event != NoEvent {
		c.NotifyFields(c.Cmd.event.class, event, key, fields)
	}
}

// NotifiesFields reports whether events include hash fields.
func (e *Engine) NotifiesFields() bool { return e.notifications.events&config.WithFields != 0 }

// NameFields sets the hash fields of the next change.
func (c *Call) NameFields(fields [][]byte) {
	if c.NotifiesFields() {
		c.notifications.fields = fields
	}
}

// NameField is NameFields for one field.
func (c *Call) NameField(field []byte) {
	if c.NotifiesFields() {
		c.notifications.fields = [][]byte{field}
	}
}

// noteDelete publishes that the running command has deleted a key.
func (c *Call) noteDelete(key []byte) {
	if c.notifications.as == NoEvent {
		c.notifications.as = ""
		return
	}
	c.Notify(config.GenericEvents, "del", key)
}

// noteStore publishes the event new if the key does not exist yet, and returns the type of the value to be replaced.
func (c *Call) noteStore(key []byte) (replaced keyspace.Type) {
	if c.notifications.events&(config.NewEvents|config.OverwrittenEvents|config.RetypedEvents) == 0 {
		return keyspace.None
	}
	old, there := c.DB.Get(c.SlotOfKey(key), key)
	if !there || c.Cmd.event.anew {
		c.Notify(config.NewEvents, "new", key)
	}
	if !there || c.Cmd.event.edits {
		return keyspace.None
	}
	return old.Kind
}

// noteStored publishes that a key was stored, and whether it replaced a value.
func (c *Call) noteStored(key []byte, replaced, stored keyspace.Type) {
	switch {
	case c.notifications.as == NoEvent: // commands with several effects publish them separately
		c.noteChange(key)
	case c.Cmd.event.anew:
		c.noteChange(key)
		c.noteReplaced(key, replaced, stored)
	default:
		c.noteReplaced(key, replaced, stored)
		c.noteChange(key)
	}
}

// noteReplaced publishes the events overwritten and type_changed, if there was a value before.
func (c *Call) noteReplaced(key []byte, replaced, stored keyspace.Type) {
	if replaced == keyspace.None {
		return
	}
	c.Notify(config.OverwrittenEvents, "overwritten", key)
	if replaced != stored {
		c.Notify(config.RetypedEvents, "type_changed", key)
	}
}

// Notify publishes an event about a key on this node.
func (e *Engine) Notify(class config.KeyEvents, event string, key []byte) {
	e.NotifyFields(class, event, key, nil)
}

// NotifyFields is notify for an event about some fields of a hash.
func (e *Engine) NotifyFields(class config.KeyEvents, event string, key []byte, fields [][]byte) {
	events := e.notifications.events
	if events&class == 0 || e.replica && e.Defects.Has(defect.ReplicaWithoutEvents) {
		return
	}
	if e.Cluster != nil && e.Defects.Has(defect.EventsEverywhere) {
		e.Cluster.Publish(append([]byte("__keyspace@0__:"), key...), []byte(event), false)
	}
	if events&config.ByKey != 0 {
		e.deliver(append(e.eventChannel("__keyspace@"), key...), []byte(event), false)
	}
	if events&config.ByEvent != 0 {
		e.deliver(append(e.eventChannel("__keyevent@"), event...), key, false)
	}
	if events&config.WithFields != 0 && len(fields) > 0 {
		e.deliverFields(event, key, fields)
	}
}

// deliverFields publishes the fields of an event, in the channels of Redis 8.8.
func (e *Engine) deliverFields(event string, key []byte, fields [][]byte) {
	events := e.notifications.events
	var list []byte
	for i, field := range fields {
		if i > 0 {
			list = append(list, ',')
		}
		list = appendMeasured(list, field)
	}
	if events&config.FieldsByKey != 0 {
		e.deliver(append(e.eventChannel("__subkeyspace@"), key...), append([]byte(event+"|"), list...), false)
	}
	if events&config.FieldsByEvent != 0 {
		e.deliver(append(e.eventChannel("__subkeyevent@"), event...),
			append(append(appendMeasured(nil, key), '|'), list...), false)
	}
	if events&config.ByField != 0 && !bytes.Contains(key, []byte{'\n'}) { // it separates key and field
		for _, field := range fields {
			channel := append(append(e.eventChannel("__subkeyspaceitem@"), key...), '\n')
			e.deliver(append(channel, field...), []byte(event), false)
		}
	}
	if events&config.FieldsByBoth != 0 {
		e.deliver(append(append(e.eventChannel("__subkeyspaceevent@"), event+"|"...), key...), list, false)
	}
}

// appendMeasured appends a text after its length.
func appendMeasured(dst, text []byte) []byte {
	return append(append(strconv.AppendInt(dst, int64(len(text)), 10), ':'), text...)
}

// eventChannel returns the prefix of a channel for the selected database.
func (e *Engine) eventChannel(prefix string) []byte {
	return append(strconv.AppendInt([]byte(prefix), int64(e.selected), 10), "__:"...)
}
