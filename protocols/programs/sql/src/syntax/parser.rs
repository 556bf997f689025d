//! Parses one statement by recursive descent. Whatever SQL has and the engine lacks is refused by name.

use super::lexer::{Token, TokenKind};
use super::{
    Action, Aggregate, Column, Expression, Instruction, IsolationLevel, Name, Operator, Query, Schema,
    Statement,
};
use crate::{SqlError, SqlState, Type, Value};
use std::sync::Arc;

/// These two limits bound the depth of an expression, and so the stack that it needs.
const MAX_OPERATORS: u32 = 100;
const MAX_NESTING: u32 = 20;
const MAX_COLUMNS: usize = 16;

/// The words that cannot name a table or a column.
const RESERVED: [&str; 22] = [
    "and", "as", "create", "false", "for", "from", "in", "into", "is", "not", "null", "or", "primary",
    "select", "set", "table", "true", "unique", "user", "values", "when", "where",
];

/// Words of SQL that begin something which is not supported.
const UNSUPPORTED: [&str; 47] = [
    "alter",
    "between",
    "case",
    "cast",
    "check",
    "constraint",
    "cross",
    "default",
    "deferrable",
    "distinct",
    "drop",
    "except",
    "exists",
    "explain",
    "foreign",
    "full",
    "group",
    "having",
    "ilike",
    "index",
    "inner",
    "intersect",
    "join",
    "left",
    "like",
    "limit",
    "lock",
    "merge",
    "nowait",
    "offset",
    "on",
    "only",
    "order",
    "prepare",
    "references",
    "release",
    "returning",
    "right",
    "savepoint",
    "share",
    "show",
    "skip",
    "to",
    "truncate",
    "union",
    "using",
    "with",
];

const SUPPORTED: &str = "Use CREATE TABLE, SELECT, INSERT, UPDATE or DELETE on one table, with WHERE, IN, COUNT, SUM and FOR UPDATE";

/// The binary operators, from the loosest binding to the tightest.
pub(super) const PRECEDENCE: [&[(&str, Operator)]; 5] = [
    &[("or", Operator::Or)],
    &[("and", Operator::And)],
    &[
        ("=", Operator::Equal),
        ("<>", Operator::NotEqual),
        ("!=", Operator::NotEqual),
        ("<", Operator::Less),
        ("<=", Operator::AtMost),
        (">", Operator::Greater),
        (">=", Operator::AtLeast),
    ],
    &[("+", Operator::Add), ("-", Operator::Subtract)],
    &[("*", Operator::Multiply), ("/", Operator::Divide), ("%", Operator::Remainder)],
];
const COMPARISON: usize = 2;

type Parsed<T> = Result<T, SqlError>;

struct Parser<'a> {
    tokens: &'a [Token],
    operators: u32,
    nesting: u32,
    into: Vec<Name>,
}

/// Parses the tokens of one statement, without comments or a semicolon.
pub fn parse(tokens: &[Token]) -> Parsed<Instruction> {
    let mut parser = Parser { tokens, operators: 0, nesting: 0, into: Vec::new() };
    let instruction = if parser.eat("stop") {
        parser.expect("if")?;
        Instruction::StopIf(parser.expression()?)
    } else if parser.eat("retry") {
        parser.retry()?
    } else {
        Instruction::Send { statement: parser.statement()?, into: std::mem::take(&mut parser.into) }
    };

    if !parser.tokens.is_empty() {
        return Err(parser.unexpected("the end of the statement"));
    }
    Ok(instruction)
}

fn unsupported(what: &str) -> SqlError {
    SqlState::FeatureNotSupported.error(format!("{what} not supported. {SUPPORTED}"))
}

fn unsupported_subquery() -> SqlError {
    let advice = "In a script, keep a result with “select count(*) into :n from …”, and then use :n";
    SqlState::FeatureNotSupported.error(format!("subqueries are not supported. {advice}"))
}

