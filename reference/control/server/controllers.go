package server

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/internal/httpguard"
	"github.com/clusterspec/clusterspec/reference/control/internal/consensus"
)

// Member is a controller in answers.
type Member struct {
	ID      string `json:"id"`
	Address string `json:"address" doc:"Address of its API"`
	Raft    string `json:"raft,omitempty" doc:"Address for other controllers"`
	Leader  bool   `json:"leader"`
	Joins   bool   `json:"joins,omitempty" doc:"Added, but without a vote yet: it was not started with --join, or the others cannot reach it"`
	Trouble string `json:"trouble,omitempty" doc:"Why messages of the controller that answers do not reach it"`
}

// Newcomer is a controller to be added.
type Newcomer struct {
	ID      string `json:"id" pattern:"^[1-9][0-9]{0,8}$" doc:"Number that no controller of the group has ever had"`
	Address string `json:"address" minLength:"3" doc:"HOST:PORT of its --raft"`
}

func (c *Controller) controllersAPI(api huma.API) {
	get(api, "/controllers", "List the controllers of the group",
		func(context.Context, *struct{}) (*Body[[]Member], error) {
			return &Body[[]Member]{c.members()}, nil
		})
	huma.Register(api, huma.Operation{
		Method: http.MethodPost, Path: "/controllers", OperationID: "post-controllers",
		DefaultStatus: http.StatusCreated, Errors: []int{400, 401, 403, 409, 422, 503},
		Summary: "Add a controller, which must then start with --join",
	}, func(ctx context.Context, in *struct{ Body Newcomer }) (*Body[[]Member], error) {
		host, port, err := net.SplitHostPort(in.Body.Address)
		if number, wrong := strconv.ParseUint(port, 10, 16); err != nil || wrong != nil || number == 0 || host == "" {
			return nil, newProblem(http.StatusUnprocessableEntity, "the address of the controller is not HOST:PORT")
		}
		if c.config.Raft == "" {
			return nil, newProblem(http.StatusConflict,
				"other controllers cannot reach this one: start it with --raft and --peers first")
		}
		if slices.ContainsFunc(c.members(), func(m Member) bool { return m.ID == in.Body.ID }) {
			return nil, newProblem(http.StatusConflict, "there is a controller "+in.Body.ID+" already")
		}
		return c.change(ctx, in.Body.ID, consensus.Change{Raft: in.Body.Address})
	})
	huma.Register(api, huma.Operation{
		Method: http.MethodDelete, Path: "/controllers/{id}", OperationID: "delete-controllers-id",
		Errors: []int{401, 403, 404, 409, 503}, DefaultStatus: http.StatusOK,
		Summary: "Remove a controller; its number cannot be reused",
	}, func(ctx context.Context, in *struct {
		ID string `path:"id" maxLength:"10"`
	}) (*Body[[]Member], error) {
		members := c.members()
		if !slices.ContainsFunc(members, func(m Member) bool { return m.ID == in.ID }) {
			return nil, newProblem(http.StatusNotFound, "there is no controller "+in.ID)
		}
		if !slices.ContainsFunc(members, func(m Member) bool { return m.ID != in.ID && !m.Joins }) {
			return nil, newProblem(http.StatusConflict, "this is the only controller")
		}
		return c.change(ctx, in.ID, consensus.Change{Remove: true})
	})
}

// members lists all controllers, with their addresses as far as they are known.
func (c *Controller) members() []Member {
	all := []Member{}
	for _, m := range c.agreement.members() {
		all = append(all,
			Member{ID: m.ID, Address: m.Address, Raft: m.Raft, Leader: m.Leader, Joins: m.Learner, Trouble: m.Trouble})
	}
	return all
}

// change adds a controller with a Raft address, or removes one.
func (c *Controller) change(ctx context.Context, id string, change consensus.Change) (_ *Body[[]Member], err error) {
	if change.ID, err = memberID(id); err != nil {
		return nil, newProblem(http.StatusUnprocessableEntity, err.Error())
	}
	change.By = httpguard.Actor(ctx)
	if err := c.agreement.change(ctx, change); err != nil {
		return nil, problemOf(err)
	}
	return &Body[[]Member]{c.members()}, nil
}

// health registers the endpoints for liveness and readiness.
func (c *Controller) health(mux *http.ServeMux) {
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintln(w, "ok")
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if problems := c.problems(); len(problems) > 0 {
			httpguard.WriteProblem(w, http.StatusServiceUnavailable, strings.Join(problems, "; "))
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintln(w, "ready")
	})
}

// problems lists what keeps this controller from being ready.
func (c *Controller) problems() []string {
	problems := c.agreement.problems()
	if len(c.nodes.last().Views) == 0 {
		problems = append(problems, "no node of the cluster answers")
	}
	return problems
}
