//! Checks a lab's table of names: every ID has an entry, every entry has an ID, and no former name is used again.

use std::collections::BTreeSet;

use sim::Lab;
use sim::lab::InvariantMode;
use sim::lab::parameter::ParameterKind as SettingKind;
use sim::names::{DisplayNames, FormerName, NameKind, former_names};

/// The maximum length of a violation's display name, in characters, so that it fits in the window's header.
const MAX_VIOLATION_NAME_CHARS: usize = 36;

/// Returns a description of each problem in a lab's table of display names, such as an ID with no name. `observed_ids` has the
/// IDs of the facts, fields, messages, roles and state panels that occurred in sample runs.
pub(crate) fn find_display_name_problems(
    lab: &dyn Lab,
    names: DisplayNames,
    observed_ids: &BTreeSet<(NameKind, String)>,
) -> Vec<String> {
    let declared = ids_declared_by_lab(lab);
    let mut problems = Vec::new();
    // A learner's program invents its own messages and fields.
    let runs_programs = !lab.code_words().is_empty();
    for (kind, id) in declared.iter().chain(observed_ids) {
        let is_optional = runs_programs && matches!(kind, NameKind::Message | NameKind::Field);
        if names.get(*kind, id).is_none() && !is_optional {
            problems.push(format!("{kind:?} “{id}” has no name"));
        }
    }
    let mut listed = BTreeSet::new();
    for name in names.lab_specific_names() {
        let (kind, id) = (name.kind(), name.id());
        let is_fixed_list = matches!(
            kind,
            NameKind::Setting
                | NameKind::Choice
                | NameKind::Measure
                | NameKind::Timer
                | NameKind::ByzantineBehaviour
                | NameKind::LabCommand
        );
        let is_standard = kind == NameKind::Guarantee
            && !run::verdict::guarantees::describe_standard_guarantee(id).definition.is_empty();
        if (is_fixed_list || kind == NameKind::Guarantee)
            && !is_standard
            && !declared.contains(&(kind, id.to_owned()))
        {
            problems.push(format!("{kind:?} “{id}” does not exist"));
        }
        if !listed.insert((kind, id)) {
            problems.push(format!("{kind:?} “{id}” is listed twice"));
        }
    }
    problems.extend(find_former_name_problems(lab.about().id, names));
    problems.extend(find_missing_display_texts(lab, names));
    problems
}

/// The kind and ID of everything that the lab declares and that needs a display name, such as its settings, invariants and
/// timers.
fn ids_declared_by_lab(lab: &dyn Lab) -> BTreeSet<(NameKind, String)> {
    let mut ids = BTreeSet::new();
    let mut add = |kind, id: &str| ids.insert((kind, id.to_owned()));
    for setting in lab.parameters() {
        add(NameKind::Setting, setting.id);
        if let SettingKind::Choice(values) = setting.kind {
            values.iter().for_each(|value| _ = add(NameKind::Choice, &format!("{}={value}", setting.id)));
        }
    }
    lab.invariants().iter().for_each(|invariant| _ = add(NameKind::Guarantee, invariant.name));
    lab.measures().iter().for_each(|measure| _ = add(NameKind::Measure, measure.id));
    lab.verbs().iter().for_each(|verb| _ = add(NameKind::LabCommand, verb.name));
    for (kind, words) in [
        (NameKind::Timer, lab.timers()),
        (NameKind::ByzantineBehaviour, lab.lies()),
        (NameKind::Role, lab.roles()),
    ] {
        words.iter().for_each(|word| _ = add(kind, word));
    }
    ids
}

/// Checks the lab's rows in the table of former names against the IDs that the lab has.
fn find_former_name_problems(lab: &str, names: DisplayNames) -> Vec<String> {
    let has = |kind, id| names.lab_specific_names().iter().any(|name| name.kind() == kind && name.id() == id);
    let problem = |row: &FormerName| {
        let FormerName { kind, former, current, .. } = *row;
        let kind = kind?;
        if names.get(kind, current).is_none() {
            return Some(format!("{kind:?} “{former}” was renamed to “{current}”, which does not exist"));
        }
        has(kind, former).then(|| format!("{kind:?} “{former}” is a former name, so it cannot be used again"))
    };
    former_names(lab).filter_map(problem).collect()
}

