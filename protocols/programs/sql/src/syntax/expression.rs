//! Expressions: their types, and their values in SQL's three-valued logic.

use super::{Action, Column, Name, Query};
use crate::{Row, SqlError, SqlState, Type, Value};

#[derive(Clone, Debug, PartialEq)]
pub enum Expression {
    Literal(Value),
    Column(Name),
    Variable(Name),
    Not(Box<Self>),
    IsNull(Box<Self>),
    In(Box<Self>, Vec<Self>),
    Binary(Operator, Box<[Self; 2]>),
    Aggregate(Aggregate, Box<Self>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operator {
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Aggregate {
    Count,
    Sum,
}

/// What an expression can refer to. The default has nothing.
#[derive(Clone, Copy, Default)]
pub struct Scope<'a> {
    pub columns: &'a [Column],
    pub row: &'a [Value],
    /// The rows over which an aggregate ranges.
    pub group: &'a [Row],
}

/// Whether an expression is about one row, or about all rows together.
#[derive(Clone, Copy, PartialEq)]
enum Subject {
    Row,
    Group,
}

pub(super) fn find_column(columns: &[Column], name: &str) -> Result<usize, SqlError> {
    let index = columns.iter().position(|column| *column.name == *name);
    index.ok_or_else(|| SqlState::UndefinedColumn.error(format!("column “{name}” does not exist")))
}

pub(super) fn check_distinct<'a>(
    mut names: impl Iterator<Item = &'a Name> + Clone,
    state: SqlState,
) -> Result<(), SqlError> {
    while let Some(name) = names.next() {
        if names.clone().any(|other| other == name) {
            return Err(state.error(format!("column “{name}” is listed more than once")));
        }
    }
    Ok(())
}

fn out_of_range() -> SqlError {
    SqlState::NumericValueOutOfRange.error("integer out of range")
}

impl Expression {
    pub const TRUE: Self = Self::Literal(Value::Boolean(true));

    pub(super) fn negated_if(self, is_negated: bool) -> Self {
        if is_negated { Self::Not(Box::new(self)) } else { self }
    }

    /// Replaces each of these variables with its latest value.
    pub fn substitute(&mut self, variables: &[(Name, Value)]) {
        match self {
            Self::Variable(name) => {
                if let Some((_, value)) = variables.iter().rfind(|(other, _)| other == name) {
                    *self = Self::Literal(value.clone());
                }
            }
            Self::Not(inner) | Self::IsNull(inner) | Self::Aggregate(_, inner) => inner.substitute(variables),
            Self::In(inner, list) => {
                list.iter_mut().chain([&mut **inner]).for_each(|item| item.substitute(variables))
            }
            Self::Binary(_, operands) => {
                operands.iter_mut().for_each(|operand| operand.substitute(variables))
            }
            Self::Literal(_) | Self::Column(_) => {}
        }
    }

    pub fn has_aggregate(&self) -> bool {
        self.has_part(&|part| matches!(part, Self::Aggregate(..)))
    }

    pub fn mentions_column(&self, name: &Name) -> bool {
        self.has_part(&|part| matches!(part, Self::Column(column) if column == name))
    }

    fn has_part(&self, is_wanted: &dyn Fn(&Self) -> bool) -> bool {
        let is_in = |inner: &Self| inner.has_part(is_wanted);
        is_wanted(self)
            || match self {
                Self::Not(inner) | Self::IsNull(inner) | Self::Aggregate(_, inner) => is_in(inner),
                Self::In(inner, list) => is_in(inner) || list.iter().any(is_in),
                Self::Binary(_, operands) => operands.iter().any(is_in),
                Self::Literal(_) | Self::Column(_) | Self::Variable(_) => false,
            }
    }

    /// Evaluates a condition that refers to no table.
    pub fn holds(&self) -> Result<bool, SqlError> {
        self.check_type(Type::Boolean, &[], Subject::Row)?;
        Ok(self.evaluate(Scope::default())?.is_true())
    }

    fn check_type(&self, expected: Type, columns: &[Column], subject: Subject) -> Result<(), SqlError> {
        match self.type_of(columns, subject)? {
            Some(found) if found != expected => Err(SqlState::DatatypeMismatch
                .error(format!("expected a value of type {expected}, but found one of type {found}"))),
            _ => Ok(()),
        }
    }

