//! The top bar: the lab menu, the verdict, search and sharing. It also has the playback controls, which other bars use.

use actions::Page;
use actions::command::MenuCommand;
use actions::icon::Icon;
use actions::verdict::Verdict;
use actions::{Action, Overlay, Selection, SidePanelTab, orders};
use drawing::icons;
use drawing::shortcuts::shortcut_label;
use drawing::theme::{self, FontWeight, TextSize, spacing};
use drawing::widgets;
use eframe::egui::text::LayoutJob;
use eframe::egui::{
    Align, Frame, Layout, Margin, OpenUrl, Panel, Popup, Response, RichText, TextStyle, TextWrapMode, Ui,
    WidgetText, vec2,
};
use state::State;
use state::failures::headline::{HeadlineSubject, VerdictHeadline};

use crate::files::web_app;
use crate::panels::workbench::{mode_switch, scene_bar};

/// The minimum width of the top bar at which the search button has a text label, in points.
const MIN_WIDTH_FOR_SEARCH_LABEL: f32 = 760.0;
/// The minimum width of the top bar at which the app's name appears beside the logo, in points.
const MIN_WIDTH_FOR_APP_NAME: f32 = 900.0;
const MIN_WIDTH_FOR_ASSIGNMENT: f32 = 1_340.0;
/// The width reserved to the right of the lab's title for the verdict and the buttons, in points.
const WIDTH_RIGHT_OF_TITLE: f32 = 330.0;
/// The minimum width, in points, that the top bar allows for the button that opens the lab menu.
const MIN_LAB_PICKER_WIDTH: f32 = 96.0;

/// Whether an assignment's status and buttons go in the top bar, which leaves more height for the editor than a bar of their own.
pub(crate) fn has_room_for_assignment(ui: &Ui, state: &State) -> bool {
    ui.ctx().content_rect().width() >= MIN_WIDTH_FOR_ASSIGNMENT && !state.is_beginner_mode()
}

/// Shows the top bar of the desktop layout.
pub fn show_desktop_bar(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let bar_width = ui.available_width();
    ui.horizontal_centered(|ui| {
        show_logo(
            ui,
            bar_width
                > if state.is_welcome_screen() || state.is_beginner_mode() {
                    560.0
                } else {
                    MIN_WIDTH_FOR_APP_NAME
                },
            actions,
        );
        if state.is_welcome_screen() {
            ui.label(theme::muted_text(ui, "Learn distributed systems by breaking them"));
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                show_icon_buttons(ui, state, bar_width, actions)
            });
            return;
        }
        if state.is_beginner_mode() {
            if state.lesson_allows_ui_element("time") {
                show_clock(ui, state, actions);
            }
            ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
                show_icon_buttons(ui, state, bar_width, actions);
                scene_bar::show_return_button(ui, state, bar_width > MIN_WIDTH_FOR_APP_NAME, actions);
                if state.is_headline_shown() {
                    show_verdict_badge(ui, state, ui.available_width() > 240.0, actions);
                }
            });
            return;
        }
        show_lab_picker(ui, bar_title(state), bar_width, actions);
        let assignment = state.assignment.as_ref().filter(|_| has_room_for_assignment(ui, state));
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            show_icon_buttons(ui, state, bar_width, actions);
            show_debug_button(ui, state, actions);
            if mode_switch::is_in_top_bar(ui) && !state.is_board_shown() {
                mode_switch::show_button(ui, state, actions);
            }
            if state.has_left_scene() {
                scene_bar::show_return_button(
                    ui,
                    state,
                    (state.lesson.is_some() || state.playback.is_taking_moves())
                        && bar_width > MIN_WIDTH_FOR_APP_NAME,
                    actions,
                );
            } else if !state.is_story_beside_picture() {
                // Otherwise the story has a link to its diagram.
                scene_bar::show_return_button(ui, state, true, actions);
            }
            if state.is_headline_shown() {
                ui.add_space(spacing::TIGHT_GAP);
                let is_split = state.has_split_verdict() && show_service_badge(ui, state, actions);
                let headline = if is_split {
                    VerdictHeadline::for_consistency(&state.playback)
                } else {
                    state.verdict_headline()
                };
                show_headline(
                    ui,
                    state,
                    &headline,
                    assignment.is_none() && ui.available_width() > 300.0,
                    actions,
                );
            }
            if let Some(open) = assignment {
                ui.add_space(spacing::WIDE_GAP);
                ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                    ui.add_space(spacing::WIDE_GAP);
                    super::problems::assignment::show_assignment_bar(ui, state, open, actions);
                });
            }
        });
    });
}

