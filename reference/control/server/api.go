package server

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
	"github.com/clusterspec/clusterspec/reference/control/topology"
)

// useProblems sets a variable of huma, which all controllers of a process share.
var useProblems = sync.OnceFunc(func() { huma.NewError = newProblem })

// handler is the whole API behind authentication.
func (c *Controller) handler() http.Handler {
	useProblems()
	mux := http.NewServeMux()
	config := huma.DefaultConfig("clusterspec control", c.config.Version)
	config.DocsPath, config.SchemasPath, config.CreateHooks = "", "", nil
	api := humago.New(mux, config)
	c.clusterAPI(api)
	c.findingsAPI(api)
	c.membershipAPI(api)
	c.plansAPI(api)
	c.migrationAPI(api)
	c.operationsAPI(api)
	c.controllersAPI(api)
	c.auditAPI(api)
	c.health(mux)
	mux.HandleFunc("GET /events", c.events)
	mux.HandleFunc("GET /{$}", showPage)
	mux.Handle("GET /metrics", c.metrics())
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if methods := methodsOf(mux, r); len(methods) > 0 {
			w.Header().Set("Allow", strings.Join(methods, ", "))
			httpguard.WriteProblem(w, http.StatusMethodNotAllowed,
				fmt.Sprintf("%s takes %s, not %.20s", r.URL.Path, strings.Join(methods, " and "), r.Method))
			return
		}
		httpguard.WriteProblem(w, http.StatusNotFound, "there is no "+r.Method+" "+r.URL.Path+": see /openapi.json")
	})
	return httpguard.Guard(c.config.Tokens, c.config.takesCertificates(), mux)
}

// methodsOf lists the methods that the path of a request supports.
func methodsOf(mux *http.ServeMux, r *http.Request) (methods []string) {
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodDelete} {
		other := r.Clone(r.Context())
		other.Method = method
		if _, pattern := mux.Handler(other); pattern != "/" {
			methods = append(methods, method)
		}
	}
	return methods
}

// get registers an endpoint that reads.
func get[I, O any](api huma.API, path, summary string, handler func(context.Context, *I) (*O, error)) {
	huma.Register(api, huma.Operation{
		Method: http.MethodGet, Path: path, Summary: summary,
		OperationID: operationID("get", path), Errors: []int{401, 404},
	}, handler)
}

// write registers an endpoint that starts an operation. It answers with the operation and its URL.
func write[I any](api huma.API, method, path, summary string, handler func(context.Context, *I) (*Accepted, error)) {
	huma.Register(api, huma.Operation{
		Method: method, Path: path, Summary: summary, OperationID: operationID(method, path),
		DefaultStatus: http.StatusAccepted, Errors: []int{400, 401, 403, 404, 409, 413, 422, 503},
	}, handler)
}

// operationID is the method and the words of the path: get-cluster-nodes.
func operationID(method, path string) string {
	return strings.ToLower(method) + strings.NewReplacer("/", "-", "{", "", "}", "").Replace(path)
}

// Body is an answer without headers.
type Body[T any] struct{ Body T }

// Accepted is an operation that was started, with the URL to follow it.
type Accepted struct {
	Status   int
	Location string `header:"Location"`
	Body     Operation
}

func accepted(op *journal.Operation, err error) (*Accepted, error) {
	if err != nil {
		return nil, err
	}
	return &Accepted{Status: http.StatusAccepted, Location: "/operations/" + op.ID, Body: operationOf(op)}, nil
}

// Once is the header that makes a write safe to repeat.
type Once struct {
	Key string `header:"Idempotency-Key" maxLength:"200" doc:"Repeating a request with the same key returns the same operation"`
}

// digest distinguishes requests that use the same key.
func digest(path string, body any) string {
	data, _ := json.Marshal(body) // our own types always marshal
	sum := sha256.Sum256(append([]byte(path+"\n"), data...))
	return hex.EncodeToString(sum[:])
}

