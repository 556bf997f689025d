//! Evaluates a debugger's expression on a copy of a machine.
//!
//! The expression's code is appended to a copy of the program. A name's handle is its address, so the names that the program lacks
//! are given addresses beyond the end of the heap, where each copy of the machine then stores them.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::bytecode::CodeId;
use crate::compiler::compile;
use crate::error::{Error, ErrorKind};
use crate::fault::Outcome;
use crate::heap::{Handle, Heap, Object, Text, Value};
use crate::limits::{Limits, Meter};
use crate::machine::{Host, Machine};
use crate::names::{Interner, name};
use crate::program::{Compiled, Program};
use crate::syntax::ast::{Expr, ExprId, Stmt, Tree};
use crate::syntax::{Position, parse};
use crate::types;
use crate::vm::Vm;

/// The variable to which the compiled code assigns the result. No expression can spell it.
const RESULT: &str = "<temporary>";
const MAX_SOURCE_CHARS: usize = 4 << 10;

/// A Python expression, which can be evaluated on any machine.
pub struct Expression {
    tree: Tree,
    /// Every variable that it mentions.
    variables: BTreeSet<String>,
    linked: Option<Linked>,
    steps: u64,
}

/// An expression's code as a part of one program.
struct Linked {
    original: Program,
    extended: Program,
    code: CodeId,
    /// The names that `original` lacks. They belong at consecutive addresses from `first_new_name`.
    new_names: Vec<Arc<str>>,
    first_new_name: usize,
}

/// Why an expression has no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EvaluationError {
    /// It changed an object that a variable or a module can reach.
    Mutates,
    Failed(Error),
}

impl Expression {
    pub fn parse(source: &str) -> Result<Self, Error> {
        let refuse = |message: &str| Error::new(ErrorKind::Syntax, "SyntaxError", message.to_owned());
        if source.chars().count() > MAX_SOURCE_CHARS {
            return Err(refuse(&format!("an expression has at most {MAX_SOURCE_CHARS} characters")));
        }
        let mut tree = parse(source.trim()).map_err(|error| *error)?;
        let value = match tree.body[..] {
            [(Stmt::Expr(value), _)] => value,
            [(Stmt::Assign(..), _)] => return Err(refuse("this is an assignment. To compare, use '=='")),
            [] => return Err(refuse("the expression is empty")),
            _ => return Err(refuse("expected one expression, not a statement")),
        };
        let names = tree.expressions.iter().filter_map(|(node, _)| match node {
            Expr::Name(name) => Some(name.clone()),
            _ => None,
        });
        let (variables, at) = (names.collect(), Position { line: 1, column: 1 });
        let target = ExprId(tree.expressions.len());
        tree.expressions.push((Expr::Name(RESULT.to_owned()), at));
        tree.body = vec![(Stmt::Assign(vec![target], value), at)];
        // Some mistakes, such as `await` outside a function, are only found by the compiler.
        compile(&tree, true, &mut Interner::new(), &mut Vec::new()).map_err(|error| *error)?;
        Ok(Self { tree, variables, linked: None, steps: 0 })
    }

    /// Evaluates the expression on a copy of `machine`, and returns the copy and the value in it. A name is looked up in
    /// `variables`, then in `module`, and then in the program's files. An iterator or a dictionary's view is returned as a list.
    pub fn evaluate(
        &mut self,
        machine: &Machine,
        module: &str,
        variables: &[(&str, Value)],
        host: &mut dyn Host,
        limits: Limits,
    ) -> Result<(Machine, Value), EvaluationError> {
        let linked = match self.linked.take().filter(|linked| linked.fits(machine)) {
            Some(linked) => linked,
            None => Linked::new(&self.tree, machine).map_err(EvaluationError::Failed)?,
        };
        let linked = &*self.linked.insert(linked);
        let mut copy = machine.fork_for(&linked.extended);
        copy.heap.arena.allocate_from(if linked.new_names.is_empty() { 0 } else { linked.first_new_name });
        for name in &linked.new_names {
            copy.heap.arena.insert(Object::Str(Text::new(name.clone())));
        }
        copy.heap.meter = Meter::new(limits);
        let modules = [module].into_iter().chain(machine.program.0.files.iter().map(|file| &*file.module));
        let modules = modules.filter_map(|name| machine.heap.lookup_text(machine.modules, name));
        let globals: Vec<Value> = modules.map(|module| machine.heap.attributes(module)).collect();
        let find = |name: &str| {
            let given = variables.iter().find(|(other, _)| *other == name).map(|(_, value)| *value);
            given.or_else(|| globals.iter().find_map(|&dict| machine.heap.lookup_text(dict, name)))
        };
        let outcome = copy.run(host, &|vm| {
            let scope = vm.heap.new_dict();
            for (name, value) in self.variables.iter().filter_map(|name| Some((name, find(name)?))) {
                let name = match vm.program.names.get(name) {
                    Some(name) => name.value(),
                    None => vm.heap.new_str(name)?,
                };
                let name = vm.attribute_name(name)?;
                vm.heap.store(scope, name, value);
            }
            vm.run_expression(linked.code, scope)
        });
        self.steps = copy.usage().steps;
        let roots = variables.iter().map(|(_, value)| *value).chain(globals.iter().copied());
        if has_changed(&machine.heap, &copy.heap, roots) {
            return Err(EvaluationError::Mutates);
        }
        outcome.map(|value| (copy, value)).map_err(EvaluationError::Failed)
    }