/// Shows the button that opens and closes the debugger. A lesson has it only where there is a program to debug.
fn show_debug_button(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let is_relevant = state.lesson.is_none() || state.has_editor() || state.is_debugging();
    if !is_relevant || !state.can_debug() {
        return;
    }
    let command = MenuCommand::ToggleDebugger;
    let tooltip = format!("{} ({})", command.entry().tooltip, shortcut_label(ui.ctx(), command));
    if widgets::Button::secondary("Debug").selected(state.is_debugging()).tooltip(&tooltip).show(ui).clicked()
    {
        actions.push(Action::Menu(command));
    }
}

/// Shows the top bar of a phone: the title, the verdict and the menu.
pub fn show_phone_bar(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    ui.horizontal_centered(|ui| {
        if state.has_left_scene() {
            // The button takes the logo's place and its margins, because the title has no width to spare.
            ui.add_space(-12.0);
            scene_bar::show_return_button(ui, state, false, actions);
            ui.add_space(-spacing::TIGHT_GAP);
        } else {
            show_logo(ui, state.is_welcome_screen(), actions);
        }
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            let menu = widgets::icon_button(ui, Icon::Menu, "Menu", "");
            attach_phone_menu(&menu, Some(state), actions);
            if state.is_welcome_screen() {
                return;
            }
            show_compact_verdict_badge(ui, state, actions);
            match &state.lesson {
                Some(open) => super::learning::step_dots::show_menu_and_title(ui, state, open, actions),
                None => drop(ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                    show_two_line_title(ui, bar_title(state));
                })),
            }
        });
    });
}

pub(super) fn show_two_line_title(ui: &mut Ui, title: &str) {
    let font = theme::text_font(TextSize::Subtitle, FontWeight::Semibold);
    let mut job = LayoutJob::simple(title.to_owned(), font, theme::palette(ui).text, ui.available_width());
    job.wrap.max_rows = 2;
    ui.label(ui.painter().layout_job(job));
}

/// The title of the open practice problem or stage, or else of the lab.
fn bar_title(state: &State) -> &str {
    let problem = state.assignment.as_ref().filter(|open| open.is_named_in_top_bar());
    problem.map_or(state.lab().about().title, |open| &open.definition().title)
}

/// Shows the verdict badge beside the title on a narrow top bar. If both do not fit, the badge shrinks to an icon, unless it
/// reports a problem, in which case the title is truncated.
fn show_compact_verdict_badge(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    /// The width of the step counter beside a lesson's title.
    const STEP_COUNTER_WIDTH: f32 = 52.0;
    /// The maximum fraction of the bar that the badge takes to report a problem.
    const MAX_BADGE_WIDTH_FRACTION: f32 = 0.66;
    /// The width in which any lab's title fits on two lines.
    const WRAPPED_TITLE_WIDTH: f32 = 140.0;
    if !state.is_headline_shown() {
        return;
    }
    let mut headline = state.verdict_headline();
    // There is room for only one half of the verdict, which is then worded as it is beside the requests.
    if headline.about == HeadlineSubject::Unavailability
        && let Some(service) = state
            .service_headline()
            .filter(|service| state.has_split_verdict() && service.verdict == Verdict::Degraded)
    {
        headline = VerdictHeadline {
            verdict: service.verdict,
            words: service.words,
            short: service.short.to_owned(),
            ..headline
        };
    }
    let (title, beside) = match &state.lesson {
        Some(course) => (course.lesson().title.as_str(), STEP_COUNTER_WIDTH),
        None => (bar_title(state), 0.0),
    };
    let title = WidgetText::from(theme::subtitle_text(title));
    let title = title.into_galley(ui, Some(TextWrapMode::Extend), f32::INFINITY, TextStyle::Body).size().x;
    let line = ui.available_width() - 2.0 * spacing::STANDARD_GAP;
    // A lab's title can take two lines.
    let room = line - beside - if state.lesson.is_some() { title } else { title.min(WRAPPED_TITLE_WIDTH) };
    let shortest = match headline.verdict {
        Verdict::Violated => "Violated",
        Verdict::Holds => "OK",
        Verdict::NotGuaranteed => "Anomaly",
        Verdict::Undecided | Verdict::Degraded if headline.about == HeadlineSubject::Unavailability => {
            "Unavailable"
        }
        Verdict::Undecided | Verdict::Degraded => headline.status_badge_text(),
    };
    let all = [headline.words.as_str(), &headline.short, headline.status_badge_text(), shortest];
    let fitting = all.iter().find(|words| widgets::verdict_badge_width(ui, words) <= room);
    let room = match (fitting, headline.verdict) {
        (Some(_), _) => line,
        (None, Verdict::Holds | Verdict::NotGuaranteed) => 0.0,
        // A scene's text says what has gone wrong.
        (None, _) if state.shown_scene().is_some() => 0.0,
        (None, _) if headline.about == HeadlineSubject::NoViolation => 0.0,
        (None, _) => (line - beside) * MAX_BADGE_WIDTH_FRACTION,
    };
    let words = fitting.copied().unwrap_or(headline.status_badge_text());
    let badge = widgets::width_limited_verdict_badge(ui, headline.verdict, words, room);
    if badge.on_hover_text(headline.words.as_str()).on_hover_text("Show details").clicked() {
        actions.push(details_action(state, headline.verdict));
    }
}

