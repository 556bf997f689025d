// This file copies a Raft into the adapter's module. Every line keeps its number, so that reports point into the original.

package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/version"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"6.5840/internal/inspect"
)

// adapterVersion is the oldest Go that builds the adapter. It is also the first with a new loop variable in each iteration.
const adapterVersion = "go1.22"

// replacedPackages maps the last element of an import path to the adapter's stand-in.
var replacedPackages = map[string]string{"labrpc": "labrpc", "labgob": "labgob", "tester1": "tester1", "tester": "tester1"}

// port is one Raft on its way into the adapter.
type port struct {
	source, target string
	// root is the folder of the student's go.mod, or else the Raft's parent folder.
	root, goMod, module, goVersion string
	// copied maps each source folder to its folder in the target.
	copied           map[string]string
	raftFiles        []string
	usesOtherModules bool
	// hasOwnPersister is set for the layouts before 2025.
	hasOwnPersister bool
	// needsOwnPersister is set if a file refers to a Persister in its own package.
	needsOwnPersister bool
	positions         *token.FileSet
	constants         inspect.Constants
}

func newPort(source, target string) *port {
	p := &port{source: source, target: target, root: filepath.Dir(source), copied: map[string]string{},
		positions: token.NewFileSet(), constants: inspect.Constants{}}
	for folder := source; folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if text, err := os.ReadFile(filepath.Join(folder, "go.mod")); err == nil {
			p.root, p.goMod = folder, strings.TrimPrefix(string(text), "\ufeff")
			break
		}
	}
	if match := regexp.MustCompile(`(?m)^module\s+"?([^\s"]+)`).FindStringSubmatch(p.goMod); match != nil {
		p.module = match[1]
	}
	if match := regexp.MustCompile(`(?m)^go\s+(\d+\.\d+)`).FindStringSubmatch(p.goMod); match != nil {
		p.goVersion = "go" + match[1]
	}
	return p
}

// run copies the Raft, and builds the arguments into the node.
func (p *port) run(arguments []string) error {
	if err := p.copyPackage(p.source, "raft1"); err != nil {
		return err
	}
	if p.needsOwnPersister && !p.hasOwnPersister {
		if err := p.write("raft1/potholes_persister.go", missingPersister); err != nil {
			return err
		}
	}
	imports := "import \"6.5840/internal/inspect\"\n"
	statements := fmt.Sprintf("builtInArguments = %#v\nconstants = %#v\n", arguments, p.constants)
	if p.hasOwnPersister {
		imports, statements = imports+`import raft "6.5840/raft1"`, statements+"persisterFor = raft.PotholesPersister\n"
	}
	goVersion := slices.MaxFunc([]string{adapterVersion, p.goVersion}, version.Compare)
	// The course itself requires a module, which Go would download although the node does not use it.
	var requirements []string
	if p.usesOtherModules {
		requirements = regexp.MustCompile(`(?m)^require\s*(\([^)]*\)|.*)`).FindAllString(p.goMod, -1)
	}
	// Most checkouts have no go.sum.
	sums, _ := os.ReadFile(filepath.Join(p.root, "go.sum"))
	return errors.Join(
		p.write("generated.go", fmt.Sprintf("package main\n%s\nfunc init() {\n%s}\n", imports, statements)),
		p.write("go.mod", fmt.Sprintf("module 6.5840\ngo %s\n%s\n", goVersion[len("go"):], strings.Join(requirements, "\n"))),
		p.write("go.sum", string(sums)),
	)
}

func (p *port) write(name, text string) error {
	name = filepath.Join(p.target, name)
	return errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644))
}

func (p *port) copyPackage(source, target string) error {
	p.copied[source] = target
	entries, err := os.ReadDir(source)
	if err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(p.target, target)); err != nil {
		return err
	}
	var files []*ast.File
	for _, entry := range entries {
		if entry.IsDir() || !isSource(entry.Name()) {
			continue
		}
		name := filepath.Join(source, entry.Name())
		contents, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		text := strings.TrimPrefix(string(contents), "\ufeff")
		file, err := parser.ParseFile(p.positions, name, text, 0)
		if err != nil {
			return err
		}
		if err := p.copyFile(source, target, entry.Name(), text, file); err != nil {
			return err
		}
		files = append(files, file)
	}
	addConstants(p.constants, p.positions, files)
	return nil
}

