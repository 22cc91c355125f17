package script

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/clusterspec/clusterspec/reference/resp"
	"github.com/clusterspec/clusterspec/reference/script/lua"
)

// Library is a function library (functionLibInfo). Each has its own interpreter, whose state persists between calls.
type Library struct {
	Name      string
	Code      []byte      // source code, including its first line
	Functions []*Function // sorted by name

	interpreter Interpreter
	loading     bool // the code is running, and may register functions
}

// Function is a function for FCALL.
type Function struct {
	Name        string
	Description string // empty: none
	Flags       Flags
	Library     *Library

	callback *lua.Function
}

// refusal is an error with the text of Redis.
type refusal string

func (r refusal) Error() string { return string(r) }

// libraryChunk is the name of a library in errors of Lua.
const libraryChunk = "user_function"

// Load runs the code of a library, which registers its functions, for at most this many steps. The error is an error
// reply without its code (functionsCreateWithLibraryCtx).
func Load(text []byte, redisVersion string, host Host, steps int) (*Library, error) {
	return Interpreter{RedisVersion: redisVersion}.Load(text, host, steps)
}

// Load is the function Load with the settings of this interpreter.
func (in Interpreter) Load(text []byte, host Host, steps int) (*Library, error) {
	name, body, err := readHead(string(text))
	if err != nil {
		return nil, err
	}
	lib := &Library{Name: name, Code: slices.Clone(text), interpreter: in}
	code, err := compile(body, libraryChunk, lua.Compile)
	if err != nil {
		return nil, refusal(fmt.Sprintf("Error compiling function: %v", err))
	}
	if err := lib.register(code, host, steps); err != nil {
		return nil, refusal(fmt.Sprintf("Error registering functions: %v", err))
	}
	if len(lib.Functions) == 0 {
		return nil, refusal("No functions registered")
	}
	slices.SortFunc(lib.Functions, func(a, b *Function) int { return cmp.Compare(a.Name, b.Name) })
	return lib, nil
}

// readHead parses "#!lua name=mylib" and returns the code with an empty first line, so that line numbers stay the same
// (functionExtractLibMetaData).
func readHead(text string) (name, body string, err error) {
	if !strings.HasPrefix(text, "#!") {
		return "", "", refusal("Missing library metadata")
	}
	end := strings.IndexByte(text, '\n')
	if end < 0 {
		return "", "", refusal("Invalid library metadata")
	}
	words, ok := resp.SplitArgs([]byte(text[:end]))
	if !ok {
		return "", "", refusal("Invalid library metadata")
	}
	given := false
	for _, word := range words[1:] {
		word := string(word)
		switch {
		case len(word) < len("name=") || !strings.EqualFold(word[:len("name=")], "name="):
			return "", "", refusal(fmt.Sprintf("Invalid metadata value given: %s", word))
		case given:
			return "", "", refusal("Invalid metadata value, name argument was given multiple times")
		}
		name, given = word[len("name="):], true
	}
	switch engine := strings.TrimPrefix(string(words[0]), "#!"); {
	case !given:
		err = refusal("Library name was not given")
	case !isName(name):
		err = errBadName
	case !strings.EqualFold(engine, "lua"):
		err = refusal(fmt.Sprintf("Engine '%s' not found", engine))
	}
	return name, text[end:], err
}

const errBadName = refusal(
	"Library names can only contain letters, numbers, or underscores(_) and must be at least one character long")

// isName reports whether a name is valid for libraries and functions.
func isName(name string) bool {
	return name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == ""
}

// register runs the code of the library, which can access only what it needs to register functions.
func (lib *Library) register(code *lua.Program, host Host, steps int) error {
	in := &lib.interpreter
	in.open()
	m, world := in.machine, lib.loadGlobals()
	m.Globals.Exchange(world)
	lib.loading = true
	in.begin(host, lib.Name)
	v, result := in.runRescued(m.Load(code), lua.Limit{Steps: steps, Memory: memoryMax})
	lib.loading = false
	m.Globals.Exchange(world)
	m.Clean()
	in.run = run{}
	switch t := v.Table(); {
	case result == lua.Done:
		return nil
	case v.String() == lua.ErrSteps:
		return refusal("ERR FUNCTION LOAD timeout")
	case t != nil:
		return errors.New(t.Field("err").String())
	}
	return errors.New("ERR " + v.String())
}

