//! Compiles the constructs that have a scope of their own: functions, classes and comprehensions.

use super::scopes::{Scope, ScopeKind};
use super::stepping::NO_LINE;
use super::{Compiler, Emitted};
use crate::bytecode::{ANNOTATOR_NAME, Access, Code, CodeId, Op, OtherOp, Signature};
use crate::heap::Value;
use crate::limits::MAX_PARAMETERS;
use crate::names::{Name, name};
use crate::syntax::ast::*;

impl<'a> Compiler<'a> {
    fn enter_scope(&mut self, kind: ScopeKind, name: &'a str) {
        let outer = &self.scopes[self.current];
        let separator = match outer.kind {
            ScopeKind::Module => "",
            ScopeKind::Function => ".<locals>.",
            ScopeKind::Class | ScopeKind::Comprehension => ".",
        };
        let qualified_name = format!("{}{separator}{name}", outer.code.qualified_name);
        self.generated_bytes += qualified_name.len();
        let code = Code {
            name: name.to_owned(),
            qualified_name,
            first_line: self.at.line,
            is_user: outer.code.is_user,
            ..Code::default()
        };
        let class_name = if kind == ScopeKind::Class { name } else { outer.class_name };
        self.scopes.push(Scope::new(kind, self.current, class_name, code));
        self.current = self.scopes.len() - 1;
        if kind != ScopeKind::Function {
            // The only argument is the class's namespace, or the comprehension's outermost iterator.
            self.code().signature = Signature { positional: 1, named: 1, ..Signature::default() };
            self.temporary();
        }
    }

    /// Returns to the enclosing scope, and makes a function there.
    fn leave_scope(&mut self, defaults: usize) {
        let id = CodeId((self.first_id + self.current) as u32);
        self.current = self.scope().parent;
        self.emit(OtherOp::MakeFunction(id, defaults as u32));
    }

    fn docstring(&mut self, body: &Block) -> Option<Name> {
        let (Stmt::Expr(first), _) = body.first()? else { return None };
        let Expr::Literal(Literal::Str(text)) = self.node(*first) else { return None };
        Some(self.intern(text))
    }

    pub(super) fn store_docstring(&mut self, body: &Block) {
        let doc = self.docstring(body).map_or(Value::None, Name::value);
        self.emit(Op::Constant(doc));
        self.variable(Access::Store, "__doc__");
    }

    /// Leaves the decorated function on the stack.
    pub(super) fn function(&mut self, function: &'a Function) -> Emitted {
        let Parameters { named, positional_only, positional, rest, keywords, annotations } =
            &function.parameters;
        if named.len() > MAX_PARAMETERS {
            return self.at.error(&format!("a function has at most {MAX_PARAMETERS} parameters"));
        }
        self.expressions(&function.decorators)?;
        self.step_line = function.line;
        let optional = &named[named.iter().take_while(|(_, default)| default.is_none()).count()..];
        optional.iter().try_for_each(|(_, default)| self.expression_or(*default, Value::Unset))?;
        self.enter_scope(ScopeKind::Function, &function.name);
        for text in named.iter().map(|(name, _)| name).chain(rest).chain(keywords) {
            let name = self.identifier(text);
            if self.scope().binding(name).is_some() {
                return self.at.error(&format!("duplicate argument '{text}' in function definition"));
            }
            self.scope().bind(name);
            self.scope().slot(name);
        }
        self.code().signature = Signature {
            positional_only: *positional_only,
            positional: *positional,
            named: named.len(),
            has_rest: rest.is_some(),
            has_keywords: keywords.is_some(),
        };
        self.code().is_async = function.is_async;
        self.code().doc = self.docstring(&function.body);
        self.block(&function.body)?;
        self.mark_if_empty();
        self.return_none();
        self.step_line = function.line;
        self.leave_scope(optional.len());
        if self.code().is_user && !annotations.is_empty() {
            self.lazy_annotations(annotations)?;
        }
        for &decorator in function.decorators.iter().rev() {
            self.step_line = self.line_of(decorator);
            self.call(1);
        }
        self.step_line = function.line;
        Ok(())
    }

    /// Gives the function on the stack a second function that evaluates its annotations, which few programs ever read.
    fn lazy_annotations(&mut self, annotations: &[(String, Annotation)]) -> Emitted {
        self.enter_scope(ScopeKind::Function, ANNOTATOR_NAME);
        for (name, annotation) in annotations {
            self.string(name);
            self.annotation(annotation)?;
        }
        self.emit(OtherOp::BuildDict(annotations.len() as u32));
        self.emit(Op::Return);
        self.leave_scope(0);
        self.emit(OtherOp::Annotate);
        Ok(())
    }

    /// Leaves the decorated class on the stack.
    pub(super) fn class(&mut self, class: &'a Class) -> Emitted {
        let line = self.step_line;
        self.expressions(&class.decorators)?;
        self.load_builtin("_build_class");
        self.enter_scope(ScopeKind::Class, &class.name);
        let cell = self.scope().cell(name!("__class__"));
        self.emit(OtherOp::Global(Access::Load, name!("__name__")));
        self.variable(Access::Store, "__module__");
        let qualified_name = self.code().qualified_name.clone();
        self.string(&qualified_name);
        self.variable(Access::Store, "__qualname__");
        self.store_docstring(&class.body);
        self.block(&class.body)?;
        self.emit(Op::LoadLocal(cell));
        self.variable(Access::Store, "__classcell__");
        self.return_none();
        self.step_line = line;
        self.leave_scope(0);
        self.string(&class.name);
        self.collection(Collection::Tuple, &class.bases.positional)?;
        self.keyword_dict(&class.bases.keywords)?;
        self.call(4);
        class.decorators.iter().for_each(|_| self.call(1));
        Ok(())
    }

    pub(super) fn comprehension(&mut self, element: Element, clauses: &[Clause]) -> Emitted {
        let (name, result) = match element {
            Element::List(_) => ("<listcomp>", OtherOp::Build(Collection::List, 0).into()),
            Element::Set(_) => ("<setcomp>", OtherOp::Build(Collection::Set, 0).into()),
            Element::Dict(..) => ("<dictcomp>", OtherOp::BuildDict(0).into()),
            Element::Generator(_) => ("<genexpr>", Op::Constant(Value::None)),
        };
        let line = self.step_line;
        self.enter_scope(ScopeKind::Comprehension, name);
        self.emit(result);
        self.emit(Op::LoadLocal(0));
        let mut loops = Vec::new();
        for Clause { header, conditions } in clauses {
            if !loops.is_empty() {
                self.iterator(*header)?;
            }
            let (start, end) = self.loop_head(*header)?;
            conditions.iter().try_for_each(|&condition| self.jump_if(condition, false, start))?;
            loops.push((start, end));
        }
        match element {
            Element::List(item) | Element::Set(item) => {
                self.operation(&[item], OtherOp::Append(loops.len() as u32))?
            }
            Element::Dict(key, value) => {
                self.operation(&[key, value], OtherOp::Insert(loops.len() as u32))?
            }
            Element::Generator(item) => {
                self.expression(item)?;
                self.yield_top();
                self.emit(Op::Pop);
            }
        }
        for (start, end) in loops.into_iter().rev() {
            self.emit(Op::Jump(start));
            self.place(end);
        }
        if self.code().is_generator {
            self.step_line = NO_LINE;
        }
        self.emit(Op::Return);
        let is_coroutine = self.code().is_async && !self.code().is_generator;
        self.step_line = line;
        self.leave_scope(0);
        self.iterator(clauses[0].header)?;
        self.call(1);
        if is_coroutine { self.await_top() } else { Ok(()) }
    }
}
