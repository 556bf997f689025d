//! The state of the recursive-descent parser, and its operations on tokens.

use super::ast::{Expr, ExprId, Tree};
use super::lexer::{Kind, Token, tokenize};
use super::{Parsed, Position};

pub struct Parser<'a> {
    /// Ends with [`Kind::End`].
    pub tokens: Vec<Token<'a>>,
    pub next: usize,
    pub depth: u32,
    pub expressions: &'a mut Vec<(Expr, Position)>,
    /// See [`Tree::parentheses`].
    pub parentheses: Vec<(ExprId, u32)>,
}

pub fn parse(source: &str) -> Parsed<Tree> {
    let source = source.trim_start_matches('\u{feff}').replace("\r\n", "\n").replace('\r', "\n");
    let tokens = tokenize(&source, Position { line: 1, column: 1 })?;
    let mut expressions = Vec::new();
    let mut parser = Parser::new(tokens, 0, &mut expressions);
    let (body, parentheses) = (parser.statements_until(Kind::End)?, parser.parentheses);
    Ok(Tree { body, expressions, parentheses })
}

impl<'a> Parser<'a> {
    pub fn new(tokens: Vec<Token<'a>>, depth: u32, expressions: &'a mut Vec<(Expr, Position)>) -> Self {
        Self { tokens, next: 0, depth, expressions, parentheses: Vec::new() }
    }

    pub fn look_ahead(&self, distance: usize) -> Token<'a> {
        self.tokens[(self.next + distance).min(self.tokens.len() - 1)]
    }

    pub fn peek(&self) -> Token<'a> {
        self.look_ahead(0)
    }

    pub fn at(&self) -> Position {
        self.peek().at
    }

    pub fn advance(&mut self) -> Token<'a> {
        let token = self.peek();
        self.next += 1;
        token
    }

    #[inline(never)]
    pub fn sees(&self, text: &str) -> bool {
        self.peek().text == text
    }

    /// Consumes the next token if it is `text`.
    #[inline(never)]
    pub fn eat(&mut self, text: &str) -> bool {
        let found = self.sees(text);
        self.next += usize::from(found);
        found
    }

    pub fn eat_kind(&mut self, kind: Kind) -> bool {
        let found = self.peek().kind == kind;
        self.next += usize::from(found);
        found
    }

    pub fn expect(&mut self, text: &str) -> Parsed<()> {
        match text {
            _ if self.eat(text) => Ok(()),
            ":" if self.sees("=") => {
                self.at().error("invalid syntax. Maybe you meant '==' or ':=' instead of '='?")
            }
            ")" | "]" | "}" if self.starts_expression() => {
                self.at().error("invalid syntax. Perhaps you forgot a comma?")
            }
            _ => self.at().error(&format!("expected '{text}'")),
        }
    }

    pub fn invalid<T>(&self) -> Parsed<T> {
        self.at().error("invalid syntax")
    }

    pub fn name(&mut self) -> Parsed<String> {
        if self.peek().kind == Kind::Name { Ok(self.advance().text.to_owned()) } else { self.invalid() }
    }

    /// Consumes a name and `symbol` if they come next.
    pub fn name_before(&mut self, symbol: &str) -> Option<String> {
        let name = self.peek();
        (name.kind == Kind::Name && self.look_ahead(1).text == symbol).then(|| {
            self.next += 2;
            name.text.to_owned()
        })
    }

    #[inline(never)]
    pub fn add(&mut self, at: Position, expr: Expr) -> ExprId {
        self.expressions.push((expr, at));
        ExprId(self.expressions.len() - 1)
    }

    /// Runs a rule that may recurse.
    pub fn nested<T>(&mut self, rule: impl FnOnce(&mut Self) -> Parsed<T>) -> Parsed<T> {
        self.at().descend(&mut self.depth)?;
        let parsed = rule(self);
        self.depth -= 1;
        parsed
    }

    /// Runs `rule` if `text` comes next.
    pub fn after<T>(&mut self, text: &str, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<Option<T>> {
        if self.eat(text) { rule(self).map(Some) } else { Ok(None) }
    }

    /// Parses one or more items with `separator` between them.
    pub fn separated<T>(&mut self, separator: &str, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = vec![rule(self)?];
        while self.eat(separator) {
            items.push(rule(self)?);
        }
        Ok(items)
    }

    /// Parses comma-separated items up to and including `close`. A trailing comma is allowed.
    pub fn each_until(&mut self, close: &str, item: &mut dyn FnMut(&mut Self) -> Parsed<()>) -> Parsed<()> {
        while !self.sees(close) {
            item(self)?;
            if !self.eat(",") {
                break;
            }
        }
        self.expect(close)
    }

    pub fn list_until<T>(&mut self, close: &str, rule: fn(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = Vec::new();
        self.each_until(close, &mut |parser| rule(parser).map(|item| items.push(item)))?;
        Ok(items)
    }
}
