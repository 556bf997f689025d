//! A lab's parameters: their definitions, valid ranges and values. A pothole (a planted bug) is an ordinary switch that is
//! off by default.

use crate::lab::code::ProgramSource;
use crate::names::{self, DisplayNames};
use crate::time::Span;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::sync::Arc;
use text::spelling::{closest_match, did_you_mean_suffix};

/// A parameter's type and valid range.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParameterKind {
    /// `on` or `off`.
    Switch,
    /// An integer in an inclusive range.
    Count {
        /// The smallest valid value.
        min: i64,
        /// The largest valid value.
        max: i64,
    },
    /// A duration in an inclusive range.
    Span {
        /// The shortest valid duration.
        min: Span,
        /// The longest valid duration.
        max: Span,
    },
    /// One of a fixed list of options, given here by name.
    Choice(&'static [&'static str]),
}

/// A parameter's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum ParameterValue {
    /// On or off.
    Switch(bool),
    /// An integer.
    Count(i64),
    /// A duration.
    Span(Span),
    /// The index of the selected option in the list of [`ParameterKind::Choice`].
    Choice(u8),
}

/// The definition of one parameter of a lab.
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    /// The ID that names the parameter in commands and in the URLs of shared runs.
    pub id: &'static str,
    /// The parameter's type and valid range.
    pub kind: ParameterKind,
    /// The parameter's default value.
    pub default: ParameterValue,
    /// The unit of an integer parameter, such as `kB/s`. Empty if the unit is obvious.
    pub unit: &'static str,
    /// A one-sentence description of the parameter for users.
    pub doc: &'static str,
    /// Whether the command `set PARAM=VALUE` can change the parameter during a run. If not, its value is fixed when the run
    /// starts.
    pub live: bool,
    /// Whether the parameter is a switch that enables a planted bug.
    pub pothole: bool,
    /// The parameter's defaults in earlier revisions of the lab, oldest first, each with the revision that replaced it; see
    /// [`Parameter::with_earlier_defaults`].
    pub earlier: &'static [(u32, ParameterValue)],
}

impl Parameter {
    /// Defines a switch that enables a planted bug. It is off by default and may change during a run.
    pub const fn pothole(id: &'static str, doc: &'static str) -> Self {
        Self {
            id,
            kind: ParameterKind::Switch,
            default: ParameterValue::Switch(false),
            unit: "",
            doc,
            live: true,
            pothole: true,
            earlier: &[],
        }
    }

    /// Defines an on/off parameter.
    pub const fn switch(id: &'static str, default: bool, doc: &'static str) -> Self {
        Self {
            id,
            kind: ParameterKind::Switch,
            default: ParameterValue::Switch(default),
            unit: "",
            doc,
            live: false,
            pothole: false,
            earlier: &[],
        }
    }

    /// Defines an integer parameter.
    pub const fn integer(
        id: &'static str,
        default: i64,
        min: i64,
        max: i64,
        unit: &'static str,
        doc: &'static str,
    ) -> Self {
        Self {
            id,
            kind: ParameterKind::Count { min, max },
            default: ParameterValue::Count(default),
            unit,
            doc,
            live: false,
            pothole: false,
            earlier: &[],
        }
    }

    /// Defines a duration parameter.
    pub const fn span(id: &'static str, default: Span, min: Span, max: Span, doc: &'static str) -> Self {
        Self {
            id,
            kind: ParameterKind::Span { min, max },
            default: ParameterValue::Span(default),
            unit: "",
            doc,
            live: false,
            pothole: false,
            earlier: &[],
        }
    }

