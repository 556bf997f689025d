//! Converts Rhai's syntax tree into the tree that the evaluator runs.

use super::binary_operator::BinaryOp;
use super::engine::rhai_engine;
use super::function_names::{self, is_closure_name};
use super::rhai_builtins;
use super::value::Value;
use rhai::{
    AST, ASTFlags, ASTNode, FnCallExpr, ImmutableString, Module, ParseError, Position, RangeCase, Stmt,
};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// An identifier, as an index into [`Script::names`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NameId(pub(super) usize);

pub(super) struct InternedName {
    pub text: ImmutableString,
    /// The program's functions of this name, as indexes into [`Script::functions`].
    pub overload_indices: Vec<usize>,
    /// Whether a built-in of this name can change its first argument.
    pub is_mutating_builtin: bool,
}

pub(super) struct FunctionDefinition {
    pub name: NameId,
    pub parameters: Vec<NameId>,
    /// The receiver type that the function is declared for, such as `int` in `fn int.double()`.
    pub this_type: Option<ImmutableString>,
    pub is_private: bool,
    pub uses_this: bool,
    pub body: Vec<Expr>,
}

/// The syntax tree of a program, with its functions, its top-level statements and its interned identifiers.
#[derive(Default)]
pub struct Script {
    pub(super) names: Vec<InternedName>,
    name_by_text: BTreeMap<ImmutableString, NameId>,
    pub(super) functions: Vec<FunctionDefinition>,
    /// The statements outside of functions.
    pub(super) top_level_statements: Vec<Expr>,
    /// The lines that have a statement or the result of a `switch` arm.
    statement_lines: BTreeSet<usize>,
}

/// A statement or an expression.
pub(super) struct Expr {
    pub kind: ExprKind,
    pub position: Position,
}

pub(super) enum ExprKind {
    Constant(Value),
    InterpolatedString(Vec<Expr>),
    Array(Vec<Expr>),
    /// A map literal. Holds its sorted keys, and its values in the order of evaluation, each with the index of its key.
    Map(Arc<Vec<ImmutableString>>, Vec<(usize, Expr)>),
    Variable(NameId),
    This,
    /// A chain of field accesses, indexes and method calls: `root.a[b].c(d)`.
    AccessChain(Box<Expr>, Vec<ChainLink>),
    Call(Box<FunctionCall>),
    Unary(ImmutableString, Box<Expr>),
    Binary(Box<(BinaryOp, Expr, Expr)>),
    And(Vec<Expr>),
    Or(Vec<Expr>),
    Coalesce(Vec<Expr>),
    Block(Vec<Expr>),
    If(Box<Expr>, Vec<Expr>, Vec<Expr>),
    Switch(Box<SwitchExpr>),
    Loop(Box<LoopExpr>),
    For(Box<ForLoop>),
    Let {
        name: NameId,
        is_constant: bool,
        value: Box<Expr>,
    },
    /// An assignment: the target, the operator if it is compound (`+=`), and the value.
    Assign(Box<(Expr, Option<BinaryOp>, Expr)>),
    Try(Vec<Expr>, Option<NameId>, Vec<Expr>),
    Break(Box<Expr>),
    Continue,
    Return(Box<Expr>),
    Throw(Box<Expr>),
    /// Moves these variables into the evaluator's `captured_values`, so that the closure created next can share them.
    CaptureVariables(Vec<NameId>),
    /// Syntax that this interpreter does not know, such as a construct from a later version of Rhai. Evaluating it is an error.
    Unsupported,
}

pub(super) struct ChainLink {
    pub access: ChainAccess,
    /// Whether this access is written `?.` or `?[`. If the value before it is `()`, the rest of the chain is skipped.
    pub is_null_safe: bool,
    pub position: Position,
}

pub(super) enum ChainAccess {
    Property(ImmutableString),
    Index(Expr),
    Method(NameId, Vec<Expr>),
}

pub(super) struct FunctionCall {
    pub name: NameId,
    pub arguments: Vec<Expr>,
    /// Whether the call is written `f!()`, which lets the function access the caller's variables.
    pub shares_caller_scope: bool,
    /// True if evaluating the first argument is known not to change any variable.
    pub is_first_arg_pure: bool,
    /// True if evaluating the arguments after the first is known not to change any variable.
    pub are_remaining_args_pure: bool,
}