/// Shows the top bar of a phone in landscape, which also holds the playback controls.
pub fn show_landscape_phone_bar(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    ui.horizontal_centered(|ui| {
        show_logo(ui, false, actions);
        if ui.available_width() > 560.0 && state.lesson.is_none() {
            ui.label(theme::subtitle_text(bar_title(state)));
        }
        let controls = [MenuCommand::StepBack, MenuCommand::PlayOrPause, MenuCommand::StepForward];
        for key in controls.into_iter().filter(|_| !state.is_beginner_mode()) {
            let button = if key == MenuCommand::PlayOrPause {
                play_button(ui, state)
            } else {
                command_icon_button(ui, key)
            };
            if button.clicked() {
                actions.push(Action::Menu(key));
            }
        }
        if !state.is_beginner_mode() || state.lesson_allows_ui_element("time") {
            show_clock(ui, state, actions);
        }
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            let menu = widgets::icon_button(ui, Icon::Menu, "Menu", "");
            attach_phone_menu(&menu, Some(state), actions);
            if state.has_left_scene() {
                scene_bar::show_return_button(ui, state, false, actions);
            }
            show_compact_verdict_badge(ui, state, actions);
            if let Some(open) = &state.lesson {
                super::learning::step_dots::show_menu_and_title(ui, state, open, actions);
            }
        });
    });
}

/// Attaches the main menu to `button`. With `state`, it can also save a picture, because a phone has no “Share” button.
fn attach_phone_menu(button: &Response, state: Option<&State>, actions: &mut Vec<Action>) {
    Popup::menu(button).show(|ui| {
        widgets::show_scrollable_menu(ui, button, |ui| {
            for key in MENU_COMMANDS {
                // Only a phone has this menu, and its top bar has no room for the button.
                if *key == MenuCommand::EditProgram {
                    show_menu_entry(ui, MenuCommand::ToggleDebugger, actions);
                }
                show_menu_entry(ui, *key, actions);
                if let Some(state) = state.filter(|_| *key == MenuCommand::Export) {
                    show_picture_entries(ui, state, actions);
                }
            }
            show_manual_entry(ui);
        });
    });
}

fn show_menu_entry(ui: &mut Ui, key: MenuCommand, actions: &mut Vec<Action>) {
    // Only a browser has a file picker. Its entry goes above “Export”.
    #[cfg(target_arch = "wasm32")]
    if key == MenuCommand::Export && ui.button("Open a file…").clicked() {
        if !crate::files::dropped::try_open_file_picker(ui.ctx()) {
            actions.push(Action::Toast(
                "This browser has no file picker. Drop the file on the window instead".to_owned(),
            ));
        }
        ui.close();
    }
    if key == MenuCommand::SendRequest {
        mode_switch::show_menu_entry(ui, actions);
        if ui.button(orders::TITLE).clicked() {
            actions.push(actions::OrderAction::OpenPanel.into());
            ui.close();
        }
    }
    if key == MenuCommand::BrowseLabs && ui.button("Practice").clicked() {
        actions.push(Action::Navigate(actions::Page::PRACTICE));
        ui.close();
    }
    let text =
        (key.entry().label, eframe::egui::Atom::grow(), RichText::new(shortcut_label(ui.ctx(), key)).weak());
    if ui.button(text).clicked() {
        actions.push(Action::Menu(key));
        ui.close();
    }
}

