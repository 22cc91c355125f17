package node

import (
	"errors"
	"fmt"

	"github.com/clusterspec/clusterspec/reference/aof"
	"github.com/clusterspec/clusterspec/reference/rdb"
)

// replay loads an append-only file: the keys of its base file, then the commands after it.
type replay struct {
	l      *loading
	folder *aof.Folder
	files  []aof.File
	file   int // index of the current file
	before int // size of the files before it
	total  int // size of all files

	base     *rdb.Reader // nil: commands are being read
	commands *aof.Reader

	sizes []int64 // sizes of the files read so far
	cut   bool    // the last file has an incomplete end

	script   [][]byte    // a command whose script is paused; nil: none
	reloaded func(error) // receives the result of DEBUG LOADAOF; nil: this is the start of the node
}

// startReplay starts loading an append-only file.
func (n *Node) startReplay(folder *aof.Folder) error {
	r, err := n.newReplay(folder)
	if err != nil {
		return err
	}
	n.loading = r.l
	n.engine.BeginLoading(r.total)
	n.log(Notice, "Loading an append-only file of %d bytes in %d files", r.total, len(r.files))
	return nil
}

func (n *Node) newReplay(folder *aof.Folder) (*replay, error) {
	r := &replay{folder: folder, files: folder.Manifest.Files()}
	r.l = &loading{n: n, since: n.now.Mono, reader: r, replay: r}
	for _, data := range folder.Data {
		r.total += len(data)
	}
	return r, r.open()
}

// reload replaces all keys by those of the append-only file, for DEBUG LOADAOF. It is complete when it returns, unless
// the file has a long script.
func (n *Node) reload(read func(load bool) (*aof.Folder, error), done func(error)) {
	folder, err := read(true)
	if err == nil && folder == nil {
		err = errors.New("there is none")
	}
	if err != nil {
		done(err)
		return
	}
	n.engine.Flush()
	n.engine.DropLibraries()
	database := n.engine.StreamDatabase()
	r, err := n.newReplay(folder)
	if err != nil {
		n.engine.SetStreamDatabase(database)
		done(err)
		return
	}
	r.reloaded = func(err error) {
		n.loading = nil
		n.engine.EndLoading(r.l.keys, 0)
		n.engine.SetStreamDatabase(database)
		n.engine.EndWatching()
		done(err)
	}
	n.engine.BeginLoading(r.total)
	if complete, err := r.Read(r.total); complete || err != nil {
		r.reloaded(err)
		return
	}
	n.loading = r.l
}

// open starts with the next file. If it begins with an RDB header, it is a snapshot, which may be followed by commands.
func (r *replay) open() (err error) {
	if r.file == len(r.files) {
		return nil
	}
	data := r.folder.Data[r.file]
	r.l.database = 0
	r.l.n.engine.SetStreamDatabase(0) // until the file selects another one
	r.base, r.commands = nil, aof.NewReader(data, 0)
	if rdb.IsSnapshot(data) {
		if r.base, err = rdb.NewHeadReader(data, r.l, r.l.n.options.Bool("rdbchecksum")); err != nil {
			return r.named(err)
		}
	}
	return nil
}

// named adds the file's name to an error.
func (r *replay) named(err error) error { return fmt.Errorf("%s: %w", r.files[r.file].Name, err) }

// Offset is the number of bytes read.
func (r *replay) Offset() int {
	switch {
	case r.file == len(r.files):
		return r.total
	case r.base != nil:
		return r.before + r.base.Offset()
	}
	return r.before + r.commands.Offset()
}

// Read reads the next part. An error does not change the files.
func (r *replay) Read(bytes int) (complete bool, err error) {
	if r.script != nil && !r.l.n.engine.RunsScript() {
		err, r.script = r.l.n.engine.Replayed(r.script), nil
		if err != nil {
			return false, r.named(err)
		}
	}
	for end := r.Offset() + bytes; r.file < len(r.files) && r.Offset() < end && r.script == nil; {
		data, before, from := r.folder.Data[r.file], r.before, r.Offset()
		if r.base != nil {
			err = r.readBase(end - r.Offset())
		} else {
			err = r.readCommands(end)
		}
		r.l.n.pager.PageOut(data[from-before : min(r.Offset()-before, len(data))])
		if err != nil {
			return false, r.named(err)
		}
	}
	return r.file == len(r.files), nil
}

func (r *replay) readBase(bytes int) error {
	complete, err := r.base.Read(bytes)
	if complete {
		r.commands = aof.NewReader(r.folder.Data[r.file], r.base.Offset())
		r.base = nil
	}
	return err
}

// readCommands executes commands up to end or to a script that is paused, or continues with the next file.
func (r *replay) readCommands(end int) error {
	for r.Offset() < end {
		commands, err := r.commands.Next()
		var cutOff *aof.CutOffError
		if errors.As(err, &cutOff) {
			err = r.cutOff(cutOff)
		}
		if err != nil {
			return err
		}
		if commands == nil {
			r.sizes = append(r.sizes, int64(len(r.folder.Data[r.file])))
			r.before += len(r.folder.Data[r.file])
			r.folder.Data[r.file] = nil
			r.file++
			return r.open()
		}
		r.l.commands += len(commands)
		undo := r.l.n.engine.InOneSlot(commands)
		for _, command := range commands {
			run := r.l.n.engine.Replay
			if len(commands) == 1 {
				run = r.l.n.engine.ReplayInParts
			}
			if err := run(command); err != nil {
				return fmt.Errorf("the commands before offset %d: %w", r.commands.Offset(), err)
			}
		}
		undo()
		if r.l.n.engine.RunsScript() {
			r.script = commands[0]
			return nil
		}
	}
	return nil
}

// cutOff handles an incomplete end. Only the last file may have one: the server was killed while writing, and has not
// acknowledged the command.
func (r *replay) cutOff(at *aof.CutOffError) error {
	n := r.l.n
	data := &r.folder.Data[r.file]
	switch {
	case (*data)[at.Offset] == '#': // a cut comment: a command appended here would be lost
	case r.file < len(r.files)-1:
		return fmt.Errorf("%w, and it is not the last file", at)
	case !n.options.Bool("aof-load-truncated"):
		return fmt.Errorf("%w. With aof-load-truncated yes it would be cut there", at)
	}
	r.cut = true
	tail := len(*data) - at.Offset
	n.log(Warning, "%s is cut: %v. %d bytes are dropped (aof-load-truncated)", r.files[r.file].Name, at, tail)
	r.total -= tail
	*data = (*data)[:at.Offset]
	return nil
}

// finish makes the engine append to these files.
func (r *replay) finish() {
	r.l.n.engine.ContinueFile(r.folder.Manifest, r.sizes, r.cut)
}