pub(super) struct SwitchExpr {
    pub subject: Expr,
    /// Each arm's guard and result.
    pub arms: Vec<(Expr, Expr)>,
    /// Maps the hash of each literal pattern to the indexes in `arms` of the arms that have that pattern.
    pub arms_by_literal_hash: BTreeMap<u64, Vec<usize>>,
    pub range_cases: Vec<RangeCase>,
    pub default_arm: Option<usize>,
}

/// A `loop`, `while` or `do` loop.
pub(super) struct LoopExpr {
    pub condition: Expr,
    /// The loop ends when the condition has this value.
    pub exits_when_condition_is: bool,
    pub checks_condition_first: bool,
    pub body: Vec<Expr>,
}

pub(super) struct ForLoop {
    pub item_variable: NameId,
    pub counter_variable: Option<NameId>,
    pub iterable: Expr,
    pub body: Vec<Expr>,
}

impl Expr {
    /// Returns true if evaluating this expression is known not to change any variable. The check is conservative: it returns
    /// false for deeply nested expressions.
    pub fn is_pure(&self) -> bool {
        self.is_pure_to_depth(3)
    }

    fn is_pure_to_depth(&self, depth: u8) -> bool {
        let pure = |part: &Expr| depth > 0 && part.is_pure_to_depth(depth - 1);
        match &self.kind {
            ExprKind::Constant(_) | ExprKind::Variable(_) | ExprKind::This => true,
            ExprKind::InterpolatedString(parts) | ExprKind::Block(parts) => parts.iter().all(pure),
            ExprKind::Binary(parts) => pure(&parts.1) && pure(&parts.2),
            ExprKind::AccessChain(root, links) => {
                pure(root)
                    && links.iter().all(|link| match &link.access {
                        ChainAccess::Property(_) => true,
                        ChainAccess::Index(index) => pure(index),
                        ChainAccess::Method(..) => false,
                    })
            }
            _ => false,
        }
    }
}