    /// The steps that the latest evaluation took.
    pub fn steps(&self) -> u64 {
        self.steps
    }

    /// Makes the expression yield its truth value.
    pub fn into_condition(mut self) -> Self {
        if let [(Stmt::Assign(_, value), at)] = &mut self.tree.body[..] {
            for _ in 0..2 {
                self.tree.expressions.push((Expr::Not(*value), *at));
                value.0 = self.tree.expressions.len() - 1;
            }
        }
        Self { linked: None, ..self }
    }
}

impl Linked {
    fn new(tree: &Tree, machine: &Machine) -> Result<Self, Error> {
        // The gap lets the heap grow for a while before the expression has to be linked again.
        let first_new_name = machine.heap.arena.address_beyond_end();
        let mut extended = Compiled::clone(&machine.program.0);
        let mut names = extended.names.clone();
        names.texts.resize(first_new_name - types::ALL.len(), Arc::from(""));
        let (code, _) = compile(tree, true, &mut names, &mut extended.codes).map_err(|error| *error)?;
        Ok(Self {
            original: machine.program.clone(),
            extended: Program(Arc::new(extended)),
            code,
            new_names: names.texts.split_off(first_new_name - types::ALL.len()),
            first_new_name,
        })
    }

    fn fits(&self, machine: &Machine) -> bool {
        Arc::ptr_eq(&self.original.0, &machine.program.0)
            && (self.new_names.is_empty() || machine.heap.arena.end() <= self.first_new_name)
    }
}

impl Vm<'_> {
    fn run_expression(&mut self, code: CodeId, scope: Value) -> Outcome {
        self.run_in(code, scope)?;
        let value = self.heap.lookup(scope, name!(RESULT)).unwrap_or(Value::None);
        match self.heap.get(value) {
            Object::Generator(generator) if generator.is_coroutine => Ok(value),
            Object::Generator(_) | Object::Iterator(_) | Object::DictView(..) => {
                self.call(types::LIST.into(), &[value])
            }
            _ => Ok(value),
        }
    }
}

/// Whether any data that `roots` reach in `before` is different in `after`. Functions, classes and modules are not followed,
/// because the library keeps caches in them.
fn has_changed(before: &Heap, after: &Heap, roots: impl Iterator<Item = Value>) -> bool {
    let written = after.arena.unshared_with(&before.arena);
    let changed: BTreeSet<Handle> =
        written.filter(|&handle| !is_same(before.arena.get(handle), after.arena.get(handle))).collect();
    if changed.is_empty() {
        return false;
    }
    let roots = Object::Tuple(roots.collect());
    let (mut pending, mut seen) = (vec![&roots], BTreeSet::new());
    while let Some(object) = pending.pop() {
        match object {
            Object::Function(_) | Object::Class(_) => {}
            Object::Instance(instance) if instance.class == types::MODULE => {}
            _ => object.visit_handles(&mut |&handle| {
                if seen.insert(handle) {
                    pending.push(before.arena.get(handle));
                }
            }),
        }
    }
    !seen.is_disjoint(&changed)
}

/// Compares two versions of one object, without looking inside its parts.
fn is_same(before: &Object, after: &Object) -> bool {
    match (before, after) {
        (Object::List(a), Object::List(b)) => a == b,
        (Object::Deque(a), Object::Deque(b)) => a.items == b.items,
        (Object::Dict(a), Object::Dict(b)) => {
            a.iter().map(|entry| (entry.key, entry.value)).eq(b.iter().map(|entry| (entry.key, entry.value)))
        }
        (Object::Set(a), Object::Set(b)) => a.table == b.table,
        (Object::Cell(a), Object::Cell(b)) => a == b,
        (Object::Instance(a), Object::Instance(b)) => (a.class, a.attributes) == (b.class, b.attributes),
        (Object::Iterator(a), Object::Iterator(b)) => a.position == b.position,
        (Object::Generator(a), Object::Generator(b)) => (a.next_op, &a.stack) == (b.next_op, &b.stack),
        _ => true,
    }
}
