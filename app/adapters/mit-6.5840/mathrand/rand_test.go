package rand

import "testing"

func TestEqualSeedsGiveDifferentNumbers(t *testing.T) {
	for name, draw := range map[string]func() int64{
		"Seed":      func() int64 { Seed(1); return Int63() },
		"NewSource": func() int64 { return New(NewSource(1)).Int63() },
		"Rand.Seed": func() int64 { r := New(NewSource(1)); r.Seed(1); return r.Int63() },
	} {
		if draw() == draw() {
			t.Errorf("%s repeated a number", name)
		}
	}
}
