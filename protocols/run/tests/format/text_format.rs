//! Tests that run files and links round-trip, and that arbitrary input is either parsed or rejected without a panic.

#![allow(clippy::unwrap_used, reason = "a test")]

use crate::support;

use proptest::prelude::*;
use run::format::text_format::{MAX_RUN_TEXT_BYTES, ParseRunErrorKind};
use run::run::{MAX_COMMANDS, MAX_RUN_LENGTH, SEED_UPPER_BOUND, short_digest};
use run::{DecodeLinkError, Run};
use sim::command::chaos::LEVEL_NAMES;
use sim::command::parse_timed_command;
use sim::{RunPosition, Time};

const COMMANDS: &[&str] = &[
    "crash n1 keep 2 torn",
    "partition n1 | n2 n3 for 3s",
    "partition n1→n3",
    "drop n1→n3 copy #2",
    "set ack_early=on",
    "put c1 -5",
    "link n1→n2 loss 10% delay 50ms",
    "hold all",
    "clock n2 step -200ms",
];
const SETS: &[&str] = &["nodes=5", "clients=7", "loss=250", "ack_early=on"];

fn any_run() -> impl Strategy<Value = (Run, RunPosition, Option<u64>)> {
    let at = 0u64..30_000_000_000;
    let after = prop_oneof![Just(0u32), 0u32..9, Just(u32::MAX)];
    let moment = (at, after).prop_map(|(at, after)| RunPosition { at: Time(at), after });
    let command = (moment.clone(), 0..COMMANDS.len(), any::<bool>());
    (
        prop::collection::vec(command, 0..40),
        prop::collection::vec(0..SETS.len(), 0..5),
        0..SEED_UPPER_BOUND,
        0..LEVEL_NAMES.len(),
        30_000_000_000..=MAX_RUN_LENGTH.0,
        moment,
        prop::option::of(any::<u64>()),
    )
        .prop_map(|(commands, sets, seed, chaos, end, shown, digest)| {
            let mut run = Run::new(&support::LAB);
            for set in sets {
                run.parameters.assign(SETS[set]).unwrap();
            }
            (run.seed, run.chaos, run.end) = (seed, LEVEL_NAMES[chaos].0, Time(end));
            for (at, which, disabled) in commands {
                // The test lab has three nodes by default, and these commands name only those.
                let mut timed = parse_timed_command(&format!("{at} {}", COMMANDS[which])).unwrap();
                timed.disabled = disabled;
                run.commands.push(timed);
            }
            run.sort_commands();
            (run, shown, digest)
        })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn text_and_link_are_read_back_the_same((run, shown, digest) in any_run()) {
        let text = run.to_text(Some(shown), digest);
        let opened = Run::parse(&text, &[&support::LAB]).unwrap();
        prop_assert_eq!(&opened.run, &run);
        prop_assert_eq!((opened.shown, opened.digest, opened.warning), (shown, digest.map(short_digest), None));
        prop_assert_eq!(Run::parse(&text.replace(' ', "\t"), &[&support::LAB]).unwrap().run, opened.run.clone());
        prop_assert_eq!(opened.run.to_text(Some(shown), digest), text);
        let link = run.to_link(shown, digest);
        prop_assert!(link.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-' || b == b'_'));
        let forms = [
            link.clone(),
            format!("#{link}"),
            format!("https://example.org/x/?a=b#{link}\n"),
            format!("https://example.org/x/?r={link}&say=so"),
            format!("{link}&present"),
            format!("#embed&{link}&task=x&goal=y"),
        ];
        for address in forms {
            let opened = Run::from_link(&address, &[&support::LAB]).unwrap();
            prop_assert_eq!(&opened.run, &run);
            prop_assert_eq!((opened.shown, opened.digest), (shown, digest.map(short_digest)));
        }
    }

    #[test]
    fn a_changed_link_is_read_or_refused((run, shown, digest) in any_run(), at in any::<prop::sample::Index>(), to in any::<char>()) {
        let link = run.to_link(shown, digest);
        let at = at.index(link.len());
        let _ = Run::from_link(&link[..at], &[&support::LAB]);
        let changed: String = link.chars().enumerate().map(|(i, c)| if i == at { to } else { c }).collect();
        let _ = Run::from_link(&changed, &[&support::LAB]);
    }

    #[test]
    fn a_changed_text_is_read_or_refused((run, shown, digest) in any_run(), at in any::<prop::sample::Index>(), with in ".{0,6}") {
        let mut text: Vec<char> = run.to_text(Some(shown), digest).chars().collect();
        let at = at.index(text.len());
        let rest = text.split_off(at);
        let changed: String = text.iter().copied().chain(with.chars()).chain(rest.into_iter().skip(1)).collect();
        if let Err(wrong) = Run::parse(&changed, &[&support::LAB]) {
            prop_assert!(wrong.line >= 1 && wrong.line as usize <= changed.lines().count().max(1));
            prop_assert!(wrong.to_string().len() < 1_000);
        }
    }

    #[test]
    fn anything_is_read_or_refused(bytes in prop::collection::vec(any::<u8>(), 0..300), text in "\\PC{0,200}") {
        use base64::Engine as _;
        let _ = Run::from_link(&text, catalog::LABS);
        let _ = Run::parse(&text, catalog::LABS);
        let _ = Run::parse(&format!("potholes 1\nlab notebook 3\n{text}"), &[&support::LAB]);
        let _ = run::run_json_request(&text, catalog::LABS);
        let letters = base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(&bytes);
        for version in ['1', '2'] {
            let _ = Run::from_link(&format!("{version}{letters}"), catalog::LABS);
        }
    }
}

#[test]
fn a_decompression_bomb_is_rejected() {
    use base64::Engine as _;
    let packed = miniz_oxide::deflate::compress_to_vec(&vec![b'#'; 40 << 20], 9);
    let link = format!("2{}", base64::engine::general_purpose::URL_SAFE_NO_PAD.encode(packed));
    assert_eq!(Run::from_link(&link, catalog::LABS), Err(DecodeLinkError::TooLong));
    assert_eq!(
        Run::from_link(&"1".repeat(MAX_RUN_TEXT_BYTES * 2), catalog::LABS),
        Err(DecodeLinkError::TooLong)
    );
}

#[test]
fn the_lab_may_be_named_anywhere() {
    let read = |text: &str| Run::parse(text, &[&support::LAB]);
    let opened = read("potholes 1\nseed 7\nset nodes=3\nlab notebook 3\n");
    assert_eq!(opened, read("potholes 1\nlab notebook 3\nseed 7\nset nodes=3\n"));
    assert!(opened.is_ok());
    let twice = read("potholes 1\nlab notebook 3\nlab notebook 3\n").unwrap_err().to_string();
    assert_eq!(twice, "line 3: “lab” is given twice. Remove one of the lines");
}

#[test]
fn errors_say_where_and_why() {
    let wrong = |text: &str| Run::parse(text, &[&support::LAB]).unwrap_err().to_string();
    let head = "potholes 1\nlab notebook 3\n";
    let cases = [
        (String::new(), "line 1: a run file must start with “potholes 2”, but this file is empty"),
        (
            "hello".into(),
            "line 1: a run file must start with “potholes 2”, but this file starts with “hello”",
        ),
        ("potholes 3\n".into(), "line 1: this file uses format 3"),
        ("potholes 1\nseed 7".into(), "line 2: the file does not name a lab"),
        ("potholes 1\nlab nobody 1".into(), "line 2: unknown lab “nobody”; the labs are notebook"),
        (format!("{head}set nodes=99"), "line 3: “99” is not a valid value for nodes (allowed: 1 to 9)"),
        (format!("{head}set sides=99"), "line 3: unknown setting “sides”"),
        (format!("{head}seed 9007199254740992"), "line 3: the seed must be an integer below 2^53"),
        (format!("{head}seed 99999999999999999999999"), "line 3: the seed must be an integer below 2^53"),
        (format!("{head}seed 1\nseed 1"), "line 4: “seed” is given twice"),
        (format!("{head}for 1000h"), "line 3: a run must be longer than zero and at most ten hours"),
        (format!("{head}for 0s"), "line 3: a run must be longer than zero and at most ten hours"),
        (format!("{head}chaos extreme"), "line 3: “extreme” is not a chaos level"),
        (format!("{head}\n# so far so good\nat 1s crash n7"), "line 5: "),
        (format!("{head}at 1s explode n1"), "line 3: "),
        (format!("{head}at soon crash n1"), "line 3: "),
        (format!("{head}at 900h crash n1"), "line 3: 900h"),
        (format!("{head}off crash n1"), "line 3: a line cannot start with “off crash n1”"),
        (format!("{head}digest xyz"), "line 3: the digest must be"),
        (format!("{head}for 10s\nshown 11s"), "line 4: 11s is after the end"),
        (format!("{head}sed 7"), "line 3: a line cannot start with “sed 7”"),
    ];
    for (text, start) in cases {
        let said = wrong(&text);
        let start = start.replace("900h", "3240000s");
        assert!(said.starts_with(&start), "{text:?} gives {said}, not {start}");
    }
    let many = format!("{head}{}", "at 1s heal\n".repeat(MAX_COMMANDS + 1));
    let refused = Run::parse(&many, &[&support::LAB]).unwrap_err();
    assert_eq!((refused.cause, refused.line), (ParseRunErrorKind::TooManyCommands, MAX_COMMANDS as u32 + 3));
    let long = format!("{head}at 1s put c1 {}", "1".repeat(30_000));
    assert_eq!(Run::parse(&long, &[&support::LAB]).unwrap_err().cause, ParseRunErrorKind::TextTooLong);
}

#[test]
fn another_revision_opens_with_a_warning() {
    let opened = Run::parse("potholes 1\nlab notebook 2\nshown 1s\n", &[&support::LAB]).unwrap();
    assert_eq!(
        opened.warning.as_deref(),
        Some(
            "this run was saved with another version of the lab (notebook revision 2, now 3), so it may replay \
             differently"
        )
    );
    let mut playback = run::Playback::open(opened);
    while playback.advance_seek_and_checks(1_000) != run::PlaybackProgress::Done {}
    assert_eq!(playback.shown_moment(), RunPosition::at(Time::millis(1_000)));
}

#[test]
fn a_digest_mismatch_warns_at_the_saved_moment() {
    let mut first = run::Playback::new(Run::new(&support::LAB));
    first.jump_to(RunPosition::at(Time::millis(1_000)));
    let open = |link: &str| {
        let mut playback = run::Playback::open(Run::from_link(link, &[&support::LAB]).unwrap());
        while playback.advance_seek_and_checks(1_000) != run::PlaybackProgress::Done {}
        playback.replay_mismatch_warning().map(str::to_owned)
    };
    assert_eq!(open(&first.shareable_link()), None);
    let other = first.run().to_link(first.shown_moment(), Some(first.trace_digest() ^ 1));
    assert!(open(&other).is_some_and(|warning| warning.contains("saved by another version")));
}
