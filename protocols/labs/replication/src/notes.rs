//! Helpers for the labs' notes on settings that contradict each other or are overruled.

use sim::Parameters;

/// Returns true if a setting differs from its default.
pub(crate) fn differs_from_default(parameters: &Parameters, setting_id: &str) -> bool {
    parameters.find(setting_id).is_ok_and(|(index, spec)| parameters.value_at(index) != Some(spec.default))
}

/// Collects warnings for the user about settings of a run that contradict or override each other.
pub(crate) struct SettingNotes<'a> {
    parameters: &'a Parameters,
    notes: Vec<String>,
}

impl<'a> SettingNotes<'a> {
    pub fn new(parameters: &'a Parameters) -> Self {
        Self { parameters, notes: Vec::new() }
    }

    /// Adds a note that the setting `setting_id` has no effect because of the setting `overruling_id`, but only if `setting_id`
    /// differs from its default. `actual_behaviour` ends the note by saying what happens instead.
    pub fn note_if_overridden(&mut self, setting_id: &str, overruling_id: &str, actual_behaviour: &str) {
        if differs_from_default(self.parameters, setting_id) {
            let note =
                format!("{{{setting_id}}} has no effect with {{{overruling_id}}}: {actual_behaviour}.");
            self.add_note(&note);
        }
    }

    /// Adds a note for the user, built from `template`. Each setting ID in braces is replaced with that setting and its current
    /// value, so `{brokers}` becomes, for example, `brokers=3`.
    pub fn add_note(&mut self, template: &str) {
        let mut note = template.to_owned();
        for (index, spec) in self.parameters.specs().iter().enumerate() {
            let value = spec.format_value(self.parameters.value_at(index).unwrap_or(spec.default));
            let assignment = format!("{}={value}", spec.id);
            note = note.replace(&format!("{{{}}}", spec.id), &assignment);
        }
        debug_assert!(!note.contains('{'), "unknown setting in “{note}”");
        self.notes.push(note);
    }

    pub fn into_notes(self) -> Vec<String> {
        self.notes
    }
}
