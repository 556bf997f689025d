//! Parses `match` statements.

use super::Parsed;
use super::ast::{Case, Expr, ExprId, Pattern, Stmt};
use super::expressions::Precedence;
use super::lexer::Kind;
use super::parser::Parser;

impl Parser<'_> {
    pub fn match_statement(&mut self) -> Parsed<Stmt> {
        self.expect("match")?;
        let subject = self.expressions()?;
        self.expect(":")?;
        self.indent()?;
        let mut cases = Vec::new();
        while !self.eat_kind(Kind::Dedent) {
            let at = self.at();
            self.expect("case")?;
            let pattern = self.sequence_pattern()?;
            cases.push(Case { pattern, guard: self.after("if", Self::expression)?, body: self.block()?, at });
        }
        Ok(Stmt::Match(subject, cases))
    }

    /// Comma-separated patterns. A single pattern with no comma is a sequence only inside square brackets.
    fn sequence_pattern(&mut self) -> Parsed<Pattern> {
        let (mut items, mut star) = (Vec::new(), None);
        while self.starts_expression() {
            if self.eat("*") && star.replace(items.len()).is_some() {
                return self.at().error("multiple starred names in sequence pattern");
            }
            let item = self.pattern()?;
            if items.is_empty() && star.is_none() && !self.sees(",") && !self.sees("]") {
                return Ok(item);
            }
            items.push(item);
            if !self.eat(",") {
                break;
            }
        }
        Ok(Pattern::Sequence { items, star })
    }

    fn pattern(&mut self) -> Parsed<Pattern> {
        let mut choices = self.nested(|parser| parser.separated("|", Self::closed_pattern))?;
        let pattern = if choices.len() == 1 { choices.remove(0) } else { Pattern::Or(choices) };
        Ok(if self.eat("as") { Pattern::Capture(Box::new(pattern), self.name()?) } else { pattern })
    }

    fn closed_pattern(&mut self) -> Parsed<Pattern> {
        for (open, close) in [("(", ")"), ("[", "]")] {
            if let Some(pattern) = self.after(open, Self::sequence_pattern)? {
                return self.expect(close).map(|()| pattern);
            }
        }
        if self.eat("{") {
            return self.mapping_pattern();
        }
        if self.eat("_") {
            return Ok(Pattern::Wildcard);
        }
        if self.peek().kind == Kind::Name && !matches!(self.look_ahead(1).text, "." | "(") {
            return Ok(Pattern::Capture(Box::new(Pattern::Wildcard), self.name()?));
        }
        let value = self.pattern_value()?;
        if !self.eat("(") {
            return Ok(Pattern::Value(value));
        }
        Ok(Pattern::Class(
            value,
            self.list_until(")", |parser| Ok((parser.name_before("="), parser.pattern()?)))?,
        ))
    }

    /// A literal or a dotted name.
    fn pattern_value(&mut self) -> Parsed<ExprId> {
        let mut value = if self.sees("-") || self.peek().kind == Kind::Number {
            self.tighter_than(Precedence::Shift)?
        } else {
            self.atom()?
        };
        while let Some(name) = self.after(".", Self::name)? {
            value = self.add(self.at(), Expr::Attribute(value, name));
        }
        Ok(value)
    }

    fn mapping_pattern(&mut self) -> Parsed<Pattern> {
        let (mut entries, mut rest) = (Vec::new(), None);
        self.each_until("}", &mut |parser| {
            if parser.eat("**") {
                rest = Some(parser.name()?);
            } else {
                let key = parser.pattern_value()?;
                parser.expect(":")?;
                entries.push((key, parser.pattern()?));
            }
            Ok(())
        })?;
        Ok(Pattern::Mapping { entries, rest })
    }
}
