//! The small edits of a program that are tried. They follow the usual templates of automated program repair (Liu and others, "TBar",
//! 2019), with a few more for disks, timeouts and `await`.

use super::syntax::{Match, Statement, Token};
use crate::sorting::SharedSort;
use sim::collections::ordered::SortedSet;
use sim::lab::code::{Language, ProgramSource, TokenKind};
use std::ops::Range;

const COMPARISONS: [&str; 6] = ["<", "<=", "==", "!=", ">=", ">"];
const CONNECTIVES: [&str; 4] = ["and", "or", "&&", "||"];

/// Tokens that are easily confused with the others of their group.
const CONFUSIONS: [&str; 18] = [
    "< <= == != >= >",
    "and or",
    "&& ||",
    "+ -",
    "+= -=",
    "| &",
    "min max",
    "any all",
    "True False",
    "true false",
    "others nodes",
    "break continue return",
    "append extend",
    "keys values",
    "pop popleft",
    "wall_clock now",
    "write disk_append",
    "TimeoutError RpcError",
];

/// [Patterns](Statement::find), each with what may replace it. `$1` stands for the pattern's first hole.
const REWRITES: [(Rarity, &str, &[&str]); 29] = [
    (OCCASIONAL, "not", &[""]),
    (UNCOMMON, "^ _ += _ $", &["$1 = $2", "$1 = max($1, $2)"]),
    (RARE, "^ _ = _ $", &["$1 += $2", "$1 = ($2) + 1", "$1 = ($2) - 1", "$1 = max($1, $2)"]),
    (OCCASIONAL, "^ _ = _ [ _ ] $", &["$1 = max($1, $2[$3])"]),
    (OCCASIONAL, "^ _ [ _ ] = _ $", &["$1[$2] = max($1.get($2, $3), $3)", "$1.setdefault($2, $3)"]),
    (RARE, "^ self . _ = _ $", &["self.$1.update($2)"]),
    (
        OCCASIONAL,
        "^ _ . update ( _ )",
        &["$1.update({k: max(v, $1.get(k, v)) for k, v in dict($2).items()})"],
    ),
    (OCCASIONAL, "^ _ . append ( _ )", &["$2 in $1 or $1.append($2)"]),
    (COMMON, "^ _ . union ( _ )", &["$1.update($2)"]),
    (RARE, ". get (", &[".setdefault("]),
    (COMMON, ". pop ( )", &[".pop(0)"]),
    (RARE, "^ elif", &["if"]),
    (COMMON, "// 2", &["// 2 + 1"]),
    (UNCOMMON, "len ( _ )", &["(len($1) + 1)", "(len($1) - 1)", "len(set($1))", "sorted($1)"]),
    (UNCOMMON, "str|int|abs|set|sorted ( _ )", &["($1)"]),
    // Two names for one object.
    (RARE, "^ _ = _ $", &["import copy as _copy; $1 = _copy.deepcopy($2)"]),
    (UNCOMMON, "^ _ . append ( _ )", &["import copy as _copy; $1.append(_copy.deepcopy($2))"]),
    (COMMON, "dict . fromkeys ( _ , _ )", &["{_key: $2 for _key in $1}"]),
    // JSON has no tuples, and only strings as keys.
    (COMMON, "= ( _ , _ ) $", &["= [$1, $2]"]),
    (RARE, "^ _ = _ ( _ ) $", &["$1 = {int(k): v for k, v in $2($3).items()}"]),
    // An ID that is unique only for its sender.
    (COMMON, "^ _ = _ [ \"msg_id\" ] $", &["$1 = $2['src'] + str($2['msg_id'])"]),
    (COMMON, "str ( _ [ \"msg_id\" ] )", &["($1['src'] + str($1['msg_id']))"]),
    // Another handler runs during an `await`.
    (COMMON, "await flush", &["flush"]),
    (RARE, "^ await _ $", &["spawn($1)"]),
    (UNCOMMON, "^ spawn ( _ ) $", &["await $1"]),
    // A request that times out may have taken effect.
    (COMMON, "except ( _ , _ )", &["except $1: return\nexcept $2", "except $2: return\nexcept $1"]),
    (COMMON, "except Exception", &["except TimeoutError: return\nexcept Exception"]),
    (COMMON, "fail ( _ , _ , _ )", &["fail($1, 13, $3)"]),
    (COMMON, "\"seq-kv\"|\"lww-kv\"", &["\"lin-kv\""]),
];