func (p *port) copyFile(source, target, name, text string, file *ast.File) error {
	if source == p.source && isHarness(file) {
		return p.write(path.Join(target, name), literalConstants(file))
	}
	// Edits go from the end of the file to its start, so that the remaining positions stay valid.
	replace := func(from, to token.Pos, replacement string) {
		text = text[:from-file.FileStart] + replacement + text[to-file.FileStart:]
	}
	if source == p.source {
		p.raftFiles = append(p.raftFiles, name)
		for _, identifier := range file.Unresolved {
			p.needsOwnPersister = p.needsOwnPersister || identifier.Name == "Persister"
		}
		for i := len(file.Decls) - 1; i >= 0; i-- {
			if method, ok := file.Decls[i].(*ast.FuncDecl); ok && writesPersister(method) {
				replace(method.Body.Lbrace, method.Body.Lbrace+1, "{ defer "+method.Recv.List[0].Names[0].Name+".potholesSave();")
				p.hasOwnPersister = true
				if err := p.write("raft1/potholes_persister.go", "package "+file.Name.Name+persisterBridge); err != nil {
					return err
				}
			}
		}
	}
	for i := len(file.Imports) - 1; i >= 0; i-- {
		literal := file.Imports[i].Path
		ported, err := p.portImport(source, strings.Trim(literal.Value, "\"`"))
		if err != nil {
			return err
		}
		replace(literal.Pos(), literal.End(), strconv.Quote(ported))
	}
	// A goroutine that captures a loop variable must keep its bug.
	if p.goVersion != "" && version.Compare(p.goVersion, adapterVersion) < 0 && !strings.Contains(text, "//go:build") {
		text = fmt.Sprintf("//go:build go1.21\n\n//line %s:1:1\n%s", name, text)
	}
	return p.write(path.Join(target, name), text)
}

// portImport returns an import's path in the adapter's module. It copies a package that belongs to the checkout.
func (p *port) portImport(importer, imported string) (string, error) {
	if imported == "math/rand" {
		return "6.5840/mathrand", nil
	}
	name := path.Base(imported)
	if replacement, exists := replacedPackages[name]; exists {
		return "6.5840/" + replacement, nil
	}
	var folder string
	if rest, isInModule := strings.CutPrefix(imported, p.module+"/"); isInModule {
		folder = filepath.Join(p.root, rest)
	} else if strings.HasPrefix(imported, ".") {
		folder = filepath.Join(importer, imported)
	} else if first, rest, _ := strings.Cut(imported, "/"); first == "6.824" || first == "6.5840" {
		folder = filepath.Join(filepath.Dir(p.source), rest)
	} else {
		p.usesOtherModules = p.usesOtherModules || strings.Contains(first, ".")
		return imported, nil
	}
	if target, isCopied := p.copied[folder]; isCopied {
		return "6.5840/" + target, nil
	}
	if _, err := os.Stat(folder); err != nil && name == "raftapi" {
		return "6.5840/raftapi", nil
	}
	target := fmt.Sprintf("yours/%d/%s", len(p.copied), name)
	return "6.5840/" + target, p.copyPackage(folder, target)
}

// literalConstants reduces a file of the test harness to constants such as SnapShotInterval, which some Rafts use.
func literalConstants(file *ast.File) string {
	text := "package " + file.Name.Name + "\n"
	for _, declaration := range file.Decls {
		if group, ok := declaration.(*ast.GenDecl); ok && group.Tok == token.CONST {
			for _, spec := range group.Specs {
				constants := spec.(*ast.ValueSpec)
				for i, value := range constants.Values {
					if literal, ok := value.(*ast.BasicLit); ok && i < len(constants.Names) {
						text += fmt.Sprintf("const %s = %s\n", constants.Names[i], literal.Value)
					}
				}
			}
		}
	}
	return text
}

// writesPersister reports whether a function is a method of *Persister that assigns to one of its receiver's fields.
// Students add such methods, so their names are not known.
func writesPersister(method *ast.FuncDecl) (writes bool) {
	if method.Recv == nil || method.Body == nil || len(method.Recv.List) != 1 || len(method.Recv.List[0].Names) != 1 {
		return false
	}
	receiver := method.Recv.List[0]
	if pointer, ok := receiver.Type.(*ast.StarExpr); !ok || fmt.Sprint(pointer.X) != "Persister" {
		return false
	}
	ast.Inspect(method.Body, func(node ast.Node) bool {
		if assignment, ok := node.(*ast.AssignStmt); ok {
			field, ok := assignment.Lhs[0].(*ast.SelectorExpr)
			writes = writes || ok && fmt.Sprint(field.X) == receiver.Names[0].Name
		}
		return !writes
	})
	return writes
}

// missingPersister completes a solution from before 2025 that was copied without the course's files.
const missingPersister = `package raft

import potholes "6.5840/tester1"

type Persister = potholes.Persister
`

// persisterBridge connects the Persister in a Raft's own package to the adapter's.
const persisterBridge = `

import potholes "6.5840/tester1"

var potholesDisk *potholes.Persister

func PotholesPersister(disk *potholes.Persister) interface{} {
	potholesDisk = disk
	persister := MakePersister()
	if disk.RaftStateSize() > 0 {
		persister.raftstate = disk.ReadRaftState()
	}
	if disk.SnapshotSize() > 0 {
		persister.snapshot = disk.ReadSnapshot()
	}
	return persister
}

func (persister *Persister) potholesSave() { potholesDisk.Save(persister.raftstate, persister.snapshot) }
`