fn find_missing_display_texts(lab: &dyn Lab, names: DisplayNames) -> Vec<String> {
    let mut problems = Vec::new();
    for setting in lab.parameters().iter().filter(|setting| setting.kind == SettingKind::Switch) {
        if names
            .get(NameKind::Setting, setting.id)
            .is_some_and(|name| name.headings_for_toggle_states().is_none())
        {
            problems.push(format!("“{}” needs a heading for off and one for on", setting.id));
        }
    }
    for invariant in lab.invariants().iter().filter(|invariant| invariant.mode == InvariantMode::Always) {
        let Some(name) = names.get(NameKind::Guarantee, invariant.name) else { continue };
        if name.violation_name().is_none_or(|violation| violation.chars().count() > MAX_VIOLATION_NAME_CHARS)
        {
            problems.push(format!(
                "“{}” needs a violation of at most {MAX_VIOLATION_NAME_CHARS} characters",
                invariant.name
            ));
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::names::Name;

    /// The problems of the lock lab's names without the entry `removed`, and with the entries `added`.
    fn problems_after(
        removed: Option<(NameKind, &str)>,
        added: &[Name],
        seen: &[(NameKind, &str)],
    ) -> Vec<String> {
        let lab = catalog::lab("lock").unwrap();
        let kept =
            lab.names().lab_specific_names().iter().filter(|name| Some((name.kind(), name.id())) != removed);
        let table = Vec::leak(kept.chain(added).copied().collect());
        let seen = seen.iter().map(|(kind, id)| (*kind, (*id).to_owned())).collect();
        find_display_name_problems(lab, DisplayNames::new(table), &seen)
    }

    /// The problems once `name` replaces the entry with the same ID.
    fn problems_with(name: Name) -> Vec<String> {
        problems_after(Some((name.kind(), name.id())), &[name], &[])
    }

    #[test]
    fn a_missing_name_is_reported() {
        assert_eq!(problems_after(None, &[], &[(NameKind::Fact, "granted")]), [""; 0]);
        assert_eq!(
            problems_after(Some((NameKind::Setting, "lock_delay")), &[], &[]),
            ["Setting “lock_delay” has no name"]
        );
        assert_eq!(problems_after(None, &[], &[(NameKind::Fact, "new")]), ["Fact “new” has no name"]);
    }

    #[test]
    fn an_entry_without_an_id_or_a_second_entry_is_reported() {
        assert_eq!(problems_with(Name::setting("gone", "Gone")), ["Setting “gone” does not exist"]);
        assert_eq!(problems_with(Name::coverage("gone", "Gone")), ["Guarantee “gone” does not exist"]);
        assert_eq!(
            problems_after(None, &[Name::setting("lock_ttl", "TTL")], &[]),
            ["Setting “lock_ttl” is listed twice"]
        );
        assert_eq!(problems_with(Name::guarantee("linearizable", "Linearizability", "Stale read")), [""; 0]);
    }

    #[test]
    fn a_former_name_that_is_reused_or_leads_nowhere_is_reported() {
        assert_eq!(
            problems_with(Name::fact("gives", "A new fact")),
            ["Fact “gives” is a former name, so it cannot be used again"]
        );
        assert_eq!(
            problems_after(Some((NameKind::Fact, "granted")), &[], &[]),
            ["Fact “gives” was renamed to “granted”, which does not exist"]
        );
    }

    #[test]
    fn missing_headings_and_violations_are_reported() {
        assert_eq!(
            problems_with(Name::setting("durable_leases", "Durable leases")),
            ["“durable_leases” needs a heading for off and one for on"]
        );
        let too_long = "Two clients held the lock at the same time";
        for name in [
            Name::coverage("mutual-exclusion", "Lease"),
            Name::guarantee("mutual-exclusion", "Lease", too_long),
        ] {
            assert_eq!(
                problems_with(name),
                ["“mutual-exclusion” needs a violation of at most 36 characters"]
            );
        }
    }
}
