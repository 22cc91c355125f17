package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/clusterspec/clusterspec/reference/command"
	"github.com/clusterspec/clusterspec/reference/config"
	"github.com/clusterspec/clusterspec/reference/node"
)

// Main runs a node until SHUTDOWN, SIGINT or SIGTERM. With daemonize, it starts another process and returns at once.
// The error says why the node did not start or had to stop.
func Main(options *config.Config, stdout io.Writer) error {
	if err := enterDir(options); err != nil {
		return err
	}
	out, err := openLog(options, stdout)
	if err != nil {
		return err
	}
	if options.Bool("daemonize") && !isDaemon() {
		return becomeDaemon(options)
	}
	log := newLogger(out, options)
	greet(log, options)
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE) // as in redis-server: the node survives its terminal
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGABRT)
	defer signal.Stop(signals)
	showTitle(options)
	pid := pidFile(options)
	s, err := Start(Options{Config: options, Log: out, alone: true, BeforeServing: func() {
		if pid == "" {
			return
		}
		if err := os.WriteFile(pid, []byte(strconv.Itoa(os.Getpid())+"\n"), 0o644); err != nil {
			log.print(node.Warning, fmt.Sprintf("Failed to write PID file: %v", err))
			pid = ""
		}
	}})
	if err != nil {
		if logged := (loggedError{}); !errors.As(err, &logged) {
			log.print(node.Warning, err.Error())
		}
		return err
	}
	if pid != "" {
		defer os.Remove(pid)
	}
	defer runtime.KeepAlive(slack())
	go s.handleSignal(signals)
	go s.notifySystemd()
	return s.Wait()
}

// ParseArgs parses redis-server's command line, and the configuration file that it names.
func ParseArgs(args []string) (*config.Config, error) {
	read := func(path string) ([]byte, error) {
		if path == "-" {
			return io.ReadAll(os.Stdin)
		}
		return os.ReadFile(path)
	}
	options, err := config.Files{Read: read, Match: matchFiles}.Parse(args)
	if err == nil {
		err = command.CheckRenames(options.Renames)
	}
	if err == nil && options.File != "" {
		options.File, err = filepath.Abs(options.File)
	}
	return options, err
}

// enterDir converts the option dir to an absolute path, which must exist.
func enterDir(options *config.Config) error {
	dir, err := filepath.Abs(options.String("dir"))
	if err != nil {
		return fmt.Errorf("the option dir: %w", err)
	}
	if info, err := os.Stat(dir); err != nil {
		return fmt.Errorf("the option dir: %w", err)
	} else if !info.IsDir() {
		return fmt.Errorf("the option dir: %s is not a folder", dir)
	}
	return options.SetAtStart("dir", dir)
}

// inDir resolves a path relative to the option dir.
func inDir(options *config.Config, path string) string {
	if path == "" || filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(options.String("dir"), path)
}

// logFile opens the file for every line, so that logs can be rotated.
type logFile struct{ path string }

func (f logFile) open() (*os.File, error) {
	return os.OpenFile(f.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
}

func (f logFile) Write(line []byte) (int, error) {
	file, err := f.open()
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.Write(line)
}

// openLog opens the file of the option logfile; without it, the log goes to standard output.
func openLog(options *config.Config, stdout io.Writer) (io.Writer, error) {
	path := options.String("logfile")
	if path == "" || path == "stdout" { // the name for it in Redis 2.6
		return stdout, nil
	}
	log := logFile{inDir(options, path)}
	file, err := log.open()
	if err != nil {
		return nil, fmt.Errorf("opening the log file: %w", err)
	}
	return log, file.Close()
}

// greet logs the first lines of redis-server's log, which scripts look for.
func greet(log *logger, options *config.Config) {
	log.printAs('C', node.Notice,
		fmt.Sprintf("clusterspec %s is starting, as Redis version=%s, bits=%d, pid=%d, just started",
			buildVersion(), command.RedisVersion, strconv.IntSize, os.Getpid()))
	if options.File == "" {
		log.printAs('C', node.Notice, "No configuration file: the options are those of the command line and defaults")
		return
	}
	log.printAs('C', node.Notice, "Configuration loaded")
}

// Version returns the output of redis-server --version for this server.
func Version() string {
	return fmt.Sprintf("Redis server v=%s sha=00000000:0 malloc=go bits=%d build=clusterspec-%s", command.RedisVersion,
		strconv.IntSize, buildVersion())
}

// pidFile returns the path of the pid file; empty: none.
func pidFile(options *config.Config) string {
	path := options.String("pidfile")
	if path == "" && options.Bool("daemonize") {
		path = "/var/run/redis.pid"
	}
	return inDir(options, path)
}

// handleSignal shuts the node down on a signal, as the options say. A second SIGINT does not wait for replicas.
func (s *Server) handleSignal(signals <-chan os.Signal) {
	asked := false
	for sig := range signals {
		if sig == syscall.SIGABRT {
			s.log.print(node.Warning,
				fmt.Sprintf("clusterspec crashed by signal: %d. What it was doing is on standard error.",
					syscall.SIGABRT))
			signal.Reset(sig)
			if p, err := os.FindProcess(os.Getpid()); err == nil {
				p.Signal(sig) // the Go runtime prints all goroutines and exits
			}
			return
		}
		if s.driver.stayed.Swap(false) {
			asked = false
		}
		if asked && sig == os.Interrupt {
			s.log.print(node.Warning, "You insist... exiting now.")
			s.kill(fmt.Errorf("ended by a second SIGINT"))
			return
		}
		asked = true
		name, option := "SIGTERM", "shutdown-on-sigterm"
		if sig == os.Interrupt {
			name, option = "SIGINT", "shutdown-on-sigint"
		}
		s.log.print(node.Notice, "Received "+name+" scheduling shutdown...")
		s.loop.do(func() { s.driver.node.StopAs(s.driver.now(), shutdownHow(s.config.String(option))) })
	}
}

// shutdownHow parses the options shutdown-on-sigint and shutdown-on-sigterm.
func shutdownHow(text string) (how command.ShutdownHow) {
	for word := range strings.FieldsSeq(strings.ToLower(text)) {
		switch word {
		case "save":
			how.Save = true
		case "nosave":
			how.NoSave = true
		case "now":
			how.Now = true
		case "force":
			how.Force = true
		case "safe":
			how.Safe = true
		case "failover":
			how.Failover = true
		}
	}
	return how
}

// notifySystemd tells systemd that the node is ready, if NOTIFY_SOCKET is set (sd_notify).
func (s *Server) notifySystemd() {
	path, mode := os.Getenv("NOTIFY_SOCKET"), s.config.String("supervised")
	switch {
	case mode == "no", mode == "auto" && path == "":
		return
	case mode == "upstart":
		s.log.print(node.Warning, "supervised upstart: this server does not tell upstart when it is ready")
		return
	case path == "":
		s.log.print(node.Warning, "supervised systemd: NOTIFY_SOCKET is not set, so systemd is not notified")
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Hour)
	defer cancel()
	if s.Ready(ctx) != nil {
		return
	}
	if err := sendToSystemd(path); err != nil {
		s.log.print(node.Warning, fmt.Sprintf("telling systemd that the node is ready: %v", err))
	}
}

func sendToSystemd(path string) error {
	if abstract, ok := strings.CutPrefix(path, "@"); ok && runtime.GOOS == "linux" {
		path = "\x00" + abstract
	}
	conn, err := net.Dial("unixgram", path)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = io.WriteString(conn, "STATUS=Ready to accept connections\nREADY=1\n")
	return err
}
