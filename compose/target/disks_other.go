//go:build !linux

package target

// Disks are small file systems, one for each folder of a cluster's nodes.
type Disks struct{}

// NewDisks returns an *Unavailable error.
func NewDisks([]string) (*Disks, error) {
	return nil, &Unavailable{
		Reason: "mounting a small disk for a node requires Linux namespaces; use Linux, or a docker: target"}
}

// Path returns dir.
func (*Disks) Path(dir string) string { return dir }

// Close does nothing.
func (*Disks) Close() error { return nil }
