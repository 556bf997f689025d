//! The tabs of a program's files, and adding, renaming and deleting a file.

use actions::Action;
use actions::icon::Icon;
use drawing::theme::{self, TextSize, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::scroll_area::ScrollBarVisibility;
use eframe::egui::{
    self, Align, Color32, CursorIcon, Key, Layout, Popup, Pos2, Rect, Response, Role, ScrollArea, Sense,
    Stroke, Ui, UiBuilder, accesskit, pos2, vec2,
};
use sim::kit::capitalized;
use sim::lab::code::files::{self, FileSpan, FilesError, ProgramFile};
use state::State;

use super::open_file::{OpenFile, SplitProgram};

/// The width that the field for a name leaves for its buttons, in points.
const FORM_BUTTONS_WIDTH: f32 = 150.0;
const MAX_TAB_WIDTH: f32 = 200.0;
const PADLOCK_WIDTH: f32 = 14.0;

#[derive(Default)]
pub(super) struct FileTabs {
    form: Option<NameForm>,
    /// The file that was deleted last, which can be restored.
    deleted: Option<ProgramFile>,
    /// The tab that was last scrolled into view, and the width of the row then.
    revealed: Option<(String, f32)>,
}

/// Asks for a file's name, in place of the tabs.
#[derive(Default)]
struct NameForm {
    /// The file to rename, or `None` for a new one.
    old_name: Option<String>,
    name: String,
    error: Option<FilesError>,
    has_been_shown: bool,
}

/// Returns `program` with `change` applied to its files.
pub(super) fn change_files(
    program: &str,
    change: impl FnOnce(&mut Vec<ProgramFile>),
) -> Result<String, FilesError> {
    let mut files = files::split(program);
    change(&mut files);
    files::join(&files)
}

impl FileTabs {
    pub fn ask_for_new_file(&mut self) {
        self.form = Some(NameForm::default());
    }

    pub fn deleted_file(&self) -> Option<&ProgramFile> {
        self.deleted.as_ref().filter(|it| !it.text.trim().is_empty())
    }

    /// Returns `program` with the file that was deleted last, and opens that file.
    pub fn restore_deleted_file(
        &mut self,
        context: &egui::Context,
        program: &str,
        open: &mut OpenFile,
    ) -> Result<String, FilesError> {
        let restored = change_files(program, |files| files.extend(self.deleted.clone()))?;
        if let Some(file) = self.deleted.take() {
            open.open(context, &file.name);
        }
        Ok(restored)
    }

    /// Shows the tabs, unless the program is a single file. Returns the new program if the user has changed its files.
    pub fn show(
        &mut self,
        ui: &mut Ui,
        state: &State,
        program: &SplitProgram<'_>,
        open: &mut OpenFile,
        error_line: Option<u32>,
        actions: &mut Vec<Action>,
    ) -> Option<String> {
        if self.form.is_some() {
            return self.show_form(ui, program.text, open);
        }
        if !files::has_headers(program.text) {
            return None;
        }
        let (files, current) = (&program.files, open.span(program));
        let faulty = error_line.map(|line| program.file_at_line(line));
        let (row, _) =
            ui.allocate_exact_size(vec2(ui.available_width(), theme::control_height(ui)), Sense::hover());
        let (strip, buttons) =
            row.split_left_right_at_x((row.right() - 2.0 * theme::square_control_size(ui).x).max(row.left()));
        let mut child = |salt: &str, rect| {
            let builder = UiBuilder::new().id_salt(salt).max_rect(rect);
            let mut ui = ui.new_child(builder.layout(Layout::left_to_right(Align::Center)));
            ui.spacing_mut().item_spacing.x = 0.0;
            ui.style_mut().always_scroll_the_only_direction = true;
            ui
        };
        let (mut strip_ui, mut buttons_ui) = (child("file tabs", strip), child("file buttons", buttons));

        let shown = (current.name.to_owned(), strip.width());
        let has_moved = self.revealed.replace(shown.clone()) != Some(shown);
        let area = ScrollArea::horizontal().auto_shrink(false).animated(false).min_scrolled_width(0.0);
        let area = area.scroll_bar_visibility(ScrollBarVisibility::AlwaysHidden).show(&mut strip_ui, |ui| {
            for file in files {
                let tab = show_tab(ui, file, file.name == current.name, Some(file.name) == faulty);
                if has_moved && file.name == current.name {
                    tab.scroll_to_me(Some(Align::Center));
                    ui.ctx().request_repaint();
                }
                if tab.clicked() {
                    open.open(ui.ctx(), file.name);
                    // The focus would open a phone's keyboard, and take the arrow keys from the debugger.
                    open.wants_focus |= tab.clicked_by(egui::PointerButton::Primary)
                        && !theme::is_touch_mode(ui)
                        && !state.is_debugging();
                }
            }
        });
        if area.content_size.x > area.state.clamped_offset().x + strip.width() + 1.0 {
            widgets::fade_right_edge(ui, strip, theme::palette(ui).panel);
        }

        if widgets::icon_button(&mut buttons_ui, Icon::Plus, "New file", "").clicked() {
            self.ask_for_new_file();
            ui.ctx().request_repaint();
        }
        let menu = widgets::icon_button(&mut buttons_ui, Icon::ChevronDown, "File actions", "");
        let mut changed = None;
        Popup::menu(&menu).show(|ui| {
            widgets::show_scrollable_menu(ui, &menu, |ui| {
                changed = self.show_file_actions(ui, program.text, current, actions);
                if area.content_size.x > strip.width() {
                    ui.separator();
                    for file in files {
                        if ui.selectable_label(file.name == current.name, file.name).clicked() {
                            open.open(ui.ctx(), file.name);
                        }
                    }
                }
            });
        });
        changed
    }

    fn show_file_actions(
        &mut self,
        ui: &mut Ui,
        program: &str,
        file: FileSpan<'_>,
        actions: &mut Vec<Action>,
    ) -> Option<String> {
        let name = file.name;
        let mut entry = |verb: &str, obstacle: Option<&str>| {
            let button = ui.add_enabled(obstacle.is_none(), egui::Button::new(format!("{verb} {name}")));
            button.on_disabled_hover_text(obstacle.unwrap_or_default()).clicked()
        };
        let supplied = file.is_supplied.then_some("The assignment supplies this file");
        if entry("Rename", supplied) {
            self.form = Some(NameForm {
                old_name: Some(name.to_owned()),
                name: name.to_owned(),
                ..NameForm::default()
            });
        }
        let main = (file.lines_before == 1).then_some("The program starts in this file");
        if !entry("Delete", supplied.or(main)) {
            return None;
        }
        let changed = change_files(program, |files| files.retain(|it| it.name != name));
        actions.push(Action::Toast(match &changed {
            Ok(_) => {
                self.deleted = Some(ProgramFile::new(name, file.text));
                let hint =
                    self.deleted_file().map_or("", |_| ". You can restore it from the program's “…” menu");
                format!("Deleted {name}{hint}")
            }
            Err(error) => capitalized(&error.to_string()),
        }));
        changed.ok()
    }

    fn show_form(&mut self, ui: &mut Ui, program: &str, open: &mut OpenFile) -> Option<String> {
        let mut form = self.form.take()?;
        let (mut is_submitted, mut is_cancelled) = (false, false);
        ui.horizontal(|ui| {
            let size = vec2((ui.available_width() - FORM_BUTTONS_WIDTH).max(60.0), theme::control_height(ui));
            let field = ui
                .allocate_ui(size, |ui| widgets::text_field(ui, &mut form.name, "name.py", "File name"))
                .inner;
            let is_left_with = |key| field.lost_focus() && ui.input(|input| input.key_pressed(key));
            (is_submitted, is_cancelled) = (is_left_with(Key::Enter), is_left_with(Key::Escape));
            is_submitted |=
                Button::secondary(if form.old_name.is_some() { "Rename" } else { "Add" }).show(ui).clicked();
            is_cancelled |= widgets::icon_button(ui, Icon::Close, "Cancel", "Esc").clicked();
            if !std::mem::replace(&mut form.has_been_shown, true) || is_submitted {
                field.request_focus();
            }
            form.error.take_if(|_| field.changed());
        });
        if is_cancelled || is_submitted && form.name.trim().is_empty() {
            open.wants_focus = true;
            return None;
        }
        if is_submitted {
            match form.apply(program) {
                Ok((changed, name)) => {
                    open.open(ui.ctx(), &name);
                    open.wants_focus = true;
                    return Some(changed);
                }
                Err(error) => form.error = Some(error),
            }
        }
        if let Some(error) = &form.error {
            let label =
                ui.label(theme::body_text(capitalized(&error.to_string())).color(theme::palette(ui).broken));
            ui.ctx().accesskit_node_builder(label.id, |node| node.set_live(accesskit::Live::Polite));
        }
        self.form = Some(form);
        None
    }
}

impl NameForm {
    /// Returns the program with the new or renamed file, and that file's name.
    fn apply(&self, program: &str) -> Result<(String, String), FilesError> {
        let typed = self.name.trim();
        let name = if typed.contains('.') { typed.to_owned() } else { format!("{typed}.py") };
        let changed = change_files(program, |files| {
            match files.iter_mut().find(|it| Some(&it.name) == self.old_name.as_ref()) {
                Some(file) => file.name.clone_from(&name),
                None => files.push(ProgramFile::new(&name, "")),
            }
        })?;
        Ok((changed, name))
    }
}

fn show_tab(ui: &mut Ui, file: &FileSpan<'_>, is_open: bool, has_error: bool) -> Response {
    let palette = theme::palette(ui);
    let ink = match (has_error, is_open) {
        (true, _) => palette.broken,
        (false, true) => palette.text,
        (false, false) => palette.soft,
    };
    let label =
        widgets::layout_single_line(ui, file.name, theme::mono_font(TextSize::Secondary), ink, MAX_TAB_WIDTH);
    let padlock = if file.is_supplied { PADLOCK_WIDTH } else { 0.0 };
    let size = vec2(label.size().x + padlock + 2.0 * spacing::STANDARD_GAP, theme::control_height(ui));
    let (rect, response) = ui.allocate_exact_size(size, Sense::click());
    let notes = [(file.is_supplied, ", supplied"), (has_error, ", has an error")];
    let name = notes
        .iter()
        .filter(|(applies, _)| *applies)
        .fold(file.name.to_owned(), |name, (_, note)| name + *note);
    widgets::set_accessible_selection(ui, &response, Role::Tab, is_open, &name);
    widgets::paint_focus_ring(ui, &response, rect.shrink(4.0), 2);
    if is_open || response.hovered() {
        let line = if is_open { palette.accent } else { palette.hairline };
        ui.painter().hline(rect.x_range(), rect.bottom() - 1.0, Stroke::new(2.0, line));
    }
    let left = rect.left() + spacing::STANDARD_GAP;
    if file.is_supplied {
        paint_padlock(ui, pos2(left + 4.5, rect.center().y), ink);
    }
    ui.painter().galley(pos2(left + padlock, rect.center().y - label.size().y / 2.0), label, ink);
    let tooltip = if file.is_supplied { "Supplied by the assignment, and read-only" } else { "" };
    widgets::with_tooltip(response, tooltip, "").on_hover_cursor(CursorIcon::PointingHand)
}

fn paint_padlock(ui: &Ui, centre: Pos2, ink: Color32) {
    ui.painter().circle_stroke(centre - vec2(0.0, 2.0), 2.2, Stroke::new(1.2, ink));
    ui.painter().rect_filled(Rect::from_center_size(centre + vec2(0.0, 2.0), vec2(9.0, 6.5)), 1, ink);
}
