//! Each rule fires when a truthful sight is falsified.

use sim::TimedCommand;
use sim::lab::code::{Language, ProgramSource};

use super::sight::Search;
use super::*;

fn click(name: &str) -> Input {
    Input::Click(Control::button(name))
}

fn crash_at(moment: RunPosition) -> TimedCommand {
    TimedCommand::new(moment, sim::command::parse_command("crash n2").unwrap())
}

fn begin(opening: Action) -> Walk {
    Walk::begin(&Start { size: LAPTOP, opening })
}

/// The rule that is broken if `action` changes `before` as `falsify` does. Without that change, none may be.
fn broken_rule(before: &Sight, action: &Input, falsify: impl FnOnce(&mut Sight)) -> Option<Rule> {
    let mut rules = Rules::default();
    rules.check(&Sight { step: None, ..before.clone() }, action, before).unwrap();

    let mut after = before.clone();
    falsify(&mut after);
    rules.check(before, action, &after).err().map(|breach| breach.rule)
}

#[test]
fn an_untrue_lesson_is_noticed() {
    let mut walk = begin(Action::Lesson(LessonAction::Begin("lock-expired".to_owned())));
    walk.take(&click("Skip")).unwrap();
    assert!(walk.sight.step.as_ref().unwrap().explanation.is_some());

    let broken = |falsify: fn(&mut Sight)| broken_rule(&walk.sight, &Input::Escape, falsify);
    let other_start = |sight: &mut Sight| sight.step.as_mut().unwrap().start.seed += 1;
    assert_eq!(broken(other_start), Some(Rule::StepStartsFromTheCheckedRun));
    assert_eq!(broken(|sight| sight.view.run.seed += 1), Some(Rule::ExplanationIsTrue));

    let early_tick = |sight: &mut Sight| sight.step.as_mut().unwrap().is_lesson_finished = true;
    assert_eq!(broken(early_tick), Some(Rule::ProgressIsHonest));

    let only_skip = |sight: &mut Sight| {
        sight.step.as_mut().unwrap().is_stuck = true;
        sight.controls = vec!["Skip".to_owned()];
    };
    assert_eq!(broken(only_skip), Some(Rule::StepIsNoDeadEnd));
}

#[test]
fn an_untrue_test_or_lost_work_is_noticed() {
    let mut walk = begin(Action::OpenLab("yours"));
    walk.take(&Input::Type(Edit::AddComment, 1)).unwrap();
    let mut sight = walk.sight.clone();
    sight.search =
        Some(Search { base: sight.view.run.clone(), is_shown_as_pass: false, covers_every_guarantee: true });
    sight.scheduled = vec![crash_at(RunPosition::at(Time::millis(9_000)))];
    sight.view.run.commands = sight.scheduled.clone();

    let broken = |action: Input, falsify: fn(&mut Sight)| broken_rule(&sight, &action, falsify);
    let other_task = |sight: &mut Sight| sight.search.as_mut().unwrap().base.seed += 1;
    assert_eq!(broken(click("Test"), other_task), Some(Rule::TestKeepsItsTask));

    let stale_pass = |sight: &mut Sight| sight.search.as_mut().unwrap().is_shown_as_pass = true;
    assert_eq!(broken(Input::Escape, stale_pass), Some(Rule::PassIsEarned));

    let raising_pass = |sight: &mut Sight| {
        let mut base = sight.view.run.clone();
        base.parameters.set_code(Some(ProgramSource::new(browser::raising_program(Language::Python))));
        sight.search = Some(Search { base, is_shown_as_pass: true, covers_every_guarantee: true });
        sight.editor_notes = None;
    };
    assert_eq!(broken(Input::Escape, raising_pass), Some(Rule::PassIsEarned));

    let failing_fix = |sight: &mut Sight| sight.does_comparison_fail = Some(true);
    assert_eq!(broken(click("Run the fix side by side"), failing_fix), Some(Rule::FixFixes));

    let replaced_script = |sight: &mut Sight| {
        let heal = sim::command::parse_command("heal").unwrap();
        sight.view.run.commands = vec![TimedCommand::new(sight.view.moment, heal)];
    };
    assert_eq!(broken(click("Heal"), replaced_script), Some(Rule::ScheduledCommandsStay));
    assert_eq!(broken(Input::Escape, |sight| sight.saved_notes.clear()), Some(Rule::TypedCodeStays));

    let adopted = |sight: &mut Sight| sight.draft_notes.push(2);
    assert_eq!(broken(Input::OpenClassmatesLink(2), adopted), Some(Rule::OthersProgramIsNotAdopted));

    let breach = rules::check_linked_program(&sight.view.run, &sight).unwrap_err();
    assert_eq!(breach.rule, Rule::LinkShowsItsProgram);
}

#[test]
fn a_changed_view_or_a_panic_is_noticed() {
    let mut walk = begin(Action::OpenLab("raft"));
    let view = walk.sight.view.clone();
    let other = View { selection: Selection::Actor(ActorId::node(1)), ..view.clone() };
    assert!(rules::check_same_view(&view, &view, Rule::LinkShowsTheView).is_ok());
    assert!(rules::check_same_view(&view, &other, Rule::LinkShowsTheView).is_err());

    walk.sent.push("nonsense".to_owned());
    assert_eq!(walk.take(&Input::OpenSentLink(0)).unwrap_err().rule, Rule::NothingPanics);
}