/// The width of a column of commands in the lab menu, in points.
const MENU_COLUMN_WIDTH: f32 = 216.0;
/// The gap between two columns of the lab menu, in points.
const MENU_COLUMN_GAP: f32 = 24.0;

const MENU_COMMANDS: &[MenuCommand] = &[
    MenuCommand::GoHome,
    MenuCommand::BrowseLessons,
    MenuCommand::BrowseLabs,
    MenuCommand::ShowFailureGallery,
    MenuCommand::ShowLabSettings,
    MenuCommand::ShowCommandList,
    MenuCommand::SendRequest,
    MenuCommand::SearchForViolation,
    MenuCommand::EditProgram,
    MenuCommand::CompareSideBySide,
    MenuCommand::RunUntil,
    MenuCommand::HealAllFaults,
    MenuCommand::Undo,
    MenuCommand::Redo,
    MenuCommand::CopyLink,
    MenuCommand::AddCaption,
    MenuCommand::Export,
    MenuCommand::ShowFigures,
    MenuCommand::ShowConsistencyModels,
    MenuCommand::StartPresentation,
    MenuCommand::CreateAssignment,
    MenuCommand::ShowGlossary,
    MenuCommand::ShowCausedFailures,
    MenuCommand::OpenCommandPalette,
    MenuCommand::ToggleTheme,
    MenuCommand::ShowPreferences,
    MenuCommand::ShowWelcomeScreen,
];

/// The empty bar at the top of a page that covers the run, such as the home page.
pub(crate) fn page_bar(ui: &Ui, is_phone: bool) -> Panel {
    let height = if is_phone {
        spacing::TOUCH_CONTROL_HEIGHT + spacing::STANDARD_GAP
    } else {
        spacing::TOP_BAR_HEIGHT
    };
    let frame = Frame::new().fill(theme::palette(ui).panel).inner_margin(Margin::symmetric(12, 0));
    Panel::top("top").exact_size(height).frame(frame)
}

/// Shows the logo, which opens the home page. `shows_app_name` adds the app's name.
pub fn show_logo(ui: &mut Ui, shows_app_name: bool, actions: &mut Vec<Action>) {
    let palette = theme::palette(ui);
    let words = WidgetText::from(theme::subtitle_text("Potholes"));
    let galley = words.into_galley(ui, None, f32::INFINITY, TextStyle::Body);
    let width =
        spacing::LARGE_ICON_SIZE + if shows_app_name { spacing::STANDARD_GAP + galley.size().x } else { 0.0 };
    let (rect, response) =
        ui.allocate_exact_size(vec2(width, theme::control_height(ui)), eframe::egui::Sense::click());
    let label = || eframe::egui::WidgetInfo::labeled(eframe::egui::Role::Button, true, "Potholes");
    response.widget_info(label);
    let centre = rect.left_center() + vec2(spacing::LARGE_ICON_SIZE / 2.0, 0.0);
    icons::paint_icon(ui.painter(), Icon::Logo, centre, spacing::LARGE_ICON_SIZE, palette.leader);
    if shows_app_name {
        let left = rect.left() + spacing::LARGE_ICON_SIZE + spacing::STANDARD_GAP;
        let top = rect.center().y - galley.size().y / 2.0;
        ui.painter().galley(eframe::egui::pos2(left, top), galley, palette.text);
    }
    if widgets::with_tooltip(response, "Home", &shortcut_label(ui.ctx(), MenuCommand::GoHome)).clicked() {
        actions.push(Action::Navigate(Page::Home));
    }
    ui.add_space(spacing::STANDARD_GAP);
}

