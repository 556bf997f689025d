//! Generates long histories of one register, in which a single read is wrong.

use super::Random;
use std::fmt::Write;

const CLIENTS: usize = 10;
const VALUES: u64 = 40;

/// A response's type and value.
type Response = (&'static str, String);

/// Jepsen's EDN for `calls` reads, writes and compare-and-sets by ten clients. Every value recurs, so a checker has to search for the
/// write that a read saw. If `has_wrong_read`, the first read after three quarters of the calls returns a value that no recent call has
/// written.
pub fn long_register_history(calls: usize, has_wrong_read: bool) -> String {
    let (mut random, mut text) = (Random(7), String::new());
    // Each client's call, and its response once it has taken effect.
    let mut running: [Option<(Call, Option<Response>)>; CLIENTS] = Default::default();
    let (mut state, mut written, mut is_lie_due) = (None, Vec::new(), has_wrong_read);
    while written.len() < calls || running.iter().any(Option::is_some) {
        let client = random.below(CLIENTS as u64) as usize;
        let mut log = |kind: &str, call: Call, value: &str| {
            writeln!(text, "{{:process {client}, :type :{kind}, :f :{}, :value {value}}}", call.name())
                .unwrap();
        };
        running[client] = match running[client].take() {
            None if written.len() == calls => None,
            None => {
                let (old, new) = (random.below(VALUES), random.below(VALUES));
                let call = [Call::Read, Call::Write(new), Call::Cas(old, new)][random.below(3) as usize];
                written.push((call != Call::Read).then_some(new));
                log("invoke", call, &call.argument());
                Some((call, None))
            }
            Some((Call::Read, None)) if is_lie_due && 4 * written.len() > 3 * calls => {
                is_lie_due = false;
                let recent = &written[written.len() - 4 * CLIENTS..];
                let stale = (0..VALUES).find(|value| !recent.contains(&Some(*value))).unwrap();
                log("ok", Call::Read, &stale.to_string());
                None
            }
            Some((call, None)) => Some((call, Some(call.apply(&mut state)))),
            Some((call, Some((kind, value)))) => {
                log(kind, call, &value);
                None
            }
        };
    }
    text
}

#[derive(Clone, Copy, PartialEq)]
enum Call {
    Read,
    Write(u64),
    Cas(u64, u64),
}

impl Call {
    fn name(self) -> &'static str {
        match self {
            Call::Read => "read",
            Call::Write(_) => "write",
            Call::Cas(..) => "cas",
        }
    }

    fn argument(self) -> String {
        match self {
            Call::Read => "nil".to_owned(),
            Call::Write(value) => value.to_string(),
            Call::Cas(old, new) => format!("[{old} {new}]"),
        }
    }

    fn apply(self, state: &mut Option<u64>) -> Response {
        match self {
            Call::Read => return ("ok", state.map_or_else(|| "nil".to_owned(), |value| value.to_string())),
            Call::Cas(old, _) if *state != Some(old) => return ("fail", self.argument()),
            Call::Write(new) | Call::Cas(_, new) => *state = Some(new),
        }
        ("ok", self.argument())
    }
}
