//! An example of each derive macro, based on a token ring.

use serde::Serialize;
use sim::protocol::{Place, Timer as _};
use sim::trace::timeline_data::{Role, RoleCategory, Value};
use sim::{
    ActorId, Choice, Fact, Invariants, Measures, Message, Parameters, Potholes, Settings, Span, Time, Timer,
};

/// A field is a parameter, and its doc comment the sentence that a person reads.
#[derive(Clone, Debug, Settings)]
struct Ring {
    /// Nodes, each with a neighbour.
    #[count(4, 2..=8, "nodes")]
    nodes: u16,
    // A common setting with a different default.
    #[common(10ms)]
    latency_min: Span,
    #[common(5ms)]
    latency_max: Span,
    /// How long a node keeps the token.
    #[span(50ms, 1ms..=10s)]
    #[live]
    hold: Span,
    /// Which way it goes round.
    #[choice]
    way: Way,
    /// Twice the longest way: computed, and no parameter.
    #[derived]
    patience: Span,
    #[potholes]
    potholes: Mistakes,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Choice)]
enum Way {
    Clockwise,
    CounterClock,
    /// No word of the parameter.
    #[hidden]
    Nowhere,
}

#[derive(Clone, Copy, Debug, Potholes)]
struct Mistakes {
    /// A node that misses the token makes another.
    #[breaks("two tokens", Promise::OneToken, "linearizable")]
    impatient: bool,
}

#[derive(Clone, Copy, Debug, Invariants)]
enum Promise {
    /// At most one node has the token.
    #[always("one token")]
    OneToken,
    /// The token returns once every fault has healed.
    #[always("it goes round", after_healing, only_claimed)]
    GoesRound,
    /// It was lost.
    #[sometimes("a token is lost")]
    Lost,
}

const HOLDER: Role = Role { rank: RoleCategory::Leader, label: "holder", version: 0 };
const IDLE: Role = Role { rank: RoleCategory::Follower, label: "idle", version: 0 };

#[derive(Clone, Debug, Serialize, Fact)]
enum Became {
    // The fields are the values, in order; a role matters unless it is minor.
    #[says("{me} has the token of {from}, number {number}")]
    #[role(HOLDER)]
    Holds { number: u64, from: ActorId },
    #[says("{me} has passed it on{}", if *late { ", late" } else { "" })]
    #[values(number)]
    #[role(IDLE)]
    #[minor]
    Passed { number: u64, late: bool },
    #[named("missed")]
    #[says("{me} misses the token")]
    #[matters]
    MissesIt,
    // Delegates to another fact type.
    #[transparent]
    Outside(Outside),
}

#[derive(Clone, Debug, Serialize, Fact)]
enum Outside {
    #[says("{me} looks on, {times} times")]
    #[role(IDLE)]
    LooksOn { times: u64 },
}

#[derive(Clone, Debug, Serialize, Message)]
#[bytes(20)]
enum Sent {
    #[says("token {number}")]
    #[detail("token {number}, on its way since {since}")]
    #[asks]
    Token { number: u64, since: Time },
    #[routine]
    #[bytes(8)]
    Thanks,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Timer)]
enum Alarm {
    #[shown]
    Pass,
    GiveUp,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Timer)]
enum Numbered {
    Tick,
    Due(u16),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Timer)]
#[kind_below(4)]
enum Released {
    Tick,
    Due(u64),
}

#[derive(Measures)]
struct Measured {
    /// How often the token was lost.
    lost: f64,
    /// How long it was nowhere.
    #[unit("ms")]
    nowhere: f64,
}

#[test]
fn parameters_are_the_fields_of_their_typed_form() {
    let mut parameters = Parameters::defaults(Ring::PARAMETERS);
    let ids: Vec<&str> = Ring::PARAMETERS.iter().map(|parameter| parameter.id).collect();
    assert_eq!(ids, ["nodes", "latency_min", "latency_max", "hold", "way", "impatient"]);
    let hold = &Ring::PARAMETERS[3];
    assert_eq!(
        (hold.doc, hold.live, hold.describe_range()),
        ("How long a node keeps the token.", true, "1ms to 10s".into())
    );
    let ring = Ring::read(&parameters);
    assert_eq!((ring.nodes, ring.hold, ring.way), (4, Span::millis(50), Way::Clockwise));
    assert_eq!(ring.latency_min, Span::millis(10));
    assert_eq!(ring.latency_max, ring.latency_min, "the longest is no shorter than the shortest");
    assert_eq!((ring.patience, ring.potholes.impatient), (Span::ZERO, false));
    for set in ["way=counter-clock", "impatient=on", "nodes=8"] {
        parameters.assign(set).unwrap();
    }
    let ring = Ring::read(&parameters);
    assert_eq!((ring.way, ring.potholes.impatient, ring.nodes), (Way::CounterClock, true, 8));
    assert!(parameters.assign("way=nowhere").is_err());
    assert_ne!(ring.way, Way::Nowhere);
}

