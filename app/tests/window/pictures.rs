//! A saved picture shows what the stage shows, without its controls.

use eframe::egui::Theme;
use run::format::export::ExportFormat;

use super::links::{act, settle, story, visit};
use super::*;
use crate::support::Folder;

/// Saves `subject`, which is `scene`, `workbench` or a time range, and returns the SVG file.
fn save(window: &mut Harness<'static, App>, subject: &str) -> String {
    let folder = Folder::new();
    let name = folder.file("picture.svg");
    let format = ExportFormat::Svg;
    act(
        window,
        Action::Export(ExportRequest {
            format,
            window: subject.to_owned(),
            causes: false,
            name: name.clone(),
        }),
    );
    std::fs::read_to_string(name).unwrap()
}

fn has_text(svg: &str, text: &str) -> bool {
    svg.contains(&format!(">{text}<"))
}

#[test]
fn a_saved_diagram_has_all_its_messages_after_show_all() {
    let opened = Run::parse(include_str!("../../state/gallery/forgotten-write.txt"), catalog::LABS).unwrap();
    let mut window = visit(LAPTOP, &SavedState::default(), &opened.run.to_link(opened.shown, None));
    let some = save(&mut window, "scene");
    press(&mut window, "Show all");
    let all = save(&mut window, "scene");
    assert!(all.len() > some.len() && !has_text(&all, "Show less") && !all.contains("Scroll for"));
}

#[test]
fn a_saved_board_has_no_buttons() {
    let mut window = visit(LAPTOP, &SavedState::default(), "lab=raft");
    press(&mut window, "Be the network");
    let shown = labels::painted(&window.output().shapes);
    let svg = save(&mut window, "scene");

    assert!(has_text(&svg, "You are the network") && has_text(&svg, "n1"));
    for control in ["timer", "Nothing happens until you make a move"] {
        assert!(shown.iter().any(|label| label.text.contains(control)), "{control}");
        assert!(!svg.contains(control), "{control}");
    }
}

#[test]
fn the_workbench_is_saved_with_its_view_its_lanes_and_its_zoom() {
    let mut window = harness(LAPTOP, lab());
    settle(&mut window);
    press(&mut window, "Share");
    window.get_by_label("Save a picture as SVG");
    window.get_by_label("Save a picture as PNG");
    window.key_press(Key::Escape);

    let plain = save(&mut window, "workbench");
    assert!(has_text(&plain, "Replicated log") && plain.contains("server n1"));

    window.hover_at(window.get_by_label_contains("Node n2").rect().center());
    window.event(Event::Zoom(2.0));
    settle(&mut window);
    assert_ne!(save(&mut window, "workbench"), plain);

    act(&mut window, Action::Do(sim::command::parse_command("crash n1").unwrap()));
    act(&mut window, Action::ShowView(actions::CHARTS_TAB_ID.to_owned()));
    act(&mut window, Action::ShowTab(SidePanelTab::Timeline));
    let charts = save(&mut window, "workbench");
    assert!(has_text(&charts, "Charts") && !has_text(&charts, "Undo") && !charts.contains("Choose"));
}

#[test]
fn both_runs_of_a_comparison_are_saved() {
    let mut window = story(LAPTOP);
    window.get_by_label_contains("side by side").click_accesskit();
    settle(&mut window);
    let svg = save(&mut window, "workbench");
    assert!(has_text(&svg, "Original run") && has_text(&svg, "With the fix"));
}

#[test]
fn exports_and_the_theme_switch_follow_the_system_s_theme() {
    let mut window = story(LAPTOP);
    let saved = [Theme::Dark, Theme::Light].map(|theme| {
        window.input_mut().system_theme = Some(theme);
        settle(&mut window);
        assert_eq!(window.ctx.theme(), theme);
        ["scene", "0s..500ms"].map(|subject| save(&mut window, subject))
    });
    assert!(saved[0][0] != saved[1][0] && saved[0][1] != saved[1][1]);

    act(&mut window, Action::Menu(MenuCommand::ToggleTheme));
    assert_eq!(window.ctx.theme(), Theme::Dark);
}
