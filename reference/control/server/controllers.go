package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/reference/control/journal"
)

// Member is a controller in answers.
type Member struct {
	ID      string `json:"id"`
	Address string `json:"address" doc:"Address of its API"`
	Raft    string `json:"raft,omitempty" doc:"Address for other controllers"`
	Leader  bool   `json:"leader"`
	Joins   bool   `json:"joins,omitempty" doc:"Added, but without a vote yet: it was not started with --join, or the others cannot reach it"`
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
		return c.change(ctx, journal.Controller{ID: in.Body.ID, Raft: in.Body.Address})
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
		return c.change(ctx, journal.Controller{ID: in.ID, Gone: true})
	})
}

// members lists all controllers, with their addresses as far as they are known.
func (c *Controller) members() []Member {
	leader := strconv.FormatUint(c.agreement.leader.Load(), 10)
	all := []Member{}
	voters, comers := c.agreement.membership()
	for _, id := range append(voters, comers...) {
		known := c.peers.known(id)
		all = append(all,
			Member{ID: id, Address: cmp.Or(c.peers.api(id), known.Address), Raft: known.Raft, Leader: id == leader,
				Joins: slices.Contains(comers, id)})
	}
	return all
}

// change records a new or removed controller in the journal, then changes the Raft members.
func (c *Controller) change(ctx context.Context, controller journal.Controller) (*Body[[]Member], error) {
	if _, err := c.agreement.commit(ctx, journal.Entry{By: actor(ctx), Controller: &controller}); err != nil {
		return nil, problemOf(err)
	}
	id, err := memberID(controller.ID)
	if err != nil {
		return nil, newProblem(http.StatusUnprocessableEntity, err.Error())
	}
	if err := c.agreement.change(ctx, id, !controller.Gone); err != nil {
		return nil, problemOf(err)
	}
	return &Body[[]Member]{c.members()}, nil
}

// change adds or removes a Raft member and waits until that is committed.
func (a *agreement) change(ctx context.Context, id uint64, add bool) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	for {
		_, changed := a.operations()
		if voters, comers := a.membership(); slices.Contains(append(voters, comers...),
			strconv.FormatUint(id, 10)) == add {
			return nil
		}
		proposed := make(chan error, 1)
		select {
		case a.calls <- func(time.Time) { proposed <- a.member.Change(id, add) }:
		case <-ctx.Done():
			return errNoMajority
		}
		if err := <-proposed; err != nil {
			return errors.New("the controllers have no leader at the moment")
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return errNoMajority
		}
	}
}

// membership lists the ids of the voting members, and of the learners.
func (a *agreement) membership() (voters, comers []string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, voter := range a.members.GetVoters() {
		voters = append(voters, strconv.FormatUint(voter, 10))
	}
	for _, learner := range a.members.GetLearners() {
		comers = append(comers, strconv.FormatUint(learner, 10))
	}
	return voters, comers
}

// health registers the endpoints for liveness and readiness.
func (c *Controller) health(mux *http.ServeMux) {
	mux.HandleFunc("GET /healthz", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintln(w, "ok")
	})
	mux.HandleFunc("GET /readyz", func(w http.ResponseWriter, _ *http.Request) {
		if problems := c.problems(); len(problems) > 0 {
			writeProblem(w, http.StatusServiceUnavailable, strings.Join(problems, "; "))
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		fmt.Fprintln(w, "ready")
	})
}

// problems lists what keeps this controller from being ready.
func (c *Controller) problems() []string {
	var problems []string
	if err := c.peers.failure(); err != nil {
		problems = append(problems, err.Error())
	} else if c.agreement.lost.Load() {
		problems = append(problems, errForgotten.Error())
	} else if c.agreement.leader.Load() == 0 {
		problems = append(problems, "the controllers have no leader")
	}
	c.agreement.mu.Lock()
	if err := c.agreement.failure; err != nil {
		problems = append(problems, "the journal cannot be written: "+err.Error())
	}
	c.agreement.mu.Unlock()
	if len(c.nodes.last().Views) == 0 {
		problems = append(problems, "no node of the cluster answers")
	}
	return problems
}
