package server

import (
	"errors"
	"net/http"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/clusterspec/clusterspec/reference/control/internal/journal"
)

// newProblem is an error in the form of RFC 9457. Its detail contains every cause, since many clients show nothing
// else. It never repeats the content of the request.
func newProblem(status int, message string, causes ...error) huma.StatusError {
	problem := &huma.ErrorModel{Type: "about:blank", Title: http.StatusText(status), Status: status, Detail: message}
	var all []string
	for _, cause := range causes {
		if cause == nil {
			continue
		}
		detail := &huma.ErrorDetail{Message: cause.Error()}
		if detailed, ok := cause.(huma.ErrorDetailer); ok {
			known := detailed.ErrorDetail()
			detail.Message, detail.Location = known.Message, known.Location
		}
		problem.Errors = append(problem.Errors, detail)
		text := detail.Message
		if detail.Location != "" {
			text = detail.Location + ": " + text
		}
		all = append(all, text)
	}
	if len(all) > 0 {
		problem.Detail += ": " + strings.Join(all, "; ")
	}
	return problem
}

// problemOf turns an error of the journal into an answer: a refusal has its own status, anything else is 503.
func problemOf(err error) error {
	var refusal *journal.Refusal
	if errors.As(err, &refusal) {
		return newProblem(refusal.Status, refusal.Reason)
	}
	return huma.ErrorWithHeaders(newProblem(http.StatusServiceUnavailable, err.Error()),
		http.Header{"Retry-After": {"1"}})
}
