//! Tests of sites: their names in commands, and the latency between them.

use super::{ms, puppets};
use crate::support::chatter::Chatter;
use crate::support::{Run, setup};
use proptest::prelude::*;
use sim::command::{parse_command, parse_timed_command, validate_command, validate_command_in_run};
use sim::view::ActorStatus;
use sim::{ActorId, Parameters, Protocol, Simulation, TimedCommand};

use crate::support::puppet::Puppets;

#[test]
fn messages_between_sites_take_longer_either_way() {
    let run = puppets(&[
        "0s site east n1 n2 c1",
        "0s site west n3",
        "0s apart east west 30ms",
        "0s say n1 n3 a",
        "0s say n3 n1 b",
        "0s say n1 n2 c",
        "0s say n4 n3 d",
        "100ms heal",
        "100ms say n1 n3 e",
        "200ms apart west east 0s",
        "200ms say n1 n3 f",
    ]);
    assert_eq!(run.seen(3), ["10 n4 d", "40 n1 a", "140 n1 e", "210 n1 f"]);
    assert_eq!((run.seen(1), run.seen(2)), (vec!["40 n3 b".to_owned()], vec!["10 n1 c".to_owned()]));
}

#[test]
fn a_site_alone_is_cut_from_clients_elsewhere_too() {
    let cut = |cut: &str| {
        let asked = puppets(&["0s site east n1", "0s site west n2 n3 n4 c1", cut, "0s ask c1 x"]);
        asked.seen(1)
    };
    assert_eq!(cut("0s partition east"), Vec::<String>::new());
    assert_eq!(cut("0s partition n1"), ["10 c1 x"]);
}

#[test]
fn a_role_is_sought_among_those_at_a_site() {
    let run =
        puppets(&["0s site east n1 n2", "0s site west n3 n4", "0s crash @eldest in west", "1ms crash west"]);
    let down = |n| run.world.actor(ActorId::node(n)).is_none();
    assert_eq!([1, 2, 3, 4].map(down), [false, false, true, true]);
    let words = puppets(&["0s site west n3 n4", "0s ask c1 @eldest in west"]);
    assert_eq!(words.seen(1), ["10 c1 n3"]);
}

#[test]
fn a_view_says_where_everybody_is_and_calls_what_is_broken_by_its_site() {
    let run = puppets(&[
        "0s site east n1 n2",
        "0s site west n3 n4",
        "0s apart east west 30ms",
        "1ms partition east | west",
        "2ms link east→west loss 10%",
        "3ms hold n1→n3",
    ]);
    let view = run.world.view();
    let site = view.actor(ActorId::node(2)).unwrap().site.as_ref().unwrap();
    assert_eq!((&*site.name, &*site.away[0].0, site.away[0].1), ("east", "west", ms(30).since(ms(0))));
    assert_eq!(view.actor(ActorId::client(1)).unwrap().site, None);
    let chips: Vec<(&str, String)> =
        view.broken.iter().map(|broken| (&*broken.text, broken.mend.to_string())).collect();
    let expected = [
        ("east | west", "reconnect east | west"),
        ("east→west: 10% loss", "link east→west ok"),
        ("n1→n3: held", "release n1→n3"),
    ];
    assert_eq!(chips, expected.map(|(text, mend)| (text, mend.to_owned())));
    assert_eq!(run.world.preview(&parse_command("crash east").unwrap()).matches("crashes").count(), 2);
}

#[test]
fn commands_that_find_nothing_to_do_say_why() {
    let run = puppets(&[
        "0s site east n1 n2",
        "1ms crash north",
        "2ms apart east north 30ms",
        "3ms crash n3",
        "4ms crash n3",
        "5ms restart n4",
        "6ms resume n4",
        "7ms reconnect",
        "8ms crash @eldest in west",
        "9ms crash n1",
        "10ms crash n2",
        "11ms restart @eldest in east",
        "12ms say n1 n2 x",
        "13ms fire n4 gong",
        "14ms drop n4→n1",
        "15ms partition n4 | north",
        "16ms site east n1 n2",
        "17ms heal north",
    ]);
    let view = run.world.view();
    assert_eq!(
        view.actor(ActorId::node(1)).unwrap().status,
        ActorStatus::Down,
        "heal north is no heal of all"
    );
    let marks = run.trace.timeline.marks.iter().filter(|mark| mark.nothing_to_do);
    let told: Vec<String> = marks.map(|mark| format!("{}: {}", mark.text, mark.why)).collect();
    assert_eq!(
        told,
        [
            "crash north: there was no site called north at that time",
            "apart east north 30ms: there was no site called north at that time",
            "crash n3: n3 was down",
            "restart n4: n4 was running",
            "resume n4: n4 was not paused",
            "reconnect: there was no partition",
            "crash @eldest in west: there was no eldest at site west at that time",
            "restart @eldest in east: a crashed node has no role, so use its ID, as in “restart n1”",
            "say n1 n2 x: n1 was down",
            "fire n4 gong: n4 had no gong timer running",
            "drop n4→n1: there was no such message",
            "partition n4 | north: there was no site called north at that time",
            "site east n1 n2: those nodes were already at site east",
            "heal north: there was no site called north at that time",
        ]
    );
}

