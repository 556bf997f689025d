//! Every control, icon, colour and size of text, painted to files without a window:
//!
//! ```text
//! cargo run -p potholes --example gallery -- some/folder
//! ```
//!
//! writes `gallery-dark.png`, `gallery-light.png`, the same at two pixels a point and for a finger, to
//! look at whenever one of them changes.

use std::{env, error::Error, fs, path::PathBuf};

use actions::icon::Icon;
use actions::verdict::Verdict;
use drawing::icons;
use drawing::raster::{ScreenshotOptions, encode_png, take_screenshot};
use drawing::theme::{self, FontWeight, NodeRole, TextSize, spacing};
use drawing::widgets as w;
use eframe::egui::{self, Theme, Ui, Vec2, vec2};

fn main() -> Result<(), Box<dyn Error>> {
    let folder = PathBuf::from(env::args().nth(1).unwrap_or_else(|| ".".to_owned()));
    for (theme, name) in [(Theme::Dark, "dark"), (Theme::Light, "light")] {
        for (scale, suffix) in [(1.0, ""), (2.0, "@2x")] {
            let shot =
                ScreenshotOptions { size: vec2(1280.0, 800.0), scale, theme, ..ScreenshotOptions::default() };
            let image = take_screenshot(shot, gallery);
            fs::write(folder.join(format!("gallery-{name}{suffix}.png")), encode_png(&image))?;
        }
    }
    let shot = ScreenshotOptions {
        size: vec2(390.0, 844.0),
        scale: 2.0,
        theme: Theme::Light,
        ..ScreenshotOptions::default()
    };
    let image = take_screenshot(shot, |ui| {
        theme::set_touch_mode(ui.ctx(), true);
        theme::panel_frame(ui).show(ui, |ui| {
            ui.set_min_size(ui.available_size());
            lesson(ui);
        });
    });
    fs::write(folder.join("gallery-touch.png"), encode_png(&image))?;
    Ok(())
}

fn gallery(ui: &mut Ui) {
    let palette = theme::palette(ui);
    egui::Panel::top("top")
        .exact_size(spacing::TOP_BAR_HEIGHT)
        .frame(theme::top_bar_frame(ui))
        .show(ui, top_line);
    egui::Panel::left("lesson")
        .exact_size(spacing::TEXT_COLUMN_WIDTH)
        .frame(theme::panel_frame(ui))
        .show(ui, lesson);
    egui::Panel::right("inspector")
        .exact_size(spacing::INSPECTOR_WIDTH)
        .frame(theme::panel_frame(ui))
        .show(ui, inspector);
    egui::CentralPanel::default().frame(egui::Frame::new().fill(palette.canvas).inner_margin(16)).show(
        ui,
        |ui| {
            ui.horizontal(|ui| {
                w::fault_chip(ui, "n1 | n2 n3 n4 n5", "reconnect", 400.0);
                w::fault_chip(ui, "pothole: Read without a quorum", "turn off", 400.0);
                w::secondary_button(ui, "Undo");
            });
            ui.add_space(spacing::WIDE_GAP);
            all_icons(ui);
            ui.add_space(spacing::WIDE_GAP);
            colours(ui);
            ui.add_space(spacing::STANDARD_GAP);
            type_scale(ui);
            ui.horizontal(|ui| {
                w::segmented_control(ui, &["by time", "by event"], 0);
                w::tab_bar(ui, &["Lesson", "Node", "Logs", "Verdict"], 0);
                w::text_link(ui, "Break something");
            });
            let mut text = String::new();
            w::text_field(ui, &mut text, "Search labs, lessons and commands", "Search");
            ui.add_enabled_ui(false, |ui| {
                ui.horizontal(|ui| {
                    w::primary_button(ui, "Disabled");
                    w::Button::secondary("Also disabled").icon(Icon::Undo).show(ui);
                    let _ = ui.button("Plain egui button");
                });
            });
        },
    );
}

