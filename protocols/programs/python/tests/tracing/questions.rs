//! Asks the questions in `questions.txt`, whose first lines explain them.

use super::{Event, show};
use crate::support::cases;
use python::trace::{Input, Origin, Part, Place, SkipReason, Subject, Trace};
use python::{Machine, Value, View};

/// The events of a program: a call of `first` if it has that function, and then a call of `main`.
struct Run(Vec<(Event, Trace)>);

impl Run {
    fn new(source: &str) -> Self {
        let (mut machine, mut events) = (Event::load(source), Vec::new());
        for name in ["first", "main"] {
            let Some(event) = Event::new(machine.clone(), name) else { continue };
            machine = event.run(None);
            machine.end_event(&[]).unwrap();
            let trace = event.trace();
            events.push((event, trace));
        }
        Self(events)
    }

    fn answer(&self, question: &str) -> String {
        let (event, trace) = self.0.last().unwrap();
        let (kind, rest) = question.split_once(' ').unwrap();
        let step_on = |line: &str| trace.steps.iter().rposition(|it| it.line.to_string() == line).unwrap();
        let line_of = |step: u32| trace.steps[step as usize].line;
        match kind {
            "shown" => {
                let step = &trace.steps[step_on(rest)];
                let values = step.values.iter().map(|it| {
                    format!("{} {} {}", it.expression, if it.is_assigned { ":=" } else { "=" }, it.preview)
                });
                Vec::from_iter(values.chain(step.outcome.map(|it| it.to_string()))).join("; ")
            }
            "skipped" => match trace.why_skipped(rest.parse().unwrap()) {
                Some(SkipReason::Condition { step, outcome }) => {
                    format!("line {} is {outcome}", line_of(step))
                }
                Some(SkipReason::Raised { step }) => format!("line {} raised", line_of(step)),
                Some(SkipReason::Suspended { step }) => format!("line {} waits", line_of(step)),
                Some(SkipReason::NoException { step }) => format!("line {} caught nothing", line_of(step)),
                Some(SkipReason::ResumedPast { step }) => format!("line {} resumed", line_of(step)),
                other => format!("{other:?}"),
            },
            "step" => describe(trace, &trace.explain_step(step_on(rest) as u32, &event.replay())),
            "changed" => {
                let machine = event.run(None);
                let (name, key) = rest.split_once(' ').unwrap();
                let container = machine.global("node", name).unwrap();
                let place = Place::of(&machine, container, &Part::Attribute(key.into())).unwrap();
                assert_eq!(machine.read(&place), event.run(None).read(&place));
                format!("{:?}", Trace::last_changes(&[place], &event.replay())[0].map(|(_, line)| line))
            }
            "sent" => self.follow(trace.host_calls.last().unwrap().arguments[1].clone(), rest),
            _ => {
                let last = trace.steps.iter().rposition(|step| step.line == kind.parse().unwrap()).unwrap();
                let pause = trace.pauses(&[last as u32], &event.replay()).remove(0);
                let (name, rest) = rest.split_once(' ').unwrap_or((rest, ""));
                let local = pause.frames.last().unwrap().locals.iter().find(|it| &*it.name == name).unwrap();
                self.follow(local.subject.clone(), rest)
            }
        }
    }

    /// Each of the `moves` selects a part of the subject, or after `>`, an input of its origin.
    fn follow(&self, mut subject: Subject, moves: &str) -> String {
        let (mut index, mut answer) = (self.0.len() - 1, String::new());
        let mut legs = moves.split('>').map(str::trim);
        let mut path = legs.next().unwrap();
        loop {
            let (event, trace) = &self.0[index];
            for key in path.split_whitespace() {
                let (machine, value) = trace.value(&subject, &event.replay()).unwrap();
                subject = subject.part(value.unwrap(), part(&machine, value.unwrap(), key));
            }
            let origin = trace.origin(&subject, &event.replay());
            (subject, path) = match &origin {
                Origin::Earlier(place) if index > 0 => {
                    index -= 1;
                    answer += "earlier, ";
                    (Subject::at_end(place.clone()), "")
                }
                Origin::Line { inputs, conditions, .. } if let Some(leg) = legs.next() => {
                    let mut all = inputs.iter().chain(conditions.iter().flat_map(|it| &it.inputs));
                    let Some(input) = all.find(|it| &*it.expression == leg) else {
                        return format!("no {leg} in {}", describe(trace, &origin));
                    };
                    (input.subject.clone(), "")
                }
                _ => return answer + &describe(trace, &origin),
            };
        }
    }
}

fn part(machine: &Machine, container: Value, key: &str) -> Part {
    match machine.view(container) {
        View::Dict(entries) => Part::Key(
            entries.iter().map(|it| it.0).find(|&it| show(machine, it, 2).trim_matches('\'') == key).unwrap(),
        ),
        View::Set(members) => {
            Part::Member(members.into_iter().find(|&it| show(machine, it, 2) == key).unwrap())
        }
        _ => key.parse().map_or_else(|_| Part::Attribute(key.into()), Part::Index),
    }
}

fn describe(trace: &Trace, origin: &Origin) -> String {
    let list = |inputs: &[Input]| -> String {
        inputs.iter().map(|it| format!(" {}={}", it.expression, show(&it.machine, it.value, 3))).collect()
    };
    let line = |step: u32| trace.steps[step as usize].line;
    match origin {
        Origin::Line { step, inputs, conditions } => {
            let tests =
                conditions.iter().map(|it| format!("; {} {}{}", line(it.step), it.outcome, list(&it.inputs)));
            format!("line {}{}{}", line(*step), list(inputs), String::from_iter(tests))
        }
        Origin::Argument { index, path, machine } => {
            let keys = path.iter().map(|part| match part {
                Part::Key(key) => format!(" {}", show(machine, *key, 1)),
                other => format!(" {other:?}"),
            });
            format!("argument {index}{}", String::from_iter(keys))
        }
        Origin::Earlier(_) => "top level".to_owned(),
        Origin::Unknown => "unknown".to_owned(),
    }
}

#[test]
fn every_question_has_its_expected_answer() {
    let mut wrong = Vec::new();
    for (topic, case) in cases(&std::fs::read_to_string("tests/tracing/questions.txt").unwrap()) {
        let run = Run::new(case);
        for (question, expected) in
            case.lines().filter_map(|line| line.strip_prefix("# ")?.split_once(" => "))
        {
            let answer = run.answer(question);
            if answer != expected {
                wrong.push(format!("{topic}: {question}\n  expected {expected}\n     found {answer}"));
            }
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
