// This file defines the node's options.

package main

import (
	"errors"
	"flag"
	"os"
	"strings"
	"time"

	"6.5840/internal/fatal"
	"6.5840/internal/inspect"
	"6.5840/internal/watch"
)

// hasDisk reports whether Potholes simulates a disk, which it does only in virtual time.
var hasDisk = os.Getenv("POTHOLES_DISK") != ""

// The options have a flag set of their own, so that they cannot clash with flags that the Raft defines.
var (
	options          = flag.NewFlagSet("raft-node", flag.ExitOnError)
	snapshotInterval = options.Int("snapshot-every", 0, "call Snapshot every `N` log entries; 0 means never")
	rpcTimeout       = options.Duration("rpc-timeout", time.Second, "how long Call waits before it returns false")
	compareLogs      = options.Bool("compare-logs", true, "check the properties that compare nodes, such as State Machine Safety")
	unreliable       = options.Bool("unreliable", hasDisk, "lose and delay RPCs, as the course's network does")
	describe         = options.Bool("describe", false, "print which fields hold Raft's variables, and exit")
	corrections      = map[string]string{}
	ignoredRules     []watch.Rule
)

// builtInArguments precede those of the command line. The setup program generates a file that sets them.
var builtInArguments []string

// constants is set by that file too. It is empty in a node that was built by hand.
var constants inspect.Constants

func parseOptions() {
	options.Func("field", "say which field holds a variable, as `VARIABLE=FIELD`; can be repeated", func(text string) error {
		name, path, ok := strings.Cut(text, "=")
		if !ok {
			return errors.New("write VARIABLE=FIELD, as in commit=log.committed")
		}
		corrections[name] = path
		return nil
	})
	options.Func("ignore", "do not check this `RULE`; can be repeated", func(name string) error {
		rules, err := watch.ParseRules(name)
		ignoredRules = append(ignoredRules, rules...)
		return err
	})
	arguments := append(builtInArguments, os.Args[1:]...)
	if options.Parse(arguments) != nil || options.NArg() > 0 || *snapshotInterval < 0 || *rpcTimeout <= 0 {
		fatal.Exitf("Invalid arguments %q. -snapshot-every must be 0 or more, -rpc-timeout must be positive, "+
			"and -help lists the options.", arguments)
	}
}
