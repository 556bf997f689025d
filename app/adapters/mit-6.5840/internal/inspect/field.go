// Package inspect finds Raft's variables in a student's structs by reflection, and reads them.
package inspect

import (
	"reflect"
	"regexp"
	"slices"
	"strings"
)

// maxDepth is how many levels of nested structs are searched.
const maxDepth = 4

// Field is a possibly nested struct field. A nil Field was not found, and has no value.
type Field struct {
	// Path is the field as a selector, such as "log.entries".
	Path    string
	indexes []int
	// valueType is the field's type without any pointers.
	valueType reflect.Type
	// isInApplyMsg is set for the fields of an ApplyMsg, at any depth.
	isInApplyMsg bool
}

// fieldsOf lists the fields of a struct and of the student's structs inside it, shallowest first.
func fieldsOf(root reflect.Type) []*Field {
	root = withoutPointers(root)
	fields := []*Field{{valueType: root}}
	for next := 0; next < len(fields); next++ {
		parent := fields[next]
		t := parent.valueType
		if t.Kind() != reflect.Struct || len(parent.indexes) == maxDepth || next > 0 && (t == root || isLibraryType(t)) {
			continue
		}
		for i := range t.NumField() {
			field := t.Field(i)
			path := strings.TrimPrefix(parent.Path+"."+field.Name, ".")
			fields = append(fields, &Field{path, append(slices.Clone(parent.indexes), i), withoutPointers(field.Type),
				parent.isInApplyMsg || t.Name() == "ApplyMsg"})
		}
	}
	return fields[1:]
}

func withoutPointers(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

func isLibraryType(t reflect.Type) bool {
	return t.PkgPath() != "" && !strings.HasPrefix(t.PkgPath(), "6.5840/") ||
		slices.Contains([]string{"Persister", "ClientEnd"}, t.Name())
}

// find returns the shallowest field of a suitable type that matches the earliest possible pattern, or nil if there is a tie.
// A pattern matches the end of a path, from the start of a name, ignoring case and underscores.
func find(fields []*Field, suits func(reflect.Type) bool, patterns ...string) *Field {
	fields = slices.DeleteFunc(slices.Clone(fields), func(f *Field) bool { return !suits(f.valueType) })
	for _, pattern := range patterns {
		if len(fields) == 0 {
			break
		}
		var best *Field
		expression := regexp.MustCompile(`(^|\.)(` + pattern + `)$`)
		for _, field := range fields {
			switch {
			case !expression.MatchString(strings.ToLower(strings.ReplaceAll(field.Path, "_", ""))):
			case best == nil:
				best = field
			case len(best.indexes) == len(field.indexes):
				return nil
			}
		}
		if best != nil {
			return best
		}
	}
	return nil
}

// without removes the fields whose paths contain any of the lower-case words.
func without(fields []*Field, words ...string) []*Field {
	return slices.DeleteFunc(slices.Clone(fields), func(f *Field) bool { return containsAny(f.Path, words...) })
}

func containsAny(name string, words ...string) bool {
	name = strings.ToLower(name)
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}

// in returns the field's value in root. The value is invalid if a pointer on the way is nil.
func (f *Field) in(root reflect.Value) reflect.Value {
	if f == nil {
		return reflect.Value{}
	}
	value := indirect(root)
	for _, i := range f.indexes {
		if value.IsValid() {
			value = indirect(value.Field(i))
		}
	}
	if value.Kind() == reflect.Struct && isAtomic(value.Type()) {
		return indirect(value.FieldByName("v"))
	}
	return value
}

func indirect(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Pointer || value.Kind() == reflect.Interface {
		value = value.Elem()
	}
	return value
}

// Unknown stands for a number that could not be read. It is less than every term and index.
const Unknown = -1 << 30

func (f *Field) intIn(root reflect.Value) int { return intOf(f.in(root)) }

func intOf(value reflect.Value) int {
	switch {
	case value.CanInt():
		return int(value.Int())
	case value.CanUint():
		return int(value.Uint())
	}
	return Unknown
}

func isAtomic(t reflect.Type) bool { return t.PkgPath() == "sync/atomic" }

func isInt(t reflect.Type) bool {
	return t.Kind() >= reflect.Int && t.Kind() <= reflect.Uint64 && t.PkgPath() != "time" ||
		isAtomic(t) && containsAny(t.Name(), "int32", "int64")
}

func isBool(t reflect.Type) bool { return t.Kind() == reflect.Bool }

func isAny(t reflect.Type) bool { return t.Kind() == reflect.Interface && t.NumMethod() == 0 }

func isScalar(t reflect.Type) bool {
	return isInt(t) || isAny(t) || t.Kind() == reflect.String || isAtomic(t) && t.Name() == "Value"
}

func isBytes(t reflect.Type) bool {
	return t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8
}

// isList reports whether values of the type are indexed by integers.
func isList(t reflect.Type) bool {
	return t.Kind() == reflect.Slice || t.Kind() == reflect.Array || t.Kind() == reflect.Map && isInt(t.Key())
}

func itemType(list reflect.Type) reflect.Type { return withoutPointers(list.Elem()) }

// forEach visits a list's items in the order of their indexes.
func forEach(list reflect.Value, visit func(index int, item reflect.Value)) {
	switch list.Kind() {
	case reflect.Slice, reflect.Array:
		for i := range list.Len() {
			visit(i, list.Index(i))
		}
	case reflect.Map:
		keys := list.MapKeys()
		slices.SortFunc(keys, func(a, b reflect.Value) int { return intOf(a) - intOf(b) })
		for _, key := range keys {
			visit(intOf(key), list.MapIndex(key))
		}
	}
}
