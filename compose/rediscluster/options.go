package rediscluster

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/testcontainers/testcontainers-go"
)

type settings struct {
	primaries, replicas int
	options             []string // name=value
}

func (s settings) ports() (all []int) {
	for i := range 2 * s.primaries * (1 + s.replicas) {
		all = append(all, FirstPort+i)
	}
	return all
}

func (s settings) arguments() []string {
	args := []string{"--faults=0.0.0.0:" + strconv.Itoa(FaultsPort), "--primaries", strconv.Itoa(s.primaries),
		"--replicas", strconv.Itoa(s.replicas)}
	for _, option := range s.options {
		args = append(args, "--option", option)
	}
	return args
}

// Option is an option of the cluster. Run also takes those of Testcontainers.
type Option func(*settings) error

// Customize implements testcontainers.ContainerCustomizer. Run applies an Option itself.
func (Option) Customize(*testcontainers.GenericContainerRequest) error { return nil }

// WithPrimaries sets the number of primaries.
func WithPrimaries(n int) Option {
	return func(s *settings) error {
		s.primaries = n
		if n < 1 {
			return errors.New("a cluster needs at least one primary")
		}
		return nil
	}
}

// WithReplicas sets the number of replicas of each primary.
func WithReplicas(n int) Option {
	return func(s *settings) error {
		s.replicas = n
		if n < 0 {
			return errors.New("the number of replicas cannot be negative")
		}
		return nil
	}
}

// WithNodeTimeout sets how long a node may be silent before it counts as failed.
func WithNodeTimeout(d time.Duration) Option {
	return func(s *settings) error {
		s.options = append(s.options, nodeTimeoutOption(d))
		return nil
	}
}

// WithConfig sets an option of redis-server on every node, such as appendonly.
func WithConfig(name, value string) Option {
	return func(s *settings) error {
		s.options = append(s.options, name+"="+value)
		return nil
	}
}

func nodeTimeoutOption(d time.Duration) string {
	return fmt.Sprint("cluster-node-timeout=", d.Milliseconds())
}