/// How many statements or conditions, and how many operands, are borrowed from the rest of the program for one place.
const MAX_BORROWED: usize = 10;
const MAX_SUBSTITUTES: usize = 3;
const NEARBY_LINES: u32 = 2;

/// How rarely an edit is the right one, from 0. Rare edits are numerous and often mask a bug, so they are tried last.
pub(super) type Rarity = usize;
const COMMON: Rarity = 0;
const OCCASIONAL: Rarity = 1;
const UNCOMMON: Rarity = 2;
const RARE: Rarity = 3;

#[derive(Clone)]
pub(super) struct Edit {
    /// The index of the statement that it casts suspicion on, and the line within that.
    pub statement: usize,
    pub line: u32,
    pub rarity: Rarity,
    /// Ranges of bytes, in order, with what replaces each.
    splices: Vec<(Range<usize>, String)>,
}

impl Edit {
    pub fn apply(&self, program: &str) -> ProgramSource {
        let mut program = program.to_owned();
        self.splices.iter().rev().for_each(|(range, text)| program.replace_range(range.clone(), text));
        ProgramSource::new(&program)
    }
}

/// Part of a statement, which may be used somewhere else.
struct Fragment<'a> {
    text: String,
    /// The variables that it needs, and all the words in its names and strings.
    variables: Vec<&'a str>,
    words: Vec<&'a str>,
    line: u32,
}

fn words(code: &str) -> impl Iterator<Item = &str> {
    code.split(|it: char| !it.is_alphabetic()).filter(|it| it.len() > 1 && !matches!(*it, "self" | "this"))
}

impl<'a> Fragment<'a> {
    fn new(statement: &Statement<'a>, tokens: Range<usize>) -> Self {
        let starts = statement
            .operands()
            .map(|it| it.start)
            .filter(|at| tokens.contains(at) && statement.word(at + 1) != "(");
        let variables =
            starts.map(|at| statement.word(at)).filter(|it| it.starts_with(char::is_lowercase)).collect();
        let text = statement.text(tokens);
        Self { text: text.to_owned(), variables, words: words(text).collect(), line: statement.line() }
    }
}

/// Proposes edits for the statements of one program.
pub(super) struct Editor<'a> {
    statements: &'a [Statement<'a>],
    is_python: bool,
    /// The program's statements with an effect, its comparisons and its operands.
    effects: Vec<Fragment<'a>>,
    comparisons: Vec<Fragment<'a>>,
    operands: Vec<Fragment<'a>>,
}

impl<'a> Editor<'a> {
    pub fn new(statements: &'a [Statement<'a>], language: Language) -> Self {
        let (mut effects, mut comparisons, mut operands) = (Vec::new(), Vec::new(), Vec::new());
        for statement in statements.iter().filter(|it| !it.indent.is_empty() && !it.has("def")) {
            let with_text = |tokens, text| Fragment { text, ..Fragment::new(statement, tokens) };
            if let Some(load) =
                statement.find("^ _ :|=").next().zip(statement.find("disk . get ( _ ,|)").next())
            {
                let [target, key] = [&load.0, &load.1].map(|it| statement.text(it.holes[0].clone()));
                let encode = if statement.has("= set") { "sorted" } else { "" };
                effects.push(with_text(load.0.whole, format!("write({key}, {encode}({target})); flush()")));
            } else if statement.is_simple()
                && (statement.has("^ self|this") || !statement.has("=|return|log|print"))
            {
                effects.push(Fragment::new(statement, statement.all()));
            }
            for test in statement.condition().into_iter().flat_map(|it| statement.split(it, &CONNECTIVES)) {
                if let [left, right] = &statement.split(test.clone(), &COMPARISONS)[..] {
                    if statement.text(left.clone()).contains("type") {
                        continue;
                    }
                    let equality = [left, right].map(|it| statement.text(it.clone())).join(" == ");
                    comparisons.push(with_text(test.clone(), equality));
                }
                comparisons.push(Fragment::new(statement, test));
            }
            operands.extend(statement.operands().map(|it| Fragment::new(statement, it)));
        }
        let mut seen = SortedSet::new();
        operands.retain(|it| seen.insert(it.text.clone()));
        Self { statements, is_python: language == Language::Python, effects, comparisons, operands }
    }

    /// The edits of the statement at `index`. Unless it `runs`, only moving it can make a difference.
    pub fn edits(&self, index: usize, runs: bool) -> Vec<Edit> {
        let before = &self.statements[..=index];
        let function =
            &before[before.iter().rposition(|it| it.has("def|fn") || it.indent.is_empty()).unwrap_or(0)..];
        let mut site =
            Site { editor: self, index, statement: &self.statements[index], function, edits: Vec::new() };
        let is_movable = site.statement.is_simple() && function[0].has("def|fn") && function.len() > 1;
        if runs {
            site.change_tokens();
            site.change_operands();
            site.change_condition();
        }
        if is_movable {
            site.move_statement(runs);
        }
        if runs && is_movable {
            site.add_or_remove_statement();
            site.persist_field();
        }
        site.edits
    }
}

