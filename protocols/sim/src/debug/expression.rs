//! Evaluates an expression in the language of a learner's program.

use super::TreeWriter;
use crate::ActorId;
use std::any::Any;

/// Why an expression has no value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum EvaluationError {
    Syntax(String),
    /// It would change the node's state, or send, write or print something.
    Mutates,
    /// It exceeded its limit on steps or memory.
    Endless,
    /// It raised this exception. It may succeed at another point in the run.
    Raised(String),
}

/// A compiled expression.
pub trait Expression: Send {
    /// Writes the value on `node`, whose [state](crate::Simulation::actor_state) is given. Writes nothing if it runs no program.
    ///
    /// # Errors
    /// If the expression has no value in this state.
    fn evaluate(
        &mut self,
        node: ActorId,
        state: &dyn Any,
        writer: &mut TreeWriter<'_>,
    ) -> Result<(), EvaluationError>;

    /// The work that the latest evaluation took, in typical events.
    fn cost(&self) -> u64;
}

/// An expression, or why it does not compile.
pub type CompiledExpression = Result<Box<dyn Expression>, EvaluationError>;
