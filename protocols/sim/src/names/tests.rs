//! Tests of titles, and of former names in settings, commands and texts.

use super::*;
use crate::command::parse_command;
use crate::{Parameter, Parameters, Span};

const NAMES: DisplayNames = DisplayNames::new(&[
    Name::setting("lock_ttl", "Lock TTL"),
    Name::setting("store", "Store checks"),
    Name::choice("store=fencing", "Fencing tokens"),
    Name::pothole("no_fencing", "With fencing", "Without fencing"),
    Name::setting("think", "Pause between requests"),
    Name::role("keeper", "controller"),
    Name::message("word", "heartbeat"),
    Name::byzantine_behaviour("two-faced", "equivocation"),
    Name::command("look", "Read", "{who} reads {1} | {who} reads every key"),
    Name::command("transact", "Transaction", "{who} commits {rest}"),
])
.of_lab("lock");

#[test]
fn a_command_is_translated_between_its_original_and_its_current_names() {
    for (lab, original, current) in [
        ("sharding", "cut @map | n2 for 1s", "partition @metadata | n2 for 1s"),
        ("raft", "mend n1 | n2", "reconnect n1 | n2"),
        ("lock", "set ttl=2s", "set lock_ttl=2s"),
        ("lock", "set store=numbers", "set store=fencing"),
        ("percolator", "set pace=together", "set commit_mode=parallel"),
        ("raft", "drop next 2 n1→* vote", "drop next 2 n1→* request-vote"),
        ("spanner", "fire n1 stand", "fire n1 election"),
        ("raft", "lie n1 swap", "byzantine n1 forge-entries"),
        ("raft", "bend n1→n2 append swap", "tamper n1→n2 append-entries forge-entries"),
        ("raft", "redraw 7", "reseed 7"),
        ("scale", "look c1", "lookup c1"),
        ("paxos", "drop n1→n2 prepare", "drop n1→n2 prepare"),
    ] {
        let names = DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.of_lab(lab);
        let mut command = parse_command(original).expect(original);
        names.update_names(&mut command);
        assert_eq!(command.to_string(), current);
        assert_eq!(names.original_command_text(&command), original);
    }
}

#[test]
fn settings_accept_former_names_and_are_saved_with_current_ones() {
    const SPECS: &[Parameter] = &[
        Parameter::span("lock_ttl", Span::secs(1), Span::ZERO, Span::secs(9), ""),
        Parameter::choice("store", &["unchecked", "fencing"], ""),
    ];
    let mut parameters = Parameters::defaults(SPECS).with_names(NAMES);
    parameters.assign("ttl=2s").unwrap();
    parameters.assign("store=numbers").unwrap();
    assert_eq!(parameters.non_default_assignments(), ["lock_ttl=2s", "store=fencing"]);
    assert!(parameters.assign("lock_tll=2s").unwrap_err().to_string().contains("did you mean “lock_ttl”"));
    assert!(parameters.assign("store=x").unwrap_err().to_string().contains("unchecked, fencing"));
}

#[test]
fn a_lab_s_own_name_is_never_taken_for_a_former_one() {
    let shared = DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES;
    assert_eq!(shared.of_lab("lock").current_id(NameKind::Setting, "think"), "think_time");
    assert_eq!(NAMES.current_id(NameKind::Setting, "think"), "think");
    assert_eq!(shared.of_lab("not-built-in").current_id(NameKind::Setting, "think"), "think");
}

#[test]
fn a_site_keeps_a_name_that_a_command_got_later() {
    assert_eq!(parse_command("cut partition | west").unwrap().to_string(), "partition partition | west");
    assert!(parse_command("partition crash | west").is_err());
}

#[test]
fn former_names_can_be_refused_for_a_while() {
    let understood = || {
        [
            parse_command("mend").is_ok(),
            NAMES.current_id(NameKind::Setting, "ttl") == "lock_ttl",
            NAMES.current_choice("store", "numbers") == "fencing",
            NAMES.are_equal_ignoring_rewording("lock 7", "token 7"),
        ]
    };
    assert_eq!(refusing_former_names(understood), [false; 4]);
    assert_eq!(understood(), [true; 4]);
}

#[test]
fn values_are_described_as_headings() {
    assert_eq!(NAMES.setting_heading("no_fencing", "on"), "Without fencing");
    assert_eq!(NAMES.setting_heading("no_fencing", "off"), "With fencing");
    assert_eq!(NAMES.setting_heading("store", "fencing"), "Store checks: Fencing tokens");
    assert_eq!(NAMES.setting_heading("lock_ttl", "2s"), "Lock TTL: 2s");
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
        ("byzantine n1 two-faced", "n1 turns Byzantine (equivocation)"),
    ] {
        assert_eq!(NAMES.describe_command(&parse_command(command).expect(command)), sentence);
    }
}

#[test]
fn released_wordings_still_match() {
    assert_eq!(
        Vec::from_iter(NAMES.all_known_wordings("asks for it")),
        ["asks for it", "acquiring the lock"]
    );
    assert_eq!(NAMES.all_known_wordings("asks for it again").count(), 1);
    assert!(NAMES.are_equal_ignoring_rewording("token 7", "lock 7"));
    assert!(!NAMES.are_equal_ignoring_rewording("lock 7", "token 8"));
}
