//! Chooses where the learner starts, and what they do next.

use sim::environment::random::{KeyedRng, RandomPurpose};
use state::pages::gallery;

use super::action::{Control, Edit, Input, Point};
use super::browser::Browser;
use super::*;

/// What the learner enters in text fields: values, commands, conditions, queries and nonsense.
const TEXTS: &[&str] = &[
    "",
    "0",
    "3",
    "-1",
    "2s",
    "n2",
    "n9",
    "crash n1",
    "1.5s pause n2 for 1s",
    "down(n1)",
    "leader",
    "self.nothing",
    "Ann <b> & “Bo”",
];

/// The controls with which a learner makes headway, wherever they appear. Left to chance, few walks would get past a first step.
const HEADWAY: &[&str] = &[
    "Test",
    "Run it",
    "Edit your program",
    "Discard my changes",
    "Skip",
    "Show a hint",
    "Show another hint",
    "Do it for me",
    "Break it for me",
    "Run the fix side by side",
    "Run all tests",
];

pub struct Chooser {
    random: KeyedRng,
    /// The names of the controls that have been used. The learner prefers others.
    used: Vec<String>,
    note_count: usize,
}

impl Chooser {
    pub fn new(seed: u64) -> Self {
        Self {
            random: KeyedRng::new(seed, RandomPurpose::Workload, 0, 0, 0),
            used: Vec::new(),
            note_count: 0,
        }
    }

    fn below(&mut self, bound: usize) -> usize {
        self.random.random_below(bound as u64) as usize
    }

    fn pick<T>(&mut self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let mut items = Vec::from_iter(items);
        (!items.is_empty()).then(|| items.swap_remove(self.below(items.len())))
    }

    /// Consecutive seeds go through the kinds of place, at each size.
    pub fn start(&mut self, seed: u64) -> Start {
        let lesson = |id: &str, step: &str| Action::Lesson(LessonAction::Begin(format!("{id}~{step}")));
        let opening = match seed % 8 {
            0..=2 => {
                let chosen = self.pick(lessons::all()).unwrap();
                lesson(&chosen.id, &self.pick(&chosen.steps).unwrap().id)
            }
            3 => Action::OpenLab(self.pick(catalog::LABS).unwrap().about().id),
            4 => Action::OpenLab("yours"),
            5 => {
                let (id, _) = self.pick(lessons::assignment::format::practice::built_in_problems()).unwrap();
                Action::OpenText(format!("#problem={id}"))
            }
            6 => Action::OpenText(format!(
                "#stage={}",
                self.pick(lessons::library::project::STAGES).unwrap().id
            )),
            _ => Action::PlayFailure(self.pick(gallery::all_gallery_failures()).unwrap().title),
        };
        let size = match seed % 9 {
            2 | 5 => PHONE,
            8 => vec2(PHONE.y, PHONE.x),
            _ => LAPTOP,
        };
        Start { size, opening }
    }

    pub fn next(&mut self, browser: &Browser) -> Input {
        let controls = Vec::from_iter(browser.controls().into_iter().map(|(control, _)| control));
        let has_editor = browser.editor().is_some();
        loop {
            let action = match self.below(100) {
                0..28 => self.make_headway(browser.state(), &controls),
                28..60 => self.use_any_control(&controls),
                60..68 if has_editor => {
                    let edits = [Edit::AddComment, Edit::AddComment, Edit::AddSyntaxError, Edit::Raise];
                    self.pick(edits).map(|edit| Input::Type(edit, self.next_note()))
                }
                68..70 if has_editor => Some(Input::OpenClassmatesLink(self.next_note())),
                70..75 => {
                    let with_keys = MenuCommand::ALL
                        .iter()
                        .filter(|command| drawing::shortcuts::shortcuts(**command).next().is_some());
                    self.pick(with_keys.copied()).map(Input::Shortcut)
                }
                75..79 => {
                    self.pick([MenuCommand::Undo, MenuCommand::Undo, MenuCommand::Redo]).map(Input::Shortcut)
                }
                79..82 => {
                    let from = self.point();
                    Some(Input::Drag(from, if self.below(2) == 0 { from } else { self.point() }))
                }
                82..84 => Some(Input::Escape),
                84..87 => Some(Input::Wait(1 + self.below(30))),
                87..90 => self.pick([3, 10, 100]).map(Input::FastForward),
                90..93 => self.pick([Input::Back, Input::Back, Input::Forward]),
                93..95 => Some(Input::Reload),
                95..98 => Some(Input::SendLink),
                98.. => Some(Input::OpenSentLink(self.below(2))),
                _ => None,
            };
            if let Some(action) = action {
                return action;
            }
        }
    }

    fn next_note(&mut self) -> usize {
        self.note_count += 1;
        self.note_count
    }

    fn point(&mut self) -> Point {
        (self.below(100) as u8, self.below(100) as u8)
    }

    /// Does what the window suggests: watches, answers, continues or tests.
    fn make_headway(&mut self, state: &State, controls: &[Control]) -> Option<Input> {
        let lesson = state.lesson.as_ref();
        if state.pace.is_playing() && lesson.is_some_and(ActiveLesson::is_waiting_on_simulation) {
            return Some(Input::Wait(600));
        }

        let main = lesson.and_then(|lesson| lesson.main(&state.saved));
        let is_suggested = |control: &&Control| match &main {
            Some(main) if main.ready => control.name == main.words,
            Some(_) => control.role == Role::RadioButton,
            None => HEADWAY.iter().any(|name| control.name.starts_with(name)),
        };
        let control = self.pick(controls.iter().filter(is_suggested))?;

        // Searches are slow, and repeating one at once shows little.
        let is_repeated = control.name == "Break it for me" && self.used.contains(&control.name);
        self.used.push(control.name.clone());
        (!is_repeated).then(|| Input::Click(control.clone()))
    }

    fn use_any_control(&mut self, controls: &[Control]) -> Option<Input> {
        let mut control = self.pick(controls)?;
        if self.used.contains(&control.name) {
            control = self.pick(controls)?;
        }
        self.used.push(control.name.clone());

        Some(match control.role {
            Role::MultilineTextInput => return None,
            Role::TextInput | Role::SearchInput => Input::Fill(control.clone(), self.pick(TEXTS)?),
            Role::Slider | Role::SpinButton => Input::Nudge(control.clone(), self.below(2) == 0),
            _ => Input::Click(control.clone()),
        })
    }
}
