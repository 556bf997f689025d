//! Lists the runs of one line in an event, and evaluates a condition before each.

use super::handler::Handler;
use super::{PythonDebuggee, line_values};
use crate::languages::python::watch::PythonWatch;
use python::trace::{Candidate, Trace, candidates_for_line};
use python::{Machine, Value};
use sim::ActorId;
use sim::debug::{EvaluationError, Expression as _, LineVisit};

/// The number of copies of a machine that are made in one replay, to evaluate a condition on.
const PAUSES_PER_REPLAY: usize = 100;
/// Copying a machine to evaluate a condition on it takes about as long as this many events.
const COPY_COST: u64 = 4;

type Outcome = Result<bool, EvaluationError>;

impl PythonDebuggee {
    /// If the condition never holds, the result may be a single visit that stands for all.
    pub(super) fn visits_of(
        &self,
        handlers: &[Handler],
        line: u32,
        mut condition: Option<&mut PythonWatch>,
    ) -> Vec<LineVisit> {
        if let Some(meets_condition) =
            condition.as_deref_mut().and_then(|it| self.rule_out(handlers, line, it))
        {
            return vec![LineVisit { step: 0, values: Vec::new(), meets_condition }];
        }
        let (mut visits, mut first_step) = (Vec::new(), 0);
        for handler in handlers {
            let replay = |probe| handler.replay(probe);
            let Some(trace) = Trace::record_line(line, &replay) else { break };
            let runs = (0..).zip(&trace.steps).filter(|(_, step)| step.line == line && !step.is_resumption);
            let runs: Vec<u32> = runs.map(|(index, _)| index).collect();
            for runs in runs.chunks(PAUSES_PER_REPLAY) {
                let pauses = if condition.is_some() { trace.pauses(runs, &replay) } else { Vec::new() };
                for (index, &step) in runs.iter().enumerate() {
                    let meets_condition = match condition.as_deref_mut().zip(pauses.get(index)) {
                        Some((condition, pause)) => {
                            let locals = pause.frames.last().map_or(&[][..], |frame| &frame.locals);
                            let locals = Vec::from_iter(locals.iter().map(|it| (&*it.name, it.value)));
                            self.evaluate(condition, &pause.machine, handler.node_id(), &locals)
                        }
                        None => Ok(true),
                    };
                    // Each further evaluation of an endless condition would use up its whole limit.
                    let is_fatal = !matches!(meets_condition, Ok(_) | Err(EvaluationError::Raised(_)));
                    let values = line_values(&trace.steps[step as usize]);
                    visits.push(LineVisit { step: first_step + step, values, meets_condition });
                    if is_fatal {
                        return visits;
                    }
                }
            }
            first_step += trace.steps.len() as u32;
        }
        visits
    }

    /// Shows without a trace that the condition never holds, by returning false, or its exception if it always raises one.
    fn rule_out(&self, handlers: &[Handler], line: u32, condition: &mut PythonWatch) -> Option<Outcome> {
        let mut summary = None;
        for handler in handlers {
            for Candidate { machine, locals } in candidates_for_line(line, &|probe| handler.replay(probe))? {
                let locals = Vec::from_iter(locals.iter().map(|(name, value)| (&**name, *value)));
                match self.evaluate(condition, &machine, handler.node_id(), &locals) {
                    Ok(false) => summary = Some(Ok(false)),
                    raised @ Err(EvaluationError::Raised(_)) => summary = summary.or(Some(raised)),
                    _ => return None,
                }
            }
        }
        summary
    }

    fn evaluate(
        &self,
        condition: &mut PythonWatch,
        machine: &Machine,
        node: ActorId,
        locals: &[(&str, Value)],
    ) -> Outcome {
        let outcome = condition.holds(machine, node, locals);
        self.other_cost.update(|cost| cost + COPY_COST + condition.cost());
        outcome
    }
}