#[test]
fn potholes_and_invariants_know_each_other_by_name() {
    let [pothole] = Mistakes::ALL else { panic!("{:?}", Mistakes::ALL) };
    assert_eq!((pothole.set, pothole.title), ("impatient=on", "two tokens"));
    assert_eq!(pothole.breaks, ["one token", "linearizable"]);
    assert_eq!(
        (Promise::AFTER_HEALING, Promise::ONLY_CLAIMED),
        (&["it goes round"][..], &["it goes round"][..])
    );
    for promise in [Promise::OneToken, Promise::GoesRound, Promise::Lost] {
        assert_eq!(Promise::ALL[promise.place()].name, promise.name());
    }
}

#[test]
fn facts_and_messages_say_what_they_are() {
    let (n1, n2) = (ActorId::node(1), ActorId::node(2));
    let holds = Became::Holds { number: 3, from: n2 };
    assert_eq!((holds.name(), &*holds.sentence(n1)), ("holds", "n1 has the token of n2, number 3"));
    assert_eq!(&holds.values()[..], [Value::Int(3), Value::Actor(n2)]);
    assert_eq!((holds.role(), holds.matters()), (Some(HOLDER), true));
    let passed = Became::Passed { number: 3, late: true };
    assert_eq!((passed.values().len(), passed.role(), passed.matters()), (1, Some(IDLE), false));
    assert_eq!(passed.sentence(n1), "n1 has passed it on, late");
    assert_eq!(
        (Became::MissesIt.name(), Became::MissesIt.role(), Became::MissesIt.matters()),
        ("missed", None, true)
    );
    let (inner, outer) = (Outside::LooksOn { times: 2 }, Became::Outside(Outside::LooksOn { times: 2 }));
    assert_eq!((outer.name(), outer.sentence(n1)), ("looks-on", inner.sentence(n1)));
    assert_eq!((outer.values(), outer.role(), outer.matters()), (inner.values(), Some(IDLE), true));

    let token = Sent::Token { number: 1, since: Time::ZERO };
    assert_eq!(
        (token.kind(), &*token.label(), token.asks(), token.routine()),
        ("token", "token 1", true, false)
    );
    assert!(token.detail().starts_with("token 1, on its way since"));
    let thanks = Sent::Thanks;
    assert_eq!((thanks.label(), thanks.detail()), ("thanks".to_owned(), "thanks".to_owned()));
    assert_eq!((thanks.asks(), thanks.routine(), thanks.bytes(), token.bytes()), (false, true, 8, 20));
}

#[test]
fn timers_come_back_from_their_number() {
    assert_eq!((Alarm::NAMES, Alarm::GiveUp.name()), (&["pass", "give-up"][..], "give-up"));
    assert_eq!((Alarm::Pass.shown(), Alarm::GiveUp.shown()), (true, false));
    for timer in [Alarm::Pass, Alarm::GiveUp] {
        assert_eq!(Alarm::unpack(timer.pack()), timer);
    }
    for timer in [Numbered::Tick, Numbered::Due(0), Numbered::Due(700)] {
        assert_eq!(Numbered::unpack(timer.pack()), timer);
    }
    assert_eq!((Numbered::Due(7).name(), Numbered::Tick.name()), ("due", "tick"));
    // Packed timers are part of the trace hash, so their values must not change.
    assert_eq!((Released::Tick.pack(), Released::Due(7).pack()), (0, 7 << 4 | 1));
    for timer in [Released::Tick, Released::Due(0), Released::Due(u64::MAX >> 4)] {
        assert_eq!(Released::unpack(timer.pack()), timer);
    }
    assert_eq!((Released::Due(7).name(), Released::Tick.name()), ("due", "tick"));
}

#[test]
fn measures_are_told_in_the_order_of_their_fields() {
    let told: Vec<f64> = Measured { lost: 2.0, nowhere: 7.5 }.into();
    assert_eq!(told, [2.0, 7.5]);
    assert_eq!((Measured::ALL[1].id, Measured::ALL[1].unit), ("nowhere", "ms"));
}
