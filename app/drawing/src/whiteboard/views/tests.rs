//! Tests of the strips: interaction, screen reader output and image snapshots.

use actions::{Action, Selection};
use eframe::egui::{Color32, ColorImage, Key, Theme, accesskit, vec2};
use egui_kittest::{Harness, kittest::NodeT, kittest::Queryable};
use sim::view::{LogCellState, StatePanel, StatePanelBody};

use super::{LabViewPanel, LabViewPanelInputs, preferred_panel_height};
use crate::canvas::sample::{self, n, strips};
use crate::raster::{ScreenshotOptions, kittest::assert_matches_snapshot, take_screenshot};
use crate::theme::{self, Palette};

struct Window {
    panel: LabViewPanel,
    strip: StatePanel,
    tabs: Vec<&'static str>,
    actions: Vec<Action>,
    theme_applied: bool,
}

fn window(strip: StatePanel, tabs: &[&'static str], size: [f32; 2]) -> Harness<'static, Window> {
    let state = Window {
        panel: LabViewPanel::default(),
        strip,
        tabs: tabs.to_vec(),
        actions: vec![],
        theme_applied: false,
    };
    let mut harness = Harness::builder().with_size(vec2(size[0], size[1])).build_ui_state(
        |ui, window: &mut Window| {
            if !window.theme_applied {
                theme::install_theme(ui.ctx());
                window.theme_applied = true;
                ui.ctx().request_repaint();
                return;
            }
            let Window { panel, strip, tabs, actions, .. } = window;
            let shown = LabViewPanelInputs {
                tabs,
                ..LabViewPanelInputs::without_tabs(strip, &Selection::None, "term")
            };
            actions.extend(panel.show(ui, shown));
        },
        state,
    );
    harness.run();
    harness
}

#[test]
fn a_row_selects_its_node() {
    let logs = || sample::desk().0.state_panels.remove(0);
    for (strip, row) in [
        (logs(), "Logs, row n3"),
        (strips::keys(), "Keys, row n3"),
        (strips::ring(5, 1, 4), "n3 on the ring"),
        (strips::queues(4), "n3: 24 requests"),
        (strips::clocks(), "Clocks, row n3"),
    ] {
        let mut h = window(strip, &[], [703.0, 220.0]);
        h.get_by_role_and_label(accesskit::Role::Button, row).click();
        h.run();
        assert_eq!(h.state().actions, [Action::Select(Selection::Actor(n(3)))], "{row}");
    }
}

#[test]
fn every_element_has_an_accessible_description() {
    let description = |strip: StatePanel, name: &str| {
        let h = window(strip, &[], [703.0, 240.0]);
        let node = h.get_by_label(name);
        node.accesskit_node().description().unwrap_or_default()
    };
    assert_eq!(
        description(strips::keys(), "Keys, row n1"),
        "list: milk (version 3), leader or owner; eggs: 12 (version 1); shopping/2026: rice (version 2); pepper: empty"
    );
    assert_eq!(
        description(strips::keys(), "n3, list: tea (version 2), stale or inactive"),
        "tea, written by c2, version n1:2: older than what n1 has"
    );
    assert_eq!(
        description(strips::queues(4), "n1: 8 requests"),
        "n1: 8 requests (limit 24)\n8 waiting, 2 of them already given up by their clients"
    );
    assert_eq!(
        description(strips::money(), "all money: 1020 coins"),
        "20 above the expected 1000\n980 in accounts, 40 on their way"
    );
    assert_eq!(
        description(strips::clocks(), "Clocks, row n3"),
        "n3: wall 7.4 ms ahead; hlc 7.4 ms ahead; the uncertainty interval runs from 3.4 ms ahead to 11.4 ms ahead, \
         which does not contain true time"
    );
    let key = description(strips::ring(5, 1, 8), "Key milk");
    assert!(
        key.starts_with("Key milk is stored on n") && key.contains("; missing or misplaced on n"),
        "{key}"
    );
}

#[test]
fn a_tap_toggles_the_tooltip_of_an_entry() {
    let mut h = window(strips::keys(), &[], [703.0, 160.0]);
    let says = "14, held for n4 until it is back";
    assert!(h.query_by_label(says).is_none());
    let at = h.get_by_label("n3, eggs: 14 (version 2), changing").rect().center();
    for open in [true, false] {
        h.hover_at(at);
        h.drag_at(at);
        h.drop_at(at);
        h.hover_at(eframe::egui::pos2(690.0, 150.0));
        h.run();
        assert_eq!(h.query_by_label(says).is_some(), open);
    }
    assert!(h.state().actions.is_empty());
}

#[test]
fn the_menu_opens_by_key_and_shows_titles_but_reports_ids() {
    const NAMES: &[sim::names::Name] = &[
        sim::names::Name::state_panel("Ring", "Hash ring"),
        sim::names::Name::state_panel("Keys", "Replicas"),
    ];
    let mut h = window(strips::keys(), &["Keys", "Ring"], [703.0, 160.0]);
    h.state_mut().panel.set_display_names(sim::names::DisplayNames::new(NAMES));
    h.run();
    h.get_by_label("Replicas, row n1");
    h.get_by_label("View: Replicas").focus();
    h.run();
    h.key_press(Key::Space);
    h.run();
    h.get_by_label("Hash ring").click();
    h.run();
    assert_eq!(h.state().actions, [Action::ShowView("Ring".to_owned())]);
}

#[test]
fn arrows_scroll_what_has_the_focus() {
    let mut h = window(strips::wide_table(30, 14), &[], [500.0, 160.0]);
    assert!(h.query_by_label("Keys, row n1").is_some() && h.query_by_label("Keys, row n30").is_none());
    h.get_by_role_and_label(accesskit::Role::Table, "Keys").focus();
    h.run();
    for _ in 0..30 {
        h.key_press(Key::ArrowDown);
        h.run();
    }
    assert!(h.query_by_label("Keys, row n1").is_none() && h.query_by_label("Keys, row n30").is_some());
}

#[test]
fn an_idle_strip_does_not_repaint_or_repeat_layout() {
    for (_, strip) in strips::all() {
        let mut h = window(strip, &[], [703.0, 200.0]);
        // `run` fails if anything keeps requesting a repaint.
        h.run();
        let before = h.state().panel.label_cache.cache_miss_count();
        h.run_steps(3);
        assert_eq!(h.state().panel.label_cache.cache_miss_count(), before, "{}", h.state().strip.title);
    }
}

fn painted(size: [f32; 2], theme: Theme, strip: &StatePanel, tabs: &[&str]) -> ColorImage {
    let mut panel = LabViewPanel::default();
    let shot = ScreenshotOptions { size: vec2(size[0], size[1]), theme, ..ScreenshotOptions::default() };
    take_screenshot(shot, |ui| {
        theme::canvas_background_frame(ui).show(ui, |ui| {
            let selection = Selection::Actor(n(1));
            let shown =
                LabViewPanelInputs { tabs, ..LabViewPanelInputs::without_tabs(strip, &selection, "term") };
            panel.show(ui, shown);
        });
    })
}

#[test]
fn pictures() {
    let palette = Palette::for_theme(true);
    let desk = painted([703.0, 140.0], Theme::Dark, &sample::desk().0.state_panels.remove(0), &[]);
    for colour in [palette.term_fill_colour(1), palette.term_fill_colour(2), palette.term_ink] {
        assert!(desk.pixels().contains(&colour));
    }
    assert_matches_snapshot("strip-desk", &desk);
    let mut fresh = sample::long_strip(3, 9);
    let states = [
        LogCellState::Snapshot,
        LogCellState::Applied,
        LogCellState::Committed,
        LogCellState::Durable,
        LogCellState::Written,
        LogCellState::Volatile,
    ];
    let StatePanelBody::Cells(rows) = &mut fresh.body else { panic!("a strip of cells") };
    for (cell, state) in rows[0].cells.iter_mut().zip(states) {
        cell.state = state;
    }
    assert_matches_snapshot("strip-states", &painted([703.0, 110.0], Theme::Light, &fresh, &[]));
}

/// Paints every kind at its preferred height, checks that none uses the verdict colours, and snapshots one of each kind.
#[test]
fn pictures_of_every_kind() {
    let mut kinds: Vec<Color32> = Vec::new();
    for (name, strip) in strips::all() {
        let tabs = [strip.title, "Clocks and more", "Figures"];
        for theme in [Theme::Light, Theme::Dark] {
            let one = painted([703.0, preferred_panel_height(&strip).ceil()], theme, &strip, &tabs);
            let palette = Palette::for_theme(theme == Theme::Dark);
            assert!(
                !one.pixels().contains(&palette.broken) && !one.pixels().contains(&palette.holds),
                "{name}: verdicts alone are green and red"
            );
            let one_of_its_kind = !name.contains("many") && name != "wide";
            if theme == Theme::Dark && one_of_its_kind {
                kinds.extend(one.pixels());
            }
        }
    }
    assert_matches_snapshot("strip-kinds", &ColorImage::new([703, kinds.len() / 703], kinds));
}
