//! Thumbnails: a miniature of each topic's figure, such as the ring for sharding.
//!
//! The miniatures are vector drawings in `reference/thumbnails.txt`, which also describes their format. The web app downloads
//! that file, so they cost nothing in its first load.

mod format;
mod paint;
#[cfg(test)]
mod tests;

use drawing::theme;
use eframe::egui::{Rect, Ui};
use run::Run;
use sim::Lab;
use sim::collections::ordered::SortedMap;
use state::State;
use state::downloads::{self, DownloadableText, text_file};

use self::format::Drawing;

const FILE: DownloadableText = text_file!("reference/thumbnails.txt");
/// The drawing for a lab that has none of its own, such as one that a lecturer has added.
const FALLBACK_NAME: &str = "cluster";

#[derive(Clone, Copy)]
pub enum ThumbnailSubject<'a> {
    Lab(&'static dyn Lab),
    /// The lesson with this ID.
    Lesson(&'a str),
    /// The problem with this title and starting run.
    Problem(&'a str, &'a Run),
    /// The open lesson, or else the lab of the open run.
    CurrentRun(&'a State),
}

/// The drawings, which are read once.
#[derive(Default)]
pub struct ThumbnailCache {
    drawings: Vec<Drawing>,
    /// The index of the drawing for each problem's title. Finding it means formatting the problem's settings.
    problems: SortedMap<String, Option<usize>>,
}

impl ThumbnailCache {
    /// Reads the drawings, as soon as the web app has downloaded them. Call it at the start of each frame.
    pub fn begin_frame(&mut self) {
        if self.drawings.is_empty() && downloads::are_downloaded_texts_ready() {
            // A test checks that the file is valid.
            self.drawings = run::on_demand::call(|| format::parse_all(FILE.text()).unwrap_or_default());
        }
    }

    /// Paints the thumbnail of `subject` as large as fits in `rect`.
    pub fn paint(&mut self, ui: &Ui, rect: Rect, subject: ThumbnailSubject<'_>) {
        self.begin_frame();
        if self.drawings.is_empty() {
            return;
        }

        run::on_demand::call(|| {
            if let Some(index) = self.index_for(subject).or_else(|| self.index_of(FALLBACK_NAME)) {
                paint::paint(ui.painter(), rect, &self.drawings[index], theme::palette(ui));
            }
        });
    }

    fn index_for(&mut self, subject: ThumbnailSubject<'_>) -> Option<usize> {
        match subject {
            ThumbnailSubject::Lab(lab) => self.index_of(lab.about().id),
            ThumbnailSubject::Lesson(id) => {
                self.index_of(id).or_else(|| self.index_of(&lessons::find(id)?.lab))
            }
            ThumbnailSubject::Problem(title, run) => self.index_for_problem(title, run),
            ThumbnailSubject::CurrentRun(state) => {
                let of_lesson = state.lesson.as_ref().and_then(|open| self.index_of(&open.lesson().id));
                of_lesson.or_else(|| self.index_of(state.playback.run().lab_id()))
            }
        }
    }

    /// A setting, such as the workload, can say more about a problem than its lab does.
    fn index_for_problem(&mut self, title: &str, run: &Run) -> Option<usize> {
        if let Some(known) = self.problems.get(title) {
            return *known;
        }

        let settings = run.parameters.non_default_assignments();
        let of_setting = settings.iter().find_map(|setting| self.index_of(setting));
        let index = of_setting.or_else(|| self.index_of(run.lab_id()));
        self.problems.insert(title.to_owned(), index);
        index
    }

    fn index_of(&self, name: &str) -> Option<usize> {
        self.drawings.iter().position(|drawing| drawing.names.iter().any(|known| known == name))
    }
}
