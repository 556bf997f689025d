//! Keeps the window calm: on a student's laptop, every lab stays within limits on size, text and controls, fresh and after a
//! failure.

use eframe::egui::{Rect, Shape};
use egui_kittest::kittest::NodeT;
use potholes::canvas::overlap::{self, PaintedElementKind};

use super::*;

const LAPTOP: Vec2 = vec2(1366.0, 650.0);
const MAX_WORDS: usize = 120;
const MAX_CONTROLS: usize = 16;

/// Each lab after three seconds, and then the first of its failures in the gallery.
fn scenes() -> Vec<(String, State)> {
    let folder = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/gallery")).unwrap();
    let mut files: Vec<_> = folder.map(|entry| entry.unwrap().path()).collect();
    files.sort();
    let runs: Vec<_> = files.iter().map(|file| std::fs::read_to_string(file).unwrap()).collect();
    let runs: Vec<_> = runs.iter().map(|text| Run::parse(text, catalog::LABS).unwrap()).collect();
    let mut scenes = Vec::new();
    for about in catalog::LABS {
        let (id, mut state) = (about.about().id, lab());
        state.apply_action(UiAction::OpenLab(id));
        state.apply_action(UiAction::Window(Command::Pause));
        state.playback.jump_to(RunPosition::end_of(Time::millis(3_000)));
        scenes.push((id.to_owned(), state));
    }
    for about in testkit::every_nth_unless_deep(catalog::LABS, 5) {
        let Some(failure) = runs.iter().find(|it| it.run.lab_id() == about.about().id) else { continue };
        let mut state = State::restore(SavedState::default());
        state.open_startup_link(&format!("#{}", failure.run.to_link(failure.shown, None)), false);
        state.run_frames_until_idle();
        scenes.push((format!("{} after a failure", about.about().id), state));
    }
    scenes
}

/// Each piece of visible text, with its rectangle and its smallest font size.
fn texts(window: &Harness<'_, App>) -> Vec<(String, Rect, f32)> {
    let mut found = Vec::new();
    let mut shapes: Vec<_> = window.output().shapes.iter().map(|it| (it.clip_rect, &it.shape)).collect();
    while let Some((clip, shape)) = shapes.pop() {
        match shape {
            Shape::Vec(inner) => shapes.extend(inner.iter().map(|shape| (clip, shape))),
            Shape::Text(text) if clip.intersects(text.visual_bounding_rect()) => {
                let sizes = text.galley.job.sections.iter().map(|section| section.format.font_id.size);
                found.push((
                    text.galley.text().to_owned(),
                    text.visual_bounding_rect(),
                    sizes.fold(99.0, f32::min),
                ));
            }
            _ => {}
        }
    }
    found
}

/// The buttons, sliders and tabs within `area`, apart from those that stand for something in the run.
fn controls(window: &Harness<'_, App>, area: Rect, of_run: &[Rect]) -> Vec<String> {
    let all =
        [Role::Button, Role::Slider, Role::Tab].into_iter().flat_map(|role| window.query_all_by_role(role));
    let is_of_run = |rect: Rect| of_run.iter().any(|part| part.contains(rect.center()) && *part != rect);
    let own = all.filter(|node| area.contains(node.rect().center()) && !is_of_run(node.rect()));
    own.map(|node| node.accesskit_node().label().unwrap_or_default()).collect()
}

#[test]
fn every_lab_keeps_to_the_budgets() {
    let mut wrong = Vec::new();
    for (name, state) in scenes() {
        let mut window = harness(LAPTOP, state);
        pass(&mut window, 4);
        let mut check = |holds: bool, what: String| wrong.extend((!holds).then(|| format!("{name}: {what}")));
        let cluster = window.get_by_label("Cluster").rect();
        let axis = window.get_by_label("Timeline, current time").rect();
        check(cluster.height() >= 420.0, format!("the cluster is {cluster}"));

        // Stories and code do not count.
        let editor = window.query_by_role(Role::MultilineTextInput).map(|node| node.rect());
        let area =
            Rect::from_x_y_ranges(cluster.left()..=editor.map_or(LAPTOP.x, |_| axis.right()), 0.0..=LAPTOP.y);
        let texts = texts(&window);
        let counted =
            texts.iter().filter(|(_, rect, _)| rect.top() < cluster.top() || area.contains(rect.center()));
        let is_word = |word: &&str| word.chars().filter(|letter| letter.is_alphabetic()).count() > 1;
        let words = counted.flat_map(|(text, ..)| text.split_whitespace()).filter(is_word).count();
        check(words <= MAX_WORDS, format!("{words} words"));
        let small: Vec<_> = texts.iter().filter(|(.., size)| *size < 12.0).collect();
        check(small.is_empty(), format!("small text: {small:?}"));
        let pictures = window.query_all_by_role(Role::Image).map(|node| node.rect());
        let of_run: Vec<Rect> = pictures.chain([cluster, axis]).collect();
        let controls =
            controls(&window, area.with_min_x(if editor.is_some() { 0.0 } else { area.left() }), &of_run);
        check(controls.len() <= MAX_CONTROLS, format!("controls: {controls:?}"));
        if let Some(editor) = editor {
            check(editor.height() >= 24.0 * 18.0, format!("the editor is {editor}"));
        }

        window.get_by_role_and_label(Role::Button, "Timeline").click();
        pass(&mut window, 4);
        let cluster = window.get_by_label("Cluster").rect();
        check(cluster.height() >= 260.0, format!("with lanes, the cluster is {cluster}"));
        window.get_by_role_and_label(Role::Button, "Timeline").click();

        for size in [LAPTOP, vec2(1920.0, 1080.0), PHONE] {
            window.set_size(size);
            pass(&mut window, 3);
            let (painted, view) =
                (window.state().canvas().painted_elements(), window.state().state().playback.view());
            let pairs = overlap::overlapping_pairs(painted);
            check(pairs.is_empty(), format!("at {size}, labels overlap: {pairs:?}"));
            let is_named = |id| painted.iter().any(|it| it.what == PaintedElementKind::Name(id));
            check(
                view.actors.iter().all(|actor| is_named(actor.id)),
                format!("at {size}, an actor has no name"),
            );
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