fn top_line(ui: &mut Ui) {
    ui.horizontal_centered(|ui| {
        icons::show_icon(ui, Icon::Logo, spacing::LARGE_ICON_SIZE, theme::palette(ui).leader);
        ui.label(theme::subtitle_text("Potholes"));
        ui.add_space(spacing::STANDARD_GAP);
        w::dropdown_button(ui, "Raft", "key-value store");
        ui.add_space(spacing::SECTION_GAP);
        w::icon_button(ui, Icon::ToStart, "Go to start", "Home");
        w::icon_button(ui, Icon::StepBack, "Step back", "Left");
        w::round_button(ui, Icon::Play, "Play", "L");
        w::icon_button(ui, Icon::StepForward, "Step", "Right");
        ui.label(theme::body_text("1/4 speed"));
        let mut pace = 0.35;
        w::slider(ui, &mut pace, 0.0..=1.0, 0.05, 80.0, "Speed");
        ui.label(egui::RichText::new("2.690 s").font(theme::mono_font(TextSize::Subtitle)));
        ui.add_space(spacing::SECTION_GAP);
        w::verdict_badge(ui, Verdict::Holds, "Linearizable so far");
        w::verdict_badge(ui, Verdict::Violated, "Not linearizable");
        w::search_button(ui, "Ctrl P");
        w::icon_button(ui, Icon::Link, "Copy link", "Ctrl C");
        w::icon_button(ui, Icon::Theme, "Switch theme", "");
    });
}

fn lesson(ui: &mut Ui) {
    ui.label(theme::uppercase_label_text(ui, "One leader · 2"));
    ui.label(theme::title_text("The isolated leader"));
    w::step_progress_dots(ui, 2, 6);
    ui.add_space(spacing::STANDARD_GAP);
    let cut = "You have isolated n1 from the other four nodes. It gets no responses, and cannot tell whether they are \
         slow or down.";
    ui.label(theme::body_text(cut));
    ui.add_space(spacing::WIDE_GAP);
    theme::card_frame(ui).show(ui, |ui| {
        ui.label(theme::accent_text(ui, "Predict"));
        ui.label(theme::heading_text("What response will c1 get from n1?"));
        for (answer, chosen) in [
            ("ok", false),
            ("an error", false),
            ("no response before it times out", true),
            ("I am not sure", false),
        ] {
            w::radio_row(ui, chosen, answer);
        }
    });
    ui.add_space(spacing::STANDARD_GAP);
    w::primary_button(ui, "Submit my prediction");
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::secondary_text(ui, "The run is paused until you make a prediction."));
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::secondary_text(ui, "Terms on this page"));
    ui.horizontal(|ui| {
        w::glossary_term_pill(ui, "leader", "The node that handles client requests.");
        w::glossary_term_pill(ui, "majority", "More than half of the nodes.");
        w::glossary_term_pill(ui, "term", "A number that grows with each election.");
    });
    w::lesson_waiting_hint_row(ui, "Waiting for: c2 reads again");
    w::checkbox_row(ui, true, "Single-key shortcuts");
    w::checkbox_row(ui, false, "Reduced motion (only the clock is animated)");
    ui.horizontal(|ui| {
        w::secondary_button(ui, "Back").request_focus();
        w::secondary_button(ui, "Skip");
    });
}

fn inspector(ui: &mut Ui) {
    ui.label(theme::title_text("Leader of term 1"));
    ui.label(theme::secondary_text(ui, "can reach 1 of 5 nodes (itself)"));
    ui.add_space(spacing::STANDARD_GAP);
    for row in
        [[("Crash", "C"), ("Pause", "P"), ("Isolate", "X")], [("Slow", "S"), ("Clock", "K"), ("Disk", "D")]]
    {
        ui.columns(3, |columns| {
            for (column, (label, key)) in columns.iter_mut().zip(row) {
                w::shortcut_button(column, label, key, "");
            }
        });
    }
    ui.add_space(spacing::STANDARD_GAP);
    for (key, value) in
        [("voted for", "n1"), ("written, synced", "3, 3"), ("clock", "12 ms ahead, 40 ppm fast")]
    {
        w::key_value_row(ui, key, value);
    }
    w::full_width_separator(ui);
    ui.label(theme::heading_text("Why is n1 still the leader?"));
    w::timed_event_row(ui, "1.600 s", "n1 is partitioned from the other nodes");
    w::timed_event_row(ui, "2.250 s", "n3 wins term 2 with votes from n2 and n5");
    w::secondary_button(ui, "What if …");
    w::full_width_separator(ui);
    w::verdict_heading(ui, Verdict::Violated, "Not linearizable");
    theme::verdict_frame(ui, Verdict::Violated).show(ui, |ui| {
        ui.label(theme::secondary_text(ui, "Minimal proof: 3 of 5 operations"));
        ui.label(theme::mono_text("write milk → read: milk"));
    });
    w::Button::primary("Go to the violation").full_width().show(ui);
    w::Button::secondary("Shrink to the smallest run").full_width().show(ui);
    w::Button::secondary("Copy link to this failure").full_width().icon(Icon::Copy).show(ui);
    w::full_width_separator(ui);
    ui.columns(2, |columns| {
        w::guarantee_status_row(&mut columns[0], Verdict::Violated, "Linearizable");
        w::guarantee_status_row(&mut columns[1], Verdict::Holds, "Monotonic writes");
        w::guarantee_status_row(&mut columns[0], Verdict::Undecided, "Eventual consistency (undecided)");
    });
}

