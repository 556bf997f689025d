//! The actions and the condition with which a lesson checks every order of moves.

use run::Playback;
use run::search::every_order::{self, Scope};
use run::search::order_check::{Position, Status};

use crate::condition::ConditionValue;
use crate::format::file::StepAction;
use crate::format::suggestions::unknown_word_message;

/// What `orders(…)` can ask about.
const SUBJECTS: [&str; 11] = [
    "done",
    "fails",
    "passes",
    "unfinished",
    "refused",
    "states",
    "depth",
    "length",
    "requests",
    "outcomes",
    "stuck",
];

#[derive(Clone, Debug, PartialEq)]
pub enum OrderAction {
    /// `check orders SCOPE` or `guide orders SCOPE`.
    Check { scope: Option<Scope>, is_guided: bool },
    /// `open failure`.
    OpenFailure,
}

impl std::fmt::Display for OrderAction {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self::Check { scope, is_guided } = self else { return f.write_str("open failure") };
        f.write_str(if *is_guided { "guide orders" } else { "check orders" })?;
        scope.iter().try_for_each(|scope| write!(f, " {}", scope.to_string().replace(';', ",")))
    }
}

impl OrderAction {
    /// Parses the text after `check orders` or `guide orders`. It has commas for semicolons, which separate actions.
    pub(crate) fn parse_check(scope: &str, is_guided: bool) -> Result<Self, String> {
        let scope = match scope.trim() {
            "" => None,
            text => Some(text.replace(',', ";").parse()?),
        };
        Ok(Self::Check { scope, is_guided })
    }

    /// Only asks for a check. The caller decides whether to wait for its answer.
    pub(crate) fn start(self, playback: &mut Playback) -> Result<(), String> {
        let Self::Check { scope, is_guided } = self else { return open_failure(playback) };
        if !every_order::is_available(playback.run()) {
            return Err("only a lab that runs a Python program can check every order".to_owned());
        }

        let previous = playback.latest_order_scope().cloned();
        let scope = scope.or(previous).unwrap_or_else(|| every_order::default_scope(playback.run()));
        if is_guided {
            return playback.request_order_guide(scope);
        }
        playback.request_order_check(scope, Position::shown_by(playback));
        Ok(())
    }
}

fn open_failure(playback: &mut Playback) -> Result<(), String> {
    playback.finish_order_check();
    let failure = playback.order_report().and_then(|report| report.failure.as_ref());
    let end =
        failure.ok_or("no check has found a failing run. Put “check orders” before this action")?.end()?;
    playback.switch_run_keeping_old_branch(end.run, end.moment);
    Ok(())
}

impl StepAction {
    /// Whether this is `check orders`, `guide orders` or `open failure`.
    pub fn is_about_orders(&self) -> bool {
        matches!(self, Self::Orders(_))
    }
}

/// Checks the arguments of `orders(…)`.
pub(crate) fn validate(subject: &str, argument_count: usize) -> Result<(), String> {
    if !SUBJECTS.contains(&subject) {
        return Err(unknown_word_message("argument of orders(…)", subject, &SUBJECTS));
    }
    if argument_count > 1 + usize::from(subject == "outcomes") {
        return Err(format!("“orders({subject}, …)” has too many arguments. Write orders({subject})"));
    }
    Ok(())
}

/// The value of `orders(subject)`, or of `orders(outcomes, response)` if `response` is not empty.
pub(crate) fn evaluate(subject: &str, response: &str, playback: &Playback) -> ConditionValue {
    let Some((check, report)) = playback.order_check().zip(playback.order_report()) else {
        return ConditionValue::Missing;
    };
    let has_status = |status| ConditionValue::Bool(report.status == status);
    let outcomes = report.has_every_outcome.then(|| check.possible_outcomes());

    let count = match subject {
        "done" => return ConditionValue::Bool(true),
        "fails" => return has_status(Status::Fails),
        "passes" => return has_status(Status::Passes),
        "unfinished" => return has_status(Status::Unfinished),
        "refused" => return has_status(Status::Refused),
        "states" => report.counts.as_ref().map(|counts| counts.states),
        "depth" => report.counts.as_ref().map(|counts| u64::from(counts.depth)),
        "length" => report.failure.as_ref().map(|failure| failure.moves.len() as u64),
        "requests" => Some(check.request.scope.requests.len() as u64),
        "stuck" => outcomes.map(|all| all.filter(|outcome| outcome.is_stuck).count() as u64),
        "outcomes" => outcomes.map(|all| {
            let matching = all.filter(|outcome| {
                response.is_empty() || outcome.results.iter().any(|result| result.response == response)
            });
            matching.count() as u64
        }),
        _ => None,
    };
    count.and_then(|count| i64::try_from(count).ok()).map_or(ConditionValue::Missing, ConditionValue::Number)
}
