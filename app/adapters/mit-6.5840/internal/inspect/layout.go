// This file matches the fields of a Raft's struct to the variables of the paper's figure 2.

package inspect

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

const termWords = `(term|epoch|view|ballot|generation|era)`

// Layout says where one Raft keeps its variables.
type Layout struct {
	Term, Role, Vote, Log, Commit, SnapshotIndex, SnapshotTerm, Next, Match *Field
	// RPCs holds the layout of each RPC by its method's name.
	RPCs map[string]*RPC
	// Matches lists everything that was looked for.
	Matches []Match

	raft                reflect.Value
	lock                *Field
	entry               entryLayout
	nextItem, matchItem *Field
	corrections         map[string]string
	constants           Constants
	err                 error
}

// Match is a variable's name, as -field takes it, and the field that holds it.
type Match struct {
	Name  string
	Field *Field
	// Value is the value of a reply's field that means success, unless that is simply true.
	Value string
	// Choices lists the fields that have a suitable type.
	Choices []string
}

type tryLocker interface {
	TryLock() bool
	Unlock()
}

func isLock(t reflect.Type) bool {
	return reflect.PointerTo(t).Implements(reflect.TypeFor[tryLocker]())
}

// NewLayout inspects a Raft. The corrections map a variable's name to a field's path, or to "none".
func NewLayout(raft any, corrections map[string]string, constants Constants) (*Layout, error) {
	l := &Layout{raft: reflect.ValueOf(raft), corrections: maps.Clone(corrections), constants: constants, RPCs: map[string]*RPC{}}
	all := fieldsOf(l.raft.Type())
	// An ApplyMsg, or a list of them, is usually on its way to applyCh. The list can be the log only if an RPC carries its items.
	current := slices.DeleteFunc(without(all, "pending", "waiting", "args", "time"), func(f *Field) bool {
		return f.isInApplyMsg || holdsApplyMsgs(f.valueType) && !l.isReplicated(itemType(f.valueType))
	})
	choose := func(name string, likely []*Field, suits func(reflect.Type) bool, patterns ...string) *Field {
		return l.correct(name, find(likely, suits, patterns...), all, suits)
	}
	l.lock = choose("lock", all, isLock, `mu`, `(rw)?(mu|mutex|lock|mtx)`, `.*`)
	l.Term = choose("term", without(current, "snap", "log."), isInt, `(cur|curr|current)term`, `term`, `cur\w*`+termWords, `(my)?`+termWords+`(id|num|number|no)?`)
	l.Role = choose("role", current, isScalar, `\w*role`, `state|status`, `\w*(state|status|identity|mode|phase|type)`)
	l.Vote = choose("vote", current, isScalar, `voted?for`, `\w*voted?(for|to)(id|peer)?`, `(my)?voted?(id|candidate|peer)?`)
	l.Log = choose("log", current, isEntryList, `logs?`, `(log)?entries`, `\w*log.*`, `.*`)
	if l.Log != nil {
		fields := fieldsOf(l.Log.valueType.Elem())
		l.entry = entryLayoutOf(fields)
		if l.entry.term = l.correct("entry-term", l.entry.term, fields, isInt); l.entry.term == nil {
			l.Log = nil
		}
	}
	l.Commit = choose("commit", current, isInt, `comm?it+(ed)?(index|idx)`, `(last|max|highest)?comm?it+(ed)?(log)?(index|idx|id|pos|point|upto|through|to)?`)
	l.SnapshotIndex = choose("snapshot-index", current, isInt, `\w*include\w*(index|idx)`, `\w*snap.*(index|idx)`,
		`(log)?(base|offset|first|start)(log)?(index|idx|at)?|index0`)
	l.SnapshotTerm = choose("snapshot-term", current, isInt, `\w*include\w*term`, `\w*(snap|base|offset).*`+termWords)
	l.Next, l.nextItem = l.findPerPeer("next", all, `sendfrom|nexttosend`)
	l.Match, l.matchItem = l.findPerPeer("match", all, `acked|acknowledged|replicated|confirmed`)
	l.forEachHandler(func(name string, args, reply reflect.Type) { l.RPCs[name] = l.newRPC(name, args, reply) })

	var names []string
	for _, match := range l.Matches {
		names = append(names, match.Name)
	}
	for name := range corrections {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("-field has no variable named %q. Use one of %s", name, strings.Join(names, ", "))
		}
	}
	return l, l.err
}

// correct returns the field that the user chose for a variable, or else the guess, and records the match.
func (l *Layout) correct(name string, guess *Field, fields []*Field, suits func(reflect.Type) bool) *Field {
	path, isCorrected := l.corrections[name]
	if isCorrected {
		guess = nil
	}
	var choices []string
	for _, field := range fields {
		if suits(field.valueType) {
			choices = append(choices, field.Path)
			if isCorrected && field.Path == strings.TrimPrefix(path, "rf.") {
				guess = field
			}
		}
	}
	match := Match{Name: name, Field: guess, Choices: choices}
	if isCorrected && guess == nil && path != "none" {
		l.err = fmt.Errorf("-field %s=%s names no field of a suitable type. %s", name, path, match.Advice())
	}
	l.Matches = append(l.Matches, match)
	return guess
}

