// These tests build skeletons of each year's checkout.

package main

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	methods = `
type Raft struct{ currentTerm int }
func (*Raft) Start(interface{}) (int, int, bool) { return 0, 0, false }
func (*Raft) GetState() (int, bool) { return 0, false }
`
	applyMsg = "type ApplyMsg struct { CommandValid bool; Command interface{}; CommandIndex, CommandTerm int }\n"
	// oldRaft checks that its own method reached the adapter's persister, and that its lines kept their numbers.
	oldRaft = "\ufeff" + `package raft
import ("%[1]s/labrpc"; "%[1]s/util"; "runtime")
func Make(peers []*labrpc.ClientEnd, me int,
	persister *Persister, applyCh chan ApplyMsg) *Raft {
	persister.Keep(util.Bytes)
	if _, _, line, _ := runtime.Caller(0); line != 6 || potholesDisk.SnapshotSize() != SnapShotInterval { panic(line) }
	return &Raft{}
}` + methods + applyMsg
)

func oldCheckout(prefix, goMod string) map[string]string {
	return map[string]string{
		"go.mod":            goMod,
		"util/util.go":      "package util\nvar Bytes = make([]byte, 10)",
		"raft/raft.go":      fmt.Sprintf(oldRaft, prefix),
		"raft/test_test.go": "not Go",
		"raft/config.go":    "package raft\nimport \"testing\"\nconst SnapShotInterval = 10\ntype config struct{ net *labrpc.Network }",
		"raft/persister.go": `package raft
			type Persister struct{ raftstate, snapshot []byte }
			func MakePersister() *Persister { return &Persister{} }
			func (ps *Persister) Keep(data []byte) { ps.snapshot = data }`,
	}
}

func writeFiles(t *testing.T, files map[string]string) string {
	p := port{target: t.TempDir()}
	for name, text := range files {
		if text != "" {
			if err := p.write("src/"+name, strings.ReplaceAll(text, "\n", "\r\n")); err != nil {
				t.Fatal(err)
			}
		}
	}
	return p.target
}

func copyAdapter(t *testing.T) string {
	p := port{target: t.TempDir()}
	err := fs.WalkDir(os.DirFS(".."), ".", func(name string, _ fs.DirEntry, err error) error {
		if text, _ := os.ReadFile(filepath.Join("..", name)); name == "go.mod" || isSource(name) {
			return p.write(name, string(text))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return p.target
}

func TestEachYearsLayoutBuilds(t *testing.T) {
	for year, files := range map[int]map[string]string{
		2020: oldCheckout("..", ""),
		2022: oldCheckout("6.824", "module 6.824\ngo 1.15\n"),
		2024: oldCheckout("example.com/renamed", "module example.com/renamed\ngo 1.21\n"),
		2026: {
			"go.mod":             "module 6.5840\ngo 1.22\nrequire github.com/anishathalye/porcupine v1.0.3\n",
			"raftapi/raftapi.go": "package raftapi\ntype Raft interface{}\n" + applyMsg,
			"raft1/config.go":    "package raft" + methods,
			"raft1/server.go":    "package raft\ntype rfsrv struct{ ts Itester }",
			"raft1/proxy.go":     "package raft\ntype Rfproxy struct{ dc *tester.DaemonClnt }",
			"raft1/test.go":      "package raft\nimport \"testing\"\ntype Test struct{ *tester.Config }",
			"raft1/raft.go": `package raft
import ("6.5840/labrpc"; "6.5840/raftapi"; "6.5840/tester1")
func Make(peers []*labrpc.ClientEnd, me int, persister *tester.Persister, applyCh chan raftapi.ApplyMsg, gid ...int) raftapi.Raft { return &Raft{} }`,
		},
	} {
		command := exec.Command("go", "run", "-trimpath", "./setup", writeFiles(t, files), "node")
		command.Dir, command.Env = copyAdapter(t), append(os.Environ(), "GOPROXY=off")
		if output, err := command.CombinedOutput(); err != nil || !strings.Contains(string(output), "currentTerm") {
			t.Errorf("%d: %v\n%s", year, err, output)
		}
	}
}

func TestConstantsAreListedByTypeAndByField(t *testing.T) {
	p := newPort(filepath.Join(writeFiles(t, map[string]string{"raft/raft.go": `package raft
import "time"
type Code int
const ( Stale Code = iota; Stored )
const ( Yes, No = 1, 2; timeout = 3 * time.Second )
func f(reply *Reply) {
	reply.Vote, reply.Err = Yes, "OK"
	switch reply.Vote { case No: }
	switch { case reply.Err != "stale": }
}`}), "src", "raft"), t.TempDir())
	const want = "map[.Err:[{OK OK} {stale stale}] .Vote:[{No 2} {Yes 1}] Code:[{Stale 0} {Stored 1}]]"
	if err := p.run(nil); err != nil || fmt.Sprint(p.constants) != want {
		t.Errorf("got %v, %v", p.constants, err)
	}
}

func TestACheckoutNeedsExactlyOneRaft(t *testing.T) {
	for want, files := range map[string]map[string]string{
		"no Go file":    {"mr/worker.go": "package mr"},
		"several Rafts": {"raft/raft.go": oldRaft, "backup/raft.go": oldRaft},
	} {
		if _, err := findRaft(writeFiles(t, files)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
