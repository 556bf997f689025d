// This file lists a Raft's constants for the node, because reflection cannot see their names.

package main

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"

	"6.5840/internal/inspect"
)

// addConstants lists each constant of a package under its type, and under each field that is set to it or compared with it.
// The fields matter because many enums are untyped, or are plain strings.
func addConstants(constants inspect.Constants, positions *token.FileSet, files []*ast.File) {
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}}
	// Imports are not loaded, so there are errors, but they do not affect the package's own constants.
	_, _ = (&types.Config{IgnoreFuncBodies: true, Error: func(error) {}}).Check("raft", positions, files, info)

	add := func(owner, name string, value constant.Value) {
		c := inspect.Constant{Name: name, Value: value.String()}
		if value.Kind() == constant.String {
			c.Value = constant.StringVal(value)
		}
		if name == "" {
			c.Name = c.Value
		}
		if !slices.Contains(constants[owner], c) {
			constants[owner] = append(constants[owner], c)
		}
	}
	values := map[string]constant.Value{}
	for identifier, object := range info.Defs {
		if c, ok := object.(*types.Const); ok {
			values[identifier.Name] = c.Val()
			if named, ok := c.Type().(*types.Named); ok {
				add(named.Obj().Name(), identifier.Name, c.Val())
			}
		}
	}
	use := func(field, value ast.Expr) {
		if selector, ok := field.(*ast.SelectorExpr); ok {
			field = selector.Sel
		}
		owner, ok := field.(*ast.Ident)
		if !ok || !owner.IsExported() {
			return
		}
		switch value := value.(type) {
		case *ast.Ident:
			if known, exists := values[value.Name]; exists {
				add("."+owner.Name, value.Name, known)
			}
		case *ast.BasicLit:
			if value.Kind == token.STRING {
				add("."+owner.Name, "", constant.MakeFromLiteral(value.Value, value.Kind, 0))
			}
		}
	}
	for _, file := range files {
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.AssignStmt:
				for i := range min(len(node.Lhs), len(node.Rhs)) {
					use(node.Lhs[i], node.Rhs[i])
				}
			case *ast.KeyValueExpr:
				use(node.Key, node.Value)
			case *ast.BinaryExpr:
				if node.Op == token.EQL || node.Op == token.NEQ {
					use(node.X, node.Y)
				}
			case *ast.SwitchStmt:
				for _, clause := range node.Body.List {
					for _, value := range clause.(*ast.CaseClause).List {
						use(node.Tag, value)
					}
				}
			}
			return true
		})
	}
	// The order must not depend on the iteration above, or the same source would give different builds.
	for _, list := range constants {
		slices.SortFunc(list, func(a, b inspect.Constant) int { return cmp.Compare(a.Name, b.Name) })
	}
}
