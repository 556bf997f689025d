// This file starts the student's Raft, whose types depend on the year of the course.

package main

import (
	"fmt"
	"io"
	"reflect"
	"strings"

	"6.5840/internal/fatal"
	"6.5840/internal/inspect"
	"6.5840/internal/kv"
	"6.5840/internal/maelstrom"
	"6.5840/internal/watch"
	"6.5840/labrpc"
	raft "6.5840/raft1"
	"6.5840/raftapi"
	tester "6.5840/tester1"
)

// persisterFor returns the persister that Make takes. Before 2025 that type was part of the Raft's own package, and the
// setup program generates a file that replaces this function.
var persisterFor = func(persister *tester.Persister) any { return persister }

// solution is a running Raft.
type solution struct {
	// peer is what Make returned, and raft holds the methods that the service calls.
	peer    any
	raft    kv.Raft
	layout  *inspect.Layout
	applyCh reflect.Value
}

func startSolution(peers []*labrpc.ClientEnd, me int, persister *tester.Persister) solution {
	const signature = "Make must take the peers, the node's index, the persister and applyCh, and return a Raft with Start and GetState."
	makeRaft := reflect.ValueOf(raft.Make)
	if t := makeRaft.Type(); requiredParameters(t) != 4 || t.NumOut() != 1 || t.In(3).Kind() != reflect.Chan {
		fatal.Exitf(signature)
	}
	message := makeRaft.Type().In(3).Elem()
	if _, exists := message.FieldByName("CommandValid"); !exists {
		fatal.Exitf("ApplyMsg has no CommandValid field. The adapter supports the labs of 2020 and later.")
	}
	applyCh := reflect.MakeChan(reflect.ChanOf(reflect.BothDir, message), 0)
	arguments := []reflect.Value{reflect.ValueOf(peers), reflect.ValueOf(me), reflect.ValueOf(persisterFor(persister)), applyCh}
	s := solution{peer: makeRaft.Call(arguments)[0].Interface(), applyCh: applyCh}
	if !bind(&s.raft.Start, s.peer, "Start") || !bind(&s.raft.GetState, s.peer, "GetState") {
		fatal.Exitf(signature)
	}
	bind(&s.raft.Snapshot, s.peer, "Snapshot")
	bind(&s.raft.CondInstallSnapshot, s.peer, "CondInstallSnapshot")
	var err error
	if s.layout, err = inspect.NewLayout(s.peer, corrections, constants); err != nil {
		fatal.Exitf("%v.", err)
	}
	return s
}

// requiredParameters leaves out a variadic parameter. Students add one for later labs, because the course's tests still compile.
func requiredParameters(function reflect.Type) int {
	if function.IsVariadic() {
		return function.NumIn() - 1
	}
	return function.NumIn()
}

// bind sets target to the peer's method with this name. It returns false if there is none that can be called as an F.
func bind[F any](target *F, peer any, name string) bool {
	if peer == nil {
		return false
	}
	method, want := reflect.ValueOf(peer).MethodByName(name), reflect.TypeFor[F]()
	if !method.IsValid() {
		return false
	}
	var in, out []reflect.Type
	for i := range requiredParameters(method.Type()) {
		in = append(in, method.Type().In(i))
	}
	for i := range method.Type().NumOut() {
		out = append(out, method.Type().Out(i))
	}
	if reflect.FuncOf(in, out, false) != want {
		return false
	}
	*target = reflect.MakeFunc(want, method.Call).Interface().(F)
	return true
}

// receive waits for the next message on applyCh. It returns false if the channel is closed.
func (s solution) receive() (raftapi.ApplyMsg, bool) {
	value, ok := s.applyCh.Recv()
	message, isCurrent := value.Interface().(raftapi.ApplyMsg)
	if target := reflect.ValueOf(&message).Elem(); !isCurrent {
		for i := range target.NumField() {
			if field := value.FieldByName(target.Type().Field(i).Name); field.IsValid() && field.CanConvert(target.Field(i).Type()) {
				target.Field(i).Set(field.Convert(target.Field(i).Type()))
			}
		}
	}
	return message, ok
}

// describeSolution starts a Raft that is connected to nothing, and prints what was matched.
func describeSolution(output io.Writer) {
	const setup = `{"src":"c0","dest":"n1","body":{"type":"init","node_id":"n1","node_ids":["n1","n2","n3"]}}`
	node, err := maelstrom.Connect(strings.NewReader(setup), io.Discard)
	if err != nil {
		panic(err)
	}
	transport := &labrpc.Transport{Node: node, Ready: make(chan struct{})}
	s := startSolution(transport.Peers(), 0, tester.MakePersister())
	fmt.Fprintln(output, "Raft's variables, and the fields that hold them")
	for _, match := range s.layout.Matches {
		path := "(none)"
		if match.Field != nil {
			path = match.Field.Path
		}
		if match.Value != "" {
			path += " == " + match.Value
		}
		fmt.Fprintf(output, "  %-22s %s\n", match.Name, path)
	}
	for _, limit := range watch.Limits(s.layout) {
		fmt.Fprintln(output, limit)
	}
	if s.raft.Snapshot == nil {
		fmt.Fprintln(output, "This Raft has no method Snapshot(index, snapshot), so snapshots are not tested.")
	}
}