/// Collects the edits of one statement.
struct Site<'a> {
    editor: &'a Editor<'a>,
    index: usize,
    statement: &'a Statement<'a>,
    /// The statements of its function, up to this one.
    function: &'a [Statement<'a>],
    edits: Vec<Edit>,
}

impl<'a> Site<'a> {
    fn splice(&mut self, rarity: Rarity, token: usize, splices: Vec<(Range<usize>, String)>) {
        self.edits.push(Edit {
            statement: self.index,
            line: self.statement.tokens[token].line,
            rarity,
            splices,
        });
    }

    fn replace(&mut self, rarity: Rarity, tokens: Range<usize>, text: &str) {
        if self.statement.text(tokens.clone()) != text {
            let text = text.replace('\n', &format!("\n{}", self.statement.indent));
            self.splice(rarity, tokens.start, vec![(self.statement.bytes(tokens), text)]);
        }
    }

    /// Of `fragments`, those whose variables the function has by now.
    fn usable(&self, fragments: &'a [Fragment<'a>]) -> Vec<&'a Fragment<'a>> {
        let known = SortedSet::from_iter(
            self.function.iter().flat_map(|it| &it.tokens).map(|it| it.text).chain(["this"]),
        );
        fragments.iter().filter(|it| it.variables.iter().all(|it| known.contains(it))).collect()
    }

    /// The usable `fragments` that use the words of this place, or that come from a similar one.
    fn borrow(&self, fragments: &'a [Fragment<'a>]) -> Vec<&'a str> {
        let all = self.editor.statements;
        let around = |line: u32| {
            let start = all.partition_point(|it| it.line() + NEARBY_LINES < line);
            all[start..].iter().take_while(move |it| it.line() <= line + NEARBY_LINES)
        };
        let words_around = |line| SortedSet::from_iter(around(line).flat_map(|it| words(it.code())));
        let (line, mut seen) = (self.statement.line(), SortedSet::new());
        let near = words_around(line);
        let distance = |it: &Fragment<'_>| {
            let shared = words_around(it.line).iter().filter(|word| near.contains(*word)).count().min(4);
            // A new round often fails to clear what the last one collected.
            let is_reset = ["= set()", "= []", "= {}"].iter().any(|end| it.text.ends_with(end));
            if is_reset {
                -2
            } else {
                it.words.iter().filter(|word| !near.contains(*word)).count() as i32 - shared as i32
            }
        };
        let mut ranked =
            Vec::from_iter(self.usable(fragments).into_iter().map(|it| (distance(it), it.text.as_str())));
        ranked.order_by(|it| it.0);
        let is_here = |text: &str| {
            around(line).any(|it| it.indent == self.statement.indent && it.code().contains(text))
        };
        ranked
            .into_iter()
            .map(|it| it.1)
            .filter(|it| seen.insert(*it) && !is_here(it))
            .take(MAX_BORROWED)
            .collect()
    }

    fn change_tokens(&mut self) {
        let statement = self.statement;
        for (at, token) in statement.tokens.iter().enumerate() {
            let group = CONFUSIONS
                .iter()
                .map(|it| it.split(' '))
                .find(|group| group.clone().any(|it| it == token.text));
            // Nobody orders names by mistake.
            let is_name = statement.tokens.get(at + 1).is_some_and(|it| it.kind == TokenKind::StringLiteral);
            for other in group.into_iter().flatten().filter(|it| !(is_name && it.contains(['<', '>']))) {
                let is_reversal = other.starts_with('<') && token.text.starts_with('>')
                    || other.starts_with('>') && token.text.starts_with('<');
                self.replace(if is_reversal || is_name { UNCOMMON } else { COMMON }, at..at + 1, other);
            }
            match token.text.parse::<i32>() {
                Ok(number @ 0..=2) => {
                    [number - 1, number + 1]
                        .iter()
                        .for_each(|it| self.replace(OCCASIONAL, at..at + 1, &it.to_string()));
                }
                Ok(number) => ["* 8", "/ 8"].iter().for_each(|it| {
                    self.replace(RARE, at..at + 1, &format!("int({number} {it})"));
                }),
                Err(_) if token.text == "in" && !statement.has("for|not") => {
                    self.replace(OCCASIONAL, at..at + 1, "not in")
                }
                Err(_) => {}
            }
        }
        for (rarity, pattern, replacements) in REWRITES {
            for Match { whole, holes } in statement.find(pattern) {
                let fill =
                    |text: String, (hole, number)| text.replace(&format!("${number}"), statement.text(hole));
                for replacement in replacements {
                    let text = holes.iter().cloned().zip(1..).fold((*replacement).to_owned(), fill);
                    self.replace(rarity, whole.clone(), &text);
                }
            }
        }
    }

    fn change_operands(&mut self) {
        let (statement, usable) = (self.statement, self.usable(&self.editor.operands));
        for operand in statement.operands().filter(|_| !statement.has("^ log|print|from|import|class")) {
            let text = statement.text(operand.clone());
            // Values that are compared with or assigned to each other probably have the same type.
            let has_it = |it: &&Statement<'_>| {
                it.operands().any(|own| it.text(own) == text) && it.has("=|+=|<|<=|==|!=|>=|>")
            };
            let company = self.editor.statements.iter().filter(has_it);
            let company = Vec::from_iter(company.flat_map(|it| it.operands().map(|own| it.text(own))));
            let likeness = |it: &Fragment<'_>| {
                2 * words(text).filter(|word| it.words.contains(word)).count()
                    + company.iter().filter(|other| **other == it.text).count().min(2)
            };
            let is_distinct =
                |it: &&Fragment<'_>| !it.text.starts_with(&format!("{text}[")) && !text.starts_with(&it.text);
            let mut others =
                Vec::from_iter(usable.iter().copied().filter(is_distinct).filter(|it| likeness(it) > 0));
            others.order_by(|it| std::cmp::Reverse(likeness(it)));
            for (rank, other) in others.iter().take(MAX_SUBSTITUTES).enumerate() {
                let rarity = if likeness(other) > 2 { UNCOMMON } else { RARE };
                self.replace(rarity + rank / 2, operand.clone(), &other.text);
            }
            if matches!(statement.word(operand.end), ")" | "]" | ":" | "}")
                && !statement.has("^ if|elif|for")
                && !company.is_empty()
            {
                ["+", "-"]
                    .iter()
                    .for_each(|sign| self.replace(RARE, operand.clone(), &format!("{text} {sign} 1")));
            }
        }
        // A name that occurs only once may be a misspelling of another.
        let is_text = |it: &&Token<'_>| it.kind == TokenKind::StringLiteral;
        let texts = Vec::from_iter(
            self.editor.statements.iter().flat_map(|it| &it.tokens).filter(is_text).map(|it| it.text),
        );
        for at in
            statement.all().filter(|at| texts.iter().filter(|it| **it == statement.word(*at)).count() == 1)
        {
            let alike = texts
                .iter()
                .filter(|it| it.get(1..4).is_some_and(|stem| Some(stem) == statement.word(at).get(1..4)));
            SortedSet::from_iter(alike)
                .iter()
                .take(MAX_SUBSTITUTES)
                .for_each(|it| self.replace(OCCASIONAL, at..at + 1, it));
        }
    }

    fn change_condition(&mut self) -> Option<()> {
        let (statement, range) = (self.statement, self.statement.condition()?);
        let (condition, tests) =
            (statement.text(range.clone()), statement.split(range.clone(), &CONNECTIVES));
        let (and, or, not) = if self.editor.is_python { ("and", "or", "not ") } else { ("&&", "||", "!") };
        self.replace(RARE, range.clone(), &format!("{not}({condition})"));
        for test in tests.into_iter().filter(|_| !statement.has("^ while")) {
            // Zero and an empty list are false too.
            for value in statement.operands().filter(|it| it.end == test.end && it.start <= test.start + 1) {
                self.replace(OCCASIONAL, value.clone(), &format!("({} is not None)", statement.text(value)));
            }
            ["1 == 1", "1 == 0"].iter().for_each(|it| self.replace(UNCOMMON, test.clone(), it));
        }
        // A guard usually rejects too little, and any other condition accepts too much.
        let is_guard =
            self.editor.statements.get(self.index + 1).is_some_and(|it| it.has("^ return|continue"));
        let (usual, unusual) = if is_guard { (or, and) } else { (and, or) };
        for (rank, other) in self.borrow(&self.editor.comparisons).into_iter().enumerate() {
            for (rarity, join, sign) in
                [(OCCASIONAL, usual, ""), (OCCASIONAL, usual, not), (RARE, unusual, ""), (RARE, unusual, not)]
            {
                self.replace(
                    rarity + rank / 4,
                    range.clone(),
                    &format!("({condition}) {join} {sign}({other})"),
                );
            }
        }
        Some(())
    }

    /// Moves the statement further down its block, out of its block, or into the block before it.
    fn move_statement(&mut self, runs: bool) {
        let (statement, all) = (self.statement, self.editor.statements);
        let (own, indent) = (statement.bytes(statement.all()), statement.indent);
        let rest = all[self.index + 1..].iter().take_while(|it| it.indent.len() >= indent.len()).count();
        let ends_statement = |at: &usize| all.get(at + 1).is_none_or(|it| it.indent.len() <= indent.len());
        let mut later = (self.index + 1..=self.index + rest).filter(ends_statement).map(|at| (at, indent));
        let inner = self.function.iter().nth_back(1).filter(|it| it.indent.len() > indent.len());
        let places =
            [later.next(), later.next(), later.next_back(), inner.map(|it| (self.index - 1, it.indent))];
        let outer =
            self.function[1..].iter().rfind(|it| it.indent.len() < indent.len() && self.editor.is_python);
        let places = places
            .into_iter()
            .flatten()
            .filter(|_| runs)
            .chain(outer.map(|it| (self.index + rest, it.indent)));
        let places = Vec::from_iter(places);
        for (after, indent) in places {
            let end = all[after].bytes(all[after].all()).end;
            let mut splices = vec![
                (own.clone(), self.nothing().to_owned()),
                (end..end, format!("\n{indent}{}", statement.code())),
            ];
            splices.order_by(|it| it.0.start);
            // Order matters most between a message and a flush or a wait, and a timer is often set in too few cases.
            let is_sensitive = statement.has("^ reply|flush|set_timer")
                || statement.has("await")
                || all[after].has("flush|await");
            self.splice(if is_sensitive { OCCASIONAL } else { RARE }, 0, splices);
        }
    }

    fn nothing(&self) -> &'static str {
        if self.editor.is_python { "pass" } else { ";" }
    }

    fn add_or_remove_statement(&mut self) {
        let (statement, next) = (self.statement, self.editor.statements.get(self.index + 1));
        let (code, all) = (statement.code(), statement.all());
        self.replace(UNCOMMON, all.clone(), self.nothing());
        let is_first = self.function.iter().nth_back(1).is_some_and(|it| !it.is_simple());
        if is_first && self.editor.is_python {
            for test in self.borrow(&self.editor.comparisons).into_iter().take(MAX_BORROWED / 2) {
                for guarded in [
                    format!("if {test}: {code}"),
                    format!("if {test}: return\n{code}"),
                    format!("if not ({test}): return\n{code}"),
                ] {
                    self.replace(RARE, all.clone(), &guarded);
                }
            }
        }
        if statement.has("^ write|disk_append|disk_truncate") && next.is_none_or(|it| !it.has("flush")) {
            self.replace(COMMON, all.clone(), &format!("{code}\nflush();"));
        }
        // A statement is usually missing among a block's changes of state or, if it has none, at its end.
        let next = next.filter(|it| it.indent == statement.indent);
        let is_change = |it: &Statement<'_>| it.has("^ self|this|del") && it.target().is_some();
        let mut block = self.function.iter().rev().take_while(|it| it.indent == statement.indent);
        if is_change(statement) && !next.is_some_and(is_change)
            || next.is_none() && !block.any(is_change)
            || code == "pass"
        {
            let is_exit = statement.has("^ return|continue|break|reply|send");
            for (rank, other) in self.borrow(&self.editor.effects).into_iter().enumerate() {
                let pair = if is_exit { [other, code] } else { [code, other] };
                self.replace(OCCASIONAL + rank / 4, all.clone(), &pair.join("\n"));
            }
        }
        if next.is_none() && !statement.has("^ return") {
            self.replace(
                if statement.has("^ reply|fail|send") { OCCASIONAL } else { RARE },
                all,
                &format!("{code}\nreturn;"),
            );
        }
    }

    /// If the statement initialises a field, makes that field survive a crash.
    fn persist_field(&mut self) -> Option<()> {
        let statement =
            Some(self.statement).filter(|it| !it.has("disk") && self.function[0].has("def start"))?;
        let (field, value) = (statement.word(2), statement.find("^ self . _ = _ $").next()?.holes.pop()?);
        // A value from a local variable has probably been read from the disk.
        if statement.operands().any(|it| it == value && statement.word(it.start + 1) != "(") {
            return None;
        }
        let [decode, encode] =
            ["set", "sorted"].map(|convert| match (statement.has("= set"), statement.has(": set ( ) for")) {
                (true, _) => convert.to_owned(),
                (_, true) => format!("(lambda sets: {{key: {convert}(sets[key]) for key in sets}})"),
                _ => String::new(),
            });
        let load = format!("{decode}(disk.get('_{field}', {}))", statement.text(value.clone()));
        let mut splices = vec![(statement.bytes(value), load)];
        let later = self.editor.statements[self.index + 1..].iter();
        for writer in
            later.filter(|it| it.is_simple() && it.has("^ self|del") && it.has(&format!("self . {field}")))
        {
            let end = writer.bytes(writer.all()).end;
            splices.push((end..end, format!("; write('_{field}', {encode}(self.{field})); flush()")));
        }
        self.splice(COMMON, 0, splices);
        Some(())
    }
}

