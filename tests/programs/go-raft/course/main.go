// This program writes one of the module's Rafts as a checkout of the course, for the adapter to build.
//
// Usage, in the module's folder: go run ./course FOLDER [YEAR] [BUG or VARIANT...]
package main

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"text/template"
)

// layout is one year's checkout, and the Raft that is written in it.
type layout struct {
	Year                              int
	Module, goVersion, folder, source string
}

var layouts = map[string]layout{
	"2021": {2021, "6.824", "1.15", "raft", "offsetlog"},
	"2024": {2024, "6.5840", "1.21", "raft", "nestedstate"},
	"2025": {2025, "6.5840", "1.22", "raft1", "."},
}

// checkout holds the text of each file by its path below src.
type checkout map[string]string

// edit replaces text that occurs exactly once in a checkout.
type edit struct{ old, new string }

func main() {
	err := errors.New("Usage: go run ./course FOLDER [YEAR] [BUG or VARIANT...]")
	if len(os.Args) > 1 {
		err = generate(os.Args[1], os.Args[2:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func generate(folder string, names []string) error {
	l := layouts["2025"]
	if len(names) > 0 && layouts[names[0]].Year != 0 {
		l, names = layouts[names[0]], names[1:]
	}
	files, err := l.read()
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := files.apply(name); err != nil {
			return err
		}
	}
	for name, text := range files {
		name = filepath.Join(folder, "src", name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644)); err != nil {
			return err
		}
	}
	return nil
}

func (l layout) read() (checkout, error) {
	var glue strings.Builder
	parsed, err := template.ParseFiles("course/course.go.tmpl")
	if err != nil {
		return nil, err
	}
	if err := parsed.Execute(&glue, l); err != nil {
		return nil, err
	}
	host, err := os.ReadFile("host/host.go")
	if err != nil {
		return nil, err
	}
	files := checkout{
		"go.mod":                         fmt.Sprintf("module %s\n\ngo %s\n", l.Module, l.goVersion),
		"host/host.go":                   string(host),
		path.Join(l.folder, "course.go"): glue.String(),
	}
	sources, err := filepath.Glob(filepath.Join(l.source, "*.go"))
	if err != nil {
		return nil, err
	}
	packageName := regexp.MustCompile(`(?m)^(package|// Package) \w+`)
	for _, source := range sources {
		text, err := os.ReadFile(source)
		if err != nil {
			return nil, err
		}
		renamed := packageName.ReplaceAllString(string(text), "$1 raft")
		files[path.Join(l.folder, filepath.Base(source))] = strings.ReplaceAll(renamed, `"fixtures/`, `"`+l.Module+"/")
	}
	return files, nil
}

// apply makes the edits of a bug or a variant.
func (c checkout) apply(name string) error {
	edits, err := editsOf(name)
	if err != nil {
		return err
	}
	for _, e := range edits {
		count := 0
		for file, text := range c {
			count += strings.Count(text, e.old)
			c[file] = strings.ReplaceAll(text, e.old, e.new)
		}
		if count != 1 {
			return fmt.Errorf("%s does not apply, because %q occurs %d times", name, e.old, count)
		}
	}
	return nil
}

func editsOf(name string) ([]edit, error) {
	if edits, exists := variants[name]; exists {
		return edits, nil
	}
	bugs, err := os.ReadFile("bugs.tsv")
	if err != nil {
		return nil, err
	}
	for _, line := range strings.Split(string(bugs), "\n") {
		if columns := strings.Split(line, "\t"); len(columns) == 4 && columns[0] == name {
			return []edit{{columns[2], columns[3]}}, nil
		}
	}
	return nil, fmt.Errorf("neither bugs.tsv nor course/variants.go has %q", name)
}
