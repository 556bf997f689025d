//! The code viewer, which shows the Rust code behind a rule or a pothole in a dialog over the run.
//!
//! Panels offer it with [`show_rule_code_link`] and [`show_pothole_code_link`]. It changes nothing in the app's state, so a link passes its request
//! straight to the [`SourceViewer`] through egui's memory.

mod listing;
mod locate;
mod syntax;
#[cfg(test)]
mod tests;

use actions::icon::Icon;
use actions::within::Within;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Align, Frame, Id, Label, Layout, Margin, Modal, Popup, Rect, ScrollArea, Ui};
use run::Playback;
use sim::lab::Pothole;
use sim::rules::{Rule, RuleFiring, SourceFile};
use state::downloads::{LoadState, sources};

use listing::SourceListing;
use locate::SourcePosition;

const SHOW_CODE_LABEL: &str = "Show the code";
/// The maximum width of the code viewer dialog, in points. It fits a line of 130 characters.
const MAX_DIALOG_WIDTH: f32 = 1_060.0;
/// In a window narrower or shorter than this many points, the dialog has almost no margins.
const COMPACT_DIALOG_BREAKPOINT: f32 = 560.0;
const MIN_LISTING_HEIGHT: f32 = 60.0;

/// A request to open the code viewer on a rule or a pothole.
#[derive(Clone)]
struct ViewCodeRequest {
    lab_id: &'static str,
    dialog_title: String,
    search_target: CodeSearchTarget,
}

