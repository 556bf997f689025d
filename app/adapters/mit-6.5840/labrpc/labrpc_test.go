// These tests send RPCs from a node to itself.

package labrpc

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"6.5840/internal/inspect"
	"6.5840/internal/maelstrom"
	"6.5840/internal/watch"
)

type number struct{ Value int }

type handlers struct{}

func (handlers) ByPointer(args *number, reply *number) { reply.Value += args.Value }
func (handlers) ByValue(args number, reply *number)    { reply.Value += args.Value }
func (handlers) Hang(*number, *number)                 { select {} }

func connectToSelf(t *testing.T, timeout time.Duration) *ClientEnd {
	input, output, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(output, `{"src":"c0","dest":"n1","body":{"type":"init","msg_id":0,"node_id":"n1","node_ids":["n1"]}}`)
	node, err := maelstrom.Connect(input, output)
	if err != nil {
		t.Fatal(err)
	}
	watcher := watch.New(watch.Config{
		IDs: node.IDs, Output: io.Discard, Remember: func(watch.Memory) {}, ParseSnapshot: func([]byte) (int, int) { return 0, 0 },
	})
	layout, err := inspect.NewLayout(&handlers{}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	watcher.Attach(layout)
	transport := &Transport{Node: node, Watcher: watcher, Timeout: timeout, Ready: make(chan struct{})}
	close(transport.Ready)
	go node.Serve(func(request maelstrom.Message) { transport.Dispatch(handlers{}, request) })
	return transport.Peers()[0]
}

func TestHandlersGetAFreshReply(t *testing.T) {
	end := connectToSelf(t, time.Hour)
	for _, method := range []string{"Raft.ByPointer", "Raft.ByValue"} {
		reply := number{100}
		if !end.Call(method, &number{7}, &reply) || reply.Value != 7 {
			t.Errorf("%s replied %v", method, reply)
		}
	}
}

func TestCallReturnsFalseAfterTheTimeout(t *testing.T) {
	if connectToSelf(t, time.Millisecond).Call("Raft.Hang", &number{}, &number{}) {
		t.Error("Call returned true")
	}
}

func TestTheNetworkIsUnreliableUntilProgressStops(t *testing.T) {
	network := NewNetwork()
	network.seed = 1
	var lost, late int
	var longest time.Duration
	for i := range 3000 {
		network.lastProgress = network.started.Add(time.Duration(i) * 100 * time.Millisecond)
		f := network.decide("n2", "AppendEntries", 1, network.lastProgress)
		if longest = max(longest, f.replyDelay); f.losesRequest || f.losesReply {
			lost++
		} else if f.replyDelay > 0 {
			late++
		}
		if f = network.decide("n2", "AppendEntries", 1, network.lastProgress.Add(2*maxStall)); f.losesRequest || f.label() != "" {
			t.Fatalf("a stalled node got %+v", f)
		}
	}
	if lost < 300 || late < 750 || longest < 2*time.Second || longest > maxReplyDelay {
		t.Errorf("%d calls were lost and %d were late, by up to %v", lost, late, longest)
	}
}

func TestMisuseEndsTheNodeWithAnExplanation(t *testing.T) {
	misuses := map[string]func(*ClientEnd){
		"no such RPC handler": func(end *ClientEnd) { end.Call("Raft.Missing", &number{}, &number{}) },
		"cannot encode":       func(end *ClientEnd) { end.Call("Raft.ByValue", &struct{ value int }{}, &number{}) },
		"cannot decode":       func(end *ClientEnd) { end.Call("Raft.ByValue", &number{}, number{}) },
	}
	if misuse := misuses[os.Getenv("LABRPC_MISUSE")]; misuse != nil {
		misuse(connectToSelf(t, time.Hour))
		return
	}
	for want := range misuses {
		child := exec.Command(os.Args[0], "-test.run="+t.Name())
		child.Env = append(os.Environ(), "LABRPC_MISUSE="+want)
		if output, err := child.CombinedOutput(); err == nil || !strings.Contains(string(output), want) {
			t.Errorf("got %q and %v, want %q", output, err, want)
		}
	}
}
