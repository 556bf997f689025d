//! Tests of titles and aliases in settings, commands and reworded texts.

use super::*;
use crate::command::parse_command;
use crate::{Parameter, Parameters, Span};

const NAMES: DisplayNames = DisplayNames::new(&[
    Name::setting("patience", "Lock TTL").with_alias("lock_ttl"),
    Name::setting("store", "Store checks"),
    Name::choice("store=numbers", "Fencing tokens").with_alias("fencing"),
    Name::pothole("no_numbers", "With fencing", "Without fencing").with_alias("no_fencing"),
    Name::setting("think", "Pause between requests"),
    Name::role("keeper", "controller").with_alias("controller"),
    Name::message("word", "heartbeat").with_alias("heartbeat"),
    Name::timer("stand", "election").with_alias("election"),
    Name::byzantine_behaviour("two-faced", "equivocation").with_alias("equivocate"),
    Name::command("look", "Read", "{who} reads {1} | {who} reads every key").with_alias("read"),
    Name::command("transact", "Transaction", "{who} commits {rest}"),
    Name::reworded("asks for it", "requesting the lock"),
    Name::reworded("{} has {}", "token {2}: {1}"),
]);

#[test]
fn aliases_resolve_to_ids_and_are_shown_instead_of_them() {
    for (alias, id) in [
        ("partition @controller | n2 for 1s", "cut @keeper | n2 for 1s"),
        ("reconnect n1 | n2", "mend n1 | n2"),
        ("set lock_ttl=2s", "set patience=2s"),
        ("set store=fencing", "set store=numbers"),
        ("drop next 2 n1→* heartbeat", "drop next 2 n1→* word"),
        ("fire n1 election", "fire n1 stand"),
        ("byzantine n1 equivocate", "lie n1 two-faced"),
        ("tamper n1→n2 heartbeat equivocate", "bend n1→n2 word two-faced"),
        ("reseed 7", "redraw 7"),
        ("read c1 list to @controller", "look c1 list to @keeper"),
        ("heal", "heal"),
    ] {
        let mut command = parse_command(alias).expect(alias);
        NAMES.resolve_aliases(&mut command);
        assert_eq!((command.to_string().as_str(), NAMES.format_with_aliases(&command).as_str()), (id, alias));
    }
}

#[test]
fn settings_accept_aliases_and_are_saved_by_id() {
    const SPECS: &[Parameter] = &[
        Parameter::span("patience", Span::secs(1), Span::ZERO, Span::secs(9), ""),
        Parameter::choice("store", &["blind", "numbers"], ""),
    ];
    let mut parameters = Parameters::defaults(SPECS).with_name_aliases(NAMES);
    parameters.assign("lock_ttl=2s").unwrap();
    parameters.assign("store=fencing").unwrap();
    assert_eq!(parameters.non_default_assignments(), ["patience=2s", "store=numbers"]);
    assert!(parameters.assign("lock_tll=2s").unwrap_err().to_string().contains("did you mean “lock_ttl”"));
    assert!(parameters.assign("store=x").unwrap_err().to_string().contains("blind, fencing"));
}

#[test]
fn a_lab_overrides_a_shared_name_together_with_its_alias() {
    assert_eq!(
        DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.id_for_alias(NameKind::Setting, "think_time"),
        "think"
    );
    assert_eq!(NAMES.id_for_alias(NameKind::Setting, "think_time"), "think_time");
    assert_eq!(NAMES.title(NameKind::Setting, "think"), "Pause between requests");
}

#[test]
fn values_are_described_as_headings() {
    assert_eq!(NAMES.setting_heading("no_numbers", "on"), "Without fencing");
    assert_eq!(NAMES.setting_heading("no_numbers", "off"), "With fencing");
    assert_eq!(NAMES.setting_heading("store", "numbers"), "Store checks: Fencing tokens");
    assert_eq!(NAMES.setting_heading("patience", "2s"), "Lock TTL: 2s");
}

#[test]
fn commands_are_described_with_titles() {
    for (command, sentence) in [
        ("look c1 list to n2", "c1 reads list via n2"),
        ("look c1 list to @keeper", "c1 reads list via the controller"),
        ("look c1", "c1 reads every key"),
        ("look c1 list quickly", "c1 reads list (quickly)"),
        ("transact c1 milk tea", "c1 commits milk tea"),
        ("transact c1", "c1 sends “transact”"),
        ("drop @keeper->n2 word", "the heartbeat from the controller to n2 is lost"),
        ("lie n1 two-faced", "n1 turns Byzantine (equivocation)"),
    ] {
        assert_eq!(NAMES.describe_command(&parse_command(command).expect(command)), sentence);
    }
}

#[test]
fn released_wordings_still_match() {
    assert_eq!(NAMES.current_wording("c1 has 7"), "token 7: c1");
    assert_eq!(NAMES.current_wording("asks for it again"), "asks for it again");
    assert_eq!(NAMES.all_known_wordings("requesting the lock"), ["requesting the lock", "asks for it"]);
    assert!(NAMES.are_equal_ignoring_rewording("asks for it", "requesting the lock"));
    assert!(NAMES.are_equal_ignoring_rewording("token 7: c1", "c1 has 7"));
    assert!(!NAMES.are_equal_ignoring_rewording("c1 has 7", "token 8: c1"));
}