    /// Returns `None` for NULL, which fits any type.
    fn type_of(&self, columns: &[Column], subject: Subject) -> Result<Option<Type>, SqlError> {
        let type_of = |inner: &Self| inner.type_of(columns, subject);
        let check_operands = |left: Option<Type>, right: Option<Type>| match left.zip(right) {
            Some((left, right)) if left != right => {
                Err(SqlState::UndefinedFunction.error(format!("no operator combines {left} with {right}")))
            }
            _ => Ok(()),
        };

        let result = match self {
            Self::Literal(value) => return Ok(value.type_of()),
            Self::Variable(name) => {
                return Err(SqlState::UndefinedParameter
                    .error(format!("“:{name}” has no value. Set it with SELECT … INTO :{name}")));
            }
            Self::Column(name) if subject == Subject::Group => {
                find_column(columns, name)?;
                return Err(
                    SqlState::GroupingError.error(format!("column “{name}” must be inside COUNT or SUM"))
                );
            }
            Self::Column(name) => columns[find_column(columns, name)?].data_type,
            Self::Aggregate(..) if subject == Subject::Row => {
                return Err(
                    SqlState::GroupingError.error("COUNT and SUM are allowed only in the list of a SELECT")
                );
            }
            Self::Aggregate(aggregate, argument) => {
                let argument = argument.type_of(columns, Subject::Row)?;
                check_operands(argument, (*aggregate == Aggregate::Sum).then_some(Type::Integer))?;
                Type::Integer
            }
            Self::Not(inner) => inner.check_type(Type::Boolean, columns, subject).map(|()| Type::Boolean)?,
            Self::IsNull(inner) => type_of(inner).map(|_| Type::Boolean)?,
            Self::In(inner, list) => {
                let expected = type_of(inner)?;
                list.iter().try_for_each(|item| check_operands(expected, type_of(item)?))?;
                Type::Boolean
            }
            Self::Binary(Operator::And | Operator::Or, operands) => {
                operands
                    .iter()
                    .try_for_each(|operand| operand.check_type(Type::Boolean, columns, subject))?;
                Type::Boolean
            }
            Self::Binary(operator, operands) if operator.is_comparison() => {
                check_operands(type_of(&operands[0])?, type_of(&operands[1])?)?;
                Type::Boolean
            }
            Self::Binary(_, operands) => {
                operands
                    .iter()
                    .try_for_each(|operand| check_operands(type_of(operand)?, Some(Type::Integer)))?;
                Type::Integer
            }
        };
        Ok(Some(result))
    }

    /// The types must have been checked.
    pub(crate) fn evaluate(&self, scope: Scope<'_>) -> Result<Value, SqlError> {
        Ok(match self {
            Self::Literal(value) => value.clone(),
            Self::Variable(_) => Value::Null,
            Self::Column(name) => scope.row[find_column(scope.columns, name)?].clone(),
            Self::Not(inner) => match inner.evaluate(scope)? {
                Value::Boolean(value) => Value::Boolean(!value),
                _ => Value::Null,
            },
            Self::IsNull(inner) => Value::Boolean(inner.evaluate(scope)? == Value::Null),
            Self::In(inner, list) => {
                let value = inner.evaluate(scope)?;
                list.iter().try_fold(Value::Boolean(false), |found, item| {
                    Operator::Or.apply(&found, &Operator::Equal.apply(&value, &item.evaluate(scope)?)?)
                })?
            }
            Self::Binary(operator, operands) => match (operator, operands[0].evaluate(scope)?) {
                (Operator::And, left @ Value::Boolean(false))
                | (Operator::Or, left @ Value::Boolean(true)) => left,
                (_, left) => operator.apply(&left, &operands[1].evaluate(scope)?)?,
            },
            Self::Aggregate(aggregate, argument) => aggregate.apply(argument, scope)?,
        })
    }
}

impl Operator {
    fn is_comparison(self) -> bool {
        matches!(
            self,
            Self::Equal | Self::NotEqual | Self::Less | Self::AtMost | Self::Greater | Self::AtLeast
        )
    }

