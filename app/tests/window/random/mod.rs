//! A random learner, who uses whatever the window offers. After each action, the window must still tell the truth.
//!
//! A walk is a start and a list of actions, all chosen from one seed. A walk that breaks a rule is shrunk to the few actions that
//! matter. `WALKS=1000..1100` takes the walks with those seeds.

mod action;
mod browser;
mod choice;
mod rule_tests;
mod rules;
mod sight;

use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

use actions::ViolationSearchAction;

use super::*;
use action::{Control, Edit, Input};
use browser::Browser;
use choice::Chooser;
use rules::{Breach, Rule, Rules, Verdict};
use sight::{Sight, View};

const ACTIONS_PER_WALK: usize = 40;

#[derive(Clone, Debug)]
struct Start {
    size: Vec2,
    opening: Action,
}

/// One learner's visit.
struct Walk {
    browser: Browser,
    rules: Rules,
    sight: Sight,
    /// The links that the learner has sent to others.
    sent: Vec<String>,
    /// Whether the learner has switched runs since the page loaded. If so, the window may be showing an outdated copy of an assignment.
    has_changed_run: bool,
}

impl Walk {
    fn begin(start: &Start) -> Self {
        let mut state = State::restore(SavedState::default());
        state.apply_action(start.opening.clone());

        let browser = Browser::showing(start.size, state);
        Self {
            sight: Sight::of(&browser),
            browser,
            rules: Rules::default(),
            sent: Vec::new(),
            has_changed_run: false,
        }
    }

    fn take(&mut self, action: &Input) -> Verdict {
        let verdict = catch_unwind(AssertUnwindSafe(|| {
            let run_index = self.browser.state().run_navigation_index();
            self.perform(action)?;
            self.has_changed_run = *action != Input::Reload
                && (self.has_changed_run || run_index != self.browser.state().run_navigation_index());

            let before = std::mem::replace(&mut self.sight, Sight::of(&self.browser));
            self.rules.check(&before, action, &self.sight)
        }));

        verdict.unwrap_or_else(|panic| {
            let message = panic.downcast_ref::<String>().map(String::as_str);
            let detail = message.or(panic.downcast_ref::<&str>().copied()).unwrap_or_default().to_owned();
            Err(Breach { rule: Rule::NothingPanics, detail })
        })
    }

    fn perform(&mut self, action: &Input) -> Verdict {
        match action {
            Input::Reload => self.reload(),
            Input::SendLink => self.send_link(),
            Input::OpenSentLink(age) => {
                self.sent.iter().nth_back(*age).cloned().map_or(Ok(()), |link| self.open_link(&link))
            }
            Input::OpenClassmatesLink(number) => {
                let mut classmate = self.browser.visitor();
                classmate.perform(&Input::Escape);
                if classmate.perform(&Input::Type(Edit::AddComment, *number)).is_none() {
                    return Ok(());
                }

                classmate.perform(&Input::Click(Control::button("Run it")));
                self.open_link(&classmate.link_with_program())
            }
            other => {
                self.browser.perform(other);
                Ok(())
            }
        }
    }

    fn reload(&mut self) -> Verdict {
        self.browser.rest();
        let view = View::of(&self.browser);
        let has_run = self.browser.has_run_in_address();

        // If the address has only an assignment's starting run, or no run at all, a reload opens the learner's latest work.
        let opens_newest_work = self.browser.state().assignment.as_ref().is_some_and(|open| {
            !has_run || open.definition().given.as_ref().is_some_and(|given| given.run == view.run)
        });

        self.browser = self.browser.reloaded();
        self.browser.rest();
        let seen = View::of(&self.browser);
        if opens_newest_work && self.has_changed_run && seen.run != view.run {
            return Ok(());
        }

        // If a run is too long for the address bar, the run itself is restored, but not the view of it.
        let check = if has_run { rules::check_same_view } else { rules::check_same_run };
        check(&view, &seen, Rule::ReloadKeepsTheView)
    }

