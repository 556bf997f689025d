//! The lab's metadata: its description, commands, tolerated faults and guarantees.

use super::client::parse_key;
use super::tokens::Token;
use super::{ClientState, Invariant, Settings};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "sharding",
    title: "Sharding",
    subtitle: "consistent hashing and rebalancing",
    family: "sharding",
    source: "Karger et al., STOC 1997; Thaler and Ravishankar, IEEE/ACM ToN 1998; Lamping and Veach, 2014; \
         Eisenbud et al., NSDI 2016; Mirrokni, Thorup and Zadimoghaddam, SODA 2018; for moves and \
         splits, Chang et al., “Bigtable”, OSDI 2006, section 5, and Adya et al., “Slicer”, OSDI 2016, \
         section 4",
    summary: "A key-value store divides its keys into shards, and a metadata service maintains the shard map \
         that assigns each shard to a server. Shards are placed by key range, as in Bigtable, or by a \
         scheme such as consistent hashing. The cluster rebalances and splits hot ranges while clients \
         keep sending requests, sometimes with a stale map.",
    revision: 3,
    lesson: "which-shard",
    model: "kv",
    version: "epoch",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request(
        "put",
        "put c1 k3=milk [to n2]",
        "The client writes a value. Add “to n2” to bypass the shard map and send the request to that \
         server.",
    ),
    CommandSpec::request("get", "get c1 k3 [to n2]", "The client reads a key."),
    CommandSpec::operator("join", "join n6", "The server joins the cluster and takes over some shards."),
    CommandSpec::operator("leave", "leave n3", "The server leaves the cluster and hands off its shards."),
    CommandSpec::operator(
        "split",
        "split n1 k2",
        "The metadata service splits a range in two, so that the second half starts at the given key.",
    ),
    CommandSpec::operator(
        "token",
        "token n3 1 90",
        "With placement=ring, moves one of the server's tokens (here its first) to this angle on the ring.",
    ),
];

/// Tells the app how to label each node: one is the metadata service, and the rest are servers. Spare servers, which can join the
/// cluster later, are labelled as servers too.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    Roster::default()
        .with_kind("metadata service", ActorIcon::Index, &[Settings::METADATA_SERVICE])
        .with_kind("server", ActorIcon::Database, &node_ids(2, settings.servers + settings.spares))
}

/// The fault classes that the lab tolerates and that chaos mode injects.
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with_max_drift_ppb(100_000_000).with(&[
        FaultClass::Verb { text: "join {node}", stream: 0x271f_0067_52a3_9c24 },
        FaultClass::Verb { text: "leave {node}", stream: 0xf352_e7eb_edee_b2e0 },
    ])
}

/// The guarantees that the lab claims under these settings.
///
/// Shards are not replicated, so a shard is unavailable while its server is down, and clients move on to other keys. Every
/// acknowledged write is on that server's disk.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let faults = &fault_model(settings);
    let mut invariants = vec![SingleOwner, OnlyOwnerServes, CompleteMap];
    invariants.extend(settings.placement.minimizes_moves_on_join().then_some(MinimalMovementJoin));
    invariants.extend(settings.placement.minimizes_moves_on_leave().then_some(MinimalMovementLeave));
    invariants.extend(settings.can_guarantee_hot_range_splits().then_some(HotRangeSplit));
    let names =
        ["linearizable", "no-lost-write"].into_iter().chain(invariants.into_iter().map(Invariant::name));
    let mut claims: Vec<_> = names.map(|name| GuaranteeClaim::always(name, faults)).collect();
    if settings.can_guarantee_progress() {
        claims.push(GuaranteeClaim::liveness(settings.max_recovery_time(), false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if guarantee == "progress" {
        [&settings.timing_relations()[..], &settings.progress_relations()[..]].concat()
    } else if guarantee == Invariant::HotRangeSplit.name() && settings.is_range_partitioned() {
        [&settings.timing_relations()[..], &settings.split_relations()[..]].concat()
    } else {
        Vec::new()
    }
}

/// Validates the arguments that follow the actor's name in a user command.
///
/// # Errors
/// Returns a message that describes the expected arguments.
pub(super) fn validate_command_arguments(verb: &str, arguments: &[Arc<str>]) -> Result<(), String> {
    match (verb, arguments) {
        ("join" | "leave", []) => Ok(()),
        ("join" | "leave", _) => Err(format!("use “{verb} n3”")),
        ("split", [key]) => parse_key(key).map(|_| ()),
        ("split", _) => Err("use “split n1 k2”".to_owned()),
        ("token", _) => Token::parse_arguments(arguments).map(|_| ()),
        _ => ClientState::read(verb, arguments).map(|_| ()),
    }
}

#[cfg(test)]
mod tests {
    use super::super::settings::tests::settings;
    use super::*;

    fn claimed(set: &[&str]) -> Vec<&'static str> {
        claimed_guarantees(&settings(set)).iter().map(|claim| claim.guarantee).collect()
    }

    #[test]
    fn claims_follow_from_the_settings() {
        let split = Invariant::HotRangeSplit.name();
        let quiet = [Invariant::MinimalMovementJoin.name(), Invariant::MinimalMovementLeave.name()];
        assert!(quiet.iter().all(|name| claimed(&[]).contains(name)));
        assert!(claimed(&[]).contains(&split) && !claimed(&["placement=ring"]).contains(&split));
        let jump = claimed(&["placement=jump"]);
        assert!(jump.contains(&quiet[0]) && !jump.contains(&quiet[1]));
        for placement in ["placement=modulo", "placement=maglev", "placement=bounded"] {
            assert!(quiet.iter().all(|name| !claimed(&[placement]).contains(name)), "{placement}");
        }
        assert!(quiet.iter().all(|name| claimed(&["modulo_placement=on"]).contains(name)));
        assert!(claimed(&[]).contains(&"progress") && !claimed(&["latency_max=5s"]).contains(&"progress"));
    }

    #[test]
    fn commands_are_validated() {
        let check = |verb: &str, words: &str| {
            let words: Vec<Arc<str>> = words.split_whitespace().map(Into::into).collect();
            validate_command_arguments(verb, &words)
        };
        assert_eq!((check("join", ""), check("split", "k2"), check("put", "k1=x")), (Ok(()), Ok(()), Ok(())));
        for (verb, words) in [
            ("join", "x"),
            ("split", ""),
            ("split", "x"),
            ("token", "0 90"),
            ("token", "1 360"),
            ("put", "k1"),
        ] {
            assert!(check(verb, words).is_err(), "{verb} {words}");
        }
    }
}
