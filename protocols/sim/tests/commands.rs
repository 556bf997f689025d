//! Tests of command syntax. Every command round-trips through its text, parsing never panics, and any accepted text formats
//! to an equivalent command.

use proptest::prelude::*;
use sim::command::{
    ActorSelector, ClockChange, Command, CommandError, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MAX_COUNT_ARGUMENT, MAX_LINK_BYTES_PER_SECOND, MAX_SLOWDOWN_FACTOR, MessageSelector, TimedCommand,
    parse_command, parse_timed_command,
};
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::{ActorId, RunPosition, Span, Time};
use std::sync::Arc;

/// The longest valid duration: 1000 hours.
const LONGEST: u64 = 3_600_000_000_000_000;

fn actor() -> impl Strategy<Value = ActorId> {
    prop_oneof![(1u16..0x8000).prop_map(ActorId::node), (1u16..0x8000).prop_map(ActorId::client)]
}

fn site() -> impl Strategy<Value = Arc<str>> {
    "(east|West|x[a-z0-9_]{0,20})".prop_map(Into::into)
}

/// Generates a selector for a single actor.
fn one() -> impl Strategy<Value = ActorSelector> {
    let role = || "[a-zA-Z][a-z0-9_]{0,20}".prop_map(Arc::from);
    prop_oneof![
        actor().prop_map(ActorSelector::Actor),
        role().prop_map(ActorSelector::Role),
        (role(), site()).prop_map(|(role, site)| ActorSelector::RoleAt(role, site)),
    ]
}

fn who() -> impl Strategy<Value = ActorSelector> {
    prop_oneof![3 => one(), 1 => site().prop_map(ActorSelector::Site)]
}

fn names() -> impl Strategy<Value = Vec<ActorSelector>> {
    prop::collection::vec(who(), 1..6)
}

fn name() -> impl Strategy<Value = Arc<str>> {
    "[a-zA-Z][a-zA-Z0-9_-]{0,20}"
        .prop_filter("a word of the grammar", |word| !["by", "in"].contains(&word.as_str()))
        .prop_map(Into::into)
}

fn span() -> impl Strategy<Value = Span> {
    prop_oneof![0..=LONGEST, 0u64..10_000, (0u64..100_000).prop_map(|ms| ms * 1_000_000)].prop_map(Span)
}

fn lasting() -> impl Strategy<Value = Option<Span>> {
    prop::option::of(span())
}

fn links() -> impl Strategy<Value = LinkSelector> {
    prop_oneof![
        Just(LinkSelector::All),
        who().prop_map(LinkSelector::Of),
        (who(), who()).prop_map(|(a, b)| LinkSelector::Directed(a, b)),
        (who(), who()).prop_map(|(a, b)| LinkSelector::Both(a, b)),
    ]
}

fn message() -> impl Strategy<Value = MessageSelector> {
    (prop::option::of(one()), prop::option::of(one()), prop::option::of(name()), 1..=MAX_COUNT_ARGUMENT)
        .prop_map(|(from, to, kind, number)| MessageSelector { from, to, kind, number })
}

fn quality() -> impl Strategy<Value = LinkQualityOverrides> {
    let share = || prop::option::of(0u32..=10_000);
    (prop::option::of(span()), share(), share(), share(), prop::option::of(0..=MAX_LINK_BYTES_PER_SECOND))
        .prop_map(|(delay, loss, duplicate, reorder, bandwidth)| LinkQualityOverrides {
            delay,
            loss,
            duplicate,
            reorder,
            bandwidth,
        })
        .prop_filter("says nothing", |quality| *quality != LinkQualityOverrides::default())
}

fn cut() -> impl Strategy<Value = Command> {
    prop_oneof![
        prop::collection::vec(names(), 1..5).prop_map(|groups| Command::Partition { groups, span: None }),
        (names(), names()).prop_map(|(from, to)| Command::PartitionOneWay { from, to, span: None }),
    ]
}

fn disk() -> impl Strategy<Value = Command> {
    let lasting_ones = prop_oneof![
        (1..=MAX_SLOWDOWN_FACTOR).prop_map(DiskFaultOrRepair::Slow),
        Just(DiskFaultOrRepair::FailWritesAndSyncs),
        Just(DiskFaultOrRepair::Full),
    ];
    let sudden = prop_oneof![
        Just(DiskFaultOrRepair::Wipe),
        Just(DiskFaultOrRepair::CorruptLatestDurableWrite),
        Just(DiskFaultOrRepair::Healthy)
    ];
    prop_oneof![
        (who(), lasting_ones, lasting()).prop_map(|(who, change, span)| Command::Disk { who, change, span }),
        (who(), sudden).prop_map(|(who, change)| Command::Disk { who, change, span: None }),
    ]
}

