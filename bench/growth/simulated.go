package growth

import (
	"context"
	"fmt"
	"time"

	"github.com/clusterspec/clusterspec/bench/internal/cputime"
	"github.com/clusterspec/clusterspec/bench/result"
)

// Simulator returns the cost of the cluster bus per second for each node of an idle cluster of primaries: bytes sent,
// and processor time for the protocol logic, without the system calls of a real node. The cluster is simulated in this
// process in virtual time; cpu returns the processor time of the process.
type Simulator func(nodes int, nodeTimeout, watched time.Duration, cpu func() time.Duration) (bytes float64,
	usage time.Duration, err error)

// simulatedName is the name of the simulator's line.
const simulatedName = "reference, simulated"

// simulate adds the simulator's values, at sizes that no machine can run as processes.
func simulate(ctx context.Context, o Options, starting func(name string), costs []result.Growth) error {
	bytes, cpu := result.Line{Name: simulatedName}, result.Line{Name: simulatedName}
	for _, nodes := range o.SimulatedNodes {
		if ctx.Err() != nil {
			break
		}
		starting(fmt.Sprintf("growth by nodes, %d in the simulator", nodes))
		sent, usage, err := o.Simulate(nodes, nodesTimeout, idleDuration, cputime.Own)
		if err != nil {
			return fmt.Errorf("simulating a cluster of %d nodes: %w", nodes, err)
		}
		bytes.Points = append(bytes.Points, result.Point{X: float64(nodes), Y: sent})
		if usage > 0 {
			cpu.Points = append(cpu.Points, result.Point{X: float64(nodes), Y: float64(usage)})
		}
	}
	costs[0].Lines, costs[1].Lines = append(costs[0].Lines, bytes), append(costs[1].Lines, cpu)
	return nil
}
