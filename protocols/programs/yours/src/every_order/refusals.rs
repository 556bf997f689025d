//! What the search cannot model, and what a learner can do about it.

use crate::languages::errors::program_line_phrase;
use crate::settings::Settings;
use python::Outside;
use sim::kit::capitalized;
use sim::lab::every_order::{Refusal, Scope};
use sim::prelude::*;

/// Fails if the lab's settings rule out a sound answer, whatever the program does.
pub(super) fn check_lab(settings: &Settings, scope: &Scope) -> Result<(), Refusal> {
    if let Some(assumptions) = settings.algorithm().map(|algorithm| algorithm.assumptions()) {
        if !assumptions.faults.contains(&FaultClass::Delay) {
            return Err(Refusal::new(
                "This algorithm assumes that messages arrive within a bounded delay. The check lets any timer fire before any \
                 message, so it would report failures that the assumption rules out. Use the random search instead.",
            ));
        }
        if let Some(gap) = assumptions.crash_gap.filter(|_| !scope.crashes.is_zero()) {
            return Err(Refusal::new(format!(
                "This algorithm assumes that crashes are {gap} apart, and the check has no clock. Allow no crashes."
            )));
        }
    }

    match settings.service_actors().find(|(_, name)| !["lin-kv", "lin-tso"].contains(name)) {
        Some((_, name)) => Err(Refusal::new(format!(
            "The program uses {name}, which picks its responses at random. Of the services, only lin-kv and lin-tso can be checked."
        ))),
        None => Ok(()),
    }
}

/// `fault` is a clause, such as `n2 is paused`.
pub(super) fn active_fault(fault: &str) -> Refusal {
    Refusal::new(format!("The check cannot start while {fault}. End that fault first."))
}

/// The refusal for a program that has observed something at `line`.
pub(super) fn observation(outside: Outside, line: u32, settings: &Settings) -> Refusal {
    let place =
        if line == 0 { "the program".to_owned() } else { program_line_phrase(settings.program.locate(line)) };
    let problem = match outside {
        Outside::Clock => {
            "reads a clock. The check tries orders, not times, so it cannot cover every reading. Use a timer, sleep() or the \
             timeout of rpc() instead"
        }
        Outside::Randomness => {
            "depends on a random number. The check cannot try every value, so a random number may only set the length of a \
             timer, sleep() or rpc()"
        }
        Outside::Address => {
            "depends on where an object is in memory, as id() and the default repr() do. Give the object a name or a number \
             instead"
        }
    };
    Refusal { line: (line > 0).then_some(line), reason: format!("{} {problem}.", capitalized(&place)) }
}