/// Replaces the no-break, zero-width and other Unicode spaces between tokens, which get into a program when it is copied from a web
/// page or a PDF. Strings keep theirs, and columns do not move.
fn with_plain_spaces(text: &str) -> String {
    let is_space = |c: char| {
        !c.is_ascii() && c.is_whitespace() || matches!(c, '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
    };
    let mut plain = String::with_capacity(text.len());
    for (range, kind) in sim::lab::code::tokenize(text) {
        let is_between_tokens = kind == sim::lab::code::TokenKind::Punctuation;
        plain.extend(text[range].chars().map(|c| if is_between_tokens && is_space(c) { ' ' } else { c }));
    }
    plain
}

impl Script {
    /// Parses a program without running any of it.
    ///
    /// # Errors
    /// Rhai's description of a syntax error.
    pub fn parse(text: &str) -> Result<Self, ParseError> {
        let ast = rhai_engine().compile(with_plain_spaces(text))?;
        let mut lowering = AstLowering::default();
        // Rhai keeps functions in a hash map, whose order must not reach a run.
        let mut definitions: Vec<_> = ast.iter_fn_def().collect();
        definitions.sort_by_key(|it| (it.body.start_position(), it.name.clone(), it.params.len()));
        let closures = definitions.iter().filter(|it| is_closure_name(&it.name)).enumerate();
        lowering.stable_closure_names =
            closures.map(|(index, it)| (it.name.clone(), format!("anon${index}").into())).collect();
        for definition in definitions {
            lowering.lower_function(definition);
        }
        lowering.script.top_level_statements = lowering.lower_block(ast.statements());
        Ok(lowering.script)
    }

    /// The name and the number of parameters of each function.
    pub fn signatures(&self) -> impl Iterator<Item = (&str, usize)> {
        self.functions.iter().map(|function| (self.name_text(function.name), function.parameters.len()))
    }

    /// The lines whose statements have not run, in order. `reached` is indexed by line number.
    pub fn lines_never_reached(&self, reached: &[bool]) -> Vec<u32> {
        let lines = self.statement_lines.iter().filter(|line| reached.get(**line) == Some(&false));
        lines.map(|line| *line as u32).collect()
    }

    pub(super) fn name_text(&self, name: NameId) -> &str {
        &self.names[name.0].text
    }

    pub(super) fn lookup_name(&self, text: &str) -> Option<NameId> {
        self.name_by_text.get(text).copied()
    }

    /// The function with this name and number of parameters. One declared for the receiver's type is preferred.
    pub(super) fn find_function(
        &self,
        name: NameId,
        arity: usize,
        receiver: Option<&Value>,
    ) -> Option<&FunctionDefinition> {
        let candidates = || {
            let all = self.names[name.0].overload_indices.iter().map(|index| &self.functions[*index]);
            all.filter(|function| function.parameters.len() == arity)
        };
        let fits = |function: &&FunctionDefinition| {
            let wanted = function.this_type.as_ref();
            wanted.is_some_and(|wanted| receiver.is_some_and(|it| wanted == it.type_name()))
        };
        candidates().find(fits).or_else(|| candidates().find(|function| function.this_type.is_none()))
    }
}

#[derive(Default)]
struct AstLowering {
    script: Script,
    function_uses_this: bool,
    /// Maps the name that Rhai generated for each closure to a stable one, such as `anon$0`. Rhai's names contain a hash that
    /// differs between builds.
    stable_closure_names: BTreeMap<ImmutableString, ImmutableString>,
}

impl AstLowering {
    fn intern_name(&mut self, text: &str) -> NameId {
        self.script.lookup_name(text).unwrap_or_else(|| {
            let name = NameId(self.script.names.len());
            let is_mutating_builtin = function_names::is_mutating_builtin(text);
            let entry = InternedName { text: text.into(), overload_indices: Vec::new(), is_mutating_builtin };
            self.script.names.push(entry);
            self.script.name_by_text.insert(text.into(), name);
            name
        })
    }

    fn build_independent_function_name(&self, name: &ImmutableString) -> ImmutableString {
        self.stable_closure_names.get(name).unwrap_or(name).clone()
    }

    fn lower_function(&mut self, definition: &Arc<rhai::ScriptFuncDef>) {
        // The type of a function's body is private to Rhai, but a walk visits its statements.
        let mut module = Module::new();
        module.set_script_fn(Arc::clone(definition));
        let mut body = Vec::new();
        self.function_uses_this = false;
        AST::new_from_module(module).walk(&mut |path| {
            if let [ASTNode::Stmt(statement)] = path {
                body.push(self.lower_statement(statement));
            }
            true
        });
        let name = self.intern_name(&self.build_independent_function_name(&definition.name));
        let parameters = definition.params.iter().map(|parameter| self.intern_name(parameter)).collect();
        self.script.names[name.0].overload_indices.push(self.script.functions.len());
        self.script.functions.push(FunctionDefinition {
            name,
            parameters,
            this_type: definition.this_type.clone(),
            is_private: definition.access.is_private(),
            uses_this: self.function_uses_this,
            body,
        });
    }

    fn lower_block(&mut self, statements: &[Stmt]) -> Vec<Expr> {
        statements.iter().map(|statement| self.lower_statement(statement)).collect()
    }

    fn lower_exprs(&mut self, expressions: &[rhai::Expr]) -> Vec<Expr> {
        expressions.iter().map(|expression| self.lower_expr(expression)).collect()
    }

    fn lower_expr_or_unit(&mut self, expression: Option<&rhai::Expr>) -> Box<Expr> {
        Box::new(self.lower_expr(expression.unwrap_or(&rhai::Expr::Unit(Position::NONE))))
    }

    fn lower_statement(&mut self, statement: &Stmt) -> Expr {
        let position = if let Stmt::Expr(it) = statement { it.position() } else { statement.position() };
        self.script.statement_lines.extend(position.line());
        let kind = match statement {
            Stmt::Noop(_) => ExprKind::Constant(Value::Unit),
            Stmt::Expr(expression) => return self.lower_expr(expression),
            Stmt::FnCall(call, _) => self.lower_call(call),
            Stmt::Block(block) => ExprKind::Block(self.lower_block(block.statements())),
            Stmt::If(flow, _) => ExprKind::If(
                self.lower_expr_or_unit(Some(&flow.expr)),
                self.lower_block(flow.body.statements()),
                self.lower_block(flow.branch.statements()),
            ),
            Stmt::Switch(switch, _) => {
                let (subject, table) = &**switch;
                let arms = table.expressions.iter();
                self.script.statement_lines.extend(arms.clone().filter_map(|arm| arm.rhs.position().line()));
                let arms = arms.map(|arm| (self.lower_expr(&arm.lhs), self.lower_expr(&arm.rhs))).collect();
                let arms_by_literal_hash =
                    table.cases.iter().map(|(hash, case)| (*hash, case.blocks.to_vec())).collect();
                let (range_cases, default_arm) = (table.ranges.to_vec(), table.def_case);
                let subject = self.lower_expr(subject);
                let switch = SwitchExpr { subject, arms, arms_by_literal_hash, range_cases, default_arm };
                ExprKind::Switch(Box::new(switch))
            }
            Stmt::While(flow, _) | Stmt::Do(flow, ..) => {
                let condition = match flow.expr {
                    rhai::Expr::Unit(position) => {
                        Expr { kind: ExprKind::Constant(Value::Bool(true)), position }
                    }
                    _ => self.lower_expr(&flow.expr),
                };
                ExprKind::Loop(Box::new(LoopExpr {
                    condition,
                    exits_when_condition_is: statement.options().contains(ASTFlags::NEGATED),
                    checks_condition_first: matches!(statement, Stmt::While(..)),
                    body: self.lower_block(flow.body.statements()),
                }))
            }
            Stmt::For(parts, _) => ExprKind::For(Box::new(ForLoop {
                item_variable: self.intern_name(&parts.0.name),
                counter_variable: parts.1.as_ref().map(|counter| self.intern_name(&counter.name)),
                iterable: self.lower_expr(&parts.2.expr),
                body: self.lower_block(parts.2.body.statements()),
            })),
            Stmt::Var(parts, flags, _) => ExprKind::Let {
                name: self.intern_name(&parts.0.name),
                is_constant: flags.contains(ASTFlags::CONSTANT),
                value: self.lower_expr_or_unit(Some(&parts.1)),
            },
            Stmt::Assignment(parts) => {
                let operator = parts.0.get_op_assignment_info().map(|info| BinaryOp::new(info.5));
                let (target, value) = (self.lower_expr(&parts.1.lhs), self.lower_expr(&parts.1.rhs));
                ExprKind::Assign(Box::new((target, operator, value)))
            }
            Stmt::TryCatch(flow, _) => {
                let variable = match &flow.expr {
                    rhai::Expr::Variable(variable, ..) => Some(self.intern_name(&variable.1)),
                    _ => None,
                };
                let body = self.lower_block(flow.body.statements());
                ExprKind::Try(body, variable, self.lower_block(flow.branch.statements()))
            }
            Stmt::BreakLoop(value, flags, _) if flags.contains(ASTFlags::BREAK) => {
                ExprKind::Break(self.lower_expr_or_unit(value.as_deref()))
            }
            Stmt::BreakLoop(..) => ExprKind::Continue,
            Stmt::Return(value, flags, _) if flags.contains(ASTFlags::BREAK) => {
                ExprKind::Throw(self.lower_expr_or_unit(value.as_deref()))
            }
            Stmt::Return(value, ..) => ExprKind::Return(self.lower_expr_or_unit(value.as_deref())),
            Stmt::Share(variables) => {
                ExprKind::CaptureVariables(variables.iter().map(|it| self.intern_name(&it.0.name)).collect())
            }
            _ => ExprKind::Unsupported,
        };
        Expr { kind, position }
    }

    /// Lowers a map literal. Rhai's parser puts every key in `template`, with its value if that is a constant, and lists the other
    /// values in `computed`.
    fn lower_map(
        &mut self,
        template: &rhai::Map,
        computed: &[(rhai::Ident, rhai::Expr)],
        position: Position,
    ) -> ExprKind {
        let keys: Vec<ImmutableString> = template.keys().map(|key| key.as_str().into()).collect();
        let computed_keys: BTreeSet<&str> = computed.iter().map(|(key, _)| key.as_str()).collect();

        let mut entries = Vec::with_capacity(keys.len());
        for (index, (key, constant)) in template.iter().enumerate() {
            if !computed_keys.contains(key.as_str()) {
                entries.push((index, self.lower_constant(constant, position)));
            }
        }
        for (key, value) in computed {
            entries.push((keys.binary_search(&key.name).unwrap_or_default(), self.lower_expr(value)));
        }
        ExprKind::Map(Arc::new(keys), entries)
    }

    /// Turns a constant back into a literal, so that an array or a map costs the same steps and memory wherever it is written.
    fn lower_constant(&mut self, constant: &rhai::Dynamic, position: Position) -> Expr {
        let kind = if let Ok(items) = constant.as_array_ref() {
            ExprKind::Array(items.iter().map(|item| self.lower_constant(item, position)).collect())
        } else if let Ok(map) = constant.as_map_ref() {
            self.lower_map(&map, &[], position)
        } else {
            ExprKind::Constant(rhai_builtins::from_dynamic(constant))
        };
        Expr { kind, position }
    }

    fn lower_expr(&mut self, expression: &rhai::Expr) -> Expr {
        use rhai::Expr as E;
        let kind = match expression {
            E::DynamicConstant(value, _) => {
                let mut value = rhai_builtins::from_dynamic(value);
                if let Value::Function(function) = &mut value {
                    Arc::make_mut(function).name = self.build_independent_function_name(&function.name);
                }
                ExprKind::Constant(value)
            }
            E::BoolConstant(flag, _) => ExprKind::Constant(Value::Bool(*flag)),
            E::IntegerConstant(number, _) => ExprKind::Constant(Value::Int(*number)),
            E::CharConstant(letter, _) => ExprKind::Constant(Value::Char(*letter)),
            E::StringConstant(text, _) => ExprKind::Constant(Value::Str(text.clone())),
            E::Unit(_) => ExprKind::Constant(Value::Unit),
            E::InterpolatedString(parts, _) => ExprKind::InterpolatedString(self.lower_exprs(parts)),
            E::Array(items, _) => ExprKind::Array(self.lower_exprs(items)),
            E::Map(map, position) => self.lower_map(&map.1, &map.0, *position),
            E::Variable(variable, ..) => ExprKind::Variable(self.intern_name(&variable.1)),
            E::ThisPtr(_) => {
                self.function_uses_this = true;
                ExprKind::This
            }
            E::Stmt(block) => ExprKind::Block(self.lower_block(block.statements())),
            E::FnCall(call, _) => self.lower_call(call),
            E::Dot(parts, ..) | E::Index(parts, ..) => {
                let root = self.lower_expr_or_unit(Some(&parts.lhs));
                self.lower_chain_links(expression)
                    .map_or(ExprKind::Unsupported, |links| ExprKind::AccessChain(root, links))
            }
            E::And(parts, _) => ExprKind::And(self.lower_exprs(parts)),
            E::Or(parts, _) => ExprKind::Or(self.lower_exprs(parts)),
            E::Coalesce(parts, _) => ExprKind::Coalesce(self.lower_exprs(parts)),
            _ => ExprKind::Unsupported,
        };
        Expr { kind, position: expression.position() }
    }

    fn lower_call(&mut self, call: &FnCallExpr) -> ExprKind {
        match &call.args[..] {
            [operand] if call.is_operator_call() => {
                ExprKind::Unary(call.name.clone(), self.lower_expr_or_unit(Some(operand)))
            }
            // `a in b` is parsed as `contains(b, a)`.
            [left, right] if call.is_operator_call() && call.name != "contains" => ExprKind::Binary(
                Box::new((BinaryOp::new(&call.name), self.lower_expr(left), self.lower_expr(right))),
            ),
            arguments => {
                let arguments = self.lower_exprs(arguments);
                let is_first_arg_pure = arguments.first().is_none_or(Expr::is_pure);
                let are_remaining_args_pure = arguments.iter().skip(1).all(Expr::is_pure);
                let (name, shares_caller_scope) = (self.intern_name(&call.name), call.capture_parent_scope);
                let call = FunctionCall {
                    name,
                    arguments,
                    shares_caller_scope,
                    is_first_arg_pure,
                    are_remaining_args_pure,
                };
                ExprKind::Call(Box::new(call))
            }
        }
    }

    /// Flattens a chain, which Rhai nests to the right: `a.b[c]` is `Dot(a, Index(b, c))`.
    fn lower_chain_links(&mut self, mut parent: &rhai::Expr) -> Option<Vec<ChainLink>> {
        use rhai::Expr as E;
        let mut links = Vec::new();
        loop {
            let (E::Dot(parts, flags, _) | E::Index(parts, flags, _)) = parent else { return None };
            let is_index = matches!(parent, E::Index(..));
            // `BREAK` marks an index that is itself a chain: `a[b.c]`, as opposed to `a[b].c`.
            let (operand, rest) = match &parts.rhs {
                E::Dot(next, ..) | E::Index(next, ..) if !(is_index && flags.contains(ASTFlags::BREAK)) => {
                    (&next.lhs, Some(&parts.rhs))
                }
                last => (last, None),
            };
            let access = match operand {
                _ if is_index => ChainAccess::Index(self.lower_expr(operand)),
                E::Property(property, _) => ChainAccess::Property(property.2.clone()),
                E::MethodCall(call, _) => {
                    ChainAccess::Method(self.intern_name(&call.name), self.lower_exprs(&call.args))
                }
                _ => return None,
            };
            let is_null_safe = flags.contains(ASTFlags::NEGATED);
            links.push(ChainLink { access, is_null_safe, position: operand.position() });
            let Some(rest) = rest else { return Some(links) };
            parent = rest;
        }
    }
}