/// Shows the button that opens the lab menu.
fn show_lab_picker(ui: &mut Ui, title: &str, bar_width: f32, actions: &mut Vec<Action>) {
    let max_width = (ui.available_width() - WIDTH_RIGHT_OF_TITLE).max(MIN_LAB_PICKER_WIDTH);
    let picker = ui
        .scope(|ui| {
            ui.set_max_width(max_width);
            widgets::dropdown_button(ui, title, "")
        })
        .inner;
    Popup::menu(&picker).show(|ui| {
        // The columns have fixed widths, so the scroll bar gets room of its own.
        ui.spacing_mut().scroll.floating_allocated_width = ui.spacing().scroll.bar_width;
        widgets::show_scrollable_menu(ui, &picker, |ui| {
            let row = theme::control_height(ui) + ui.spacing().item_spacing.y;
            // A column may also hold "About this lab" and "Manual".
            let rows = ((widgets::max_menu_height(ui, &picker) / row) as usize).saturating_sub(2).max(1);
            let columns = MENU_COMMANDS.len().div_ceil(rows);
            // The labs go on the left and the commands on the right, or below the labs in a narrow window.
            let left =
                bar_width - (MENU_COLUMN_WIDTH + MENU_COLUMN_GAP) * columns as f32 - widgets::MENU_MARGIN;
            let widest =
                catalog::labs().iter().map(|lab| lab_entry_width(ui, lab.about())).fold(0.0, f32::max);
            if left < 1.5 * MENU_COLUMN_WIDTH {
                ui.set_width(widest.min(bar_width - widgets::MENU_MARGIN));
                show_lab_entries(ui, actions);
                ui.separator();
                show_about_entry(ui, actions);
                MENU_COMMANDS.iter().for_each(|key| show_menu_entry(ui, *key, actions));
                show_manual_entry(ui);
                return;
            }
            ui.horizontal_top(|ui| {
                ui.spacing_mut().item_spacing.x = 0.0;
                show_menu_column(ui, widest.min(left), |ui| show_lab_entries(ui, actions));
                for (index, part) in MENU_COMMANDS.chunks(MENU_COMMANDS.len().div_ceil(columns)).enumerate() {
                    // The line keeps one column's shortcuts apart from the next column's labels. A separator would be as
                    // tall as a menu may be, and the menu with it.
                    let stroke = ui.visuals().widgets.noninteractive.bg_stroke;
                    ui.painter().vline(
                        ui.min_rect().right() + MENU_COLUMN_GAP / 2.0,
                        ui.min_rect().y_range(),
                        stroke,
                    );
                    ui.add_space(MENU_COLUMN_GAP);
                    show_menu_column(ui, MENU_COLUMN_WIDTH, |ui| {
                        if index == 0 {
                            show_about_entry(ui, actions);
                        }
                        part.iter().for_each(|key| show_menu_entry(ui, *key, actions));
                        if index == columns - 1 {
                            show_manual_entry(ui);
                        }
                    });
                }
            });
        });
    });
}

/// With nothing selected, the inspector describes the lab.
const DESCRIBE_LAB: [Action; 2] = [Action::Select(Selection::None), Action::ShowTab(SidePanelTab::Inspector)];

fn show_about_entry(ui: &mut Ui, actions: &mut Vec<Action>) {
    if ui.button("About this lab").clicked() {
        actions.extend(DESCRIBE_LAB);
        ui.close();
    }
}

fn show_manual_entry(ui: &mut Ui) {
    if web_app::has_manual()
        && ui.button("Manual").clicked()
        && let Some(url) = web_app::manual_url()
    {
        ui.ctx().open_url(OpenUrl::new_tab(url));
        ui.close();
    }
}

fn show_menu_column(ui: &mut Ui, width: f32, add_contents: impl FnOnce(&mut Ui)) {
    ui.allocate_ui_with_layout(vec2(width, 0.0), Layout::top_down_justified(Align::Min), |ui| {
        ui.set_width(width);
        add_contents(ui);
    });
}

/// The width of a lab's entry in the lab menu, including its subtitle, in points.
fn lab_entry_width(ui: &Ui, about: &sim::lab::LabDescription) -> f32 {
    let text = WidgetText::from(format!("{}{}", about.title, about.subtitle));
    let galley = text.into_galley(ui, Some(TextWrapMode::Extend), f32::INFINITY, TextStyle::Button);
    galley.size().x + 2.0 * ui.spacing().button_padding.x + ui.spacing().icon_spacing + spacing::TIGHT_GAP
}