#[test]
fn an_unknown_site_is_rejected_in_a_typed_command() {
    let parameters = Parameters::defaults(Puppets::parameters());
    let run: Vec<TimedCommand> =
        ["1s site east n1", "2s site west n2"].map(|text| parse_timed_command(text).unwrap()).into();
    let told = |run: &[TimedCommand], text: &str| {
        let found = validate_command_in_run::<Puppets>(&parse_command(text).unwrap(), &parameters, run);
        found.map_or_else(|wrong| wrong.to_string(), |()| "fine".to_owned())
    };
    assert_eq!(told(&run, "partition east | west"), "fine");
    assert_eq!(told(&run, "say n1 n2 @eldest in east"), "fine");
    assert_eq!(
        told(&run, "partition east | wets"),
        "unknown name “wets” (did you mean “west”?). Use a node (n1), a client (c1), a role (@leader) or a site \
         (this lab has east, west)"
    );
    assert_eq!(
        told(&[], "crash x"),
        "unknown name “x”. Use a node (n1), a client (c1), a role (@leader) or a site (there are no sites yet; \
         “site east n1 n2” creates one)"
    );
    assert_eq!(
        told(&run, "crash eldest"),
        "unknown name “eldest”. Use a node (n1), a client (c1), a role (@leader) or a site (eldest is a role, so \
         write @eldest)"
    );
    assert_eq!(
        told(&run, "site eldest n1"),
        "site: word 2, “eldest”, should be a site name that is not also a role, such as east"
    );
    assert_eq!(told(&run, "site south n9"), "there is no node n9 (this run has n1 to n5)");
    // A command list stays valid when a site's definition is removed.
    assert!(validate_command::<Puppets>(&parse_command("crash x").unwrap(), &parameters).is_ok());
}

/// Returns the outcomes of the messages among ten nodes over 300 ms.
fn fates(seed: u64, commands: &[String]) -> Vec<String> {
    let list: Vec<&str> = commands.iter().map(String::as_str).collect();
    let mut run: Run<Chatter> = Run::of(setup::<Chatter>(seed, &["nodes=10"], &list));
    run.to(300);
    let told = |arrow: sim::trace::timeline_data::MessageArrow| {
        format!("{} {}→{} {} {:?}", arrow.sent, arrow.from, arrow.to, arrow.ended, arrow.end)
    };
    run.trace.timeline.arrows.iter().map(told).collect()
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    /// A command for a site is equivalent to the same command for its members.
    #[test]
    fn a_site_is_equivalent_to_its_members(seed in 0u64..1_000, split in 1u16..10, which in 0usize..8) {
        let named = |from: u16, to: u16| {
            (from..=to).map(|n| format!("n{n}")).collect::<Vec<_>>()
        };
        let (east, west) = (named(1, split), named(split + 1, 10));
        let template = [
            "partition EAST | WEST for 150ms",
            "partition EAST",
            "partition EAST → WEST",
            "crash EACH keep 0",
            "pause EACH for 90ms",
            "slow EACH 10x",
            "disk EACH slow 10x for 50ms",
            "heal EAST",
        ][which];
        let places = [format!("1ms site east {}", east.join(" ")), format!("1ms site west {}", west.join(" "))];
        let before = "50ms partition n1 n10 | n5";
        let by_site = template.replace("EAST", "east").replace("WEST", "west").replace("EACH", "east");
        let by_name = template.replace("EAST", &east.join(" ")).replace("WEST", &west.join(" "));
        let by_name = match by_name.contains("EACH") {
            true => east.iter().map(|one| format!("100ms {}", by_name.replace("EACH", one))).collect(),
            false => vec![format!("100ms {by_name}")],
        };
        let of = |commands: Vec<String>| {
            fates(seed, &[&places[..], &[before.to_owned()], &commands].concat())
        };
        prop_assert_eq!(of(vec![format!("100ms {by_site}")]), of(by_name));
    }
}
