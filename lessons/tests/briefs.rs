//! Checks that the built-in design briefs reward a sound design, and not a lucky seed or extreme settings.

use lessons::Assignment;
use lessons::assignment::format::practice::built_in_problems;
use lessons::assignment::judge::design_test::DesignTest;
use run::Run;
use sim::lab::parameter::{ParameterKind, ParameterValue};

fn briefs() -> Vec<(&'static str, &'static str)> {
    let all = built_in_problems().filter(|(id, _)| id.starts_with("design-"));
    testkit::sample_unless_deep(all, &["design-one-editor"], |(id, _), name| *id == name)
}

fn start(brief: &Assignment) -> Run {
    brief.given.as_ref().unwrap().run.clone()
}

/// What `design` misses in its first failing run. The list is empty if the design passes.
fn first_misses(brief: &Assignment, design: Run) -> Vec<String> {
    let mut test = DesignTest::new(&brief.scheme().scenarios, design);
    while !test.advance(100_000) && test.misses().next().is_none() {}
    test.describe_misses()
}

/// Every combination of choices and switches, with all numbers at their maximum or all at their minimum.
fn extreme_designs(brief: &Assignment, is_maximum: bool) -> Vec<Run> {
    let mut base = start(brief);
    let mut choices: Vec<(&str, &[&str])> = Vec::new();
    for setting in brief.changeable_settings() {
        let mut set = |range: [ParameterValue; 2]| {
            base.parameters.set(setting.id, &setting.format_value(range[usize::from(is_maximum)])).unwrap();
        };
        match setting.kind {
            ParameterKind::Count { min, max } => set([min, max].map(ParameterValue::Count)),
            ParameterKind::Span { min, max } => set([min, max].map(ParameterValue::Span)),
            ParameterKind::Switch => choices.push((setting.id, &["off", "on"][..])),
            ParameterKind::Choice(words) => choices.push((setting.id, words)),
        }
    }
    // A learner would stop at the limit that the brief states.
    for line in brief.text.lines().filter(|_| is_maximum) {
        if let Some((name, rest)) = line.strip_prefix("require: param(").and_then(|it| it.split_once(") <= "))
        {
            base.parameters.set(name, rest.split(' ').next().unwrap()).unwrap();
        }
    }
    let mut designs = vec![base];
    for (id, words) in choices {
        for mut design in std::mem::take(&mut designs) {
            for word in words {
                design.parameters.set(id, word).unwrap();
                designs.push(design.clone());
            }
        }
    }
    designs
}

/// The settings of each extreme design that passes the brief in `text`.
fn extreme_winners(text: &str) -> Vec<Vec<String>> {
    let brief = Assignment::parse("brief.md", text).unwrap();
    let designs = [false, true].into_iter().flat_map(|is_maximum| extreme_designs(&brief, is_maximum));
    let winners = designs.filter(|design| first_misses(&brief, design.clone()).is_empty());
    winners.map(|design| design.parameters.non_default_assignments()).collect()
}

#[test]
fn every_solution_passes_on_twenty_seeds() {
    for (id, text) in briefs() {
        let text = String::from_iter(text.split_inclusive('\n').filter(|line| !line.starts_with("seeds:")));
        let brief = Assignment::parse("brief.md", &text.replacen("\nfor:", "\nseeds: 20\nfor:", 1)).unwrap();
        assert_eq!(brief.scheme().scenarios.seeds(), 20, "{id}");
        let solutions = text.lines().filter_map(|line| line.strip_prefix("solution: "));
        for solution in solutions.take(testkit::pick_by_test_depth(1, usize::MAX)) {
            let mut design = start(&brief);
            solution.split_whitespace().for_each(|it| design.parameters.assign(it).unwrap());
            assert_eq!(first_misses(&brief, design), [""; 0], "{id}: {solution}");
        }
    }
}

#[test]
fn no_extreme_design_wins() {
    let all = briefs().into_iter().map(|(id, text)| (id, extreme_winners(text)));
    let won = Vec::from_iter(all.filter(|(_, winners)| !winners.is_empty()));
    assert!(won.is_empty(), "{won:?}");
}

#[test]
fn an_extreme_design_wins_until_its_cost_is_measured() {
    let brief = "---\ntitle: T\nlab: functions\nfor: 5s\nseeds: 1\nchange: batch_window\nscenario: S\n\
        require: param(batch_window) <= 2s | Short\nrequire: param(batch_window) >= 1s | Long\n---\nChoose.\n";
    assert_eq!(extreme_winners(brief).len(), 1);
    assert!(extreme_winners(&brief.replace("| Long", "| Long\nrequire: storage_delay <= 1000")).is_empty());
}