fn show_lab_entries(ui: &mut Ui, actions: &mut Vec<Action>) {
    ui.style_mut().wrap_mode = Some(TextWrapMode::Truncate);
    for lab in catalog::labs() {
        let about = lab.about();
        let entry = if lab_entry_width(ui, about) <= ui.available_width() + 1.0 {
            ui.button((about.title, RichText::new(about.subtitle).weak()))
        } else {
            ui.button(about.title).on_hover_text(about.subtitle)
        };
        if entry.clicked() {
            actions.push(Action::OpenLab(about.id));
            ui.close();
        }
    }
}

/// Shows the playback buttons: step back, play and step forward, between two buttons that jump to the previous and the next
/// important event, skipping routine ones.
pub fn show_playback_controls(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let spacing = std::mem::replace(&mut ui.spacing_mut().item_spacing.x, 2.0);
    let mut press = |clicked: bool, key: MenuCommand| {
        if clicked {
            actions.push(Action::Menu(key));
        }
    };
    for key in [MenuCommand::PreviousKeyEvent, MenuCommand::StepBack] {
        press(command_icon_button(ui, key).clicked(), key);
    }
    press(play_button(ui, state).clicked(), MenuCommand::PlayOrPause);
    for key in [MenuCommand::StepForward, MenuCommand::NextKeyEvent] {
        press(command_icon_button(ui, key).clicked(), key);
    }
    ui.spacing_mut().item_spacing.x = spacing;
}

/// Shows the play/pause button.
pub fn play_button(ui: &mut Ui, state: &State) -> Response {
    let (icon, name) = if state.pace.is_playing() { (Icon::Pause, "Pause") } else { (Icon::Play, "Play") };
    if state.lesson.is_some() {
        // During a lesson, only the lesson's own button is prominent.
        return widgets::icon_button(ui, icon, name, &shortcut_label(ui.ctx(), MenuCommand::PlayOrPause));
    }
    widgets::round_button(ui, icon, name, &shortcut_label(ui.ctx(), MenuCommand::PlayOrPause))
}

/// Shows an icon button for an app command, such as "Step back". `key` identifies the command, not a keyboard key. The caller
/// must run the command if the button is clicked.
pub fn command_icon_button(ui: &mut Ui, key: MenuCommand) -> Response {
    let entry = key.entry();
    widgets::icon_button(ui, entry.icon.unwrap_or(Icon::More), entry.label, &shortcut_label(ui.ctx(), key))
}

/// Shows the current simulated time and, when viewing the past, the "Go to latest" button.
pub fn show_clock(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    let now = state.playback.shown_moment().at.to_string();
    let text = RichText::new(now.clone()).font(theme::mono_medium_font(TextSize::Subtitle));
    let clock = ui.label(text);
    ui.ctx().accesskit_node_builder(clock.id, |node| node.set_description("Current simulated time"));
    if let Some(share) = state.seek_progress {
        ui.label(theme::secondary_text(ui, format!("{:.0} %", share * 100.0)));
    } else if state.playback.is_showing_past() && !state.is_beginner_mode() {
        let frontier = state.playback.latest_simulated_moment().at;
        let meaning = format!(
            "You are viewing the past, so any action here starts a new branch. Jump to {frontier}, the latest \
             point played."
        );
        let back = widgets::text_link(ui, "Latest");
        widgets::set_accessible_name(ui, &back, eframe::egui::Role::Button, "Go to latest");
        if back.on_hover_text(meaning).clicked() {
            actions.push(Action::Menu(MenuCommand::GoToEnd));
        }
    }
}

/// Shows a badge with the run's most serious verdict so far, using the long label if `is_wide` is set. Clicking it opens the
/// verdict panel.
pub fn show_verdict_badge(ui: &mut Ui, state: &State, is_wide: bool, actions: &mut Vec<Action>) {
    show_headline(ui, state, &state.verdict_headline(), is_wide, actions);
}

