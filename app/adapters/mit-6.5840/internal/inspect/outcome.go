// This file works out whether a reply accepts its request. The reply may say so with a bool or with an enum.

package inspect

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Constant is a named value in the student's source.
type Constant struct{ Name, Value string }

// Constants lists the constants of each type by the type's name, and those used with each field by a dot and its name.
type Constants map[string][]Constant

func (c Constants) of(field *Field) []Constant {
	name := field.Path[strings.LastIndex(field.Path, ".")+1:]
	return slices.Concat(c[field.valueType.Name()], c["."+name])
}

// outcome is the field of a reply that holds its result. Values are compared as text.
type outcome struct {
	field   *Field
	success string
	// failures lists the values that certainly refuse. If it is nil, every value other than success does.
	failures []string
}

var (
	word         = regexp.MustCompile(`[A-Z]+[a-z]*|[a-z]+`)
	successWord  = regexp.MustCompile(`^(ok|okay|succ\w*|accept(ed)?|grant(ed)?|match(ed)?|agreed?|yes|appended)$`)
	failureWord  = regexp.MustCompile(`^(reject|refus|fail|den[iy]|conflict|mis|un(match|succ)|inconsist|stale|outdate|expire|wrong|short)`)
	negationWord = regexp.MustCompile(`^(no|not|none|non)$`)
	// A name with one of these words is about something other than storing this request's entries or granting this vote.
	qualifierWord = regexp.MustCompile(`^(already|partial\w*|pre|prev|snap\w*)$`)
)

// classify goes by the words in a constant's name, as in AppendOK, ErrLogConflict and TERM_NOT_MATCHED.
func classify(name string) (accepts, refuses bool) {
	has := func(kind *regexp.Regexp) bool {
		return slices.ContainsFunc(word.FindAllString(name, -1), func(w string) bool { return kind.MatchString(strings.ToLower(w)) })
	}
	if has(failureWord) {
		return false, !has(negationWord)
	}
	if has(negationWord) {
		return false, has(successWord)
	}
	return has(successWord) && !has(qualifierWord), false
}

// outcomeOf interprets a field by its name, or by the names of its constants. It fails unless exactly one value means success.
func (l *Layout) outcomeOf(field *Field) (outcome, bool) {
	if isBool(field.valueType) {
		_, isNegative := classify(field.Path)
		return outcome{field: field, success: fmt.Sprint(!isNegative)}, true
	}
	successes, failures := []string{}, []string{}
	for _, constant := range l.constants.of(field) {
		if accepts, refuses := classify(constant.Name); refuses {
			failures = append(failures, constant.Value)
		} else if accepts && !slices.Contains(successes, constant.Value) {
			successes = append(successes, constant.Value)
		}
	}
	if len(successes) != 1 || slices.Contains(failures, successes[0]) {
		return outcome{}, false
	}
	return outcome{field, successes[0], failures}, true
}

func isOutcome(t reflect.Type) bool { return isBool(t) || isInt(t) || t.Kind() == reflect.String }

func (l *Layout) guessOutcome(reply []*Field) *Field {
	if field := find(without(reply, "not", "mis", "un"), isBool, `\w*grant\w*`, `\w*suc\w*`, `(is)?(ok|yes|accept|agree|vote|match|ack)\w*`); field != nil {
		return field
	}
	// The remaining guesses need a field that is the reply's only bool or enum.
	results := slices.DeleteFunc(slices.Clone(reply), func(field *Field) bool {
		_, isKnown := l.outcomeOf(field)
		return !isKnown
	})
	if len(results) != 1 || isBool(results[0].valueType) && !containsAny(results[0].Path, "reject", "refus", "fail", "denied") {
		return nil
	}
	return results[0]
}

// findOutcome matches a variable such as "AppendEntries.ok". Its correction may add the value that means success.
func (l *Layout) findOutcome(name string, reply []*Field) outcome {
	path, value, hasValue := strings.Cut(l.corrections[name], "=")
	if hasValue {
		l.corrections[name] = path
	}
	field := l.correct(name, l.guessOutcome(reply), reply, isOutcome)
	if field == nil {
		return outcome{}
	}
	o, isKnown := l.outcomeOf(field)
	constants := l.constants.of(field)
	if hasValue {
		if i := slices.IndexFunc(constants, func(c Constant) bool { return c.Name == value }); i >= 0 {
			value = constants[i].Value
		}
		_, err := strconv.Atoi(value)
		o = outcome{field: field, success: value}
		isKnown = isInt(field.valueType) && err == nil || isBool(field.valueType) && (value == "true" || value == "false") ||
			field.valueType.Kind() == reflect.String
	}
	if !isKnown {
		l.err = fmt.Errorf("it is not clear which value of %s means success. Give that constant or its value, as in -field %s=%[1]s=VALUE", field.Path, name)
	}
	if i := slices.IndexFunc(constants, func(c Constant) bool { return c.Value == o.success }); i >= 0 {
		l.Matches[len(l.Matches)-1].Value = constants[i].Name
	} else if o.success != "true" {
		l.Matches[len(l.Matches)-1].Value = o.success
	}
	return o
}

// ReadOutcome reports whether a reply certainly accepts or certainly refuses its request. It may do neither.
func (r *RPC) ReadOutcome(reply any) (accepts, refuses bool) {
	value := indirect(reflect.ValueOf(reply))
	if r == nil || !value.IsValid() || value.Type() != r.reply {
		return false, false
	}
	var text string
	switch result := r.ok.field.in(value); result.Kind() {
	case reflect.Invalid:
		return false, false
	case reflect.Bool:
		text = fmt.Sprint(result.Bool())
	case reflect.String:
		text = result.String()
	default:
		text = fmt.Sprint(intOf(result))
	}
	accepts = text == r.ok.success
	return accepts, !accepts && (r.ok.failures == nil || slices.Contains(r.ok.failures, text))
}

// AcceptsByDefault reports whether success is the zero value, which a handler also returns if it sets only the term.
func (r *RPC) AcceptsByDefault() bool {
	return r != nil && r.ok.field != nil && slices.Contains([]string{"false", "0", ""}, r.ok.success)
}
