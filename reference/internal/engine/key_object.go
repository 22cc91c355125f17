package engine

import "github.com/clusterspec/clusterspec/reference/keyspace"

// Access to values that have elements: lists, sets, hashes, sorted sets, streams and others. They are changed in place;
// Modified ends the change.

// object is a pointer to such a type.
type object[T any] interface {
	*T
	keyspace.Object
}

// ReadObject returns a value for reading, nil if there is no key. ok is false after the reply WRONGTYPE.
func ReadObject[T any, P object[T]](c *Call, key []byte) (o P, ok bool) {
	v, found := c.LookupRead(key)
	return asObject[T, P](c, v, found)
}

// WriteObject is ReadObject for a command that will change the value.
func WriteObject[T any, P object[T]](c *Call, key []byte) (o P, ok bool) {
	v, found := c.LookupWrite(key)
	return asObject[T, P](c, v, found)
}

func asObject[T any, P object[T]](c *Call, v keyspace.Value, found bool) (o P, ok bool) {
	if !found {
		return nil, true
	}
	if o, ok = v.Object.(P); !ok {
		c.Error(ErrWrongType)
	}
	return o, ok
}

// StoreObject stores o without an expiry, or deletes the key if o is empty. It reports whether anything changed.
func (c *Call) StoreObject(key []byte, o keyspace.Object) bool {
	if o.Len() == 0 {
		return c.Delete(key)
	}
	c.Store(key, keyspace.ObjectValue(o))
	return true
}

// Modified reports that o was changed in place. An empty value is deleted, except for a stream, which keeps its last
// ID.
func (c *Call) Modified(key []byte, o keyspace.Object) {
	if c.notifications.events != 0 {
		c.noteChange(key)
	}
	if o.Len() == 0 && o.Type() != keyspace.StreamType {
		c.Delete(key)
		return
	}
	c.touch(key)
}

// NextVectorSetID returns the id of a new vector set.
func (e *Engine) NextVectorSetID() uint64 {
	e.vectorSets++
	return e.vectorSets - 1
}

// StoreOrModified stores a new value, or ends the change of an existing one.
func (c *Call) StoreOrModified(key []byte, o keyspace.Object, fresh bool) {
	if fresh {
		c.StoreObject(key, o)
	} else {
		c.Modified(key, o)
	}
}
