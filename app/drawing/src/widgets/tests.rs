//! Tests every widget by its accessible name, in touch mode and with the keyboard.

use actions::icon::Icon;
use actions::verdict::Verdict;
use eframe::egui::{Key, Ui, accesskit::Role, vec2};
use egui_kittest::{Harness, kittest::Queryable as _};

use super::choice::max_tab_width_to_fit;
use super::*;
use crate::raster::SoftwareRenderer;

#[derive(Default)]
struct TestState {
    has_theme: bool,
    pressed: Vec<&'static str>,
    tab: usize,
    part: usize,
    pace: f32,
    text: String,
}

fn all_widgets_ui(ui: &mut Ui, state: &mut TestState) {
    if !state.has_theme {
        theme::install_theme(ui.ctx());
        state.has_theme = true;
        return;
    }
    let mut note = |response: Response, name| {
        if response.clicked() {
            state.pressed.push(name);
        }
    };
    note(primary_button(ui, "Confirm my prediction"), "primary");
    note(secondary_button(ui, "Undo"), "secondary");
    note(shortcut_button(ui, "Crash", "C", "Stops n1 at once"), "key");
    note(text_link(ui, "Lessons"), "link");
    note(icon_button(ui, Icon::StepBack, "Step back", "Left"), "icon");
    note(round_button(ui, Icon::Play, "Play", "L"), "round");
    note(search_button(ui, "Ctrl P"), "search");
    note(dropdown_button(ui, "Raft", "key-value store"), "picker");
    note(fault_chip(ui, "n1 | n2 n3", "reconnect", 300.0).mend, "mend");
    note(verdict_badge(ui, Verdict::Holds, "Linearizable so far"), "lamp");
    note(glossary_term_pill(ui, "term", "A number that grows with each election."), "word");
    note(radio_row(ui, true, "nothing, until it gives up"), "choice");
    note(checkbox_row(ui, false, "Single-letter keys"), "toggle");
    note(key_value_row(ui, "committed", "3"), "value");
    note(timed_event_row(ui, "1.600 s", "n1 is isolated"), "moment");
    note(guarantee_status_row(ui, Verdict::Violated, "Sequential"), "promise");
    if let Some(tab) = tab_bar(ui, &["Lesson", "Node"], state.tab) {
        state.tab = tab;
    }
    if let Some(part) = segmented_control(ui, &["by time", "by event"], state.part) {
        state.part = part;
    }
    step_progress_dots(ui, 2, 6);
    slider(ui, &mut state.pace, 0.0..=1.0, 0.25, 80.0, "Speed");
    text_field(ui, &mut state.text, "Search", "What to do");
}

fn window() -> Harness<'static, TestState> {
    let mut harness = Harness::builder()
        .with_size(vec2(400.0, 1200.0))
        .renderer(SoftwareRenderer::default())
        .build_ui_state(all_widgets_ui, TestState::default());
    harness.run();
    harness
}

const PRESSABLE: &[(&str, &str)] = &[
    ("Confirm my prediction", "primary"),
    ("Undo", "secondary"),
    ("Crash", "key"),
    ("Lessons", "link"),
    ("Step back", "icon"),
    ("Play", "round"),
    ("Search", "search"),
    ("Raft, key-value store", "picker"),
    ("reconnect n1 | n2 n3", "mend"),
    ("Linearizable so far", "lamp"),
    ("term", "word"),
    ("nothing, until it gives up", "choice"),
    ("Single-letter keys", "toggle"),
    ("committed 3", "value"),
    ("1.600 s n1 is isolated", "moment"),
    ("Sequential, violated", "promise"),
];

#[test]
fn every_control_is_found_by_its_name_and_does_what_it_says() {
    let mut window = window();
    for (label, name) in PRESSABLE {
        window.get_by_label(label).click();
        window.run();
        assert_eq!(window.state().pressed.last(), Some(name), "{label}");
        window.key_press(Key::Escape); // closes what the word opened
        window.run();
    }
    assert_eq!(window.state().pressed.len(), PRESSABLE.len());
}