fn clock() -> impl Strategy<Value = Command> {
    let most = LONGEST as i64;
    prop_oneof![
        (who(), -most..=most).prop_map(|(who, n)| Command::Clock {
            who,
            change: ClockChange::Step(n),
            span: None
        }),
        (who(), -500_000_000i64..=500_000_000, lasting()).prop_map(|(who, n, span)| Command::Clock {
            who,
            change: ClockChange::Drift(n),
            span
        }),
    ]
}

fn fault() -> impl Strategy<Value = Command> {
    prop_oneof![
        (cut(), lasting()).prop_map(|(cut, lasting)| match cut {
            Command::Partition { groups, .. } => Command::Partition { groups, span: lasting },
            Command::PartitionOneWay { from, to, .. } => Command::PartitionOneWay { from, to, span: lasting },
            other => other,
        }),
        prop::option::of(cut()).prop_map(|cut| Command::Reconnect(cut.map(Box::new))),
        (who(), prop::option::of(0..=MAX_COUNT_ARGUMENT), any::<bool>())
            .prop_map(|(who, keep, torn)| Command::Crash { who, keep, torn }),
        who().prop_map(Command::Restart),
        (who(), lasting()).prop_map(|(who, span)| Command::Pause { who, span }),
        who().prop_map(Command::Resume),
        (who(), 1..=MAX_SLOWDOWN_FACTOR, lasting()).prop_map(|(who, factor, span)| Command::Slow {
            who,
            factor,
            span
        }),
        clock(),
        disk(),
        (who(), name(), prop::collection::vec(who(), 0..4), lasting())
            .prop_map(|(who, how, to, span)| Command::Byzantine { who, how, to, span }),
        (links(), quality(), lasting()).prop_map(|(links, quality, span)| Command::Link {
            links,
            quality: Some(quality),
            span
        }),
        links().prop_map(|links| Command::Link { links, quality: None, span: None }),
        prop::collection::vec(who(), 0..6).prop_map(Command::Heal),
    ]
}

fn by_hand() -> impl Strategy<Value = Command> {
    prop_oneof![
        message().prop_map(Command::Drop),
        (1..=MAX_COUNT_ARGUMENT, message()).prop_map(|(count, which)| Command::DropNext {
            count,
            which: MessageSelector { number: 1, ..which }
        }),
        (message(), span()).prop_map(|(which, by)| Command::Delay { which, by }),
        message().prop_map(Command::Deliver),
        message().prop_map(Command::Duplicate),
        (message(), name()).prop_map(|(which, how)| Command::Tamper { which, how }),
        links().prop_map(Command::Hold),
        links().prop_map(Command::Release),
        any::<u32>().prop_map(Command::Reseed),
        (who(), name()).prop_map(|(who, timer)| Command::Fire { who, timer }),
        (name(), "[^\\s;\\pC]{1,64}")
            .prop_map(|(parameter, value)| Command::Set { parameter, value: value.into() }),
        (site(), prop::collection::vec(actor(), 1..6)).prop_map(|(name, who)| Command::Site { name, who }),
        (prop::collection::vec(site(), 2..5), span()).prop_map(|(sites, by)| Command::Apart { sites, by }),
        ("verb_[a-z0-9_-]{0,20}", one(), prop::collection::vec("[^\\s;\\pC]{1,64}", 0..16)).prop_map(
            |(verb, who, words)| Command::LabCommand {
                verb: verb.into(),
                who,
                words: words.into_iter().map(Into::into).collect()
            }
        ),
    ]
}

fn command() -> impl Strategy<Value = Command> {
    prop_oneof![fault(), by_hand()]
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(testkit::pick_by_test_depth(200, 4_000)))]

    #[test]
    fn commands_round_trip(command in command()) {
        let text = command.to_string();
        prop_assert_eq!(parse_command(&text).map_err(|why| why.to_string()), Ok(command), "{}", text);
    }

    #[test]
    fn moments_round_trip(command in command(), at in 0..=LONGEST, after in any::<u32>(), disabled in any::<bool>()) {
        let timed = TimedCommand { at: RunPosition { at: Time(at), after }, command, disabled };
        let text = timed.to_string();
        prop_assert_eq!(parse_timed_command(&text).map_err(|why| why.to_string()), Ok(timed), "{}", text);
    }
}