#[cfg(test)]
mod tests {
    use super::super::syntax::statements;
    use super::*;

    const PROGRAM: &str = "class Node:
\tdef start(self, disk):
\t\tself.term=0
\tdef message(self, m):
\t\tif m['term']>=self.term:  # é
\t\t\tself.term=m['term']
\t\t\treply(m,
\t\t\t      {})
\t\t\tflush()
";

    fn edited(program: &str, language: Language) -> Vec<String> {
        let statements = statements(program, language);
        let editor = Editor::new(&statements, language);
        let edits = (0..statements.len()).flat_map(|index| editor.edits(index, true));
        edits.map(|it| it.apply(program).text().to_owned()).collect()
    }

    #[test]
    fn a_program_with_tabs_and_no_spaces_is_edited_too() {
        let all = edited(PROGRAM, Language::Python);
        for expected in
            ["if m['term']>self.term:", "flush()\n\t\t\treply(m,", "m['term']; write('_term', (self.term))"]
        {
            assert!(all.iter().any(|it| it.contains(expected)), "{expected}");
        }
    }

    #[test]
    fn every_fragment_of_a_program_can_be_edited() {
        for (at, _) in PROGRAM.char_indices() {
            let edit_both =
                |language| edited(&PROGRAM[..at], language).len() + edited(&PROGRAM[at..], language).len();
            assert!(edit_both(Language::Python) > 0 && edit_both(Language::Rhai) > 0, "{at}");
        }
    }
}
