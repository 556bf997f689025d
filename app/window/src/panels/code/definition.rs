//! Finds where a name in a Python program is defined.
//!
//! It works on tokens, because a draft need not compile. It follows scopes, imports and base classes, and takes a variable's class from
//! its annotation or from the call that is first assigned to it. An attribute of any other value is looked up in every class.

use std::cell::Cell;
use std::ops::Range;

use sim::lab::code::files::{self, FileSpan};
use sim::lab::code::{Language, TokenKind};

/// The number of lookups after which a search gives up. Imports and assignments can form cycles.
const MAX_LOOKUPS: u32 = 300;
/// The scope in which each file is bound to its module's name.
const MODULES: usize = 0;

/// The dotted name that ends with the word at `offset`, such as `self.log` in `self.log.append` if `offset` is in `log`.
pub(super) fn name_at(text: &str, offset: usize) -> Option<Range<usize>> {
    let is_word = |c: char| c.is_alphanumeric() || c == '_';
    let end = text.len() - text.get(offset..)?.trim_start_matches(is_word).len();
    let start = text[..end].trim_end_matches(|c| is_word(c) || c == '.').len();
    text[..end].ends_with(is_word).then_some(start..end)
}

/// The offset in `program` of the definition of `name`, which comes from [`name_at`].
pub(super) fn find(program: &str, name: Range<usize>) -> Option<usize> {
    let index = Index::new(program);
    let mut path: Vec<&str> = program[name.clone()].split('.').collect();
    if program[..name.start].ends_with("super()") {
        path[0] = "super";
    }
    let word = *path.last()?;
    let scope = index.scopes.iter().rposition(|it| it.range.contains(&name.start))?;
    let named = || index.bindings.iter().filter(|it| it.name == word);
    let on_definition = named().find(|it| it.offset + word.len() == name.end && it.scope != MODULES);
    let anywhere = |kind| named().find(|it| index.scopes[it.scope].kind == kind);
    let found = match on_definition {
        Some(binding) => index.member(binding.scope, word),
        None => index.resolve(scope, &path),
    };
    let guess = || match path.len() {
        1 => anywhere(ScopeKind::Modules).or_else(|| anywhere(ScopeKind::File)),
        _ => anywhere(ScopeKind::Class),
    };
    Some(index.follow_import(found.or_else(guess)?).offset)
}

#[derive(Clone, Copy)]
struct Token<'a> {
    text: &'a str,
    offset: usize,
    is_name: bool,
    /// The number of brackets around it.
    depth: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ScopeKind {
    Modules,
    File,
    Class,
    Function,
}

struct Scope<'a> {
    kind: ScopeKind,
    parent: usize,
    range: Range<usize>,
    /// The dotted names of a class's bases.
    bases: Vec<Vec<&'a str>>,
}

struct Binding<'a> {
    name: &'a str,
    offset: usize,
    scope: usize,
    meaning: Meaning<'a>,
}

enum Meaning<'a> {
    /// A file, a class or a function.
    Scope(usize),
    /// A module or, if there is a name, something from it.
    Import { module: &'a str, name: Option<&'a str> },
    /// A variable, with the dotted name that starts its annotation or value, and the scope of that name.
    Variable { class: Vec<&'a str>, scope: usize },
}

/// Every scope of a program, and every name that is bound in one.
struct Index<'a> {
    /// A scope comes after those that contain it.
    scopes: Vec<Scope<'a>>,
    bindings: Vec<Binding<'a>>,
    lookups_left: Cell<u32>,
}

/// Splits a file into logical lines, without white space and comments.
fn statements<'a>(file: &FileSpan<'a>) -> Vec<Vec<Token<'a>>> {
    let (mut all, mut statement, mut depth) = (Vec::new(), Vec::<Token<'a>>::new(), 0_usize);
    let source: &'a str = file.text;
    for (range, kind) in Language::Python.tokenize(source) {
        let (offset, text) = (file.start + range.start, &source[range.clone()]);
        if kind == TokenKind::Comment || text.trim().is_empty() {
            let is_continued = statement.pop_if(|last| last.text == "\\").is_some();
            // A bracket that is still to be closed must not hide the rest of the file.
            let starts_block =
                ["def ", "async def ", "class "].iter().any(|it| source[range.end..].starts_with(it));
            if text.contains('\n') && !is_continued && (depth == 0 || starts_block) {
                all.push(std::mem::take(&mut statement));
                depth = 0;
            }
            continue;
        }
        depth = depth.saturating_sub(usize::from(matches!(text, ")" | "]" | "}")));
        statement.push(Token { text, offset, is_name: kind == TokenKind::Identifier, depth });
        depth += usize::from(matches!(text, "(" | "[" | "{"));
    }
    all.push(statement);
    all
}

