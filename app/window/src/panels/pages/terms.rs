//! The glossary page: the open lab's terms, then all the others.

use drawing::theme::{self, spacing};
use drawing::widgets;
use eframe::egui::Ui;
use glossary::Term;
use run::sorting::SharedSort;
use sim::Lab;
use state::downloads;

use crate::panels::loading;

/// The state of the glossary page: the filter text and the cached rows for the open lab.
#[derive(Default)]
pub struct GlossaryPage {
    filter: String,
    lab_id: &'static str,
    entries: Vec<GlossaryRow>,
}

struct GlossaryRow {
    name: &'static str,
    definition: &'static str,
    /// The term's other names as display text, in the form `Also: a, b. Some lessons call this “c”.` It is empty if there are
    /// none.
    synonyms_text: String,
    /// The term's name and all its synonyms, in lower case and separated by spaces. The glossary's filter searches this text.
    lowercase_search_text: String,
    belongs_to_open_lab: bool,
}

impl GlossaryRow {
    fn new(name: &'static str, definition: &'static str, belongs_to_open_lab: bool) -> Self {
        let definition = downloads::glossary_definition(name, definition);
        Self {
            name,
            definition,
            synonyms_text: String::new(),
            lowercase_search_text: name.to_lowercase(),
            belongs_to_open_lab,
        }
    }

    fn from_term(term: &Term, lab_id: &str) -> Self {
        let synonyms = term.synonyms().collect::<Vec<_>>().join(", ");
        let informal = term.informal_names().map(|name| format!("“{name}”")).collect::<Vec<_>>().join(" or ");
        let lists = [("Also:", synonyms), ("Some lessons call this", informal)];
        let sentences =
            lists.iter().filter(|(_, list)| !list.is_empty()).map(|(lead, list)| format!("{lead} {list}."));
        Self {
            synonyms_text: sentences.collect::<Vec<_>>().join(" "),
            lowercase_search_text: term.all_names().collect::<Vec<_>>().join(" ").to_lowercase(),
            ..Self::new(term.name(), term.definition(), term.lab_ids().any(|id| id == lab_id))
        }
    }
}

/// Returns the glossary's rows in alphabetical order. The lab's own terms, `lab_terms`, are included only for an outside lab,
/// because the shared glossary covers the others.
fn glossary_rows(lab_id: &str, lab_terms: &[(&'static str, &'static str)]) -> Vec<GlossaryRow> {
    let is_built_in = catalog::LABS.iter().any(|lab| lab.about().id == lab_id);
    let lab_terms = if is_built_in && glossary::has_terms_for(lab_id) { &[] } else { lab_terms };
    // An outside lab may have the ID of a textbook algorithm, whose terms are not its own.
    let lab_id = if lab_terms.is_empty() { lab_id } else { "" };
    let shared = glossary::all_terms().filter(|term| lab_terms.iter().all(|(name, _)| *name != term.name()));
    let own_rows = lab_terms.iter().map(|(name, definition)| GlossaryRow::new(name, definition, true));
    let mut rows: Vec<GlossaryRow> =
        own_rows.chain(shared.map(|term| GlossaryRow::from_term(term, lab_id))).collect();
    rows.order_by(|row| row.name.to_lowercase());
    rows
}

impl GlossaryPage {
    pub fn show(&mut self, ui: &mut Ui, lab: &dyn Lab) {
        if !loading::check_downloaded_or_show_status(ui, "the glossary") {
            return;
        }
        let about = lab.about();
        if self.lab_id != about.id {
            (self.lab_id, self.entries) = (about.id, glossary_rows(about.id, lab.glossary()));
        }
        widgets::text_field(ui, &mut self.filter, "Filter by name or synonym", "Filter the glossary");
        let filter = self.filter.to_lowercase();
        let fits = |row: &&GlossaryRow| {
            filter.split_whitespace().all(|word| row.lowercase_search_text.contains(word))
        };
        let (own, others): (Vec<&GlossaryRow>, Vec<&GlossaryRow>) =
            self.entries.iter().filter(fits).partition(|row| row.belongs_to_open_lab);
        if own.is_empty() && others.is_empty() {
            ui.label(theme::muted_text(ui, "No term matches this filter."));
        }
        show_section(ui, "Terms in this lab", &own);
        if filter.is_empty() && !about.source.is_empty() {
            ui.label(theme::secondary_text(ui, format!("Sources for this lab: {}", about.source)));
        }
        show_section(ui, "Other terms", &others);
    }
}

fn show_section(ui: &mut Ui, title: &str, rows: &[&GlossaryRow]) {
    if rows.is_empty() {
        return;
    }
    ui.add_space(spacing::STANDARD_GAP);
    ui.label(theme::subtitle_text(title));
    widgets::full_width_separator(ui);
    for row in rows {
        ui.label(theme::heading_text(row.name));
        ui.label(theme::body_text(row.definition));
        if !row.synonyms_text.is_empty() {
            ui.label(theme::secondary_text(ui, row.synonyms_text.as_str()));
        }
        ui.add_space(spacing::TIGHT_GAP);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_from_outside_the_catalogue_brings_its_own_terms() {
        let own = [("token ring", "A ring of nodes that pass a token."), ("lease", "A rented token.")];
        let listed = glossary_rows("token-ring", &own);
        let of_this_lab: Vec<_> = listed
            .iter()
            .filter(|row| row.belongs_to_open_lab)
            .map(|row| (row.name, row.definition))
            .collect();
        assert_eq!(of_this_lab, [own[1], own[0]]);
        assert_eq!(
            listed.len(),
            glossary::all_terms().count() + 1,
            "its definition of a shared term replaces the shared one"
        );
        assert_eq!(glossary_rows("raft", &own).len(), glossary::all_terms().count());
    }
}