#[test]
fn every_control_works_with_the_keyboard() {
    let mut window = window();
    for (label, name) in PRESSABLE {
        window.get_by_label(label).focus();
        window.run();
        window.key_press(Key::Enter);
        window.run();
        assert_eq!(window.state().pressed.last(), Some(name), "{label}");
    }
}

#[test]
fn touch_targets_are_at_least_forty_points_high() {
    let mut window = window();
    let short = |window: &Harness<'_, TestState>| {
        PRESSABLE
            .iter()
            .filter(|(label, _)| window.get_by_label(label).rect().height() < 40.0)
            .map(|(label, _)| *label)
            .collect::<Vec<_>>()
    };
    assert!(!short(&window).is_empty(), "the check can fail");
    theme::set_touch_mode(&window.ctx, true);
    window.run();
    assert_eq!(short(&window), Vec::<&str>::new());
}

#[test]
fn tabs_and_segments_return_the_clicked_index() {
    let mut window = window();
    window.get_by_role_and_label(Role::Tab, "Node").click();
    window.get_by_label("by event").click();
    window.run();
    assert_eq!((window.state().tab, window.state().part), (1, 1));
}

#[test]
fn only_the_widest_tabs_shrink() {
    assert_eq!(max_tab_width_to_fit(&[40.0, 100.0], 140.0), f32::INFINITY);
    assert_eq!(max_tab_width_to_fit(&[100.0, 40.0, 120.0], 200.0), 80.0);
    assert_eq!(max_tab_width_to_fit(&[100.0], -5.0), 0.0);
}

#[test]
fn a_slider_goes_by_steps() {
    let mut window = window();
    window.get_by_label("Speed").focus();
    window.run();
    window.key_press(Key::ArrowRight);
    window.run();
    assert_eq!(window.state().pace, 0.25);
}

#[test]
fn a_field_takes_what_is_typed() {
    let mut window = window();
    window.get_by_label("What to do").focus();
    window.run();
    window.get_by_label("What to do").type_text("crash n2");
    window.run();
    assert_eq!(window.state().text, "crash n2");
}

#[test]
fn focus_is_visible() {
    let mut window = window();
    let before = window.render().unwrap();
    window.get_by_label("Undo").focus();
    window.run();
    let after = window.render().unwrap();
    let act = theme::palette_of(&window.ctx).accent;
    let count = |image: &image::RgbaImage| {
        image.pixels().filter(|pixel| pixel.0[..3] == [act.r(), act.g(), act.b()]).count()
    };
    assert!(count(&after) > count(&before) + 50);
}

#[test]
fn progress_dots_have_a_text_label() {
    window().get_by_label("Step 3 of 6");
}

#[test]
fn widgets_match_their_snapshot() {
    egui_kittest::image_snapshot(&window().render().unwrap(), "controls");
}

#[test]
fn the_editor_scrolls_to_a_requested_line() {
    use eframe::egui::{Context, Id, RawInput, Shape};
    let context = Context::default();
    theme::install_theme(&context);
    let mut program = "pass\n".repeat(200);
    let [before, .., after] = [None, Some(150), None, None].map(|line| {
        let output = context.run_ui(RawInput::default(), |ui| {
            let editor = CodeEditor::new(Id::unique("editor"), "Program").scroll_to_line(line);
            ui.allocate_ui(vec2(400.0, 200.0), |ui| editor.show(ui, &mut program));
        });
        // The gutter numbers only the lines that are in view.
        let is_in_view = output
            .shapes
            .iter()
            .any(|it| matches!(&it.shape, Shape::Text(text) if text.galley.text() == "150"));
        output.drop_without_applying_deltas();
        is_in_view
    });
    assert_eq!((before, after), (false, true));
}
