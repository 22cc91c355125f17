package engine

import (
	"github.com/clusterspec/clusterspec/reference/acl"
	"github.com/clusterspec/clusterspec/reference/defect"
)

// redirectsFirst reports whether a defect redirects a request that its user may not send.
func (e *Engine) redirectsFirst(r *Request) bool {
	return e.Defects.Has(defect.RightsAfterRedirection) && e.Cluster != nil && r.key != nil && !e.Cluster.Owns(r.slot)
}

// distortRights removes from a request what a defect does not check.
func (e *Engine) distortRights(cmd *Command, r *acl.Request) *acl.Request {
	if e.Defects.Has(defect.FirstKeyGuarded) && len(r.Keys) > 1 {
		r.Keys = r.Keys[:1]
	}
	if e.Defects.Has(defect.ShardChannelsFree) && cmd.Flags.Has(ShardChannel) {
		r.Channels = nil
	}
	for i := range r.Keys {
		if e.Defects.Has(defect.ReadersWrite) && r.Keys[i].Writes {
			r.Keys[i].Writes, r.Keys[i].Reads = false, true
		}
		if e.Defects.Has(defect.WritersRead) && r.Keys[i].Writes {
			r.Keys[i].Reads = false
		}
	}
	return r
}

// keepRights keeps the old permissions of a user for its connected clients.
func (e *Engine) keepRights(user, before *acl.User) {
	for _, s := range e.allSessions() {
		if s.user == user && e.Defects.Has(defect.RightsAtLogin) {
			s.user = before
		}
	}
}
