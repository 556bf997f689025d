// This file recognises Raft's three RPCs among a struct's methods, and reads their arguments and replies.

package inspect

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// Kind says which of the paper's RPCs a method is.
type Kind int

// The kinds of RPC. A pre-vote changes no state, so no rule applies to it.
const (
	Unrecognised Kind = iota
	PreVote
	RequestVote
	AppendEntries
	InstallSnapshot
)

// RPC says where one RPC keeps its arguments and results. A nil RPC is unrecognised.
type RPC struct {
	kind                                               Kind
	args, reply                                        reflect.Type
	term, prev, entries, data, snapshotTerm, isPreVote *Field
	ok                                                 outcome
	entry                                              entryLayout
}

// forEachHandler visits the Raft's RPC handlers in the order of their names.
func (l *Layout) forEachHandler(visit func(name string, args, reply reflect.Type)) {
	for i := range l.raft.NumMethod() {
		name, t := l.raft.Type().Method(i).Name, l.raft.Method(i).Type()
		if t.NumIn() == 2 && t.NumOut() == 0 && t.In(1).Kind() == reflect.Pointer && withoutPointers(t.In(0)).Kind() == reflect.Struct {
			visit(name, withoutPointers(t.In(0)), withoutPointers(t.In(1)))
		}
	}
}

// isReplicated reports whether some RPC carries a list of this type of entry.
func (l *Layout) isReplicated(entry reflect.Type) (found bool) {
	l.forEachHandler(func(_ string, args, _ reflect.Type) {
		found = found || slices.ContainsFunc(fieldsOf(args), func(f *Field) bool { return isList(f.valueType) && itemType(f.valueType) == entry })
	})
	return found
}

func (l *Layout) newRPC(name string, argsType, replyType reflect.Type) *RPC {
	args, reply := fieldsOf(argsType), fieldsOf(replyType)
	r := &RPC{args: argsType, reply: replyType, entries: find(args, isEntryList, `.*`), data: find(args, isBytes, `.*`)}
	switch {
	case containsAny(name, "prevote", "prerequest"):
		r.kind = PreVote
		return r
	case containsAny(name, "vote", "ballot", "elect"):
		r.kind, r.isPreVote = RequestVote, find(args, isBool, `(is)?pre\w*`)
	case r.entries != nil && r.data == nil, r.data == nil && containsAny(name, "heartbeat"):
		r.kind = AppendEntries
	case r.entries == nil && r.data != nil:
		r.kind, r.snapshotTerm = InstallSnapshot, find(args, isInt, `\w*(include|snap)\w*term`)
	default:
		return nil
	}
	term := find(without(args, "last", "pre", "snap", "log"), isInt, termWords, `\w*`+termWords+`(id|num)?`)
	if r.term = l.correct(name+".term", term, args, isInt); r.term == nil {
		return nil
	}
	if r.entries != nil {
		if r.entry = l.entry; l.Log == nil || itemType(l.Log.valueType) != itemType(r.entries.valueType) {
			r.entry = entryLayoutOf(fieldsOf(r.entries.valueType.Elem()))
		}
	}
	if r.kind == AppendEntries {
		r.prev = l.correct(name+".prev", find(args, isInt, `pre.*(index|idx|id|pos)|prev`, `(after|prior|lastlog)(index|idx)`), args, isInt)
	}
	if r.kind != InstallSnapshot {
		r.ok = l.findOutcome(name+".ok", reply)
	}
	return r
}

// Request is a copy of an RPC's arguments. A number that the RPC lacks is Unknown.
type Request struct {
	Kind                     Kind
	Term, Prev, SnapshotTerm int
	Entries                  []Entry
	Snapshot                 []byte
}

// ReadRequest reads an RPC's arguments.
func (r *RPC) ReadRequest(args any) Request {
	value := indirect(reflect.ValueOf(args))
	if r == nil || !value.IsValid() || value.Type() != r.args {
		return Request{Term: Unknown, Prev: Unknown, SnapshotTerm: Unknown}
	}
	request := Request{r.kind, r.term.intIn(value), r.prev.intIn(value), r.snapshotTerm.intIn(value), r.entry.read(r.entries.in(value)), nil}
	if data := r.data.in(value); data.IsValid() {
		request.Snapshot = data.Bytes()
	}
	if flag := r.isPreVote.in(value); flag.IsValid() && flag.Bool() {
		request.Kind = PreVote
	}
	return request
}

// Format writes arguments or a reply with the student's own field names, and each list as its length.
func Format(message any) string { return format(reflect.ValueOf(message)) }

func format(value reflect.Value) string {
	switch value = indirect(value); value.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Slice, reflect.Map:
		return fmt.Sprintf("len %d", value.Len())
	case reflect.Struct:
		var parts []string
		for i := range value.NumField() {
			if field := value.Type().Field(i); field.IsExported() {
				parts = append(parts, field.Name+": "+format(value.Field(i)))
			}
		}
		return "{" + strings.Join(parts, ", ") + "}"
	}
	return fmt.Sprint(value)
}