/// Covers the documented examples, and alternative spellings that format differently.
#[test]
fn the_grammar_reads_as_it_is_described() {
    let same = [
        "partition n1 n2 | n3 n4 n5",
        "partition n1 n2 | n3 n4 n5 for 3s",
        "partition n1",
        "partition n1→n3 for 3s",
        "partition n1 n2 → n3",
        "reconnect",
        "reconnect n1 | n2 n3",
        "reconnect n1→n3",
        "crash n1",
        "crash @leader keep 2 torn",
        "restart n1",
        "pause n1 for 300ms",
        "resume n1",
        "slow n1 10x for 2s",
        "clock n1 step +200ms",
        "clock n1 step -1.5s",
        "clock n1 drift -50ppm for 2s",
        "clock n1 drift 5ppb",
        "disk n1 slow 10x for 2s",
        "disk n1 fail",
        "disk n1 wipe",
        "byzantine n1 equivocate to n2 n3 for 2s",
        "byzantine n1 off",
        "link n1→n2 delay 50ms loss 10% duplicate 2.5% reorder 0.25% bandwidth 10000 for 2s",
        "link n1-n2 loss 10%",
        "link all ok",
        "drop n1→n3 append #2",
        "drop *→n3",
        "drop next 3 n1→n3 append",
        "delay n1→n3 append #2 by 50ms",
        "delay n1→n3 by 50ms",
        "deliver n1→n3 append #2",
        "duplicate n1→n3",
        "tamper n1→n3 vote #2 how",
        "tamper n1→n3 how",
        "hold n1→n2",
        "hold all",
        "release",
        "release n1→n2",
        "fire n2 election",
        "set reads=lease",
        "reseed 17",
        "heal",
        "heal n1 n2 n3",
        "put c1 x=1",
        "transfer n2",
        "add n6",
        "put c1 x=a->b|c",
        "site east n1 n2 c1",
        "apart east west south 30ms",
        "partition east | west n5 for 43s",
        "crash east keep 0",
        "link east→west loss 10%",
        "link east-west ok",
        "hold n1-east",
        "heal east",
        "crash @leader in east",
        "partition @leader in east n2 | west",
        "link n1-@leader in east ok",
        "hold @leader in east - n1",
        "drop @leader in east→n1 append",
        "fire @leader in east election",
        "transfer @leader in east now",
    ];
    for text in same {
        assert_eq!(parse_command(text).unwrap_or_else(|why| panic!("{text}: {why}")).to_string(), text);
    }
    let otherwise = [
        ("  crash   n1 ", "crash n1"),
        ("partition n1->n3", "partition n1→n3"),
        ("partition n1|n2 n3", "partition n1 | n2 n3"),
        ("deliver n1 → n3", "deliver n1→n3"),
        ("hold n1 - n2", "hold n1-n2"),
        ("link east->west ok", "link east→west ok"),
        ("hold n1 - @leader in east", "hold n1-@leader in east"),
        ("tamper n1→n3 vote #1 how", "tamper n1→n3 vote how"),
        ("release all", "release"),
        ("pause n1 for 0.3s", "pause n1 for 300ms"),
        ("clock n1 drift 0.5ppm", "clock n1 drift 500ppb"),
        ("clock n1 drift +1%", "clock n1 drift 10000ppm"),
        ("set  reads = lease", "set reads=lease"),
    ];
    for (text, written) in otherwise {
        assert_eq!(parse_command(text).unwrap_or_else(|why| panic!("{text}: {why}")).to_string(), written);
    }
    let timed = parse_timed_command("off 1.5s+3 partition n1 n2 | n3").unwrap();
    assert!(timed.disabled);
    assert_eq!(timed.at, RunPosition { at: Time::millis(1500), after: 3 });
    assert_eq!(timed.to_string(), "off 1.5s+3 partition n1 n2 | n3");
}

