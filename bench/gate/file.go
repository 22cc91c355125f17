// Package gate checks benchmark results against bounds. Each gate passes, fails, or is inconclusive; in that case it
// measures longer if that may help.
package gate

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/clusterspec/clusterspec/bench/duet"
)

// Gate is a bound for a measured quantity.
type Gate struct {
	Name string
	// The quantity: a metric of a series, or a figure.
	Series string
	Metric duet.Metric
	Figure string
	// Of is the target to judge, as written by the user; empty: every target, except the base if the bound is for a
	// ratio.
	Of string
	// IsRatio means that the bound is for the ratio to the base, not for the value.
	IsRatio bool
	// To is the required base; empty: any.
	To    string
	Bound Bound
	// Aim is a stricter bound that does not affect the verdict; zero: none.
	Aim  Bound
	Line int // in the file
}

// Measurement names the quantity.
func (g *Gate) Measurement() string {
	if g.Figure != "" {
		return g.Figure
	}
	return string(g.Metric) + " of " + g.Series
}

// keys are the keys of a gate in a file, with the functions that parse their values.
var keys = map[string]func(g *Gate, text string) error{
	"name":   func(g *Gate, text string) error { g.Name = text; return nil },
	"series": func(g *Gate, text string) error { g.Series = text; return nil },
	"figure": func(g *Gate, text string) error { g.Figure = text; return nil },
	"of":     func(g *Gate, text string) error { g.Of = text; return nil },
	"to":     func(g *Gate, text string) error { g.To = text; return nil },
	"metric": func(g *Gate, text string) error {
		if g.Metric = duet.Metric(text); !slices.Contains(duet.Metrics, g.Metric) {
			return fmt.Errorf("unknown metric %q (known: %s)", text, names(duet.Metrics))
		}
		return nil
	},
	"ratio": func(g *Gate, text string) (err error) {
		g.IsRatio = true
		return g.setBound(text)
	},
	"value": func(g *Gate, text string) error { return g.setBound(text) },
	"aim": func(g *Gate, text string) (err error) {
		g.Aim, err = parseBound(text)
		return err
	},
}

func (g *Gate) setBound(text string) (err error) {
	if g.Bound != (Bound{}) {
		return errors.New("a second bound; a gate has either ratio or value")
	}
	g.Bound, err = parseBound(text)
	return err
}

// knownKeys is in the order of the documentation.
const knownKeys = "name, series, metric, figure, of, to, ratio, value, aim"

// The lists in a file. Their items have the same format.
const (
	listGates = "gates"
	listGoals = "goals"
)

// Parse returns the gates of a YAML file. Errors contain file and line.
func Parse(file string, text []byte) ([]Gate, error) { return parseFile(file, text, listGates) }

// ParseGoals returns the goals of a YAML file: gates that are only reported, and only on request.
func ParseGoals(file string, text []byte) ([]Gate, error) { return parseFile(file, text, listGoals) }

// parseFile checks all lists of a file and returns the one with the given name.
func parseFile(file string, text []byte, name string) ([]Gate, error) {
	var document yaml.Node
	if err := yaml.Unmarshal(text, &document); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err) // the error has the line
	}
	if document.Kind == 0 {
		return nil, errorAt(file, 1, "there are no %s: the file is empty", name)
	}
	const format = "a file of gates is a list called gates, a list called goals, or both"
	top := document.Content[0]
	if top.Kind != yaml.MappingNode {
		return nil, errorAt(file, top.Line, format)
	}
	lists := make(map[string][]Gate)
	for i := 0; i < len(top.Content); i += 2 {
		key, list := top.Content[i], top.Content[i+1]
		_, repeated := lists[key.Value]
		if repeated || key.Value != listGates && key.Value != listGoals || list.Kind != yaml.SequenceNode {
			return nil, errorAt(file, key.Line, format)
		}
		var err error
		if lists[key.Value], err = parseList(file, list); err != nil {
			return nil, err
		}
	}
	if len(lists[name]) == 0 {
		return nil, errorAt(file, top.Line, "there are no %[1]s in the list called %[1]s", name)
	}
	return lists[name], nil
}

func parseList(file string, list *yaml.Node) (gates []Gate, err error) {
	for _, item := range list.Content {
		if item.Kind != yaml.MappingNode {
			return nil, errorAt(file, item.Line, "a gate has the keys %s", knownKeys)
		}
		g := Gate{Line: item.Line}
		for i := 0; i < len(item.Content); i += 2 {
			key, value := item.Content[i], item.Content[i+1]
			set, known := keys[key.Value]
			if !known {
				return nil, errorAt(file, key.Line, "unknown key %q (known: %s)", key.Value, knownKeys)
			}
			if value.Kind != yaml.ScalarNode || value.Value == "" {
				return nil, errorAt(file, value.Line, "%s must be a non-empty string", key.Value)
			}
			if err := set(&g, value.Value); err != nil {
				return nil, errorAt(file, value.Line, "%s: %w", key.Value, err)
			}
		}
		if err := g.validate(); err != nil {
			return nil, errorAt(file, g.Line, "%w", err)
		}
		if same := slices.IndexFunc(gates, func(o Gate) bool { return o.Name == g.Name }); same >= 0 {
			return nil, errorAt(file, g.Line, "the name %q is already used in line %d", g.Name, gates[same].Line)
		}
		gates = append(gates, g)
	}
	return gates, nil
}

func errorAt(file string, line int, format string, args ...any) error {
	return fmt.Errorf("%s:%d: %w", file, line, fmt.Errorf(format, args...))
}

// validate checks a gate as a whole.
func (g *Gate) validate() error {
	switch {
	case g.Name == "":
		return errors.New("the gate has no name")
	case (g.Series == "") == (g.Figure == ""):
		return errors.New("a gate needs a series or a figure: name one of them")
	case (g.Series == "") != (g.Metric == ""):
		return fmt.Errorf("series and metric belong together (metrics: %s)", names(duet.Metrics))
	case g.Bound == Bound{}:
		return errors.New("the gate has no bound: ratio or value, such as \"at least 1.2\"")
	case g.Series != "" && !g.IsRatio:
		return errors.New("the absolute values of a series depend on the machine: use ratio")
	case g.IsRatio && g.Bound.Kind == Exactly:
		return errors.New("a ratio has an interval and cannot be exact: use at least or at most")
	case g.Aim != Bound{} && g.Aim.Kind != g.Bound.Kind:
		return fmt.Errorf("the aim must begin with %q, like the bound", g.Bound.Kind)
	case !g.IsRatio && g.To != "":
		return errors.New("the key to needs ratio, not value")
	}
	return nil
}

func names[T ~string](list []T) string {
	texts := make([]string, len(list))
	for i, one := range list {
		texts[i] = string(one)
	}
	return strings.Join(texts, ", ")
}