/// The dotted name at the start of `tokens`, which is empty if there is none.
fn leading_path<'a>(tokens: &[Token<'a>]) -> Vec<&'a str> {
    let fits =
        |(index, token): &(usize, &Token<'a>)| if index % 2 == 0 { token.is_name } else { token.text == "." };
    tokens.iter().enumerate().take_while(fits).step_by(2).map(|(_, token)| token.text).collect()
}

impl<'a> Index<'a> {
    fn new(program: &'a str) -> Self {
        let mut index = Self { scopes: Vec::new(), bindings: Vec::new(), lookups_left: MAX_LOOKUPS.into() };
        index.add_scope(ScopeKind::Modules, MODULES, 0..0);
        for file in files::spans(program) {
            let top = index.add_scope(ScopeKind::File, MODULES, file.start..file.start + file.text.len());
            let meaning = Meaning::Scope(top);
            index.bindings.push(Binding { name: file.module(), offset: file.start, scope: MODULES, meaning });
            // The classes and functions around the statement, each with the indentation of its first line.
            let mut open: Vec<(usize, usize)> = Vec::new();
            for statement in statements(&file) {
                let (Some(first), Some(last)) = (statement.first(), statement.last()) else { continue };
                let indent = first.offset - program[..first.offset].rfind('\n').map_or(0, |at| at + 1);
                open.retain(|(_, outer)| *outer < indent);
                let scope = open.last().map_or(top, |(scope, _)| *scope);
                open.extend(index.add_statement(scope, &statement).map(|inner| (inner, indent)));
                for (scope, _) in &open {
                    index.scopes[*scope].range.end = last.offset + last.text.len();
                }
            }
        }
        index
    }

    fn add_scope(&mut self, kind: ScopeKind, parent: usize, range: Range<usize>) -> usize {
        self.scopes.push(Scope { kind, parent, range, bases: Vec::new() });
        self.scopes.len() - 1
    }

    fn bind(&mut self, scope: usize, token: &Token<'a>, meaning: Meaning<'a>) {
        self.bindings.push(Binding { name: token.text, offset: token.offset, scope, meaning });
    }

