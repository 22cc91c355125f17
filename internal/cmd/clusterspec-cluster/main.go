// Command clusterspec-cluster is the program in the image clusterspec/reference. It has the commands `node` and
// `cluster` of clusterspec, with faults but without a controller.
package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/clusterspec/clusterspec/internal/faultapi"
	"github.com/clusterspec/clusterspec/reference/cli"
)

func main() {
	if code, ran := cli.RunAsServer(os.Args); ran {
		os.Exit(code)
	}
	root := &cobra.Command{Use: "clusterspec", Short: "The reference cluster of clusterspec", SilenceErrors: true,
		SilenceUsage: true}
	root.AddCommand(cli.Node(), faultapi.Cluster(nil, nil))
	if err := root.Execute(); err != nil {
		fmt.Fprintln(os.Stderr, "clusterspec:", err)
		os.Exit(1)
	}
}
