//! SWIM's inspector fields, and the strip that shows every member's membership list.
//!
//! Conditions refer to the fields by ID. A member has `alive`, `suspects`, `dead`, `number` (its incarnation), `pinged` and
//! `phi`. A client has `asks`, `waits`, `queue` and `alive`.

use super::MemberStatus::{self, Alive, Dead, Suspect};
use super::{Actor, Durable, Member, Swim, fact};
use sim::kit::inspector::*;

pub(super) fn describe_actor(actor: ActorId, state: Option<&Actor>, durable: &Durable, view: &mut ActorView) {
    match state {
        Some(Actor::Member(member)) => describe_member(actor, member, view),
        Some(Actor::Client(client)) => {
            client.fill_view(view, |_| "work".to_owned());
            let alive = join_with(client.memory.live_members.iter(), " ");
            view.add_field("alive", "known live members", alive, "response-received");
        }
        None if durable.number > 0 => {
            view.add_field("incarnation", "incarnation on disk", durable.number, "")
        }
        None => {}
    }
}

fn describe_member(actor: ActorId, member: &Member, view: &mut ActorView) {
    let with_status = |word| member.membership().filter(move |(_, it)| it.word == word).map(|(id, _)| id);
    let [suspects, dead]: [Vec<_>; 2] = [Suspect, Dead].map(|word| with_status(word).collect());
    let alive = member.live_members(actor);
    view.role = Some(fact::role_at_incarnation(member.incarnation()));
    view.badge = format!("{} alive", alive.len());
    view.headline = match &alive[..] {
        [_] => "Considers itself the only live member".to_owned(),
        all => format!("Sees {} live members, including itself", all.len()),
    };
    view.subline = match (&suspects[..], &dead[..]) {
        ([], []) => "Suspects no other member".to_owned(),
        ([], dead) => format!("Considers {} dead", join_as_prose_list(dead)),
        (suspects, []) => format!("Suspects {}", join_as_prose_list(suspects)),
        _ => format!(
            "Suspects {}; considers {} dead",
            join_as_prose_list(&suspects),
            join_as_prose_list(&dead)
        ),
    };
    view.add_field("alive", "live members", join_with(&alive, " "), "returns");
    let listed = |members: &[ActorId]| (!members.is_empty()).then(|| join_with(members, " "));
    view.add_field_if_some("suspects", "suspected members", listed(&suspects), "suspects");
    view.add_field_if_some("dead", "dead members", listed(&dead), "declares-dead");
    view.add_field("incarnation", "incarnation", member.incarnation(), "refutes");
    let target = member.unacknowledged_probe_target();
    view.add_field_if_some("pinged", "waiting for an ack from", target, "pings");
    let rising = member.phi_by_member().filter(|(_, phi)| *phi > 0);
    let phis = join_with(rising.map(|(about, phi)| format!("{about} {phi}")), ", ");
    view.add_field_if_some(
        "phi",
        "φ at the last check",
        Some(phis).filter(|it| !it.is_empty()),
        "period-starts",
    );
}

/// Builds the panel that shows the membership lists as a table. Each row holds one member's beliefs, with a column for each
/// member.
pub(super) fn state_panels(cluster: &Cluster<'_, Swim>) -> Vec<StatePanel> {
    let all: Vec<ActorId> = cluster.settings.member_ids().collect();
    let belief_of =
        |actor, about| Some(cluster.actor_state(actor)?.member()?.believed_status_with_incarnation(about));
    // The most common status for each member. A tie goes to the healthier status.
    let majority = |about: &ActorId| {
        let statuses = all.iter().filter_map(|actor| belief_of(*actor, *about));
        let count = |word| statuses.clone().filter(|(status, _)| *status == word).count();
        [Dead, Suspect, Alive].into_iter().max_by_key(|word| count(*word))
    };
    let majority: Vec<Option<MemberStatus>> = all.iter().map(majority).collect();
    let entry = |actor: ActorId, about: ActorId, majority: Option<MemberStatus>| {
        let Some((word, number)) = belief_of(actor, about) else { return TableEntry::default() };
        let tone = match word {
            _ if Some(word) != majority => Emphasis::Divergent,
            Alive => Emphasis::Plain,
            Suspect => Emphasis::InTransition,
            Dead => Emphasis::Faint,
        };
        let subject = if actor == about { "itself".to_owned() } else { about.to_string() };
        let tooltip = format!("{actor} lists {subject} as {word}, with incarnation {number}");
        TableEntry::new(format!("{word} {number}")).emphasised(tone).with_tooltip(tooltip)
    };
    let entries = |actor| all.iter().zip(&majority).map(move |(about, common)| entry(actor, *about, *common));
    let rows = all.iter().map(|actor| TableRow::for_actor(*actor, entries(*actor)));
    let legend = "Each row is one member's view of the cluster, with incarnation numbers. Outlined entries differ from \
        the majority.";
    vec![StatePanel::table("Who believes what", legend, &all, rows)]
}
