//! Compiles a syntax tree to bytecode in one pass. Variables are resolved afterwards, once every scope is known.

mod control;
mod definitions;
mod expressions;
mod fusion;
mod patterns;
mod scopes;
mod statements;
mod stepping;

use crate::bytecode::{Access, Code, CodeId, Label, Op, OtherOp, Slot};
use crate::error::Error;
use crate::heap::Value;
use crate::limits::{MAX_GENERATED_BYTES, MAX_INSTRUCTIONS};
use crate::names::{Interner, Name, name};
use crate::syntax::ast::{Expr, ExprId, Tree};
use crate::syntax::{Parsed, Position};
use scopes::{Scope, ScopeKind};
use stepping::NO_LINE;

type Emitted = Parsed<()>;

pub struct Import {
    pub module: String,
    pub at: Position,
    /// Whether the statement is outside every block, so that it is certain to run.
    pub is_unconditional: bool,
}

/// How much has been compiled. The limits apply to all of the learner's files together.
#[derive(Clone, Copy, Default)]
pub struct Size {
    /// The number of nodes visited and instructions emitted.
    work: usize,
    /// The total size of the names and literals that were processed.
    generated_bytes: usize,
}

struct Compiler<'a> {
    tree: &'a Tree,
    names: &'a mut Interner,
    scopes: Vec<Scope<'a>>,
    current: usize,
    /// The code of `scopes[n]` gets the ID `first_id + n`.
    first_id: usize,
    imports: Vec<Import>,
    at: Position,
    /// The line that the next instruction gets in the step table.
    step_line: u32,
    depth: u32,
    /// The two parts of a [`Size`].
    work: usize,
    generated_bytes: usize,
    /// Set by `from __future__ import annotations`.
    quotes_annotations: bool,
}

/// Appends a module's code objects to `codes`. Returns the code of its top level, and what it imports.
pub fn compile(
    tree: &Tree,
    is_user: bool,
    names: &mut Interner,
    codes: &mut Vec<Code>,
) -> Parsed<(CodeId, Vec<Import>)> {
    compile_further(tree, is_user, names, codes, &mut Size::default())
}

/// Like [`compile`], for a module that shares the limits with earlier ones. It adds its own size to theirs.
pub fn compile_further(
    tree: &Tree,
    is_user: bool,
    names: &mut Interner,
    codes: &mut Vec<Code>,
    size: &mut Size,
) -> Parsed<(CodeId, Vec<Import>)> {
    let first_id = codes.len();
    let code = Code { name: "<module>".to_owned(), is_user, ..Code::default() };
    let mut compiler = Compiler {
        tree,
        names,
        scopes: vec![Scope::new(ScopeKind::Module, 0, "", code)],
        current: 0,
        first_id,
        imports: Vec::new(),
        at: Position { line: 1, column: 1 },
        step_line: 1,
        depth: 0,
        work: size.work,
        generated_bytes: size.generated_bytes,
        quotes_annotations: false,
    };
    compiler.store_docstring(&tree.body);
    compiler.block(&tree.body)?;
    compiler.return_none();
    compiler.resolve_variables()?;
    *size = Size { work: compiler.work, generated_bytes: compiler.generated_bytes };
    for mut scope in compiler.scopes {
        fusion::fuse(&mut scope.code, compiler.names);
        codes.push(scope.code);
    }
    Ok((CodeId(first_id as u32), compiler.imports))
}

impl<'a> Compiler<'a> {
    fn scope(&mut self) -> &mut Scope<'a> {
        &mut self.scopes[self.current]
    }

    fn code(&mut self) -> &mut Code {
        &mut self.scope().code
    }

    fn node(&self, id: ExprId) -> &'a Expr {
        &self.tree.expressions[id.0].0
    }

    #[inline(never)]
    fn emit(&mut self, op: impl Into<Op>) {
        let (line, step_line) = (self.at.line, self.step_line);
        self.work += 1;
        self.code().ops.push(op.into());
        self.code().lines.push(line);
        if let Some(table) = self.step_table() {
            table.lines.push(step_line);
        }
    }

    fn label(&mut self) -> Label {
        self.code().labels.push(0);
        if let Some(table) = self.step_table() {
            table.marks_before.push(0);
        }
        Label(self.code().labels.len() as u32 - 1)
    }

    fn place(&mut self, label: Label) {
        let code = self.code();
        code.labels[label.0 as usize] = code.ops.len();
        if let Some(table) = self.step_table() {
            table.marks_before[label.0 as usize] = table.marks.len();
        }
    }

    fn check_size(&self) -> Emitted {
        if self.work > MAX_INSTRUCTIONS || self.generated_bytes > MAX_GENERATED_BYTES {
            return Err(self.at.locate(Error::limit("too large: the program compiles to too much code")));
        }
        Ok(())
    }

    /// Compiles a part of the tree that starts at `at`, within the limits on depth and size.
    fn nested(&mut self, at: Position, compile: impl FnOnce(&mut Self) -> Emitted) -> Emitted {
        at.descend(&mut self.depth)?;
        self.work += 1;
        self.check_size()?;
        let outer = std::mem::replace(&mut self.at, at);
        compile(self)?;
        self.at = outer;
        self.depth -= 1;
        Ok(())
    }

    fn intern(&mut self, text: &str) -> Name {
        self.generated_bytes += text.len();
        self.names.intern(text)
    }

    /// Interns an identifier. Inside `class C`, the private name `__x` becomes `_C__x`.
    fn identifier(&mut self, text: &str) -> Name {
        let class = self.scope().class_name.trim_start_matches('_');
        if text.starts_with("__") && !text.ends_with("__") && !class.is_empty() {
            return self.intern(&format!("_{class}{text}"));
        }
        self.intern(text)
    }

    fn string(&mut self, text: &str) {
        let text = self.intern(text);
        self.emit(Op::Constant(text.value()));
    }

    fn temporary(&mut self) -> Slot {
        self.scope().add_slot(name!("<temporary>"))
    }

    /// Pops the top of the stack into a new slot.
    fn save(&mut self) -> Slot {
        let slot = self.temporary();
        self.emit(Op::StoreLocal(slot));
        slot
    }

    fn call(&mut self, count: u32) {
        self.emit(Op::Call { count, keywords: 0, is_method: false });
    }

    fn load_builtin(&mut self, name: &str) {
        let name = self.intern(name);
        self.emit(OtherOp::LoadBuiltin(name));
    }

    /// Replaces the top of the stack with the result of calling a built-in function on it.
    fn apply_builtin(&mut self, name: &str) {
        self.load_builtin(name);
        self.emit(Op::Swap(1));
        self.call(1);
    }

    fn return_none(&mut self) {
        self.step_line = NO_LINE;
        self.emit(Op::Constant(Value::None));
        self.emit(Op::Return);
    }

    fn variable(&mut self, access: Access, text: &str) {
        let name = self.identifier(text);
        if access != Access::Load {
            self.scope().bind(name);
        }
        self.refer(access, name);
    }
}
