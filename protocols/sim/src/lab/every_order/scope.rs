//! The requests and the faults that a check may use.

use crate::client::excerpt;
use crate::command::{ActorSelector, Command, LinkSelector, parse_command};
use crate::ids::ActorId;
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;
use text::english::{join_as_prose_list, plural_form, pluralize};
use text::shorten;

const MAX_REQUESTS: usize = 50;

/// How often something may happen in one run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Allowance {
    UpTo(u8),
    Any,
}

impl Default for Allowance {
    fn default() -> Self {
        Self::UpTo(0)
    }
}

impl Allowance {
    pub fn is_zero(self) -> bool {
        self == Self::UpTo(0)
    }

    /// What is left after one more use.
    pub fn less_one(self) -> Self {
        match self {
            Self::UpTo(count) => Self::UpTo(count.saturating_sub(1)),
            Self::Any => Self::Any,
        }
    }
}

impl fmt::Display for Allowance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::UpTo(count) => count.fmt(f),
            Self::Any => f.write_str("any"),
        }
    }
}

impl FromStr for Allowance {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text == "any" {
            return Ok(Self::Any);
        }
        let wrong = |_| format!("“{}” is not a count. Write a number from 0 to 255, or “any”", excerpt(text));
        text.parse().map(Self::UpTo).map_err(wrong)
    }
}

/// Its text form is `write c1 1 7; read c2 1; timeouts=1`.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Scope {
    /// Each client sends its own in this order, one at a time.
    pub requests: Vec<Command>,
    pub timeouts: Allowance,
    pub losses: Allowance,
    pub duplicates: Allowance,
    pub crashes: Allowance,
}

/// A request, taken apart.
#[derive(Clone, Copy)]
pub struct Request<'a> {
    pub client: ActorId,
    pub verb: &'a str,
    pub words: &'a [Arc<str>],
}

impl<'a> Request<'a> {
    /// Returns `None` unless `command` is a client's request.
    pub fn of(command: &'a Command) -> Option<Self> {
        let request = match command {
            Command::LabCommand { verb, who: ActorSelector::Actor(client), words } => {
                Self { client: *client, verb, words }
            }
            // The parser cannot tell this request from the command that releases held messages.
            Command::Release(LinkSelector::Of(ActorSelector::Actor(client))) => {
                Self { client: *client, verb: "release", words: &[] }
            }
            _ => return None,
        };
        request.client.is_client().then_some(request)
    }
}

impl Scope {
    /// Each allowance, with the noun for what it counts.
    fn allowances(&self) -> [(&'static str, Allowance); 4] {
        [
            ("timeout", self.timeouts),
            ("loss", self.losses),
            ("duplicate", self.duplicates),
            ("crash", self.crashes),
        ]
    }

    /// Such as `no timeouts or faults`, or `up to 1 timeout and up to 2 crashes`.
    pub fn describe_faults(&self) -> String {
        let describe = |(noun, allowance): (&str, Allowance)| match allowance {
            Allowance::UpTo(0) => None,
            Allowance::UpTo(count) => Some(format!("up to {}", pluralize(count.into(), noun))),
            Allowance::Any => Some(format!("any number of {}", plural_form(noun))),
        };
        let allowed = Vec::from_iter(self.allowances().into_iter().filter_map(describe));
        if allowed.is_empty() { "no timeouts or faults".to_owned() } else { join_as_prose_list(allowed) }
    }

    /// What is left of the scope after these moves.
    pub fn after(&self, played: &[Command]) -> Self {
        let mut rest = self.clone();
        for command in played {
            match command {
                Command::Fire { .. } => rest.timeouts = rest.timeouts.less_one(),
                Command::Drop(_) => rest.losses = rest.losses.less_one(),
                Command::Duplicate(_) => rest.duplicates = rest.duplicates.less_one(),
                Command::Crash { .. } => rest.crashes = rest.crashes.less_one(),
                _ => {
                    if let Some(index) = rest.requests.iter().position(|request| request == command) {
                        rest.requests.remove(index);
                    }
                }
            }
        }
        rest
    }

    fn add(&mut self, part: &str) -> Result<(), String> {
        let assignment = part.split_once('=').filter(|(name, _)| !name.trim().contains(' '));
        let Some((name, count)) = assignment else { return self.add_request(part) };

        let allowance = match name.trim() {
            "timeouts" => &mut self.timeouts,
            "losses" => &mut self.losses,
            "duplicates" => &mut self.duplicates,
            "crashes" => &mut self.crashes,
            other => {
                return Err(format!(
                    "a scope has no “{}”. Write timeouts, losses, duplicates or crashes",
                    excerpt(other)
                ));
            }
        };
        *allowance = count.trim().parse()?;
        Ok(())
    }

    fn add_request(&mut self, text: &str) -> Result<(), String> {
        let quoted = shorten::to_fit(text, 40);
        let command = parse_command(text).map_err(|error| format!("“{quoted}”: {error}"))?;
        if Request::of(&command).is_none() {
            return Err(format!(
                "“{quoted}” is not a client's request. A scope lists requests, as in “read c1 1”, and counts, as in “crashes=1”"
            ));
        }
        if self.requests.len() == MAX_REQUESTS {
            return Err(format!("a scope has at most {MAX_REQUESTS} requests. Start with two or three"));
        }
        self.requests.push(command);
        Ok(())
    }
}

impl FromStr for Scope {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut scope = Self::default();
        for part in text.split([';', '\n']).map(str::trim).filter(|part| !part.is_empty()) {
            scope.add(part)?;
        }
        Ok(scope)
    }
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let allowed = self.allowances().into_iter().filter(|(_, allowance)| !allowance.is_zero());
        let counts = allowed.map(|(noun, allowance)| format!("{}={allowance}", plural_form(noun)));
        let parts = Vec::from_iter(self.requests.iter().map(Command::to_string).chain(counts));
        f.write_str(&parts.join("; "))
    }
}