    /// Defines a choice among `options`. The first is the default.
    pub const fn choice(id: &'static str, options: &'static [&'static str], doc: &'static str) -> Self {
        Self {
            id,
            kind: ParameterKind::Choice(options),
            default: ParameterValue::Choice(0),
            unit: "",
            doc,
            live: false,
            pothole: false,
            earlier: &[],
        }
    }

    /// Overrides the default value.
    pub const fn with_default(mut self, default: ParameterValue) -> Self {
        self.default = default;
        self
    }

    /// Allows the parameter to change during a run.
    pub const fn changeable_during_run(mut self) -> Self {
        self.live = true;
        self
    }

    /// Records the defaults that the parameter had in earlier revisions of the lab, so that saved runs keep their meaning. Each
    /// pair is `(revision, old_default)`: `(2, off)` means that the default was off before revision 2.
    pub const fn with_earlier_defaults(
        mut self,
        defaults_by_revision: &'static [(u32, ParameterValue)],
    ) -> Self {
        self.earlier = defaults_by_revision;
        self
    }

    /// Returns the default for a run created at this revision of the lab.
    pub fn default_at_revision(&self, revision: u32) -> ParameterValue {
        self.earlier.iter().find(|(until, _)| revision < *until).map_or(self.default, |(_, value)| *value)
    }

    /// Parses a value for this parameter.
    ///
    /// # Errors
    /// Says which values are valid.
    pub fn parse_value(&self, text: &str) -> Result<ParameterValue, ParameterError> {
        let wrong = || ParameterError::Value {
            id: self.id.to_owned(),
            given: text.chars().take(30).collect(),
            range: self.describe_range(),
        };
        match self.kind {
            ParameterKind::Switch => match text {
                "on" | "true" | "yes" => Ok(ParameterValue::Switch(true)),
                "off" | "false" | "no" => Ok(ParameterValue::Switch(false)),
                _ => Err(wrong()),
            },
            ParameterKind::Count { min, max } => match text.parse::<i64>() {
                Ok(n) if (min..=max).contains(&n) => Ok(ParameterValue::Count(n)),
                _ => Err(wrong()),
            },
            ParameterKind::Span { min, max } => match text.parse::<Span>() {
                Ok(span) if (min..=max).contains(&span) => Ok(ParameterValue::Span(span)),
                _ => Err(wrong()),
            },
            ParameterKind::Choice(words) => match words.iter().position(|w| *w == text) {
                Some(at) => Ok(ParameterValue::Choice(at as u8)),
                None => Err(wrong()),
            },
        }
    }

    /// Formats a value so that [`Parameter::parse_value`] can parse it.
    pub fn format_value(&self, value: ParameterValue) -> String {
        match (value, self.kind) {
            (ParameterValue::Switch(on), _) => if on { "on" } else { "off" }.to_owned(),
            (ParameterValue::Count(n), _) => n.to_string(),
            (ParameterValue::Span(span), _) => span.to_command_syntax(),
            (ParameterValue::Choice(at), ParameterKind::Choice(words)) => {
                words.get(usize::from(at)).copied().unwrap_or_default().to_owned()
            }
            (ParameterValue::Choice(at), _) => at.to_string(),
        }
    }

    /// Describes the valid values: `on or off`, `1 to 9`.
    pub fn describe_range(&self) -> String {
        match self.kind {
            ParameterKind::Switch => "on or off".to_owned(),
            ParameterKind::Count { min, max } => format!("{min} to {max}"),
            ParameterKind::Span { min, max } => {
                format!("{} to {}", min.to_command_syntax(), max.to_command_syntax())
            }
            ParameterKind::Choice(words) => words.join(", "),
        }
    }
}

/// An unknown parameter or an invalid assignment.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParameterError {
    /// The lab has no parameter with this name.
    #[error("unknown setting “{id}”{}; this lab has {known}", did_you_mean_suffix(.near))]
    Unknown {
        /// The unknown name.
        id: String,
        /// A valid name with a similar spelling to suggest, if there is one.
        near: Option<String>,
        /// The valid names, separated by commas.
        known: String,
    },
    /// The value is invalid for this parameter.
    #[error("“{given}” is not a valid value for {id} (allowed: {range})")]
    Value {
        /// The name of the parameter that was being set.
        id: String,
        /// The invalid value.
        given: String,
        /// A description of the valid values.
        range: String,
    },
    /// The text is not of the form `PARAM=VALUE`.
    #[error("“{0}” is not a valid assignment. Use SETTING=VALUE")]
    Form(String),
    /// The parameter cannot change during a run.
    #[error("{0} cannot be changed during a run. Set it before the run starts")]
    Fixed(String),
}

/// The values of all of a lab's parameters. Cheap to clone.
#[derive(Clone)]
pub struct Parameters {
    specs: &'static [Parameter],
    values: Arc<[ParameterValue]>,
    /// The program that the user wrote for the nodes to run, or `None` if the run has none.
    learner_program: Option<ProgramSource>,
    /// The lab's names, through which parsing accepts the former names of parameters and their options.
    names: DisplayNames,
}

impl Parameters {
    /// Creates a set in which every parameter has its default value.
    pub fn defaults(specs: &'static [Parameter]) -> Self {
        Self {
            specs,
            values: specs.iter().map(|p| p.default).collect(),
            learner_program: None,
            names: DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES,
        }
    }

    /// Creates a set in which every parameter has the default that it had at this revision of the lab.
    pub fn defaults_at_revision(specs: &'static [Parameter], revision: u32) -> Self {
        Self {
            specs,
            values: specs.iter().map(|p| p.default_at_revision(revision)).collect(),
            learner_program: None,
            names: DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES,
        }
    }

    /// Returns these parameters, which then also accept the former names in `names`.
    pub fn with_names(self, names: DisplayNames) -> Self {
        Self { names, ..self }
    }

