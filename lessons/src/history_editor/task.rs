//! A lesson step in which the learner edits a history until it meets a goal.
//!
//! ```text
//! exercise: history edits=times c1: write x=soup 1-5; c2: read x=nothing 3-7
//! do: c1: write x=soup 1-5; c2: read x=nothing 6-10
//! until: sequential and not linearizable
//! ```

use std::str::FromStr;

use run::sorting::SharedSort;
use sim::kit::join_as_prose_list;

use super::history::{Call, History, Operation};
use super::model::Model;
use super::verdicts::Verdicts;
use crate::format::suggestions::unknown_word_message;

/// What the learner may change.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Freedom {
    pub times: bool,
    pub results: bool,
    /// Which operations and clients there are, and each operation's client and key.
    pub structure: bool,
}

impl Freedom {
    pub const FULL: Self = Self { times: true, results: true, structure: true };

    fn parse(list: &str) -> Result<Self, String> {
        let mut freedom = Self { times: false, results: false, structure: false };
        for word in list.split(',') {
            match word {
                "times" => freedom.times = true,
                "results" => freedom.results = true,
                _ => return Err(unknown_word_message("kind of edit", word, &["times", "results"])),
            }
        }
        Ok(freedom)
    }

    /// What remains of a history without the parts that may change.
    fn fixed_part(self, history: &History) -> Option<(usize, Vec<Operation>)> {
        let mut operations = history.operations().to_vec();
        for operation in &mut operations {
            if self.times {
                (operation.start, operation.end) = (0, 0);
            }
            if self.results && !operation.is_write() {
                operation.call = Call::Read(None);
            }
        }
        operations.order_with(Ord::cmp);
        (!self.structure).then_some((history.clients(), operations))
    }
}

/// What follows `exercise: history`.
#[derive(Clone, Debug, PartialEq)]
pub struct Setup {
    pub history: History,
    pub freedom: Freedom,
    /// The models that are shown.
    pub models: Vec<Model>,
}

impl FromStr for Setup {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let mut freedom = Freedom::FULL;
        let mut models = Model::ALL.to_vec();

        let mut rest = text.trim();
        while let Some(option) = rest.split_whitespace().next()
            && let Some((name, value)) = option.split_once('=')
        {
            match name {
                "edits" => freedom = Freedom::parse(value)?,
                "models" => models = value.split(',').map(str::parse).collect::<Result<_, _>>()?,
                _ => return Err(unknown_word_message("option", name, &["edits", "models"])),
            }
            rest = rest[option.len()..].trim_start();
        }
        Ok(Setup { history: rest.parse()?, freedom, models })
    }
}

/// Models, each with whether it must hold or be violated: `sequential and not linearizable`.
#[derive(Clone, Debug, PartialEq)]
pub struct Goal(Vec<(Model, bool)>);

impl FromStr for Goal {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let words = Vec::from_iter(text.split_whitespace());
        let terms = words.split(|word| matches!(*word, "and" | "but")).map(|term| match term {
            [model] => Ok((model.parse()?, true)),
            ["not", model] => Ok((model.parse()?, false)),
            _ => Err("a history's goal lists models, as in “sequential and not linearizable”".to_owned()),
        });
        terms.collect::<Result<_, _>>().map(Goal)
    }
}

impl Goal {
    pub fn is_met(&self, verdicts: &Verdicts) -> bool {
        self.0.iter().all(|(model, holds)| verdicts.proof(*model).holds() == Some(*holds))
    }

    /// The model whose proof is shown first.
    pub fn first_model(&self) -> Model {
        self.0.first().map_or(Model::Linearizable, |(model, _)| *model)
    }

    /// Such as “a history that satisfies sequential consistency but violates linearizability”.
    pub fn describe(&self) -> String {
        let clauses = [(true, "satisfies"), (false, "violates")].into_iter().filter_map(|(wanted, verb)| {
            let terms = self.0.iter().filter(|(_, holds)| *holds == wanted);
            let nouns = Vec::from_iter(terms.map(|(model, _)| model.noun()));
            (!nouns.is_empty()).then(|| format!("{verb} {}", join_as_prose_list(nouns)))
        });
        format!("a history that {}", Vec::from_iter(clauses).join(" but "))
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct Task {
    pub setup: Setup,
    pub goal: Goal,
    pub solution: History,
}

impl Task {
    /// The author's mistakes, each with the number of its line.
    pub(crate) fn problems(&self, goal_line: usize, solution_line: usize) -> Vec<(usize, String)> {
        let problems = [(goal_line, self.goal_problem()), (solution_line, self.solution_problem())];
        problems.into_iter().filter_map(|(line, problem)| Some((line, problem?))).collect()
    }

    fn goal_problem(&self) -> Option<String> {
        if let Some((hidden, _)) = self.goal.0.iter().find(|(model, _)| !self.setup.models.contains(model)) {
            return Some(format!("the goal names “{}”, so add it to “models=”", hidden.id()));
        }
        let is_met = self.goal.is_met(&Verdicts::of(&self.setup.history));
        is_met.then(|| "the history already meets the goal before the learner edits it".to_owned())
    }

    fn solution_problem(&self) -> Option<String> {
        let Setup { history, freedom, .. } = &self.setup;
        if freedom.fixed_part(history) != freedom.fixed_part(&self.solution) {
            return Some(
                "the solution changes something that “edits=” does not let the learner change".to_owned(),
            );
        }

        let verdicts = Verdicts::of(&self.solution);
        let mut terms = self.goal.0.iter();
        let (model, holds) = terms.find(|(model, holds)| verdicts.proof(*model).holds() != Some(*holds))?;
        let verb = if *holds { "satisfy" } else { "violate" };
        Some(format!("the solution does not {verb} {}, as the goal requires", model.noun()))
    }
}
