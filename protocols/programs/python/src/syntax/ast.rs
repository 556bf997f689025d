//! The syntax tree. Expressions live in an arena, so that dropping a long chain of operators does not recurse.

use num_bigint::BigInt;

use super::Position;

pub struct Tree {
    pub body: Block,
    pub expressions: Vec<(Expr, Position)>,
    /// The line of the opening parenthesis of each tuple and generator expression whose position is after it, in order.
    pub parentheses: Vec<(ExprId, u32)>,
}

pub type Block = Vec<(Stmt, Position)>;

#[derive(Clone, Copy)]
pub struct ExprId(pub usize);

#[derive(Clone, Debug, PartialEq)]
pub enum Literal {
    None,
    Ellipsis,
    Bool(bool),
    Int(BigInt),
    Float(f64),
    Imaginary(f64),
    Str(String),
    Bytes(Vec<u8>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BinaryOp {
    Add,
    Sub,
    Mul,
    MatMul,
    Div,
    FloorDiv,
    Mod,
    Pow,
    Shl,
    Shr,
    And,
    Or,
    Xor,
}

impl BinaryOp {
    pub fn from_symbol(symbol: &str) -> Option<Self> {
        use BinaryOp::*;
        [Add, Sub, Mul, MatMul, Div, FloorDiv, Mod, Pow, Shl, Shr, And, Or, Xor]
            .into_iter()
            .find(|op| op.symbol() == symbol)
    }

    pub fn symbol(self) -> &'static str {
        ["+", "-", "*", "@", "/", "//", "%", "**", "<<", ">>", "&", "|", "^"][self as usize]
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnaryOp {
    Minus,
    Plus,
    Invert,
}

/// A comparison that a class can overload.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Eq,
    Ne,
    Lt,
    Le,
    Gt,
    Ge,
}

impl Relation {
    pub const ALL: [Self; 6] = [Self::Eq, Self::Ne, Self::Lt, Self::Le, Self::Gt, Self::Ge];

    pub fn symbol(self) -> &'static str {
        ["==", "!=", "<", "<=", ">", ">="][self as usize]
    }
}

#[derive(Clone, Copy)]
pub enum Comparison {
    Rich(Relation),
    Is { negated: bool },
    In { negated: bool },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Collection {
    List,
    Tuple,
    Set,
}

pub enum Expr {
    Literal(Literal),
    Name(String),
    /// An f-string: string literals and [`Expr::Formatted`] fields.
    Joined(Vec<ExprId>),
    Formatted {
        value: ExprId,
        conversion: Option<char>,
        spec: Option<ExprId>,
    },
    Collection(Collection, Vec<ExprId>),
    /// An entry without a key is `**mapping`.
    Dict(Vec<(Option<ExprId>, ExprId)>),
    Comprehension(Element, Vec<Clause>),
    Starred(ExprId),
    Attribute(ExprId, String),
    Item(ExprId, ExprId),
    Slice([Option<ExprId>; 3]),
    Call(ExprId, Arguments),
    Unary(UnaryOp, ExprId),
    Binary(BinaryOp, ExprId, ExprId),
    Not(ExprId),
    And(ExprId, ExprId),
    Or(ExprId, ExprId),
    Compare(ExprId, Vec<(Comparison, ExprId)>),
    Conditional {
        test: ExprId,
        then: ExprId,
        otherwise: ExprId,
    },
    Walrus(String, ExprId),
    Lambda(Box<Function>),
    Await(ExprId),
    Yield(Option<ExprId>),
    YieldFrom(ExprId),
}

/// What a comprehension produces in each iteration.
#[derive(Clone, Copy)]
pub enum Element {
    List(ExprId),
    Set(ExprId),
    Dict(ExprId, ExprId),
    Generator(ExprId),
}

pub struct Clause {
    pub header: ForHeader,
    pub conditions: Vec<ExprId>,
}

#[derive(Clone, Copy)]
pub struct ForHeader {
    pub target: ExprId,
    pub iterable: ExprId,
    pub is_async: bool,
}

#[derive(Default)]
pub struct Arguments {
    pub positional: Vec<ExprId>,
    /// An argument without a name is `**mapping`.
    pub keywords: Vec<(Option<String>, ExprId)>,
}

#[derive(Default)]
pub struct Parameters {
    /// The positional parameters and then the keyword-only parameters, with their defaults.
    pub named: Vec<(String, Option<ExprId>)>,
    pub positional_only: usize,
    pub positional: usize,
    pub rest: Option<String>,
    pub keywords: Option<String>,
    /// By the name of the parameter, or `return`.
    pub annotations: Vec<(String, Annotation)>,
}

pub struct Annotation {
    pub value: ExprId,
    pub text: String,
}

pub struct Function {
    /// The line of `def` or `lambda`, which comes after any decorators.
    pub line: u32,
    pub name: String,
    pub parameters: Parameters,
    pub body: Block,
    pub is_async: bool,
    pub decorators: Vec<ExprId>,
}

pub struct Class {
    pub name: String,
    pub bases: Arguments,
    pub body: Block,
    pub decorators: Vec<ExprId>,
}

pub struct Try {
    pub body: Block,
    pub handlers: Vec<Handler>,
    pub otherwise: Block,
    pub finally: Block,
}

pub struct Branch {
    pub line: u32,
    pub test: ExprId,
    pub body: Block,
}

pub struct Handler {
    pub line: u32,
    pub class: Option<ExprId>,
    pub name: Option<String>,
    pub body: Block,
}

pub struct Alias {
    pub name: String,
    pub rename: Option<String>,
}

pub enum Stmt {
    Pass,
    Break,
    Continue,
    Expr(ExprId),
    Assign(Vec<ExprId>, ExprId),
    Augmented(BinaryOp, ExprId, ExprId),
    Annotated {
        target: ExprId,
        annotation: Annotation,
        value: Option<ExprId>,
    },
    Delete(ExprId),
    Return(Option<ExprId>),
    Raise {
        exception: Option<ExprId>,
        cause: Option<ExprId>,
    },
    Assert(ExprId, Option<ExprId>),
    Global(Vec<String>),
    Nonlocal(Vec<String>),
    Import(Vec<Alias>),
    /// An empty list is `import *`.
    ImportFrom(String, Vec<Alias>),
    If(Vec<Branch>, Block),
    While(ExprId, Block, Block),
    For(ForHeader, Block, Block),
    Try(Box<Try>),
    With {
        items: Vec<(ExprId, Option<ExprId>)>,
        body: Block,
        is_async: bool,
    },
    Match(ExprId, Vec<Case>),
    Function(Box<Function>),
    Class(Box<Class>),
}

pub struct Case {
    pub pattern: Pattern,
    pub guard: Option<ExprId>,
    pub body: Block,
    pub at: Position,
}

pub enum Pattern {
    Wildcard,
    Value(ExprId),
    /// `pattern as name`. A bare name is a wildcard with a name.
    Capture(Box<Pattern>, String),
    Or(Vec<Pattern>),
    Sequence {
        items: Vec<Pattern>,
        star: Option<usize>,
    },
    Mapping {
        entries: Vec<(ExprId, Pattern)>,
        rest: Option<String>,
    },
    /// A field without a name is positional.
    Class(ExprId, Vec<(Option<String>, Pattern)>),
}