    /// Records the names that a statement binds. Returns the scope that it opens, if any.
    fn add_statement(&mut self, scope: usize, tokens: &[Token<'a>]) -> Option<usize> {
        let tokens = &tokens[usize::from(tokens.first()?.text == "async")..];
        match tokens {
            [Token { text: keyword @ ("class" | "def"), .. }, name, rest @ ..] => {
                let kind = if *keyword == "class" { ScopeKind::Class } else { ScopeKind::Function };
                let inner = self.add_scope(kind, scope, name.offset..name.offset);
                self.bind(scope, name, Meaning::Scope(inner));
                self.add_arguments(inner, rest);
                return Some(inner);
            }
            [Token { text: "import", .. }, items @ ..] => self.add_imports(scope, None, items),
            [Token { text: "from", .. }, module, Token { text: "import", .. }, items @ ..] => {
                self.add_imports(scope, Some(module.text), items);
            }
            _ => self.add_variables(scope, tokens),
        }
        None
    }

    /// Records the parameters of a function or the bases of a class. `tokens` follow its name.
    fn add_arguments(&mut self, inner: usize, tokens: &[Token<'a>]) {
        let list = tokens.get(1..).unwrap_or_default().split(|it| it.depth == 0).next().unwrap_or_default();
        for item in list.split(|it| it.text == "," && it.depth == 1) {
            let stars = item.iter().take_while(|it| it.text == "*").count();
            if self.scopes[inner].kind == ScopeKind::Class {
                self.scopes[inner].bases.push(leading_path(item));
            } else if let Some(name) = item.get(stars) {
                let class = leading_path(item.get(stars + 2..).unwrap_or_default());
                self.bind(inner, name, Meaning::Variable { class, scope: self.scopes[inner].parent });
            }
        }
    }

    fn add_imports(&mut self, scope: usize, source: Option<&'a str>, items: &[Token<'a>]) {
        for item in items.split(|it| it.text == ",") {
            let mut names = item.iter().filter(|it| it.is_name || it.text == "*");
            let Some(first) = names.next() else { continue };
            let meaning =
                Meaning::Import { module: source.unwrap_or(first.text), name: source.map(|_| first.text) };
            self.bind(scope, names.next_back().unwrap_or(first), meaning);
        }
    }

    fn add_variables(&mut self, scope: usize, tokens: &[Token<'a>]) {
        let variable = |value: &[Token<'a>]| Meaning::Variable { class: leading_path(value), scope };
        if let Some(sign) = tokens.iter().position(|it| it.depth == 0 && matches!(it.text, "=" | ":")) {
            for target in tokens[..sign].split(|it| it.text == "," && it.depth == 0) {
                let (owner, name) = match target {
                    [name] => (Some(scope), name),
                    [Token { text: "self", .. }, Token { text: ".", .. }, name] => {
                        (self.class_around(scope), name)
                    }
                    _ => continue,
                };
                if let Some(owner) = owner.filter(|_| name.is_name) {
                    self.bind(owner, name, variable(&tokens[sign + 1..]));
                }
            }
        }
        let mut is_loop_target = false;
        for (index, token) in tokens.iter().enumerate() {
            is_loop_target = token.text == "for" || is_loop_target && token.text != "in";
            let follows_as = tokens[..index].last().is_some_and(|it| it.text == "as");
            let precedes_walrus =
                matches!(tokens[index + 1..], [Token { text: ":", .. }, Token { text: "=", .. }, ..]);
            if token.is_name && (is_loop_target || follows_as || precedes_walrus) {
                self.bind(scope, token, variable(&[]));
            }
        }
    }

    /// `scope` and the scopes around it, up to its file.
    fn outwards(&self, scope: usize) -> impl Iterator<Item = usize> {
        std::iter::successors(Some(scope), |it| Some(self.scopes[*it].parent)).take_while(|it| *it != MODULES)
    }

    fn class_around(&self, scope: usize) -> Option<usize> {
        self.outwards(scope).find(|it| self.scopes[*it].kind == ScopeKind::Class)
    }

    /// The first binding of `name` in `scope`, in a module that it imports with `*`, or in a base class.
    fn member(&self, scope: usize, name: &str) -> Option<&Binding<'a>> {
        self.lookups_left.set(self.lookups_left.get().checked_sub(1)?);
        let own = || self.bindings.iter().filter(|it| it.scope == scope);
        let through_star = |binding: &Binding<'a>| match binding.meaning {
            Meaning::Import { module, name: Some("*") } => self.module_member(module, name),
            _ => None,
        };
        let found = own().find(|it| it.name == name).or_else(|| own().find_map(through_star));
        found.or_else(|| self.inherited(scope, name))
    }

    fn module_member(&self, module: &str, name: &str) -> Option<&Binding<'a>> {
        self.member(self.members_of(self.member(MODULES, module)?)?, name)
    }