#[test]
fn parse_errors_are_explained() {
    let told = |text: &str| parse_command(text).map(|command| command.to_string()).unwrap_err().to_string();
    assert_eq!(told(""), "the command is empty. Enter a command, such as “crash n1”");
    assert!(told("crsh").contains("did you mean “crash”?"));
    assert_eq!(told("crash n1 kep 2"), "crash: unexpected “kep” (word 3) after the end of the command");
    assert_eq!(
        told("crash 1"),
        "crash: word 2, “1”, should be a node, client, role or site, such as n1, c1, @leader or east"
    );
    for taken in ["n1", "c1", "n", "n1b", "all", "for", "east-1"] {
        assert_eq!(
            told(&format!("site {taken} n1")),
            format!(
                "site: word 2, “{taken}”, should be a site name that is not a node, a client or a \
                 command word, such as east"
            )
        );
    }
    assert_eq!(told("pause n1 for"), "pause: after word 3, expected a duration, such as 1.5s or 200ms");
    assert!(told("disk n1 slwo 10x").contains("did you mean “slow”?"));
    assert!(told("link n1→n2").contains("loss 10%"));
    assert!(told("link n1→n2 loss 101%").contains("percentage"));
    assert!(matches!(parse_timed_command("crash n1"), Err(CommandError::Time(_))));
    let wrong = [
        "partition",
        "partition n1 |",
        "partition n1 | for 3s",
        "partition n1 → n2 | n3",
        "reconnect n1 | n2 for 3s",
        "crash",
        "crash n1 n2",
        "crash n1 keep -1",
        "crash n1 keep 99999999999999999999",
        "slow n1 0x",
        "slow n1 10001x",
        "slow n1 10",
        "clock n1",
        "clock n1 step",
        "clock n1 drift 51%",
        "clock n1 step 1s for 2s",
        "disk n1 wipe for 2s",
        "byzantine n1",
        "link all ok for 2s",
        "link all loss 0.001%",
        "drop n1",
        "drop n1 n2",
        "drop n1→n2 #0",
        "drop next n1→n2",
        "delay n1→n2",
        "tamper n1→n2",
        "hold",
        "fire n1",
        "fire n1 a.b",
        "set",
        "set x",
        "set x=",
        "set =1",
        "set x=a b",
        "heal every-thing",
        "site east",
        "site east @leader",
        "site east west",
        "apart east 30ms",
        "apart east west",
        "drop east→n1",
        "put east x=1",
        "crash @leader in",
        "crash @leader in n1",
        "put",
        "put x=1",
        "p!t c1",
        "put c1 a;b",
        "crash @",
        "crash @a-b",
        "crash n0",
        "partition n1-n2",
    ];
    for text in wrong {
        assert!(parse_command(text).is_err(), "{text}: {:?}", parse_command(text));
    }
}

#[test]
fn hostile_lengths_are_refused() {
    assert!(matches!(parse_command(&"x".repeat(20_000)), Err(CommandError::TooLong(_))));
    assert!(matches!(
        parse_command(&format!("partition{}", " n1".repeat(1_001))),
        Err(CommandError::TooMany { .. })
    ));
    assert!(matches!(
        parse_command(&format!("partition n1{}", "|n1".repeat(64))),
        Err(CommandError::TooMany { .. })
    ));
    assert!(matches!(
        parse_command(&format!("put c1{}", " x".repeat(17))),
        Err(CommandError::TooMany { .. })
    ));
    assert!(parse_command(&format!("put c1 {}", "é".repeat(64))).is_ok());
    assert!(parse_command(&format!("put c1 {}", "é".repeat(65))).is_err());
    assert!(parse_command(&"→".repeat(5_000)).is_err());
    assert!(parse_command(&format!("partition {}", "→".repeat(5_000))).is_err());
}

/// Parsing random bytes and mutated commands must not panic, and accepted commands must round-trip.
#[test]
fn parsing_never_panics() {
    let words = [
        "partition",
        "n1",
        "c2",
        "@leader",
        "|",
        "→",
        "->",
        "for",
        "3s",
        "reconnect",
        "crash",
        "keep",
        "torn",
        "10x",
        "clock",
        "step",
        "drift",
        "-50ppm",
        "+",
        "-",
        "#2",
        "#",
        "*",
        "%",
        "10%",
        "link",
        "all",
        "ok",
        "loss",
        "drop",
        "next",
        "by",
        "tamper",
        "set",
        "a=b",
        "=",
        "reseed",
        "heal",
        "site",
        "apart",
        "east",
        "in",
        "off",
        "1.5s+3",
        "put",
        "\u{0}",
        "é",
        "99999999999999999999",
        ".",
        " ",
    ];
    let mut accepted = 0;
    for case in 0..crate::random::scaled(60_000) {
        let mut draw = KeyedRng::new(1, RandomPurpose::Workload, case, 0, 0);
        let mut bytes = Vec::new();
        for _ in 0..draw.random_below(9) {
            bytes.extend(words[draw.random_below(words.len() as u64) as usize].bytes());
            bytes.extend(draw.chance_in_basis_points(8_000).then_some(b' '));
        }
        for _ in 0..draw.random_below(4) {
            let at = draw.random_below(bytes.len() as u64 + 1) as usize;
            match draw.random_below(3) {
                0 => bytes.insert(at, draw.random_u64() as u8),
                1 if at < bytes.len() => drop(bytes.remove(at)),
                _ => bytes.truncate(at.max(3)),
            }
        }
        let text = String::from_utf8_lossy(&bytes);
        if let Ok(command) = parse_command(&text) {
            accepted += 1;
            assert_eq!(parse_command(&command.to_string()), Ok(command), "{text}");
        }
        if let Ok(timed) = parse_timed_command(&text) {
            assert_eq!(parse_timed_command(&timed.to_string()), Ok(timed), "{text}");
        }
    }
    assert!(
        accepted > crate::random::scaled(100),
        "{accepted} accepted: the texts are too wild to say anything"
    );
}
