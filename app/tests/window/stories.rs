//! A story's steps as marks, and saving its scene.

use actions::ExportRequest;
use eframe::egui::Shape;
use run::format::export::ExportFormat;

use super::*;
use crate::support::Folder;

fn story_window() -> Harness<'static, App> {
    let opened = Run::parse(include_str!("../../state/gallery/paid-twice.txt"), catalog::LABS).unwrap();
    let link = format!("#{}", opened.run.to_link(opened.shown, None));
    let mut window = harness(DESK, State::from_link(&link, u64::MAX).unwrap());
    pass(&mut window, 4);
    window
}

/// The colours of the discs behind each badge with this letter.
fn badge_colours(window: &Harness<'_, App>, letter: &str) -> Vec<eframe::egui::Color32> {
    let shapes = &window.output().shapes;
    let badges = shapes.windows(2).filter_map(|pair| match (&pair[0].shape, &pair[1].shape) {
        (Shape::Circle(disc), Shape::Text(text)) if text.galley.text() == letter => Some(disc.fill),
        _ => None,
    });
    badges.collect()
}

#[test]
fn a_step_lights_its_mark_and_goes_to_its_moment() {
    let mut window = story_window();
    let at_rest = badge_colours(&window, "C");
    assert_eq!(at_rest.len(), 2, "one is in the text and one in the diagram");

    window.get_by_label_contains("C. Participant n2").focus();
    pass(&mut window, 3);
    let lit = badge_colours(&window, "C");
    assert!(lit[0] == lit[1] && lit[0] != at_rest[0]);
    assert_eq!(badge_colours(&window, "B"), at_rest);

    let moment = window.state().state().scene().unwrap().marks[2].moment;
    window.get_by_label_contains("C. Participant n2").click_accesskit();
    pass(&mut window, 3);
    assert_eq!(Some(window.state().state().playback.shown_moment()), moment);
    assert_eq!(badge_colours(&window, "F").len(), 2, "the later steps stay in the diagram");
}

#[test]
fn a_saved_scene_is_the_same_whatever_is_lit() {
    let (mut window, folder) = (story_window(), Folder::new());
    press(&mut window, "Share");
    window.get_by_label("Save the scene as SVG");
    window.get_by_label("Save the scene as PNG");
    window.key_press(Key::Escape);

    let save = |window: &mut Harness<'_, App>, name: &str, format| {
        let name = folder.file(name);
        let request = ExportRequest { format, window: "scene".to_owned(), causes: false, name: name.clone() };
        window.state_mut().state_mut().apply_action(Action::Export(request));
        pass(window, 2);
        std::fs::read(name).unwrap()
    };
    let plain = save(&mut window, "plain.svg", ExportFormat::Svg);
    window.get_by_label_contains("C. Participant n2").focus();
    pass(&mut window, 3);
    assert!(plain.starts_with(b"<svg ") && plain == save(&mut window, "lit.svg", ExportFormat::Svg));
    assert!(save(&mut window, "scene.png", ExportFormat::Png).starts_with(b"\x89PNG"));
    assert!(window.state().scene_rect().is_some());
}