    fn inherited(&self, class: usize, name: &str) -> Option<&Binding<'a>> {
        let Scope { bases, parent, .. } = &self.scopes[class];
        bases.iter().find_map(|base| self.member(self.members_of(self.resolve(*parent, base)?)?, name))
    }

    /// What a dotted name means in `scope`.
    fn resolve(&self, scope: usize, path: &[&str]) -> Option<&Binding<'a>> {
        match path {
            [] => None,
            [name] => {
                // A method does not see the names in its class's body.
                let is_visible = |it: &usize| *it == scope || self.scopes[*it].kind != ScopeKind::Class;
                self.outwards(scope).filter(is_visible).find_map(|it| self.member(it, name))
            }
            ["self" | "cls", name] => self.member(self.class_around(scope)?, name),
            ["super", name] => self.inherited(self.class_around(scope)?, name),
            _ if path.len() > MAX_LOOKUPS as usize => None,
            [owner @ .., name] => self.member(self.members_of(self.resolve(scope, owner)?)?, name),
        }
    }

    /// The scope that has the attributes of a module, a class or an instance.
    fn members_of(&self, binding: &Binding<'a>) -> Option<usize> {
        match &self.follow_import(binding).meaning {
            Meaning::Scope(scope) => Some(*scope).filter(|it| self.scopes[*it].kind != ScopeKind::Function),
            Meaning::Variable { class, scope } => self.members_of(self.resolve(*scope, class)?),
            Meaning::Import { .. } => None,
        }
    }

    /// What `binding` imports. If that is nothing from the program's files, returns `binding`.
    fn follow_import<'s>(&'s self, binding: &'s Binding<'a>) -> &'s Binding<'a> {
        let imported = match binding.meaning {
            Meaning::Import { module, name: Some(name) } => self.module_member(module, name),
            Meaning::Import { module, name: None } => self.member(MODULES, module),
            _ => None,
        };
        imported.map_or(binding, |it| self.follow_import(it))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PROGRAM: &str = "\
# ==> main.py <==
from base import (Server as Base,
    LIMIT)
import log, json
from log import *

class Node(Base):
    def start(self, disk):
        super().start(disk)
        self.log = log.Log()
        self.log.append(LIMIT)
        self.serve(f\"{disk}é\")

    async def request(self, r, queue: Queue = None):
        for start, entry in self.log.entries:
            print(entry, start, json, unknown)
        queue.append(r[0].serve)
        if found := loop.x:
            self.log = found
# ==> base.py <==
from main import *
LIMIT = max(3,
class Server:
    def start(self, state): pass
    def serve(self, name): pass
loop = loop.x
# ==> log.py <==
class Queue:
    def append(self, item): pass
class Log:
    entries: list = []
    def append(self, entry): pass
";

    /// Where the name at the `|` in `usage` is defined.
    fn definition(usage: &str) -> Option<String> {
        let offset = PROGRAM.find(&usage.replace('|', "")).unwrap() + usage.find('|').unwrap();
        let found = find(PROGRAM, name_at(PROGRAM, offset)?)?;
        let place = files::locate(PROGRAM, PROGRAM[..found].matches('\n').count() as u32 + 1);
        Some(format!("{}:{}", place.file.unwrap(), place.line))
    }

    #[test]
    fn names_are_followed_through_scopes_imports_and_classes() {
        for (usage, expected) in [
            ("Node(|Base)", "base.py:3"),
            ("(Ser|ver as", "base.py:3"),
            ("from ba|se", "base.py:1"),
            ("append(LIMIT|)", "base.py:2"),
            ("= l|og.Log", "log.py:1"),
            ("log.L|og()", "log.py:3"),
            (": Qu|eue", "log.py:1"),
            ("super().st|art", "base.py:4"),
            ("self.se|rve", "base.py:5"),
            ("self.log.app|end", "log.py:5"),
            ("queue.app|end", "log.py:2"),
            ("log.ent|ries", "log.py:4"),
            ("r[0].se|rve", "base.py:5"),
            ("self.l|og = found", "main.py:9"),
            ("{di|sk}", "main.py:7"),
            ("def st|art(self, disk", "main.py:7"),
            ("entry, st|art", "main.py:14"),
            ("= fo|und", "main.py:17"),
            ("start, js|on", "main.py:3"),
        ] {
            assert_eq!(definition(usage).as_deref(), Some(expected), "{usage}");
        }
    }

    #[test]
    fn an_unknown_or_circular_name_has_no_definition() {
        for usage in ["unk|nown", "= loop.|x\n", "if found |:="] {
            assert_eq!(definition(usage), None, "{usage}");
        }
    }

    #[test]
    fn an_unfinished_program_can_be_searched() {
        for end in (0..PROGRAM.len()).filter(|end| PROGRAM.is_char_boundary(*end)) {
            let draft = &PROGRAM[..end];
            let found = name_at(draft, end).and_then(|name| find(draft, name));
            assert!(found.is_none_or(|offset| draft.is_char_boundary(offset)), "{draft}");
        }
    }
}