    /// The definitions of the parameters.
    pub fn specs(&self) -> &'static [Parameter] {
        self.specs
    }

    /// Returns the index and the definition of the parameter with this ID or former name.
    ///
    /// # Errors
    /// If there is no such parameter.
    pub fn find(&self, id: &str) -> Result<(usize, &'static Parameter), ParameterError> {
        let position = |id| self.specs.iter().position(|spec| spec.id == id);
        let found = position(id).or_else(|| position(self.names.current_id(names::NameKind::Setting, id)));
        found.map(|at| (at, &self.specs[at])).ok_or_else(|| {
            let ids = self.specs.iter().map(|spec| spec.id);
            ParameterError::Unknown {
                id: id.chars().take(40).collect(),
                near: closest_match(id, ids.clone()).map(str::to_owned),
                known: ids.collect::<Vec<_>>().join(", "),
            }
        })
    }

    /// Parses `text` as a value of the parameter `spec`. Unlike [`Parameter::parse_value`], this accepts former names.
    ///
    /// # Errors
    /// Says which values are valid.
    pub fn parse_value(&self, spec: &Parameter, text: &str) -> Result<ParameterValue, ParameterError> {
        let lacks_unit = || matches!(spec.kind, ParameterKind::Span { .. }) && text.parse::<u32>().is_ok();
        spec.parse_value(self.names.current_choice(spec.id, text)).map_err(|_| ParameterError::Value {
            id: spec.id.to_owned(),
            given: text.chars().take(30).collect(),
            range: spec.describe_range() + if lacks_unit() { ", with the unit" } else { "" },
        })
    }

    /// Parses `value` and assigns it to a parameter.
    ///
    /// # Errors
    /// If there is no such parameter, or the value is invalid.
    pub fn set(&mut self, id: &str, value: &str) -> Result<(), ParameterError> {
        let (at, spec) = self.find(id)?;
        let value = self.parse_value(spec, value)?;
        self.set_value(at, value);
        Ok(())
    }

    /// Applies an assignment of the form `PARAM=VALUE`.
    ///
    /// # Errors
    /// If the text has no `=`, and as for [`Parameters::set`].
    pub fn assign(&mut self, text: &str) -> Result<(), ParameterError> {
        let (id, value) =
            text.split_once('=').ok_or_else(|| ParameterError::Form(text.chars().take(60).collect()))?;
        self.set(id.trim(), value.trim())
    }

    /// Sets the parameter at index `index`, without validating the value.
    pub fn set_value(&mut self, index: usize, value: ParameterValue) {
        let mut values = self.values.to_vec();
        if let Some(slot) = values.get_mut(index) {
            *slot = value;
        }
        self.values = values.into();
    }

    /// The program that the user wrote for the nodes to run, or `None` if the run has none.
    pub fn code(&self) -> Option<&ProgramSource> {
        self.learner_program.as_ref()
    }

    /// Sets a user-written program for the nodes to run. With `None`, they run the lab's default program.
    pub fn set_code(&mut self, code: Option<ProgramSource>) {
        self.learner_program = code;
    }

    /// Returns the value of the parameter at index `index`.
    pub fn value_at(&self, index: usize) -> Option<ParameterValue> {
        self.values.get(index).copied()
    }

    /// Returns the value of the parameter with this ID.
    pub fn get(&self, id: &str) -> Option<ParameterValue> {
        self.value_at(self.specs.iter().position(|spec| spec.id == id)?)
    }

    /// The ID of the built-in setting `id` in this lab. If a user's lab has given that name to a setting of its own, the built-in one
    /// has its original name. Built-in settings are listed first.
    pub fn built_in_id<'a>(&self, id: &'a str) -> &'a str {
        let original = self.names.original_id(names::NameKind::Setting, id);
        self.specs.iter().map(|spec| spec.id).find(|listed| [id, original].contains(listed)).unwrap_or(id)
    }

    /// Returns the value of a switch, or false if there is no such switch.
    pub fn get_switch(&self, id: &str) -> bool {
        matches!(self.get(id), Some(ParameterValue::Switch(true)))
    }

    /// Like [`Parameters::get_switch`], but fast enough for a handler: it searches from the end, where the newest potholes are.
    pub fn is_pothole_on(&self, id: &str) -> bool {
        let index = self.specs.iter().rposition(|spec| spec.id == id);
        matches!(index.and_then(|index| self.values.get(index)), Some(ParameterValue::Switch(true)))
    }

    /// Returns the value of an integer parameter, or 0 if there is no such parameter.
    pub fn get_integer(&self, id: &str) -> i64 {
        match self.get(id) {
            Some(ParameterValue::Count(n)) => n,
            _ => 0,
        }
    }

    /// Returns the value of a duration parameter, or zero if there is no such parameter.
    pub fn get_span(&self, id: &str) -> Span {
        match self.get(id) {
            Some(ParameterValue::Span(span)) => span,
            _ => Span::ZERO,
        }
    }

    /// Returns the name of the selected option of a choice parameter, or an empty string if there is no such parameter.
    pub fn get_choice(&self, id: &str) -> &'static str {
        match (self.find(id).map(|(_, p)| p.kind), self.get(id)) {
            (Ok(ParameterKind::Choice(options)), Some(ParameterValue::Choice(at))) => {
                options.get(usize::from(at)).copied().unwrap_or_default()
            }
            _ => "",
        }
    }

    /// Each parameter that differs from its default, with its value, in definition order.
    pub fn changed(&self) -> impl Iterator<Item = (&'static Parameter, ParameterValue)> {
        self.specs.iter().zip(self.values.iter().copied()).filter(|(spec, value)| spec.default != *value)
    }

    /// Returns `PARAM=VALUE` for each parameter that differs from its default, in definition order.
    pub fn non_default_assignments(&self) -> Vec<String> {
        self.changed().map(|(spec, value)| format!("{}={}", spec.id, spec.format_value(value))).collect()
    }
}

