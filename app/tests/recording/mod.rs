//! The recording in the README. The test plays `script.txt` in the real window, and with `RECORD=1` it also renders
//! `assets/recording.png`.

mod apng;
mod renderer;

use std::path::Path;

use eframe::egui::accesskit::Role;
use eframe::egui::emath::easing;
use eframe::egui::{Event, Modifiers, PointerButton, Pos2, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use potholes::App;
use potholes::action::UiAction;
use potholes::command::Command;
use potholes::state::State;
use potholes::state::saved_state::SavedState;
use run::{Playback, Run};

use apng::Animation;
use renderer::PointerRenderer;

/// Wide enough for the story, the cluster and the log, and narrow enough to read once GitHub has scaled it down.
const WINDOW_SIZE: Vec2 = vec2(1060.0, 600.0);
const POINTER_START: Pos2 = Pos2::new(470.0, 460.0);
const FRAMES_PER_SECOND: u16 = 15;
/// The number of frames that a move of the pointer takes.
const MOVE_FRAMES: u16 = 8;
const MAX_FRAMES: u16 = 25 * FRAMES_PER_SECOND;
const MAX_FILE_BYTES: u64 = 1_500_000;

struct Recorder {
    window: Harness<'static, App>,
    pointer: Pos2,
    frames: u16,
    /// `None` if the script is only being checked.
    animation: Option<Animation>,
}

impl Recorder {
    fn open(run: &str, animation: Option<Animation>) -> Self {
        let mut saved = SavedState::default();
        saved.layout.reveal_all_panels();
        let state = State::new(Playback::open(Run::parse(run, catalog::LABS).unwrap()), saved);
        let mut window = Harness::builder()
            .with_size(WINDOW_SIZE)
            .with_step_dt(1.0 / f32::from(FRAMES_PER_SECOND))
            .with_render_cursor(false)
            .renderer(PointerRenderer::default())
            .build_eframe(|cc| {
                potholes::theme::install_theme(&cc.egui_ctx);
                App::from_state(state)
            });
        // The layout needs a few frames to settle.
        window.run_steps(FRAMES_PER_SECOND.into());
        Self { window, pointer: POINTER_START, frames: 0, animation }
    }

    /// Carries out one line of the script.
    fn perform(&mut self, line: &str) {
        let (verb, text) = line.split_once(' ').unwrap();
        let numbers: Vec<f32> = text.split(' ').map_while(|word| word.parse().ok()).collect();
        let to_frames = |seconds: f32| (seconds * f32::from(FRAMES_PER_SECOND)).round() as u16;
        match (verb, &numbers[..]) {
            ("play", &[speed]) => {
                let state = self.window.state_mut().state_mut();
                state.pace.factor = speed;
                state.apply_action(UiAction::Window(Command::PlayOrPause));
            }
            ("move", &[x, y]) => self.move_to(Pos2::new(x, y)),
            ("click", _) => self.click(text),
            ("wait", &[seconds]) => (0..to_frames(seconds)).for_each(|_| self.step(None)),
            ("until", _) => {
                while !self.shows(text) {
                    self.step(None);
                }
            }
            ("expect", _) => assert!(self.shows(text), "“{text}” is not in view"),
            ("hold", &[seconds]) => {
                self.frames += to_frames(seconds);
                if let Some(animation) = &mut self.animation {
                    animation.hold(to_frames(seconds));
                }
            }
            _ => panic!("“{line}” is not one of the steps that script.txt lists"),
        }
    }

    /// Runs and records one frame.
    fn step(&mut self, event: Option<Event>) {
        self.window.event(event.unwrap_or(Event::PointerMoved(self.pointer)));
        self.window.step();
        self.frames += 1;
        assert!(self.frames <= MAX_FRAMES, "the script takes too long");
        if let Some(animation) = &mut self.animation {
            animation.push(self.window.render().unwrap());
        }
    }

    /// Whether a widget that contains `text` is wholly inside the window.
    fn shows(&self, text: &str) -> bool {
        let window = self.window.ctx.content_rect();
        self.window.query_all_by_label_contains(text).any(|widget| window.contains_rect(widget.rect()))
    }

    fn move_to(&mut self, target: Pos2) {
        let start = self.pointer;
        for frame in 1..=MOVE_FRAMES {
            let progress = easing::quadratic_out(f32::from(frame) / f32::from(MOVE_FRAMES));
            self.pointer = start.lerp(target, progress);
            self.step(None);
        }
    }

    /// Clicks the control with the shortest label that contains `text`.
    fn click(&mut self, text: &str) {
        let controls = self
            .window
            .get_all_by_label_contains(text)
            .filter(|it| it.accesskit_node().role() != Role::Label);
        let rect =
            controls.min_by_key(|it| it.accesskit_node().label().map(|label| label.len())).unwrap().rect();
        // Off centre, so that the pointer does not hide the label.
        let pos = rect.center() + rect.size() * vec2(0.2, 0.3);
        self.move_to(pos);
        let (button, modifiers) = (PointerButton::Primary, Modifiers::NONE);
        let press = |pressed| Some(Event::PointerButton { pos, button, pressed, modifiers });
        // The button stays down long enough to be seen.
        for event in [press(true), None, None, press(false), None, None] {
            self.step(event);
        }
    }
}

#[test]
fn the_scripted_clicks_cause_a_failure_that_the_window_explains() {
    let app = Path::new(env!("CARGO_MANIFEST_DIR"));
    // Read at run time, so that trying out a change to the script needs no build.
    let script = std::fs::read_to_string(app.join("tests/recording/script.txt")).unwrap();
    let (run, steps) = script.split_once("\n---").unwrap();
    let mut recorder = Recorder::open(run, std::env::var_os("RECORD").map(|_| Animation::default()));
    for line in steps.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let simulated = recorder.window.state().state().playback.shown_moment().at;
        println!("frame {}, at {simulated}: {line}", recorder.frames);
        recorder.perform(line);
    }
    assert!(recorder.window.state().state().playback.harm().is_some());

    let file = app.join("../assets/recording.png");
    if let Some(animation) = recorder.animation {
        std::fs::write(&file, animation.encode(FRAMES_PER_SECOND).unwrap()).unwrap();
    }
    let bytes = file.metadata().unwrap().len();
    assert!(bytes <= MAX_FILE_BYTES, "{bytes} bytes are too many for a README; shorten the script");
}