    fn apply(self, left: &Value, right: &Value) -> Result<Value, SqlError> {
        let decisive = Value::Boolean(self == Self::Or);
        let (one, other) = match (self, left, right) {
            (Self::And | Self::Or, ..) if *left == decisive || *right == decisive => return Ok(decisive),
            (_, Value::Null, _) | (_, _, Value::Null) => return Ok(Value::Null),
            (Self::And | Self::Or, ..) => return Ok(left.clone()),
            (_, Value::Integer(one), Value::Integer(other)) => (*one, *other),
            _ => (0, 0),
        };

        let integer = |result: Option<i64>| result.map(Value::Integer).ok_or_else(out_of_range);
        match self {
            Self::Divide | Self::Remainder if other == 0 => {
                Err(SqlState::DivisionByZero.error("division by zero"))
            }
            Self::Add => integer(one.checked_add(other)),
            Self::Subtract => integer(one.checked_sub(other)),
            Self::Multiply => integer(one.checked_mul(other)),
            Self::Divide => integer(one.checked_div(other)),
            Self::Remainder => Ok(Value::Integer(one.wrapping_rem(other))),
            Self::Less => Ok(Value::Boolean(left < right)),
            Self::AtMost => Ok(Value::Boolean(left <= right)),
            Self::Greater => Ok(Value::Boolean(left > right)),
            Self::AtLeast => Ok(Value::Boolean(left >= right)),
            _ => Ok(Value::Boolean((left == right) == (self == Self::Equal))),
        }
    }
}

impl Aggregate {
    /// Both skip NULLs. The sum of no values is NULL.
    fn apply(self, argument: &Expression, scope: Scope<'_>) -> Result<Value, SqlError> {
        let mut total = if self == Self::Count { Value::Integer(0) } else { Value::Null };
        for row in scope.group {
            let value = argument.evaluate(Scope { row, ..scope })?;
            total = match (self, &total) {
                _ if value == Value::Null => continue,
                (Self::Count, _) => Operator::Add.apply(&total, &Value::Integer(1))?,
                (Self::Sum, Value::Null) => value,
                (Self::Sum, _) => Operator::Add.apply(&total, &value)?,
            };
        }
        Ok(total)
    }
}

impl Query {
    /// Checks the names and types against a table's columns, so that a mistake is an error even if no row matches.
    pub(crate) fn check(&self, columns: &[Column]) -> Result<(), SqlError> {
        let type_of = |name: &Name| find_column(columns, name).map(|index| columns[index].data_type);
        self.filter.check_type(Type::Boolean, columns, Subject::Row)?;

        match &self.action {
            Action::Select { outputs, for_update } => {
                let subject =
                    if outputs.iter().any(Expression::has_aggregate) { Subject::Group } else { Subject::Row };
                if *for_update && subject == Subject::Group {
                    return Err(SqlState::FeatureNotSupported
                        .error("FOR UPDATE is not allowed with aggregate functions"));
                }
                outputs.iter().try_for_each(|output| output.type_of(columns, subject).map(drop))
            }
            Action::Insert { columns: names, rows } => {
                check_distinct(names.iter(), SqlState::DuplicateColumn)?;
                let types = match names.is_empty() {
                    true => columns.iter().map(|column| column.data_type).collect(),
                    false => names.iter().map(type_of).collect::<Result<Vec<_>, _>>()?,
                };

                // Without a list of columns, the last ones may be left out.
                let width = if names.is_empty() { rows[0].len().min(types.len()) } else { types.len() };
                if rows.iter().any(|row| row.len() != width) {
                    return Err(
                        SqlState::SyntaxError.error(format!("each row of this INSERT needs {width} values"))
                    );
                }
                let mut values = rows.iter().flat_map(|row| row.iter().zip(&types));
                values.try_for_each(|(value, expected)| value.check_type(*expected, &[], Subject::Row))
            }
            Action::Update(assignments) => {
                check_distinct(assignments.iter().map(|(name, _)| name), SqlState::SyntaxError)?;
                assignments
                    .iter()
                    .try_for_each(|(name, value)| value.check_type(type_of(name)?, columns, Subject::Row))
            }
            Action::Delete => Ok(()),
        }
    }
}

/// Returns `row` with these columns set, which must fit their constraints.
pub(crate) fn assign<'a>(
    columns: &[Column],
    row: &[Value],
    assignments: impl Iterator<Item = (&'a Name, &'a Expression)>,
) -> Result<Row, SqlError> {
    let mut values = row.to_vec();
    for (name, value) in assignments {
        values[find_column(columns, name)?] = value.evaluate(Scope { columns, row, group: &[] })?;
    }

    let mut cells = columns.iter().zip(&values);
    if cells.clone().any(|(column, value)| matches!(value, Value::Integer(number) if !column.is_big && i32::try_from(*number).is_err())) {
        return Err(out_of_range());
    }
    match cells.find(|(column, value)| column.is_not_null && **value == Value::Null) {
        Some((column, _)) => Err(SqlState::NotNullViolation
            .error(format!("null value in column “{}” violates its not-null constraint", column.name))),
        None => Ok(values.into()),
    }
}