// loadGlobals returns the globals for the code of a library while it is loaded.
func (lib *Library) loadGlobals() *lua.Table {
	m := lib.interpreter.machine
	full := m.Globals.Field("redis").Table()
	redis, world := m.Library(lua.Functions{"register_function": lib.registerFunction}), m.NewTable(0, 0)
	names := []string{"log", "LOG_DEBUG", "LOG_VERBOSE", "LOG_NOTICE", "LOG_WARNING", "REDIS_VERSION",
		"REDIS_VERSION_NUM"}
	if lib.interpreter.ServerName != "" {
		names = append(names, "SERVER_NAME", "VALKEY_VERSION", "VALKEY_VERSION_NUM")
	}
	if lib.interpreter.ServerName != "" && !lib.interpreter.NoServerObject {
		world.SetField("server", redis.Value())
	}
	for _, name := range names {
		redis.SetField(name, full.Field(name))
	}
	missing := missingGlobals(m)
	redis.SetMetatable(missing)
	world.SetField("redis", redis.Value())
	world.SetMetatable(missing)
	lua.Protect(world)
	return world
}

// registerFunction is redis.register_function, with a name and a function, or with a table of named arguments.
func (lib *Library) registerFunction(c lua.Call) int {
	if !lib.loading {
		return refuse(c, "redis.register_function can only be called on FUNCTION LOAD command")
	}
	f := &Function{Library: lib}
	var problem string
	switch c.Len() {
	case 1:
		problem = f.readNamed(c.Arg(1))
	case 2:
		problem = f.readPlaced(c.Arg(1), c.Arg(2))
	default:
		problem = "wrong number of arguments to redis.register_function"
	}
	if problem == "" && !isName(f.Name) {
		problem = string(errBadName)
	}
	if problem == "" && slices.ContainsFunc(lib.Functions, func(other *Function) bool { return other.Name == f.Name }) {
		problem = "Function already exists in the library"
	}
	if problem != "" {
		return refuse(c, problem)
	}
	lib.Functions = append(lib.Functions, f)
	return 0
}

// readPlaced parses name and function, and returns an error text.
func (f *Function) readPlaced(name, callback lua.Value) (problem string) {
	var isText bool
	if f.Name, isText = name.ToText(); !isText {
		return "first argument to redis.register_function must be a string"
	}
	if f.callback = callback.Function(); f.callback == nil {
		return "second argument to redis.register_function must be a function"
	}
	return ""
}

// readNamed parses a table of named arguments, and returns an error text.
func (f *Function) readNamed(v lua.Value) (problem string) {
	arguments := v.Table()
	if arguments == nil {
		return "calling redis.register_function with a single argument is only applicable to Lua table (representing " +
			"named arguments)."
	}
	named := false
	arguments.Each(func(key, value lua.Value) bool {
		name, isText := key.ToText()
		if !isText {
			problem = "named argument key given to redis.register_function is not a string"
			return false
		}
		ok := true
		switch strings.ToLower(name) {
		case "function_name":
			if f.Name, ok = value.ToText(); !ok {
				problem = "function_name argument given to redis.register_function must be a string"
			}
			named = true
		case "description":
			if f.Description, ok = value.ToText(); !ok {
				problem = "description argument given to redis.register_function must be a string"
			}
		case "callback":
			if f.callback = value.Function(); f.callback == nil {
				problem = "callback argument given to redis.register_function must be a function"
			}
		case "flags":
			problem = f.readFlags(value)
		default:
			problem = "unknown argument given to redis.register_function"
		}
		return problem == ""
	})
	switch {
	case problem != "":
		return problem
	case !named:
		return "redis.register_function must get a function name argument"
	case f.callback == nil:
		return "redis.register_function must get a callback argument"
	}
	return ""
}

// readFlags parses a list of flags, up to the first nil.
func (f *Function) readFlags(v lua.Value) (problem string) {
	list := v.Table()
	if list == nil {
		return "flags argument to redis.register_function must be a table representing function flags"
	}
	for i := 1; !list.Index(i).IsNil(); i++ {
		name, isText := list.Index(i).ToText()
		flag, known := flagNamed(strings.ToLower(name))
		if !isText || !known || name == "" {
			return "unknown flag given"
		}
		f.Flags |= flag
	}
	return ""
}

// Names returns the names of the flags that are set.
func (f Flags) Names() []string {
	var names []string
	for i, name := range flagNames {
		if f.Has(1 << i) {
			names = append(names, name)
		}
	}
	return names
}

// Call calls the function with keys and arguments, like Interpreter.Run.
func (f *Function) Call(host Host, steps int, keys, args [][]byte, w *resp.Writer) (counted bool) {
	return f.CallInSlices(host, unpaused(steps), keys, args, w).Counted
}

// CallInSlices calls the function like Interpreter.RunInSlices.
func (f *Function) CallInSlices(host Host, limit Limit, keys, args [][]byte, w *resp.Writer) Outcome {
	in := f.Interpreter()
	in.begin(host, f.Name)
	lists := []*lua.Table{in.machine.NewTable(0, 0), in.machine.NewTable(0, 0)}
	fill(lists[0], keys)
	fill(lists[1], args)
	return in.start(f.callback, limit, w, lists[0].Value(), lists[1].Value())
}

// Interpreter returns the interpreter of the function's library.
func (f *Function) Interpreter() *Interpreter { return &f.Library.interpreter }