impl PartialEq for Parameters {
    fn eq(&self, other: &Self) -> bool {
        // The compiler may duplicate a constant, so different addresses do not imply different lists.
        let same = || self.specs.iter().map(|spec| spec.id).eq(other.specs.iter().map(|spec| spec.id));
        self.values == other.values
            && self.learner_program == other.learner_program
            && (std::ptr::eq(self.specs, other.specs) || same())
    }
}

impl fmt::Debug for Parameters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.non_default_assignments().join(" "))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SPECS: &[Parameter] = &[
        Parameter::integer("nodes", 5, 1, 9, "nodes", "How many."),
        Parameter::span("ttl", Span::secs(2), Span::ZERO, Span::secs(60), "How long."),
        Parameter::choice("reads", &["index", "lease"], "How."),
        Parameter::pothole("ack_early", "Too early."),
    ];

    #[test]
    fn parameters_are_checked() {
        let mut p = Parameters::defaults(SPECS);
        assert!(p.non_default_assignments().is_empty());
        p.assign("nodes=3").unwrap();
        p.assign("ttl=1.5s").unwrap();
        p.assign("reads=lease").unwrap();
        p.assign("ack_early=on").unwrap();
        assert_eq!(p.non_default_assignments(), ["nodes=3", "ttl=1.5s", "reads=lease", "ack_early=on"]);
        assert_eq!(
            (p.get_integer("nodes"), p.get_choice("reads"), p.get_switch("ack_early")),
            (3, "lease", true)
        );
        for wrong in ["nodes=10", "nodes=x", "ttl=61s", "reads=never", "ack_early=2", "none=1", "nodes"] {
            assert!(p.clone().assign(wrong).is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_default_that_changed_is_the_earlier_one_in_earlier_runs() {
        const CHANGED: &[Parameter] = &[
            Parameter::switch("checks", true, "Whether.")
                .with_earlier_defaults(&[(3, ParameterValue::Switch(false))]),
            Parameter::integer("keeps", 9, 0, 9, "", "How many.")
                .with_earlier_defaults(&[(2, ParameterValue::Count(0)), (4, ParameterValue::Count(5))]),
        ];
        let at = |revision| Parameters::defaults_at_revision(CHANGED, revision).non_default_assignments();
        assert_eq!(at(1), ["checks=off", "keeps=0"]);
        assert_eq!(at(2), ["checks=off", "keeps=5"]);
        assert_eq!(at(3), ["keeps=5"]);
        assert_eq!(at(4), Vec::<String>::new());
        assert_eq!(Parameters::defaults_at_revision(CHANGED, 4), Parameters::defaults(CHANGED));
    }

    #[test]
    fn copies_of_a_list_are_one_list_and_other_lists_are_not() {
        let copy: &'static [Parameter] = SPECS.to_vec().leak();
        assert_eq!(Parameters::defaults(SPECS), Parameters::defaults(copy));
        let mut changed = Parameters::defaults(copy);
        changed.assign("nodes=3").unwrap();
        assert_ne!(Parameters::defaults(SPECS), changed);
        const OTHER: &[Parameter] = &[
            Parameter::integer("shards", 5, 1, 9, "nodes", "How many."),
            Parameter::span("ttl", Span::secs(2), Span::ZERO, Span::secs(60), "How long."),
            Parameter::choice("reads", &["index", "lease"], "How."),
            Parameter::pothole("ack_early", "Too early."),
        ];
        assert_ne!(Parameters::defaults(SPECS), Parameters::defaults(OTHER));
    }
}