impl Parser<'_> {
    fn peek(&self) -> Option<&TokenKind> {
        self.tokens.first().map(|token| &token.kind)
    }

    fn is_next(&self, text: &str) -> bool {
        match self.peek() {
            Some(TokenKind::Word(word)) => word == text,
            Some(TokenKind::Symbol(symbol)) => *symbol == text,
            _ => false,
        }
    }

    fn advance(&mut self) {
        self.tokens.split_off_first();
    }

    /// Skips the keyword or symbol `text` if it comes next.
    fn eat(&mut self, text: &str) -> bool {
        let is_next = self.is_next(text);
        if is_next {
            self.advance();
        }
        is_next
    }

    fn expect(&mut self, text: &str) -> Parsed<()> {
        if self.eat(text) { Ok(()) } else { Err(self.unexpected(&format!("“{}”", text.to_uppercase()))) }
    }

    fn unexpected(&self, expected: &str) -> SqlError {
        match self.peek() {
            Some(TokenKind::Word(word)) if UNSUPPORTED.contains(&word.as_str()) => {
                unsupported(&format!("{} is", word.to_uppercase()))
            }
            Some(TokenKind::Symbol(".")) => unsupported("fractions and qualified names are"),
            Some(token) => {
                SqlState::SyntaxError.error(format!("syntax error at “{token}”: expected {expected}"))
            }
            None => SqlState::SyntaxError.error(format!("the statement ends too early: expected {expected}")),
        }
    }

    fn name(&mut self) -> Parsed<Name> {
        let is_keyword = |word: &str| RESERVED.contains(&word) || UNSUPPORTED.contains(&word);
        let name = match self.peek() {
            Some(TokenKind::Word(word)) if !is_keyword(word) => Name::from(word.as_str()),
            Some(TokenKind::QuotedName(name)) => Name::from(name.as_str()),
            _ => return Err(self.unexpected("a name")),
        };
        self.advance();
        Ok(name)
    }

    fn list<T>(&mut self, mut item: impl FnMut(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.eat(",") {
            items.push(item(self)?);
        }
        Ok(items)
    }

    fn bracketed_list<T>(&mut self, item: impl FnMut(&mut Self) -> Parsed<T>) -> Parsed<Vec<T>> {
        self.expect("(")?;
        let items = self.list(item)?;
        self.expect(")")?;
        Ok(items)
    }

    fn retry(&mut self) -> Parsed<Instruction> {
        if self.eat("if") {
            return self.expression().map(Instruction::RetryIf);
        }
        if self.eat("on") && self.eat("abort") {
            return Ok(Instruction::RetryOnAbort);
        }
        Err(SqlState::SyntaxError.error("write RETRY ON ABORT, or RETRY IF and a condition"))
    }

    fn statement(&mut self) -> Parsed<Statement> {
        if self.eat("create") {
            return Ok(Statement::CreateTable(Arc::new(self.create_table()?)));
        }
        if self.eat("set") {
            self.expect("transaction")?;
            return self.isolation_level().map(Statement::SetTransaction);
        }
        if self.eat("begin") || self.eat("start") {
            self.skip_noise_word();
            let level = if self.tokens.is_empty() { None } else { Some(self.isolation_level()?) };
            return Ok(Statement::Begin(level));
        }

        let ending = match () {
            () if self.eat("commit") || self.eat("end") => Statement::Commit,
            () if self.eat("rollback") || self.eat("abort") => Statement::Rollback,
            () => return Ok(Statement::Query(Arc::new(self.query()?))),
        };
        self.skip_noise_word();
        Ok(ending)
    }

    fn skip_noise_word(&mut self) {
        if !self.eat("transaction") {
            self.eat("work");
        }
    }

    fn isolation_level(&mut self) -> Parsed<IsolationLevel> {
        if self.is_next("read") {
            return Err(unsupported("READ ONLY and READ WRITE are"));
        }
        self.expect("isolation")?;
        self.expect("level")?;

        if self.eat("serializable") {
            Ok(IsolationLevel::Serializable)
        } else if self.eat("repeatable") {
            self.expect("read").map(|()| IsolationLevel::RepeatableRead)
        } else if self.eat("read") && (self.eat("committed") || self.eat("uncommitted")) {
            // PostgreSQL has no dirty reads, whatever a client asks for.
            Ok(IsolationLevel::ReadCommitted)
        } else {
            Err(self.unexpected("READ COMMITTED, REPEATABLE READ or SERIALIZABLE"))
        }
    }

    fn create_table(&mut self) -> Parsed<Schema> {
        self.expect("table")?;
        let name = self.name()?;
        let mut columns = Vec::new();
        let mut keys: Vec<(bool, Vec<Name>)> = Vec::new();
        self.bracketed_list(|parser| {
            match parser.key_kind()? {
                Some(is_primary) => keys.push((is_primary, parser.bracketed_list(Self::name)?)),
                None => columns.push(parser.column(&mut keys)?),
            }
            Ok(())
        })?;
        build_schema(name, columns, keys)
    }

    /// Reads `PRIMARY KEY` or `UNIQUE`, and returns whether it was the former.
    fn key_kind(&mut self) -> Parsed<Option<bool>> {
        if self.eat("primary") {
            return self.expect("key").map(|()| Some(true));
        }
        Ok(self.eat("unique").then_some(false))
    }

    fn column(&mut self, keys: &mut Vec<(bool, Vec<Name>)>) -> Parsed<Column> {
        let name = self.name()?;
        let is_big = self.is_next("bigint");
        let data_type = match self.peek() {
            Some(TokenKind::Word(word)) => match word.as_str() {
                "int" | "integer" | "bigint" => Type::Integer,
                "bool" | "boolean" => Type::Boolean,
                "text" => Type::Text,
                _ => {
                    let message =
                        format!("the type “{word}” is not supported. Use int, bigint, boolean or text");
                    return Err(SqlState::FeatureNotSupported.error(message));
                }
            },
            _ => return Err(self.unexpected("a type")),
        };
        self.advance();

        let mut is_not_null = false;
        loop {
            if let Some(is_primary) = self.key_kind()? {
                keys.push((is_primary, vec![name.clone()]));
            } else if self.eat("not") {
                self.expect("null")?;
                is_not_null = true;
            } else {
                return Ok(Column { name, data_type, is_big, is_not_null });
            }
        }
    }

    fn query(&mut self) -> Parsed<Query> {
        if self.eat("select") {
            return self.select();
        }
        if self.eat("insert") {
            self.expect("into")?;
            let table = self.name()?;
            let columns = if self.is_next("(") { self.bracketed_list(Self::name)? } else { Vec::new() };
            if self.is_next("select") {
                return Err(unsupported("INSERT … SELECT is"));
            }
            self.expect("values")?;
            let rows = self.list(|parser| parser.bracketed_list(Self::expression))?;
            return Ok(Query { table, filter: Expression::TRUE, action: Action::Insert { columns, rows } });
        }
        if self.eat("update") {
            let table = self.name()?;
            self.expect("set")?;
            let assignments = self.list(|parser| {
                let column = parser.name()?;
                parser.expect("=")?;
                Ok((column, parser.expression()?))
            })?;
            return Ok(Query { table, filter: self.filter()?, action: Action::Update(assignments) });
        }
        if self.eat("delete") {
            self.expect("from")?;
            return Ok(Query { table: self.name()?, filter: self.filter()?, action: Action::Delete });
        }
        Err(self.unexpected("a statement, such as SELECT, UPDATE or COMMIT"))
    }

    fn select(&mut self) -> Parsed<Query> {
        let outputs = if self.eat("*") { Vec::new() } else { self.list(Self::output)? };
        if self.eat("into") {
            self.into = self.list(Self::variable)?;
        }

        self.expect("from")?;
        let table = self.name()?;
        if self.is_next(",") {
            return Err(unsupported("joins are"));
        }
        let filter = self.filter()?;

        let for_update = self.eat("for");
        if for_update {
            self.expect("update")?;
        }
        Ok(Query { table, filter, action: Action::Select { outputs, for_update } })
    }

    /// A result has no column names, so an alias is skipped.
    fn output(&mut self) -> Parsed<Expression> {
        let output = self.expression()?;
        if self.eat("as") {
            self.name()?;
        }
        Ok(output)
    }

    fn variable(&mut self) -> Parsed<Name> {
        let Some(TokenKind::Variable(name)) = self.peek() else {
            return Err(self.unexpected("a variable, such as :total"));
        };
        let name = Name::from(name.as_str());
        self.advance();
        Ok(name)
    }

    fn filter(&mut self) -> Parsed<Expression> {
        if self.eat("where") { self.expression() } else { Ok(Expression::TRUE) }
    }

    fn expression(&mut self) -> Parsed<Expression> {
        self.nested(|parser| parser.binary(0))
    }

    fn nested(&mut self, parse: impl FnOnce(&mut Self) -> Parsed<Expression>) -> Parsed<Expression> {
        if self.nesting == MAX_NESTING {
            return Err(SqlState::ProgramLimitExceeded
                .error(format!("an expression is nested more than {MAX_NESTING} deep")));
        }
        self.nesting += 1;
        let expression = parse(self);
        self.nesting -= 1;
        expression
    }

    fn binary(&mut self, level: usize) -> Parsed<Expression> {
        let Some(operators) = PRECEDENCE.get(level) else { return self.operand() };
        if level == COMPARISON && self.eat("not") {
            return Ok(Expression::Not(Box::new(self.nested(|parser| parser.binary(level))?)));
        }

        let mut left = self.tighter_than(level)?;
        while let Some((_, operator)) = operators.iter().find(|(text, _)| self.eat(text)) {
            self.operators += 1;
            if self.operators > MAX_OPERATORS {
                return Err(SqlState::ProgramLimitExceeded
                    .error(format!("a statement has more than {MAX_OPERATORS} operators")));
            }
            left = Expression::Binary(*operator, Box::new([left, self.tighter_than(level)?]));
            if level == COMPARISON {
                break;
            }
        }

        if level == COMPARISON && self.eat("is") {
            let is_negated = self.eat("not");
            self.expect("null")?;
            left = Expression::IsNull(Box::new(left)).negated_if(is_negated);
        }
        Ok(left)
    }

    /// An operand of an operator of this level. IN binds more tightly than a comparison, and less tightly than arithmetic.
    fn tighter_than(&mut self, level: usize) -> Parsed<Expression> {
        let operand = self.binary(level + 1)?;
        if level != COMPARISON || !(self.is_next("not") || self.is_next("in")) {
            return Ok(operand);
        }

        let is_negated = self.eat("not");
        self.expect("in")?;
        Ok(Expression::In(Box::new(operand), self.bracketed_list(Self::expression)?).negated_if(is_negated))
    }

    fn operand(&mut self) -> Parsed<Expression> {
        if self.eat("-") {
            let zero = Expression::Literal(Value::Integer(0));
            return Ok(Expression::Binary(Operator::Subtract, Box::new([zero, self.nested(Self::operand)?])));
        }
        if self.eat("(") {
            let inner = self.expression()?;
            return self.expect(")").map(|()| inner);
        }

        let value = match self.peek() {
            Some(TokenKind::Integer(value)) => Value::Integer(*value),
            Some(TokenKind::Text(text)) => Value::Text(text.as_str().into()),
            Some(TokenKind::Variable(_)) => return self.variable().map(Expression::Variable),
            _ if self.is_next("null") => Value::Null,
            _ if self.is_next("true") || self.is_next("false") => Value::Boolean(self.is_next("true")),
            _ if self.is_next("select") || self.is_next("exists") => return Err(unsupported_subquery()),
            Some(TokenKind::Word(_) | TokenKind::QuotedName(_)) => return self.column_or_call(),
            _ => return Err(self.unexpected("a value or a column")),
        };
        self.advance();
        Ok(Expression::Literal(value))
    }

    fn column_or_call(&mut self) -> Parsed<Expression> {
        let name = self.name()?;
        if !self.eat("(") {
            return Ok(Expression::Column(name));
        }

        let (aggregate, argument) = match &*name {
            "count" if self.eat("*") => (Aggregate::Count, Expression::TRUE),
            "count" => (Aggregate::Count, self.expression()?),
            "sum" => (Aggregate::Sum, self.expression()?),
            _ => return Err(unsupported(&format!("the function “{name}” is"))),
        };
        self.expect(")")?;
        Ok(Expression::Aggregate(aggregate, Box::new(argument)))
    }
}