func (c *Controller) clusterAPI(api huma.API) {
	get(api, "/cluster/info", "Get the state of the cluster", func(context.Context, *struct{}) (*InfoAnswer, error) {
		s := c.nodes.lastSight()
		info := infoOf(s.Cluster)
		info.Strangers = s.strangers
		return &InfoAnswer{ETag: `"` + info.Tag + `"`, Body: info}, nil
	})
	get(api, "/cluster/nodes", "List all nodes", func(_ context.Context, in *struct {
		Role  string `query:"role" enum:"primary,replica"`
		State string `query:"state" enum:"ok,suspected,failed,silent"`
	}) (*Body[[]Node], error) {
		seen := c.nodes.last()
		all := []Node{}
		for i := range seen.Nodes {
			node := nodeOf(seen, &seen.Nodes[i])
			if (in.Role == "" || in.Role == node.Role) && (in.State == "" || in.State == node.State) {
				all = append(all, node)
			}
		}
		return &Body[[]Node]{all}, nil
	})
	get(api, "/cluster/nodes/{node_id}", "Get a node", func(_ context.Context, in *struct {
		ID string `path:"node_id"`
	}) (*Body[Node], error) {
		seen := c.nodes.last()
		node, err := findNode(seen, in.ID, http.StatusNotFound)
		if err != nil {
			return nil, err
		}
		return &Body[Node]{nodeOf(seen, node)}, nil
	})
	get(api, "/cluster/slots", "List the owners of slots", func(context.Context, *struct{}) (*Body[SlotMap], error) {
		return &Body[SlotMap]{c.slotMap()}, nil
	})
}

// InfoAnswer carries the ETag that plans are made for.
type InfoAnswer struct {
	ETag string `header:"ETag"`
	Body Info
}

// SlotMap is the answer of GET /cluster/slots.
type SlotMap struct {
	Ranges     []Range `json:"ranges"`
	Unassigned string  `json:"unassigned"`
	Open       []Open  `json:"open"`
}

// Range is consecutive slots of one owner.
type Range struct {
	First    int      `json:"first"`
	Last     int      `json:"last"`
	Node     string   `json:"node"`
	Address  string   `json:"address"`
	Replicas []string `json:"replicas"`
}

// Open is a slot that is migrating or importing.
type Open struct {
	Slot      int    `json:"slot"`
	From      string `json:"from"`
	To        string `json:"to"`
	At        string `json:"at" doc:"Id of the node that reports it"`
	Operation string `json:"operation,omitempty" doc:"Empty if it was not opened by an operation of this controller"`
}

func (c *Controller) slotMap() SlotMap {
	seen := c.nodes.last()
	slots := SlotMap{Ranges: []Range{}, Unassigned: seen.Unassigned().String(), Open: []Open{}}
	for first := 0; first < topology.SlotCount; {
		last, owner := first, seen.Owner[first]
		for last+1 < topology.SlotCount && seen.Owner[last+1] == owner {
			last++
		}
		if owner != "" {
			entry := Range{First: first, Last: last, Node: owner, Address: seen.Name(owner), Replicas: []string{}}
			for _, replica := range seen.Replicas(owner) {
				entry.Replicas = append(entry.Replicas, replica.ID)
			}
			slots.Ranges = append(slots.Ranges, entry)
		}
		first = last + 1
	}
	for _, open := range seen.Open {
		entry := Open{Slot: open.Slot, From: open.From, To: open.To, At: open.At}
		if op := c.moving(open.Slot); op != nil && !op.State.Ended() {
			entry.Operation = op.ID
		}
		slots.Open = append(slots.Open, entry)
	}
	return slots
}

// moving returns the latest operation that moves a slot, or nil.
func (c *Controller) moving(slot int) *journal.Operation {
	all, _ := c.agreement.operations()
	for i := len(all) - 1; i >= 0; i-- {
		if slots := all[i].Slots(); slots.Has(slot) {
			return all[i]
		}
	}
	return nil
}

// findNode finds a node by id or address. Of several that had the address, it prefers the one that answers there.
func findNode(seen *topology.Cluster, name string, status int) (*topology.Member, error) {
	var found *topology.Member
	for i := range seen.Nodes {
		if node := &seen.Nodes[i]; node.ID == name ||
			name != "" && node.Address == name && (found == nil || node.Answers) {
			found = node
		}
	}
	if found != nil {
		return found, nil
	}
	if len(name) > 80 {
		name = name[:80] + "..."
	}
	return nil, newProblem(status, "the cluster has no node "+name+": see GET /cluster/nodes")
}
