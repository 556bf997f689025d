// Package rand stands in for math/rand, and ignores seeds.
//
// Before 2026, the course ran all peers in one process, where they drew different numbers from one generator even after
// rand.Seed(time.Now().Unix()). Here each peer is a process, so that seed would give them all the same election timeouts.
// Runs still repeat, because Potholes controls the entropy from which Go seeds its own generator.
package rand

import "math/rand"

// These are the same as in math/rand.
type (
	Rand     = rand.Rand
	Source   = rand.Source
	Source64 = rand.Source64
	Zipf     = rand.Zipf
)

// These are the same as in math/rand.
var (
	ExpFloat64  = rand.ExpFloat64
	Float32     = rand.Float32
	Float64     = rand.Float64
	Int         = rand.Int
	Int31       = rand.Int31
	Int31n      = rand.Int31n
	Int63       = rand.Int63
	Int63n      = rand.Int63n
	Intn        = rand.Intn
	New         = rand.New
	NewZipf     = rand.NewZipf
	NormFloat64 = rand.NormFloat64
	Perm        = rand.Perm
	Read        = rand.Read
	Shuffle     = rand.Shuffle
	Uint32      = rand.Uint32
	Uint64      = rand.Uint64
)

// Seed does nothing.
func Seed(int64) {}

// NewSource returns a source that draws from the process's generator.
func NewSource(int64) Source { return unseeded{} }

type unseeded struct{}

func (unseeded) Int63() int64   { return rand.Int63() }
func (unseeded) Uint64() uint64 { return rand.Uint64() }
func (unseeded) Seed(int64)     {}
