package server

import "fmt"

// pageBytes is how much of a file is written atomically.
const pageBytes = 4096

// nodesFileInUse is the error for a nodes.conf that another node has locked.
func nodesFileInUse(path string, err error) error {
	return fmt.Errorf("the cluster configuration file %s is already used by a different Redis Cluster node: "+
		"please make sure that different nodes use different cluster configuration files (%w)", path, err)
}
