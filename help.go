package main

import "github.com/spf13/cobra"

// whereToStart follows the summary in the program's help.
const whereToStart = `Start with the line that is yours:
  clusterspec ladder --target 'exec:./my-server --port {port}'   you write a server
  clusterspec run --client 'exec:./my-driver'                    you write a client library
  clusterspec cluster start --faults                             you test an application
  clusterspec check HOST:PORT                                    you operate a cluster

The manual, which messages call docs/NAME.md: https://github.com/clusterspec/clusterspec/tree/main/docs`

func init() { cobra.EnableCommandSorting = false }

// addGroup adds commands that the help lists under a heading, in this order.
func addGroup(root *cobra.Command, heading string, commands ...*cobra.Command) {
	root.AddGroup(&cobra.Group{ID: heading, Title: heading + ":"})
	for _, cmd := range commands {
		cmd.GroupID = heading
	}
	root.AddCommand(commands...)
}