// Advice says how to match the variable, in a sentence without its full stop.
func (m Match) Advice() string {
	variable := m.Name[strings.LastIndex(m.Name, ".")+1:]
	if len(m.Choices) > 0 {
		syntax := "FIELD"
		if variable == "ok" {
			syntax = "FIELD=VALUE, where VALUE means success"
		}
		return fmt.Sprintf("Use -field %s=%s. The suitable fields are: %s", m.Name, syntax, strings.Join(m.Choices, ", "))
	}
	kind := "an integer"
	switch variable {
	case "lock":
		kind = "a mutex"
	case "role", "vote":
		kind = "an integer or a string"
	case "log":
		kind = "a slice or map of structs with an integer term and an interface{} command"
	case "next", "match":
		kind = "a slice or map with an integer for each peer"
	case "ok":
		kind = "a bool, an integer or a string"
	}
	return "The adapter needs " + kind + ", and found no such field"
}

// findPerPeer finds a list of numbers such as nextIndex, or else a list of structs and the field in each.
func (l *Layout) findPerPeer(name string, fields []*Field, synonyms string) (list, item *Field) {
	var columns []*Field
	items := map[*Field]*Field{}
	for _, field := range fields {
		if !isList(field.valueType) || isBytes(field.valueType) || isEntryList(field.valueType) {
			continue
		}
		element := itemType(field.valueType)
		candidates := []*Field{{valueType: element}}
		if !isLibraryType(element) {
			candidates = append(candidates, fieldsOf(element)...)
		}
		for _, candidate := range candidates {
			column := &Field{Path: strings.TrimSuffix(field.Path+"."+candidate.Path, "."), indexes: field.indexes, valueType: candidate.valueType}
			columns, items[column] = append(columns, column), candidate
		}
	}
	list = l.correct(name, find(columns, isInt, `(peers?)?`+name+`(ed)?(log)?(ind\w*|ids?|idxs?|e?s)?`, `(`+synonyms+`)(index|idx|upto)?`), columns, isInt)
	return list, items[list]
}

// Entry is a log entry. Its command is empty unless it is a string, as all of the service's commands are.
type Entry struct {
	Term    int
	Command string
}

type entryLayout struct{ term, command *Field }

func entryLayoutOf(fields []*Field) entryLayout {
	numbers := without(fields, "index", "idx")
	term := find(without(numbers, "snap"), isInt, termWords, `\w*term\w*`, `.*`)
	if !slices.ContainsFunc(without(numbers, "snap"), func(f *Field) bool { return isInt(f.valueType) }) {
		// SnapshotTerm is the only place for a term in the course's own ApplyMsg.
		term = find(numbers, isInt, `snapshotterm`)
	}
	return entryLayout{term, find(fields, isAny, `command|cmd`, `.*`)}
}

func isEntryList(t reflect.Type) bool {
	return isList(t) && !isLibraryType(itemType(t)) && slices.ContainsFunc(fieldsOf(t.Elem()), func(f *Field) bool { return isAny(f.valueType) })
}

// holdsApplyMsgs reports whether a type is a list of entries whose commands are all inside an ApplyMsg.
func holdsApplyMsgs(t reflect.Type) bool {
	return isEntryList(t) && !slices.ContainsFunc(fieldsOf(t.Elem()), func(f *Field) bool { return isAny(f.valueType) && !f.isInApplyMsg })
}

func (e entryLayout) read(list reflect.Value) []Entry {
	if !list.IsValid() {
		return nil
	}
	entries := make([]Entry, 0, list.Len())
	forEach(list, func(_ int, item reflect.Value) {
		entry := Entry{Term: e.term.intIn(item)}
		if command := e.command.in(item); command.Kind() == reflect.String {
			entry.Command = command.String()
		}
		entries = append(entries, entry)
	})
	return entries
}

// Values is a copy of a Raft's variables, in its own conventions. A number may be Unknown, and a missing text is empty.
type Values struct {
	Term, Commit, SnapshotIndex, SnapshotTerm int
	Role, Vote                                string
	// Slots holds the items of the log's slice, including any dummy entry.
	Slots       []Entry
	Next, Match []int
}

// TryRead reads the variables, unless the Raft is in a critical section, where they may be inconsistent.
func (l *Layout) TryRead(peers int) (Values, bool) {
	if value := l.lock.in(l.raft); value.CanAddr() {
		// NewAt gives access to the methods of an unexported field.
		lock := reflect.NewAt(value.Type(), value.Addr().UnsafePointer()).Interface().(tryLocker)
		if !lock.TryLock() {
			return Values{}, false
		}
		defer lock.Unlock()
	}
	return l.Read(peers)
}

// Read reads the variables without locking. It fails if the log shrinks meanwhile.
func (l *Layout) Read(peers int) (values Values, ok bool) {
	defer func() { ok = recover() == nil }()
	return Values{
		Term:          l.Term.intIn(l.raft),
		Commit:        l.Commit.intIn(l.raft),
		SnapshotIndex: l.SnapshotIndex.intIn(l.raft),
		SnapshotTerm:  l.SnapshotTerm.intIn(l.raft),
		Role:          l.readText(l.Role),
		Vote:          l.readText(l.Vote),
		Slots:         l.entry.read(l.Log.in(l.raft)),
		Next:          l.readPerPeer(l.Next, l.nextItem, peers),
		Match:         l.readPerPeer(l.Match, l.matchItem, peers),
	}, true
}

func (l *Layout) readText(field *Field) string {
	if field == nil {
		return ""
	}
	if number := field.intIn(l.raft); number != Unknown {
		return fmt.Sprint(number)
	}
	if value := field.in(l.raft); value.Kind() == reflect.String {
		return value.String()
	}
	return "nil"
}

func (l *Layout) readPerPeer(list, item *Field, peers int) []int {
	numbers := make([]int, peers)
	for peer := range numbers {
		numbers[peer] = Unknown
	}
	forEach(list.in(l.raft), func(peer int, value reflect.Value) {
		if peer >= 0 && peer < peers {
			numbers[peer] = item.intIn(value)
		}
	})
	return numbers
}
