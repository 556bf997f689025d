//! The recording in the README. The test plays `script.txt` in the real window, and with `RECORD=1` it also renders
//! `assets/recording.png`.

mod apng;
mod renderer;

use std::path::Path;

use eframe::egui::accesskit::Role;
use eframe::egui::emath::easing;
use eframe::egui::{Event, Modifiers, PointerButton, Pos2, Rect, Vec2, vec2};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};
use state::State;
use state::storage::saved_state::SavedState;
use window::App;

use apng::Animation;
use renderer::PointerRenderer;

/// Large enough for a step's text and two figures, and small enough to read once GitHub has scaled it down.
const WINDOW_SIZE: Vec2 = vec2(1180.0, 720.0);
const POINTER_START: Pos2 = Pos2::new(470.0, 460.0);
const FRAMES_PER_SECOND: u16 = 15;
/// The number of frames that a move of the pointer takes.
const MOVE_FRAMES: u16 = 8;
const MAX_FRAMES: u16 = 40 * FRAMES_PER_SECOND;
const MAX_FILE_BYTES: u64 = 1_500_000;

struct Recorder {
    window: Harness<'static, App>,
    pointer: Pos2,
    frames: u16,
    /// `None` if the script is only being checked.
    animation: Option<Animation>,
}

impl Recorder {
    fn new(animation: Option<Animation>) -> Self {
        let window = Harness::builder()
            .with_size(WINDOW_SIZE)
            .with_step_dt(1.0 / f32::from(FRAMES_PER_SECOND))
            .with_render_cursor(false)
            .renderer(PointerRenderer::default())
            .build_eframe(|cc| {
                drawing::theme::install_theme(&cc.egui_ctx);
                App::from_state(State::restore(SavedState::default()))
            });
        Self { window, pointer: POINTER_START, frames: 0, animation }
    }

    /// Opens a link, and lets the layout settle before the next frame is recorded.
    fn open(&mut self, link: &str) {
        self.window.state_mut().state_mut().open_link_or_run_text(link).unwrap();
        self.window.run_steps((2 * FRAMES_PER_SECOND).into());
        self.step(None);
    }

    /// Carries out one line of the script.
    fn perform(&mut self, line: &str) {
        let (verb, text) = line.split_once(' ').unwrap_or((line, ""));
        let numbers: Vec<f32> = text.split(' ').map_while(|word| word.parse().ok()).collect();
        let to_frames = |seconds: f32| (seconds * f32::from(FRAMES_PER_SECOND)).round() as u16;
        match (verb, &numbers[..]) {
            ("open", _) => self.open(text),
            ("move", &[x, y]) => self.move_to(Pos2::new(x, y)),
            ("click", _) => self.click(text),
            ("grab", _) => self.grab(text),
            ("drop", _) => self.set_button(false),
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

    /// The place of the control with the shortest label that contains `text`.
    fn control(&self, text: &str) -> Rect {
        let widgets = self.window.get_all_by_label_contains(text);
        let controls = widgets.filter(|widget| widget.accesskit_node().role() != Role::Label);
        controls
            .min_by_key(|control| control.accesskit_node().label().map(|label| label.len()))
            .unwrap()
            .rect()
    }

    /// Presses or releases the button, for long enough to be seen.
    fn set_button(&mut self, pressed: bool) {
        let button = PointerButton::Primary;
        self.step(Some(Event::PointerButton {
            pos: self.pointer,
            button,
            pressed,
            modifiers: Modifiers::NONE,
        }));
        self.step(None);
        self.step(None);
    }

    fn click(&mut self, text: &str) {
        // Off centre, so that the pointer does not hide the label.
        let rect = self.control(text);
        self.move_to(rect.center() + rect.size() * vec2(0.2, 0.3));
        self.set_button(true);
        self.set_button(false);
    }

    fn grab(&mut self, text: &str) {
        self.move_to(self.control(text).center());
        self.set_button(true);
    }
}

#[test]
fn the_scripted_clicks_complete_their_steps() {
    let app = Path::new(env!("CARGO_MANIFEST_DIR"));
    // Read at run time, so that trying out a change to the script needs no build.
    let script = std::fs::read_to_string(app.join("tests/docs/recording/script.txt")).unwrap();
    let mut recorder = Recorder::new(std::env::var_os("RECORD").map(|_| Animation::default()));
    for line in script.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        println!("frame {}, pointer at {:?}: {line}", recorder.frames, recorder.pointer);
        recorder.perform(line);
    }

    let file = app.join("../assets/recording.png");
    if let Some(animation) = recorder.animation {
        std::fs::write(&file, animation.encode(FRAMES_PER_SECOND).unwrap()).unwrap();
    }
    let bytes = file.metadata().unwrap().len();
    assert!(bytes <= MAX_FILE_BYTES, "{bytes} bytes are too many for a README; shorten the script");
}