fn all_icons(ui: &mut Ui) {
    let palette = theme::palette(ui);
    for size in [12.0, 16.0, 26.0] {
        ui.horizontal_wrapped(|ui| {
            ui.spacing_mut().item_spacing = Vec2::splat(7.0);
            ui.spacing_mut().interact_size.y = size;
            for icon in Icon::ALL {
                let colour = match icon {
                    Icon::GuaranteeHolds => palette.holds,
                    Icon::GuaranteeViolated => palette.broken,
                    Icon::Logo | Icon::LeaderCrown | Icon::StaleLeaderCrown => palette.leader,
                    _ => palette.text,
                };
                icons::show_icon(ui, *icon, size, colour);
            }
        });
    }
}

fn colours(ui: &mut Ui) {
    let palette = theme::palette(ui);
    ui.horizontal(|ui| {
        for (role, name) in [
            (NodeRole::Leader, "n1"),
            (NodeRole::Candidate, "n2"),
            (NodeRole::Follower, "n3"),
            (NodeRole::Down, "n4"),
        ] {
            let (rect, _) = ui.allocate_exact_size(Vec2::splat(64.0), egui::Sense::hover());
            let width = if role == NodeRole::Leader {
                spacing::LARGE_ROLE_RING_STROKE_WIDTH
            } else {
                spacing::LINE_WIDTH
            };
            ui.painter().circle(
                rect.center(),
                27.0,
                palette.role_fill_colour(role),
                egui::Stroke::new(width, palette.role_colour(role)),
            );
            let (names, terms) = (
                theme::text_font(TextSize::Subtitle, FontWeight::Semibold),
                theme::mono_font(TextSize::Small),
            );
            let painter = ui.painter();
            painter.text(
                rect.center() - vec2(0.0, 5.0),
                egui::Align2::CENTER_CENTER,
                name,
                names,
                palette.text,
            );
            painter.text(
                rect.center() + vec2(0.0, 12.0),
                egui::Align2::CENTER_CENTER,
                "term 2",
                terms,
                palette.soft,
            );
        }
        for term in 1..6 {
            let (rect, _) = ui.allocate_exact_size(vec2(40.0, 17.0), egui::Sense::hover());
            ui.painter().rect_filled(rect, 3, palette.term_fill_colour(term));
            let font = theme::mono_font(TextSize::Small);
            ui.painter().text(rect.center(), egui::Align2::CENTER_CENTER, "1 tea", font, palette.term_ink);
        }
        let (rect, _) = ui.allocate_exact_size(vec2(40.0, 17.0), egui::Sense::hover());
        let line = egui::Stroke::new(spacing::LINE_WIDTH, palette.term_outline_colour(2));
        ui.painter().rect_stroke(rect, 3, line, egui::StrokeKind::Inside);
    });
}

fn type_scale(ui: &mut Ui) {
    ui.label(theme::headline_text("Three servers store one shopping list."));
    ui.label(theme::title_text("Title: the isolated leader 0123456789"));
    ui.label(theme::subtitle_text("Name: Potholes"));
    ui.label(theme::heading_text("Heading: why is n1 still the leader?"));
    ui.label(theme::body_text("Text: The quick brown fox jumps over the lazy dog. Ärger, façade, Žižek."));
    ui.label(theme::secondary_text(ui, "Secondary: can reach 1 of 5 nodes (itself)"));
    ui.label(theme::mono_text("n1@3 → n2   append after 1@1 [2@1]   n1@3 ⇥ n4  ≤ ≥ ≠ ≈ ± × µ ∞ ✓ ✗"));
    ui.horizontal(|ui| {
        for size in [TextSize::Small, TextSize::Label, TextSize::Secondary, TextSize::Body] {
            ui.label(
                egui::RichText::new("Current time 2.690 s").font(theme::text_font(size, FontWeight::Medium)),
            );
        }
    });
}
