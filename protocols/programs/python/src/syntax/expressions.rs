//! Parses expressions by precedence climbing.

use super::ast::*;
use super::lexer::{Kind, number_value};
use super::parser::Parser;
use super::{Parsed, Position};

/// How tightly an operator binds, loosest first.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
pub enum Precedence {
    Conditional,
    Or,
    And,
    Not,
    Comparison,
    BitOr,
    BitXor,
    BitAnd,
    Shift,
    Sum,
    Product,
    Unary,
    Power,
}

fn precedence(op: BinaryOp) -> Precedence {
    match op {
        BinaryOp::Or => Precedence::BitOr,
        BinaryOp::Xor => Precedence::BitXor,
        BinaryOp::And => Precedence::BitAnd,
        BinaryOp::Shl | BinaryOp::Shr => Precedence::Shift,
        BinaryOp::Add | BinaryOp::Sub => Precedence::Sum,
        BinaryOp::Pow => Precedence::Power,
        _ => Precedence::Product,
    }
}

impl Parser<'_> {
    pub fn starts_expression(&self) -> bool {
        let symbols =
            ["(", "[", "{", "-", "+", "~", "*", "...", "not", "lambda", "await", "None", "True", "False"];
        matches!(self.peek().kind, Kind::Name | Kind::Number | Kind::String)
            || symbols.contains(&self.peek().text)
    }

    pub fn optional(&mut self, rule: fn(&mut Self) -> Parsed<ExprId>) -> Parsed<Option<ExprId>> {
        if self.starts_expression() { rule(self).map(Some) } else { Ok(None) }
    }

    /// An expression, a tuple without parentheses, or a `yield`.
    pub fn expressions(&mut self) -> Parsed<ExprId> {
        let at = self.at();
        if !self.eat("yield") {
            return self.tuple_of(Self::starred);
        }
        let expr = match self.after("from", Self::expression)? {
            Some(source) => Expr::YieldFrom(source),
            None => Expr::Yield(self.optional(Self::expressions)?),
        };
        Ok(self.add(at, expr))
    }

    fn tuple_of(&mut self, rule: fn(&mut Self) -> Parsed<ExprId>) -> Parsed<ExprId> {
        let at = self.at();
        let first = rule(self)?;
        if !self.sees(",") {
            return Ok(first);
        }
        let mut items = vec![first];
        while self.eat(",")
            && (self.starts_expression() || self.sees(":") && self.look_ahead(1).kind != Kind::Newline)
        {
            items.push(rule(self)?);
        }
        Ok(self.add(at, Expr::Collection(Collection::Tuple, items)))
    }

    fn starred(&mut self) -> Parsed<ExprId> {
        let (at, is_starred) = (self.at(), self.eat("*"));
        let value = self.expression()?;
        Ok(if is_starred { self.add(at, Expr::Starred(value)) } else { value })
    }

    pub fn target(&mut self) -> Parsed<ExprId> {
        let (at, is_starred) = (self.at(), self.eat("*"));
        let target = self.tighter_than(Precedence::Comparison)?;
        Ok(if is_starred { self.add(at, Expr::Starred(target)) } else { target })
    }

    pub fn expression(&mut self) -> Parsed<ExprId> {
        self.nested(|parser| {
            let at = parser.at();
            let expr = if parser.eat("lambda") {
                parser.lambda(at)?
            } else if let Some(name) = parser.name_before(":=") {
                Expr::Walrus(name, parser.expression()?)
            } else {
                let then = parser.disjunction()?;
                let Some(test) = parser.after("if", Self::disjunction)? else { return Ok(then) };
                parser.expect("else")?;
                Expr::Conditional { test, then, otherwise: parser.expression()? }
            };
            Ok(parser.add(at, expr))
        })
    }

    fn lambda(&mut self, at: Position) -> Parsed<Expr> {
        let parameters = self.parameters(":")?;
        let body = vec![(Stmt::Return(Some(self.expression()?)), at)];
        let name = "<lambda>".to_owned();
        Ok(Expr::Lambda(Box::new(Function {
            line: at.line,
            name,
            parameters,
            body,
            is_async: false,
            decorators: Vec::new(),
        })))
    }

    fn disjunction(&mut self) -> Parsed<ExprId> {
        self.tighter_than(Precedence::Conditional)
    }

    /// An expression whose operators all bind more tightly than `floor`.
    pub fn tighter_than(&mut self, floor: Precedence) -> Parsed<ExprId> {
        self.nested(|parser| {
            let at = parser.at();
            let mut left = parser.prefixed(floor)?;
            while let Some(expr) = parser.infix(left, floor)? {
                left = parser.add(at, expr);
            }
            Ok(left)
        })
    }

    fn prefixed(&mut self, floor: Precedence) -> Parsed<ExprId> {
        let token = self.advance();
        let expr = match token.text {
            "not" if floor <= Precedence::Not => Expr::Not(self.tighter_than(Precedence::Not)?),
            "-" => Expr::Unary(UnaryOp::Minus, self.tighter_than(Precedence::Unary)?),
            "+" => Expr::Unary(UnaryOp::Plus, self.tighter_than(Precedence::Unary)?),
            "~" => Expr::Unary(UnaryOp::Invert, self.tighter_than(Precedence::Unary)?),
            "await" => Expr::Await(self.primary()?),
            _ => {
                self.next -= 1;
                return self.primary();
            }
        };
        Ok(self.add(token.at, expr))
    }

    fn infix(&mut self, left: ExprId, floor: Precedence) -> Parsed<Option<Expr>> {
        if let Some(op) = BinaryOp::from_symbol(self.peek().text).filter(|&op| precedence(op) > floor) {
            self.advance();
            let right =
                self.tighter_than(if op == BinaryOp::Pow { Precedence::Unary } else { precedence(op) })?;
            return Ok(Some(Expr::Binary(op, left, right)));
        }
        if floor < Precedence::Or && self.eat("or") {
            return Ok(Some(Expr::Or(left, self.tighter_than(Precedence::Or)?)));
        }
        if floor < Precedence::And && self.eat("and") {
            return Ok(Some(Expr::And(left, self.tighter_than(Precedence::And)?)));
        }
        let mut chain = Vec::new();
        while floor < Precedence::Comparison
            && let Some(comparison) = self.comparison()
        {
            chain.push((comparison, self.tighter_than(Precedence::Comparison)?));
        }
        Ok((!chain.is_empty()).then_some(Expr::Compare(left, chain)))
    }

    fn comparison(&mut self) -> Option<Comparison> {
        let (comparison, tokens) = match (self.peek().text, self.look_ahead(1).text) {
            ("is", "not") => (Comparison::Is { negated: true }, 2),
            ("is", _) => (Comparison::Is { negated: false }, 1),
            ("not", "in") => (Comparison::In { negated: true }, 2),
            ("in", _) => (Comparison::In { negated: false }, 1),
            (symbol, _) => (Comparison::Rich(Relation::ALL.into_iter().find(|r| r.symbol() == symbol)?), 1),
        };
        self.next += tokens;
        Some(comparison)
    }

    fn primary(&mut self) -> Parsed<ExprId> {
        let mut value = self.atom()?;
        loop {
            let at = self.at();
            let expr = if self.eat(".") {
                Expr::Attribute(value, self.name()?)
            } else if self.eat("(") {
                Expr::Call(value, self.arguments()?)
            } else if self.eat("[") {
                let index = self.tuple_of(Self::subscript)?;
                self.expect("]")?;
                Expr::Item(value, index)
            } else {
                return Ok(value);
            };
            value = self.add(at, expr);
        }
    }

    fn subscript(&mut self) -> Parsed<ExprId> {
        let at = self.at();
        let start = self.optional(Self::starred)?;
        if !self.eat(":") {
            return start.map_or_else(|| self.invalid(), Ok);
        }
        let stop = self.optional(Self::expression)?;
        let step = if self.eat(":") { self.optional(Self::expression)? } else { None };
        Ok(self.add(at, Expr::Slice([start, stop, step])))
    }

    /// The arguments after an opening parenthesis.
    pub fn arguments(&mut self) -> Parsed<Arguments> {
        let (mut arguments, opening_line) = (Arguments::default(), self.tokens[self.next - 1].at.line);
        self.each_until(")", &mut |parser| {
            let at = parser.at();
            let name = parser.name_before("=");
            if name.is_some() || parser.eat("**") {
                arguments.keywords.push((name, parser.expression()?));
                return Ok(());
            }
            if !arguments.keywords.is_empty() && !parser.sees("*") {
                return at.error("positional argument follows keyword argument");
            }
            let value = parser.starred()?;
            let generator = parser.comprehension(at, Element::Generator(value))?;
            if generator.is_some() && (!arguments.positional.is_empty() || parser.sees(",")) {
                return at.error("Generator expression must be parenthesized");
            }
            parser.parentheses.extend(generator.map(|generator| (generator, opening_line)));
            arguments.positional.push(generator.unwrap_or(value));
            Ok(())
        })?;
        Ok(arguments)
    }

    pub fn atom(&mut self) -> Parsed<ExprId> {
        if self.peek().kind == Kind::String {
            return self.strings();
        }
        let token = self.advance();
        let expr = match (token.kind, token.text) {
            (Kind::Name, name) => Expr::Name(name.to_owned()),
            (Kind::Number, _) => Expr::Literal(number_value(token)?),
            (_, "None") => Expr::Literal(Literal::None),
            (_, "True" | "False") => Expr::Literal(Literal::Bool(token.text == "True")),
            (_, "...") => Expr::Literal(Literal::Ellipsis),
            (_, "(") if self.eat(")") => Expr::Collection(Collection::Tuple, Vec::new()),
            (_, "[") if self.eat("]") => Expr::Collection(Collection::List, Vec::new()),
            (_, "{") if self.sees("}") || self.sees("**") => Expr::Dict(self.list_until("}", Self::entry)?),
            (_, "(") => {
                let inner = self.expressions()?;
                if matches!(self.expressions[inner.0].0, Expr::Collection(Collection::Tuple, _))
                    && self.parentheses.last().is_none_or(|(last, _)| last.0 != inner.0)
                {
                    self.parentheses.push((inner, token.at.line));
                }
                let generator = self.comprehension(token.at, Element::Generator(inner))?;
                self.expect(")")?;
                return Ok(generator.unwrap_or(inner));
            }
            (_, "[") => return self.display(token.at, Collection::List, "]"),
            (_, "{") => return self.display(token.at, Collection::Set, "}"),
            _ => return token.at.error("invalid syntax"),
        };
        Ok(self.add(token.at, expr))
    }

    /// A list, set or dictionary that is not empty, or a comprehension of one.
    fn display(&mut self, at: Position, collection: Collection, close: &str) -> Parsed<ExprId> {
        let first = self.starred()?;
        let element = match collection {
            Collection::Set if self.eat(":") => Element::Dict(first, self.expression()?),
            Collection::Set => Element::Set(first),
            _ => Element::List(first),
        };
        if let Some(comprehension) = self.comprehension(at, element)? {
            self.expect(close)?;
            return Ok(comprehension);
        }
        if !self.eat(",") && !self.sees(close) {
            self.expect(close)?;
        }
        let expr = if let Element::Dict(key, value) = element {
            Expr::Dict([vec![(Some(key), value)], self.list_until(close, Self::entry)?].concat())
        } else {
            Expr::Collection(collection, [vec![first], self.list_until(close, Self::starred)?].concat())
        };
        Ok(self.add(at, expr))
    }

    fn entry(&mut self) -> Parsed<(Option<ExprId>, ExprId)> {
        if self.eat("**") {
            return Ok((None, self.expression()?));
        }
        let key = self.expression()?;
        self.expect(":")?;
        Ok((Some(key), self.expression()?))
    }

    fn comprehension(&mut self, at: Position, element: Element) -> Parsed<Option<ExprId>> {
        let mut clauses = Vec::new();
        while self.sees("for") || self.sees("async") {
            let header = self.for_header(Self::disjunction)?;
            let conditions =
                if self.eat("if") { self.separated("if", Self::disjunction)? } else { Vec::new() };
            clauses.push(Clause { header, conditions });
        }
        Ok((!clauses.is_empty()).then(|| self.add(at, Expr::Comprehension(element, clauses))))
    }

    pub fn for_header(&mut self, iterable: fn(&mut Self) -> Parsed<ExprId>) -> Parsed<ForHeader> {
        let is_async = self.eat("async");
        self.expect("for")?;
        let target = self.tuple_of(Self::target)?;
        self.expect("in")?;
        Ok(ForHeader { target, iterable: iterable(self)?, is_async })
    }
}
