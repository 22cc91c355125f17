package faultapi

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/clusterspec/clusterspec/compose/target"
	"github.com/clusterspec/clusterspec/internal/forming"
)

// failoverRetry is a little more than the time after which a node gives up CLUSTER FAILOVER. Redis does that if the
// shard had another failover just before.
const failoverRetry = 5500 * time.Millisecond

func (s *service) failover(ctx context.Context, r request) (answer, error) {
	nodes, err := s.named(ctx, r, (*service).find)
	if err != nil {
		return answer{}, err
	} else if len(nodes) > 1 {
		return answer{}, invalidf("name one node")
	}
	v, err := s.await(ctx, survey.isAgreed)
	if err != nil {
		return answer{}, err
	}
	side := v.majority()
	i := slices.IndexFunc(side, func(n *node) bool {
		return v.primaryOf(n) != nil && (n == nodes[0] || v.primaryOf(n) == nodes[0])
	})
	if i < 0 {
		return answer{}, fmt.Errorf("node %s is no running replica, and has none that reaches the majority",
			nodes[0].name)
	}
	replica, primary := side[i], v.primaryOf(side[i])
	done := answer{Done: replica.name + " has replaced " + primary.name, Nodes: []string{replica.name, primary.name}}
	if operator := s.operator(); operator.Can(target.Promote) {
		return done, operator.Promote(ctx, primary.Node, replica.Node)
	}
	return done, s.promote(ctx, replica)
}

// promote returns when the nodes agree that a replica is a primary. It forces that if its primary is absent.
func (s *service) promote(ctx context.Context, replica *node) error {
	var asked time.Time
	_, err := s.await(ctx, func(v survey, ctx context.Context) error {
		primary := v.primaryOf(replica)
		if err := v.isAgreed(ctx); err != nil || len(v.own(replica).Slots) > 0 {
			return err
		}
		if time.Since(asked) > failoverRetry {
			command := []string{"CLUSTER", "FAILOVER"}
			if !slices.Contains(v.majority(), primary) {
				command = append(command, "FORCE")
			}
			if _, err := forming.Text(ctx, replica.Addr(), command...); err != nil {
				return hopeless{fmt.Errorf("node %s: %w", replica.name, err)}
			}
			asked = time.Now()
		}
		return fmt.Errorf("node %s has not taken over", replica.name)
	})
	return err
}

// operator returns nil unless the target has an adapter.
func (s *service) operator() *target.Operator { return target.OperatorOf(s.servers) }