    fn send_link(&mut self) -> Verdict {
        self.browser.rest();
        self.sent.push(self.browser.link_with_program());

        // An address without a run names a place, and opens the visitor's own work there.
        let view = View::of(&self.browser);
        if !self.browser.has_run_in_address() {
            return Ok(());
        }

        let mut receiver = self.browser.visitor();
        receiver.rest();
        rules::check_same_view(&view, &View::of(&receiver), Rule::LinkShowsTheView)?;

        let mut second_visit = receiver.reloaded();
        second_visit.rest();
        rules::check_same_view(&view, &View::of(&second_visit), Rule::LinkShowsTheView)
    }

    fn open_link(&mut self, link: &str) -> Verdict {
        self.browser.open(link);
        let linked = Run::from_link(link, catalog::labs()).expect("the link holds a run").run;
        rules::check_linked_program(&linked, &Sight::of(&self.browser))
    }
}

/// Takes `actions`, up to the first that breaks a rule. Returns the number taken, and the breach.
fn replay(start: &Start, actions: &[Input]) -> Option<(usize, Breach)> {
    let mut walk = Walk::begin(start);
    actions.iter().enumerate().find_map(|(index, action)| Some((index + 1, walk.take(action).err()?)))
}

/// Leaves out ever shorter stretches of `actions`, for as long as the rest still fails. `fails_after` returns how many it took.
fn shrink<T: Clone>(mut actions: Vec<T>, mut fails_after: impl FnMut(&[T]) -> Option<usize>) -> Vec<T> {
    let mut stretch = actions.len().div_ceil(2);
    while stretch > 0 {
        let mut start = 0;
        while start + 1 < actions.len() {
            let mut fewer = actions.clone();
            fewer.drain(start..(start + stretch).min(actions.len() - 1));
            match fails_after(&fewer) {
                Some(count) => actions = fewer[..count].to_vec(),
                None => start += stretch,
            }
        }
        stretch /= 2;
    }
    actions
}

/// Takes the walk with this seed. Returns its start, the actions that it took, and the breach that ended it, if any.
fn walk(seed: u64) -> (Start, Vec<Input>, Option<Breach>) {
    let mut chooser = Chooser::new(seed);
    let start = chooser.start(seed);
    let mut walk = Walk::begin(&start);

    let mut actions = Vec::new();
    while actions.len() < ACTIONS_PER_WALK {
        let action = chooser.next(&walk.browser);
        let verdict = walk.take(&action);
        actions.push(action);
        if let Err(breach) = verdict {
            return (start, actions, Some(breach));
        }
    }
    (start, actions, None)
}

fn seeds() -> Range<u64> {
    let Ok(range) = std::env::var("WALKS") else { return 0..testkit::pick_by_test_depth(8, 50) };
    let (first, end) = range.split_once("..").expect("WALKS is a range of seeds, such as 100..200");
    first.parse().unwrap()..end.parse().unwrap()
}

#[test]
fn the_window_tells_the_truth_whatever_the_learner_does() {
    let mut broken_rules = Vec::new();
    let mut action_count = 0;
    for seed in seeds() {
        let (start, mut actions, breach) = walk(seed);
        action_count += actions.len();
        let Some(Breach { rule, detail }) = breach else { continue };

        // Shrinking takes many walks, so each rule gets it only once.
        if !broken_rules.contains(&rule) {
            actions = shrink(actions, |fewer| {
                replay(&start, fewer).filter(|(_, breach)| breach.rule == rule).map(|(count, _)| count)
            });
        }
        broken_rules.push(rule);

        let list = Vec::from_iter(actions.iter().map(Input::to_string)).join(", ");
        println!(
            "Walk {seed} breaks {rule:?}: {detail}\n  {:?} at {:?}\n  {list}",
            start.opening, start.size
        );
    }

    println!("The learner took {action_count} actions.");
    assert_eq!(broken_rules, []);
}

#[test]
fn a_failure_shrinks_to_the_actions_that_matter() {
    let fails_after = |actions: &[u32]| {
        let first = actions.iter().position(|action| *action == 7)?;
        Some(first + actions[first..].iter().position(|action| *action == 31)? + 1)
    };
    assert_eq!(shrink((0..=31).collect(), fails_after), [7, 31]);
}
