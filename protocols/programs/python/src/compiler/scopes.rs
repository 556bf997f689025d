//! Decides whether each variable is local, captured, global or part of a class body.

use std::collections::BTreeMap;

use super::control::Enclosure;
use super::{Compiler, Emitted};
use crate::bytecode::{Access, Capture, Code, Op, OtherOp, Slot};
use crate::names::{Name, name};
use crate::syntax::Position;

#[derive(Clone, Copy, PartialEq)]
pub enum ScopeKind {
    Module,
    Class,
    Function,
    Comprehension,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Binding {
    Local,
    Global,
    Nonlocal,
}

/// What one scope knows about a name.
#[derive(Clone, Copy, Default)]
struct Variable {
    binding: Option<Binding>,
    slot: Option<Slot>,
    is_cell: bool,
}

pub struct Scope<'a> {
    pub kind: ScopeKind,
    pub parent: usize,
    /// The name of the innermost class, or an empty string.
    pub class_name: &'a str,
    pub code: Code,
    pub enclosures: Vec<Enclosure<'a>>,
    variables: BTreeMap<Name, Variable>,
    /// The instructions that access a variable, by their index.
    references: Vec<(usize, Access, Name)>,
    nonlocals: Vec<(Name, Position)>,
}

impl<'a> Scope<'a> {
    pub fn new(kind: ScopeKind, parent: usize, class_name: &'a str, mut code: Code) -> Self {
        code.keyword_lists.push(Vec::new());
        Self {
            kind,
            parent,
            class_name,
            code,
            enclosures: Vec::new(),
            variables: BTreeMap::new(),
            references: Vec::new(),
            nonlocals: Vec::new(),
        }
    }

    fn variable(&mut self, name: Name) -> &mut Variable {
        self.variables.entry(name).or_default()
    }

    pub fn binding(&self, name: Name) -> Option<Binding> {
        self.variables.get(&name)?.binding
    }

    pub fn bind(&mut self, name: Name) {
        self.variable(name).binding.get_or_insert(Binding::Local);
    }

    pub fn add_slot(&mut self, name: Name) -> Slot {
        self.code.locals.push(name);
        self.code.locals.len() as Slot - 1
    }

    pub fn slot(&mut self, name: Name) -> Slot {
        let slot = self.variable(name).slot.unwrap_or_else(|| self.add_slot(name));
        *self.variable(name).slot.insert(slot)
    }

    /// Moves one of this scope's own variables into a cell.
    pub fn cell(&mut self, name: Name) -> Slot {
        let slot = self.slot(name);
        if !std::mem::replace(&mut self.variable(name).is_cell, true) {
            self.code.cells.push(slot);
        }
        slot
    }
}

impl Compiler<'_> {
    /// Emits a placeholder that [`Self::resolve_variables`] replaces.
    pub(super) fn refer(&mut self, access: Access, name: Name) {
        let index = self.code().ops.len();
        self.scope().references.push((index, access, name));
        self.emit(OtherOp::Global(access, name));
    }

    pub(super) fn declare(&mut self, names: &[String], binding: Binding) -> Emitted {
        for text in names {
            let (name, at) = (self.identifier(text), self.at);
            if *self.scope().variable(name).binding.get_or_insert(binding) != binding {
                let keyword = if binding == Binding::Global { "global" } else { "nonlocal" };
                return at.error(&format!("name '{text}' is assigned to before {keyword} declaration"));
            }
            if binding == Binding::Nonlocal {
                self.scope().nonlocals.push((name, at));
            }
            self.work += 1;
        }
        Ok(())
    }

    pub(super) fn resolve_variables(&mut self) -> Emitted {
        // Inner scopes come first, because they decide which variables of the outer scopes are cells.
        for scope in (0..self.scopes.len()).rev() {
            for (name, at) in std::mem::take(&mut self.scopes[scope].nonlocals) {
                if self.capture(scope, name).is_none() {
                    return at.error(&format!("no binding for nonlocal '{}' found", self.names.text(name)));
                }
            }
            for (index, access, name) in std::mem::take(&mut self.scopes[scope].references) {
                self.scopes[scope].code.ops[index] = self.resolve(scope, access, name);
                self.check_size()?;
            }
        }
        Ok(())
    }

    fn resolve(&mut self, index: usize, access: Access, name: Name) -> Op {
        let scope = &mut self.scopes[index];
        let cell = match (scope.kind, scope.binding(name)) {
            (ScopeKind::Module, _) | (_, Some(Binding::Global)) => None,
            (ScopeKind::Class, Some(Binding::Local)) => return OtherOp::ClassVariable(access, name).into(),
            (_, Some(Binding::Local)) if scope.variable(name).is_cell => Some(scope.slot(name)),
            (_, Some(Binding::Local)) => {
                return match access {
                    Access::Load => Op::LoadLocal(scope.slot(name)),
                    Access::Store => Op::StoreLocal(scope.slot(name)),
                    Access::Delete => OtherOp::DeleteLocal(scope.slot(name)).into(),
                };
            }
            _ => self.capture(index, name),
        };
        // The built-ins that start with an underscore are for the library only.
        let sees_builtin = !(self.scopes[index].code.is_user && self.names.text(name).starts_with('_'));
        match (cell, access) {
            (Some(slot), Access::Load) => Op::LoadCell(slot),
            (Some(slot), Access::Store) => OtherOp::StoreCell(slot).into(),
            (Some(slot), Access::Delete) => OtherOp::DeleteCell(slot).into(),
            (None, Access::Load) if sees_builtin => Op::LoadGlobal(name),
            (None, _) => OtherOp::Global(access, name).into(),
        }
    }

    /// Passes a variable of an enclosing function down to the scope `index`, and returns its slot there.
    fn capture(&mut self, index: usize, name: Name) -> Option<Slot> {
        if let Some(slot) = self.scopes[index].variables.get(&name).and_then(|variable| variable.slot) {
            return Some(slot);
        }
        self.work += 1;
        let parent_index = self.scopes[index].parent;
        let parent = &mut self.scopes[parent_index];
        let outer = match (parent.kind, parent.binding(name)) {
            (ScopeKind::Module, _) | (ScopeKind::Function, Some(Binding::Global)) => return None,
            (ScopeKind::Class, _) if name == name!("__class__") => parent.cell(name),
            (ScopeKind::Function | ScopeKind::Comprehension, Some(Binding::Local)) => parent.cell(name),
            _ => self.capture(parent_index, name)?,
        };
        let inner = self.scopes[index].slot(name);
        self.scopes[index].code.captures.push(Capture { outer, inner });
        Some(inner)
    }
}
