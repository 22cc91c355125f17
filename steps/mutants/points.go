package mutants

import (
	"go/ast"
	"go/token"
	"strings"
)

// Kinds describes the kinds of mutants.
var Kinds = map[string]string{
	"always":  "a condition is taken to hold",
	"never":   "a condition is taken not to hold",
	"without": "one part of a condition is left out",
	"bound":   "a bound is off by one: < for <=, or the other way round",
	"skip":    "a statement is left out",
	"late":    "a statement comes after the next one",
	"forget":  "a field is left empty",
	"double":  "a constant is twice as large",
	"half":    "a constant is half as large",
}

// block mutates the statements of a block.
func (r *rewriter) block(list []ast.Stmt) {
	for i, statement := range list {
		var next ast.Stmt
		if i+1 < len(list) {
			next = list[i+1]
		}
		r.leaveOut(statement, next)
		r.inside(statement)
	}
}

// leaveOut makes mutants that skip a statement or run it after the next one.
func (r *rewriter) leaveOut(statement, next ast.Stmt) {
	call, isCall := statement.(*ast.ExprStmt)
	switch s := statement.(type) {
	case *ast.ExprStmt:
		if name := r.text(call.X); strings.HasPrefix(name, "panic(") || strings.Contains(name, ".note(") {
			return
		}
	case *ast.AssignStmt:
		if s.Tok == token.DEFINE || r.isBlank(s) {
			return
		}
	case *ast.IncDecStmt:
	default:
		return
	}
	skip := r.mutant("skip", statement, "leaves out ")
	if skip == "" {
		return
	}
	_, nextIsCall := next.(*ast.ExprStmt)
	if !isCall || !nextIsCall || strings.Contains(r.text(statement), "\n") {
		r.around(statement, "if !"+skip+" { ", " }")
		return
	}
	late := r.mutant("late", statement, "does too late: ")
	if late == "" {
		r.around(statement, "if !"+skip+" { ", " }")
		return
	}
	r.around(statement, "if !"+skip+" && !"+late+" { ", " }")
	r.edits.add(edit{at: r.offset(next.End()), text: "; if " + late + " { " + r.text(statement) + " }", closes: true,
		size: 1 << 30})
}

func (r *rewriter) isBlank(s *ast.AssignStmt) bool {
	name, isName := s.Lhs[0].(*ast.Ident)
	return isName && name.Name == "_"
}

// inside mutates the conditions, calls and literals of a statement, and the blocks in it.
func (r *rewriter) inside(statement ast.Stmt) {
	ast.Inspect(statement, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BlockStmt:
			r.block(n.List)
			return false
		case *ast.CaseClause:
			for _, choice := range n.List {
				r.expression(choice)
			}
			if len(n.List) != 1 || !r.isDeliberate(n.List[0]) {
				r.block(n.Body)
			}
			return false
		case *ast.IfStmt:
			if r.isDeliberate(n.Cond) {
				if n.Else != nil {
					r.inside(n.Else)
				}
				return false
			}
			r.condition(n.Cond)
		case *ast.ForStmt:
			return r.loop(n)
		case *ast.BinaryExpr:
			if r.isDeliberate(n) {
				return false
			}
			r.binary(n)
		case *ast.CompositeLit:
			r.fields(n)
		case *ast.Ident:
			r.constant(n)
		case *ast.GenDecl, *ast.FuncType, *ast.SelectorExpr, *ast.KeyValueExpr:
			return r.only(n)
		}
		return true
	})
}

// only continues with the part of a node in which a name can be a constant of the package.
func (r *rewriter) only(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		r.expression(n.X)
	case *ast.KeyValueExpr:
		r.expression(n.Value)
	}
	return false
}

// isDeliberate reports whether a condition holds only on nodes with a deliberate error. Code that depends on it is not
// mutated.
func (r *rewriter) isDeliberate(e ast.Expr) bool {
	switch e := e.(type) {
	case *ast.ParenExpr:
		return r.isDeliberate(e.X)
	case *ast.CallExpr:
		return strings.HasSuffix(strings.ToLower(r.text(e.Fun)), "defects.has")
	case *ast.BinaryExpr:
		return e.Op == token.LAND && (r.isDeliberate(e.X) || r.isDeliberate(e.Y)) ||
			e.Op == token.LOR && r.isDeliberate(e.X) && r.isDeliberate(e.Y)
	}
	return false
}

func (r *rewriter) expression(e ast.Expr) { r.inside(&ast.ExprStmt{X: e}) }