#[derive(Clone)]
enum CodeSearchTarget {
    /// The code of the protocol rule with this ID. The list holds the rule firings of the selected event, which identify the
    /// lines that actually ran.
    RuleWithFirings(String, Vec<RuleFiring>),
    /// The code that checks whether the pothole with this ID is enabled.
    Pothole(&'static str),
}

impl CodeSearchTarget {
    /// Finds the source lines for this rule or pothole. Also returns a phrase that describes each of them, such as `ran in this
    /// event`.
    fn find_matching_lines(&self, files: &[SourceFile]) -> (Vec<SourcePosition>, &'static str) {
        match self {
            CodeSearchTarget::Pothole(id) => {
                (locate::find_pothole_lines(files, id), "checks whether this bug is switched on")
            }
            CodeSearchTarget::RuleWithFirings(id, firings) => {
                let mut ran = Vec::new();
                for position in
                    firings.iter().filter_map(|firing| locate::find_rule_firing_line(files, firing))
                {
                    if !ran.contains(&position) {
                        ran.push(position);
                    }
                }
                if ran.is_empty() {
                    (locate::find_rule_lines(files, id), "marks where this rule is applied")
                } else {
                    (ran, "ran in this event")
                }
            }
        }
    }
}

/// Shows a link to the code of a rule. If the rule is among `firings`, the link leads to the line that ran.
pub fn show_rule_code_link(ui: &mut Ui, playback: &Playback, rule: &Rule, firings: &[RuleFiring]) {
    show_code_link(ui, playback, &rule.title, &|| {
        CodeSearchTarget::RuleWithFirings(
            rule.id.clone(),
            firings.iter().filter(|firing| firing.rule_id == rule.id).cloned().collect(),
        )
    });
}

/// Shows a link that opens the code viewer at the lines that implement a pothole (a planted bug).
pub fn show_pothole_code_link(ui: &mut Ui, playback: &Playback, pothole: &Pothole) {
    show_code_link(ui, playback, pothole.title, &|| CodeSearchTarget::Pothole(pothole.id));
}

fn show_code_link(ui: &mut Ui, playback: &Playback, title: &str, subject: &dyn Fn() -> CodeSearchTarget) {
    let lab_id = playback.lab().about().id;
    if sources::has_source_code(lab_id)
        && widgets::text_link(ui, SHOW_CODE_LABEL)
            .accessible_name(format!("{SHOW_CODE_LABEL}: {title}"))
            .clicked()
    {
        let request = ViewCodeRequest { lab_id, dialog_title: title.to_owned(), search_target: subject() };
        ui.data_mut(|data| data.insert_temp(Id::unique(SHOW_CODE_LABEL), Some(request)));
    }
}

/// The state of the code viewer dialog.
#[derive(Default)]
pub struct SourceViewer {
    /// The rule or pothole being viewed, or `None` while the dialog is closed.
    request: Option<ViewCodeRequest>,
    /// The dialog's body, which shows the code. `None` until the lab's source code is available.
    browser: Option<SourceBrowser>,
}

impl SourceViewer {
    /// Shows the code viewer dialog, opening it first if the user has clicked a link to a rule's or pothole's code. It stays open
    /// until the user closes it or opens another lab.
    pub fn show(&mut self, ui: &mut Ui, playback: &Playback) {
        if let Some(request) =
            ui.data_mut(|data| data.remove_temp::<Option<ViewCodeRequest>>(Id::unique(SHOW_CODE_LABEL)))
        {
            *self = Self { request, browser: None };
        }
        let Some(request) = &self.request else { return };
        let window = ui.content_rect().size();
        let margin = if window.min_elem() < COMPACT_DIALOG_BREAKPOINT {
            spacing::STANDARD_GAP
        } else {
            spacing::WIDE_GAP
        };
        let frame = Frame::popup(ui.style()).inner_margin(Margin::same(margin as i8));
        let mut closes = request.lab_id != playback.lab().about().id;
        let modal = Modal::new(Id::unique("source")).frame(frame).show(ui.ctx(), |ui| {
            let height = (window.y - 4.0 * margin).max(MIN_LISTING_HEIGHT);
            ui.set_width((window.x - 3.0 * margin).within(200.0, MAX_DIALOG_WIDTH));
            ui.set_height(height);
            let bottom = ui.max_rect().top() + height;
            closes |= show_title_bar(ui, &request.dialog_title);
            if let Some(files) = load_source_files_showing_status(ui, request.lab_id) {
                self.browser
                    .get_or_insert_with(|| SourceBrowser::new(files, &request.search_target))
                    .show(ui, bottom);
            }
        });
        if closes || modal.should_close() {
            *self = Self::default();
            ui.ctx().request_repaint();
        }
    }
}

/// Shows the dialog's title bar. Returns whether the close button was clicked.
fn show_title_bar(ui: &mut Ui, title: &str) -> bool {
    let mut closes = false;
    ui.horizontal(|ui| {
        ui.with_layout(Layout::right_to_left(Align::Center), |ui| {
            closes = widgets::icon_button(ui, Icon::Close, "Close the code", "Esc").clicked();
            ui.with_layout(Layout::left_to_right(Align::Center), |ui| {
                ui.add(Label::new(theme::title_text(title)).truncate());
            });
        });
    });
    closes
}

/// Returns the lab's source files. If they are still loading or failed to download, shows a notice and returns `None`.
fn load_source_files_showing_status(ui: &mut Ui, lab: &'static str) -> Option<&'static [SourceFile]> {
    match sources::source_files(lab) {
        LoadState::Ready(files) => return Some(files),
        LoadState::Loading => drop(ui.label(theme::secondary_text(ui, "Loading the source code…"))),
        LoadState::Failed => {
            ui.label(theme::body_text("Could not download the source code. Check your connection."));
            if Button::secondary("Try again").show(ui).clicked() {
                sources::retry_source_download(lab);
                ui.ctx().request_repaint();
            }
        }
    }
    None
}

/// The body of the code viewer, which lets the user step through the matching lines and open the lab's other files.
struct SourceBrowser {
    files: &'static [SourceFile],
    matches: Vec<SourcePosition>,
    /// The phrase that follows a match's line number in the caption, such as `ran in this event` after `Line 12`.
    match_caption: &'static str,
    /// The index of the current match in `matches`.
    current_match_index: usize,
    /// The index in `files` of the file that the listing shows.
    open_file_index: usize,
    listing: SourceListing,
}

impl SourceBrowser {
    fn new(files: &'static [SourceFile], subject: &CodeSearchTarget) -> Self {
        let (matches, match_caption) = subject.find_matching_lines(files);
        let mut browser = Self {
            files,
            matches,
            match_caption,
            current_match_index: 0,
            open_file_index: 0,
            listing: SourceListing::new("", None),
        };
        browser.go_to_match(0);
        browser
    }

    fn go_to_match(&mut self, match_index: usize) {
        self.current_match_index = match_index;
        self.open_file(self.matches.get(match_index).map_or(0, |position| position.file_index));
    }

    fn open_file(&mut self, file_index: usize) {
        self.open_file_index = file_index;
        self.listing = SourceListing::new(
            self.files.get(file_index).map_or("", |file_index| file_index.text),
            self.highlighted_line(),
        );
    }

    /// The zero-based line index of the current match. Returns `None` if there is no match, or if it is in a different file from
    /// the one shown.
    fn highlighted_line(&self) -> Option<usize> {
        self.matches
            .get(self.current_match_index)
            .filter(|position| position.file_index == self.open_file_index)
            .map(|position| position.line_index)
    }

    /// Shows the file menu, the controls that step through the matching lines, and the code below them. The code's bottom edge is
    /// at the screen coordinate `listing_bottom_y`.
    fn show(&mut self, ui: &mut Ui, listing_bottom_y: f32) {
        ui.horizontal_wrapped(|ui| {
            let is_compact = ui.max_rect().width() < COMPACT_DIALOG_BREAKPOINT;
            self.show_file_menu(ui);
            if is_compact {
                ui.end_row();
            }
            self.show_match_navigation(ui);
        });
        let top = ui.cursor().top() + spacing::TIGHT_GAP;
        let rect = Rect::from_x_y_ranges(
            ui.max_rect().x_range(),
            top..=listing_bottom_y.max(top + MIN_LISTING_HEIGHT),
        );
        self.listing.show(ui, rect);
    }

    fn show_file_menu(&mut self, ui: &mut Ui) {
        let picker = widgets::dropdown_button(
            ui,
            self.files.get(self.open_file_index).map_or("", |file| file.path),
            "",
        );
        Popup::menu(&picker).show(|ui| {
            ScrollArea::vertical().max_height(ui.content_rect().height() * 0.6).show(ui, |ui| {
                for (index, file) in self.files.iter().enumerate() {
                    if ui.button(file.path.split_once("/src/").map_or(file.path, |(_, name)| name)).clicked()
                    {
                        self.open_file(index);
                    }
                }
            });
        });
    }

    fn show_match_navigation(&mut self, ui: &mut Ui) {
        let count = self.matches.len();
        match self.highlighted_line() {
            Some(line) => {
                let next = format!("Next match ({} of {count})", self.current_match_index + 1);
                if count > 1 && Button::secondary(&next).show(ui).clicked() {
                    self.go_to_match((self.current_match_index + 1) % count);
                }
                ui.label(theme::secondary_text(ui, format!("Line {} {}.", line + 1, self.match_caption)));
            }
            None if count == 0 => drop(ui.label(theme::secondary_text(ui, "No matching line was found."))),
            None => {
                if Button::secondary("Back to the highlighted line").show(ui).clicked() {
                    self.go_to_match(self.current_match_index);
                }
            }
        }
    }
}