/// Shows whether the system is answering, if that is known and leaves room for the other half of the verdict. Returns whether it did.
fn show_service_badge(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) -> bool {
    /// The width that the other half needs.
    const RESERVED_WIDTH: f32 = 150.0;
    let Some(service) = state.service_headline() else { return false };
    let room = ui.available_width() - RESERVED_WIDTH;
    let mut wordings = [service.words.as_str(), service.short].into_iter();
    let Some(words) = wordings.find(|words| widgets::verdict_badge_width(ui, words) <= room) else {
        return false;
    };

    if state.outcome().is_none() {
        widgets::status_badge(ui, service.verdict, words);
    } else if widgets::verdict_badge(ui, service.verdict, words).on_hover_text(&service.words).clicked() {
        actions.push(Action::ShowOutcome);
    }
    true
}

pub(crate) fn service_details_action(state: &State) -> Action {
    if state.outcome().is_some() { Action::ShowOutcome } else { Action::ShowTab(SidePanelTab::Verdict) }
}

fn show_headline(
    ui: &mut Ui,
    state: &State,
    headline: &VerdictHeadline,
    is_wide: bool,
    actions: &mut Vec<Action>,
) {
    let room = ui.available_width();
    let words = if is_wide { &headline.words } else { &headline.short };
    let fits = |words: &str| widgets::verdict_badge_width(ui, words) <= room;
    let words = if fits(words) { words } else { headline.status_badge_text() };
    // If all is well and the label does not fit, the icon alone is clearer than a truncated label.
    let room = if headline.verdict == Verdict::Holds && !fits(words) { 0.0 } else { room };
    let badge = widgets::width_limited_verdict_badge(ui, headline.verdict, words, room);
    if badge.on_hover_text(headline.words.as_str()).on_hover_text("Show details").clicked() {
        actions.push(details_action(state, headline.verdict));
    }
}

/// Opens what the verdict badge reports. A failure that violates no guarantee is one that the open problem defines.
fn details_action(state: &State, verdict: Verdict) -> Action {
    if let Some((_, tab)) = state.failed_test_headline() {
        return Action::ShowTab(tab);
    }
    let is_about_task = match state.playback.harm() {
        None => verdict == Verdict::Violated && state.assignment.is_some(),
        Some(harm) => harm.is_failure() && state.is_puzzle_goal_unmet(),
    };
    match is_about_task {
        true => Action::Open(Overlay::AssignmentInstructions),
        false => Action::ShowTab(SidePanelTab::Verdict),
    }
}

/// What the stage shows can be shared as a link or as a picture.
fn attach_share_menu(button: &Response, state: &State, actions: &mut Vec<Action>) {
    Popup::menu(button).show(|ui| {
        show_menu_entry(ui, MenuCommand::CopyLink, actions);
        show_picture_entries(ui, state, actions);
    });
}

fn show_picture_entries(ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
    for (label, request) in state.picture_menu_entries() {
        if ui.button(label).clicked() {
            actions.push(Action::Export(request));
            ui.close();
        }
    }
}

fn show_icon_buttons(ui: &mut Ui, state: &State, bar_width: f32, actions: &mut Vec<Action>) {
    // Where the lab menu is shown, it has the theme.
    let has_menu = !state.is_welcome_screen() && !state.is_beginner_mode();
    for key in [MenuCommand::ToggleTheme, MenuCommand::CopyLink].into_iter().skip(usize::from(has_menu)) {
        let button = match has_menu && bar_width > MIN_WIDTH_FOR_APP_NAME {
            true => {
                widgets::Button::secondary("Share").icon(Icon::Link).tooltip("Share this moment").show(ui)
            }
            false => command_icon_button(ui, key),
        };
        if key == MenuCommand::CopyLink && state.picture_menu_entries().next().is_some() {
            attach_share_menu(&button, state, actions);
        } else if button.clicked() {
            actions.push(Action::Menu(key));
        }
    }
    let key = shortcut_label(ui.ctx(), MenuCommand::OpenCommandPalette);
    let is_wide = bar_width > if state.is_welcome_screen() { 480.0 } else { MIN_WIDTH_FOR_SEARCH_LABEL };
    let search = if is_wide {
        widgets::search_button(ui, &key)
    } else {
        command_icon_button(ui, MenuCommand::OpenCommandPalette)
    };
    if search.clicked() {
        actions.push(Action::Menu(MenuCommand::OpenCommandPalette));
    }
}