/// Each of `keys` says whether it is the primary key, and names its columns.
fn build_schema(name: Name, mut columns: Vec<Column>, mut keys: Vec<(bool, Vec<Name>)>) -> Parsed<Schema> {
    if columns.len().max(keys.len()) > MAX_COLUMNS {
        return Err(SqlState::ProgramLimitExceeded
            .error(format!("a table can have at most {MAX_COLUMNS} columns and keys")));
    }
    if keys.iter().filter(|(is_primary, _)| *is_primary).count() > 1 {
        return Err(
            SqlState::InvalidTableDefinition.error(format!("table “{name}” has more than one primary key"))
        );
    }
    super::expression::check_distinct(columns.iter().map(|column| &column.name), SqlState::DuplicateColumn)?;

    // PostgreSQL checks the primary key first.
    keys.sort_by_key(|(is_primary, _)| !is_primary);
    let mut indices = Vec::new();
    for (is_primary, names) in keys {
        let key =
            names.iter().map(|name| super::expression::find_column(&columns, name).map(|index| index as u8));
        let key = key.collect::<Parsed<Vec<u8>>>()?;
        key.iter().for_each(|index| columns[usize::from(*index)].is_not_null |= is_primary);
        indices.push(key);
    }
    Ok(Schema { name, columns, keys: indices })
}
