//! Tests of the state views: interaction, screen reader output and image snapshots.

use actions::{Action, Selection};
use eframe::egui::{Color32, ColorImage, Key, Rect, Theme, accesskit, vec2};
use egui_kittest::{Harness, kittest::NodeT, kittest::Queryable};
use run::{Playback, Run};
use sim::view::{LogCellState, StatePanel, StatePanelBody};

use super::{StateView, StateViewInputs};
use crate::canvas::sample::{self, n, strips};
use crate::raster::{ScreenshotOptions, kittest::assert_matches_snapshot, take_screenshot};
use crate::theme::{self, Palette};

struct Window {
    panel: StateView,
    playback: Playback,
    strip: StatePanel,
    tabs: Vec<&'static str>,
    actions: Vec<Action>,
    theme_applied: bool,
}

fn raft() -> Playback {
    Playback::new(Run::new(catalog::lab("raft").unwrap()))
}

fn window(strip: StatePanel, tabs: &[&'static str], size: [f32; 2]) -> Harness<'static, Window> {
    let state = Window {
        panel: StateView::default(),
        playback: raft(),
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
            let Window { panel, playback, strip, tabs, actions, .. } = window;
            let selection = &Selection::None;
            actions.extend(panel.show(
                ui,
                StateViewInputs { state: strip, playback, tabs, lists_pictures: false, selection },
            ));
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
        (strips::ring(5, 1, 4), "Ring, row n3"),
        (strips::queues(4), "Queues, row n3"),
        (strips::clocks(), "Clocks, row n3"),
    ] {
        let mut h = window(strip, &[], [703.0, 360.0]);
        h.get_by_role_and_label(accesskit::Role::Button, row).click();
        h.run();
        assert_eq!(h.state().actions, [Action::Select(Selection::Actor(n(3)))], "{row}");
    }
}

#[test]
fn every_element_has_an_accessible_description() {
    let description = |strip: StatePanel, name: &str| {
        let h = window(strip, &[], [703.0, 240.0]);
        let node =
            h.get_all_by_label(name).find(|node| node.accesskit_node().description().is_some()).unwrap();
        node.accesskit_node().description().unwrap_or_default()
    };
    assert_eq!(
        description(strips::keys(), "Keys, row n1"),
        "list: milk (version 3), leader or owner; eggs: 12 (version 1); shopping/2026: rice (version 2); pepper: empty"
    );
    assert_eq!(
        description(strips::queues(4), "Queues, row n1"),
        "n1: 8 requests (limit 24)\n8 waiting, 2 of them already given up by their clients"
    );
    assert!(
        description(strips::money(), "Money")
            .starts_with("all money; 1020 coins; 20 above the expected 1000")
    );
    assert_eq!(
        description(strips::clocks(), "Clocks, row n3"),
        "n3: wall 7.4 ms ahead; hlc 7.4 ms ahead; the uncertainty interval runs from 3.4 ms ahead to 11.4 ms ahead, \
         which does not contain true time"
    );
    let ring = description(strips::ring(5, 1, 8), "Ring");
    assert!(
        ring.contains("Key milk is stored on n") && ring.contains("; missing or misplaced on n"),
        "{ring}"
    );
}

/// The place of the first item with this tooltip, if it has been laid out.
fn place_of(h: &Harness<'_, Window>, tooltip: &str) -> Option<Rect> {
    let items = &h.state().panel.panel.as_ref().unwrap().interactive_item_rects;
    let first_row = h.get_all_by_label_contains(", row ").next().unwrap().rect();
    let (rect, _) =
        items.iter().find(|(_, item)| item.tooltip.starts_with(tooltip) && item.actor().is_none())?;
    Some(rect.translate(first_row.min - items[0].0.min))
}

#[test]
fn an_entry_has_its_own_tooltip() {
    let mut h = window(strips::keys(), &[], [703.0, 160.0]);
    let says = "14, held for n4 until it is back";
    assert!(h.query_by_label(says).is_none());

    h.hover_at(place_of(&h, says).unwrap().center());
    h.run();
    h.get_by_label(says);
}

#[test]
fn the_menu_opens_by_key_and_shows_titles_but_reports_ids() {
    let mut h = window(strips::keys(), &["Keys", "Ring"], [703.0, 160.0]);
    h.state_mut().playback = Playback::new(Run::new(catalog::lab("dynamo").unwrap()));
    let names = h.state().playback.lab().names();
    let [keys, ring] = ["Keys", "Ring"].map(|id| super::tab_title(names, id).to_string());
    assert_ne!(ring, "Ring");
    h.run();

    h.get_by_label(&format!("View: {keys}")).focus();
    h.run();
    h.key_press(Key::Space);
    h.run();
    h.get_by_label(&ring).click();
    h.run();
    assert_eq!(h.state().actions, [Action::ShowView("Ring".to_owned())]);
}

fn press(h: &mut Harness<'_, Window>, key: Key, times: usize) {
    h.get_by_role(accesskit::Role::Table).focus();
    h.run();
    for _ in 0..times {
        h.key_press(key);
        h.run();
    }
}

#[test]
fn arrows_scroll_a_table() {
    let mut h = window(strips::wide_table(30, 2), &[], [500.0, 160.0]);
    let is_in_view = |h: &Harness<'_, Window>| h.get_by_label("Keys, row n30").rect().bottom() <= 160.0;
    assert!(!is_in_view(&h));

    press(&mut h, Key::ArrowDown, 15);
    assert!(is_in_view(&h));
}

#[test]
fn a_log_follows_its_end_until_it_is_scrolled_back() {
    let mut h = window(sample::long_strip(3, 40), &[], [500.0, 160.0]);
    let columns = super::panels::log_columns(h.state().strip.rows()).unwrap();
    let ends_in_view = |h: &Harness<'_, Window>| {
        [columns.start(), columns.end()].map(|column| place_of(h, &format!("Entry {column} on")).is_some())
    };
    assert_eq!(ends_in_view(&h), [false, true]);

    press(&mut h, Key::ArrowLeft, 45);
    assert_eq!(ends_in_view(&h), [true, false]);
    press(&mut h, Key::ArrowRight, 45);
    assert_eq!((ends_in_view(&h), h.state().panel.focused_column), ([false, true], None));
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
    let mut panel = StateView::default();
    let playback = raft();
    let shot = ScreenshotOptions { size: vec2(size[0], size[1]), theme, ..ScreenshotOptions::default() };
    take_screenshot(shot, |ui| {
        theme::canvas_background_frame(ui).show(ui, |ui| {
            let selection = Selection::Actor(n(1));
            panel.show(
                ui,
                StateViewInputs {
                    state: strip,
                    playback: &playback,
                    tabs,
                    lists_pictures: false,
                    selection: &selection,
                },
            );
        });
    })
}

#[test]
fn pictures() {
    let desk = painted([703.0, 140.0], Theme::Dark, &sample::desk().0.state_panels.remove(0), &[]);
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
    assert_matches_snapshot("strip-states", &painted([703.0, 130.0], Theme::Light, &fresh, &[]));
}

/// Paints every kind at its preferred height, checks that none uses the verdict colours, and snapshots one of each kind.
#[test]
fn pictures_of_every_kind() {
    let mut kinds: Vec<Color32> = Vec::new();
    for (name, strip) in strips::all() {
        let tabs = [strip.title, "Clocks and more", "Figures"];
        for theme in [Theme::Light, Theme::Dark] {
            let one = painted([703.0, StateView::preferred_height(&strip).ceil()], theme, &strip, &tabs);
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