// loop mutates only the body of a loop: one that never ends shows nothing.
func (r *rewriter) loop(n *ast.ForStmt) bool {
	r.block(n.Body.List)
	return false
}

func (r *rewriter) condition(c ast.Expr) {
	always, never := r.mutant("always", c, "acts as if it always held: "),
		r.mutant("never", c, "acts as if it never held: ")
	if always != "" && never != "" {
		r.around(c, "((", ") || "+always+") && !"+never)
	}
}

func (r *rewriter) binary(n *ast.BinaryExpr) {
	if not, isNot := n.Y.(*ast.UnaryExpr); n.Op == token.LOR && isNot && r.isDeliberate(not.X) {
		return
	}
	switch n.Op {
	case token.LAND:
		for _, part := range []ast.Expr{n.X, n.Y} {
			if on := r.mutant("without", part, "does not ask for "); on != "" {
				r.around(part, "((", ") || "+on+")")
			}
		}
	case token.LOR:
		for _, part := range []ast.Expr{n.X, n.Y} {
			if on := r.mutant("without", part, "does not ask for "); on != "" {
				r.around(part, "((", ") && !"+on+")")
			}
		}
	case token.LSS, token.GTR, token.LEQ, token.GEQ:
		r.bound(n)
	}
}

// bound makes a mutant that changes a comparison when both sides are equal.
func (r *rewriter) bound(n *ast.BinaryExpr) {
	if !isPlain(n.X) || !isPlain(n.Y) { // both sides are evaluated twice
		return
	}
	on := r.mutant("bound", n, "is off by one at ")
	if on == "" {
		return
	}
	same := r.text(n.X) + " == " + r.text(n.Y) + " && " + on
	if n.Op == token.LSS || n.Op == token.GTR {
		r.around(n, "(", " || "+same+")")
	} else {
		r.around(n, "(", " && !("+same+"))")
	}
}

// isPlain reports whether an expression can be evaluated twice: it calls only len, cap and numeric conversions.
func isPlain(e ast.Expr) bool {
	plain := true
	ast.Inspect(e, func(n ast.Node) bool {
		if call, isCall := n.(*ast.CallExpr); isCall {
			name, isName := call.Fun.(*ast.Ident)
			plain = plain && isName &&
				strings.Contains(" len cap int int64 int32 uint uint64 uint32 uint16 float64 ", " "+name.Name+" ")
		}
		return plain
	})
	return plain
}

// fields makes mutants that leave a field of a literal empty.
func (r *rewriter) fields(n *ast.CompositeLit) {
	for _, element := range n.Elts {
		pair, isPair := element.(*ast.KeyValueExpr)
		if !isPair {
			continue
		}
		if name, isName := pair.Key.(*ast.Ident); !isName || !name.IsExported() && len(n.Elts) == 1 {
			continue
		}
		if on := r.mutant("forget", pair, "forgets "); on != "" {
			r.around(pair.Value, "mutant.Forget("+number(on)+", ", ")")
		}
	}
}

// constant makes mutants that double or halve a constant of the package where it is used.
func (r *rewriter) constant(name *ast.Ident) {
	if !r.consts[name.Name] {
		return
	}
	double, half := r.mutant("double", name, "doubles "), r.mutant("half", name, "halves ")
	if double != "" && half != "" {
		r.around(name, "mutant.Scale("+number(double)+", "+number(half)+", ", ")")
	}
}

// number returns N of mutant.On(N).
func number(on string) string { return strings.TrimSuffix(strings.TrimPrefix(on, "mutant.On("), ")") }

// numericConstants returns the package's numeric constants, except those with iota, which are names.
func numericConstants(files []*ast.File) map[string]bool {
	found := map[string]bool{}
	for _, file := range files {
		for _, declaration := range file.Decls {
			group, isGroup := declaration.(*ast.GenDecl)
			if !isGroup || group.Tok != token.CONST {
				continue
			}
			for _, spec := range group.Specs {
				constants := spec.(*ast.ValueSpec)
				if len(constants.Names) == 1 && len(constants.Values) == 1 && isNumeric(constants.Values[0]) {
					found[constants.Names[0].Name] = true
				}
			}
		}
	}
	return found
}

func isNumeric(e ast.Expr) bool {
	numeric := false
	ast.Inspect(e, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.BasicLit:
			numeric = n.Kind == token.INT || n.Kind == token.FLOAT
		case *ast.Ident:
			if n.Name == "iota" {
				numeric = false
				return false
			}
		}
		return true
	})
	return numeric
}
