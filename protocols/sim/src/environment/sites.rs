//! Sites: named locations of nodes and clients (`site east n1 n2 c1`), and the latency between them (`apart east west 30ms`).
//!
//! A site's name is shorthand. Before a command runs, [`Sites::expand_command`] replaces it with the site's current members, so
//! `partition east | west` becomes a partition between lists of actors. The kernel uses sites only for latency.

use crate::command::syntax::{ActorSelector, Command, LinkSelector, MessageSelector};
use crate::environment::groups::{GroupPart, Groups};
use crate::ids::ActorId;
use crate::time::Span;
use crate::trace::timeline_data::ExecutedCommand;
use std::sync::Arc;

/// The sites of a cluster. An actor belongs to at most one site, and a site is removed when it becomes empty.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Sites {
    members_by_site: Vec<(Arc<str>, Vec<ActorId>)>,
    added_latency_by_site_pair: Vec<([Arc<str>; 2], Span)>,
    groups: Groups,
}

impl Sites {
    /// Adds the cluster's groups, which are independent of its sites.
    #[must_use]
    pub fn with_groups(self, groups: Groups) -> Self {
        Self { groups, ..self }
    }

    /// The cluster's groups.
    pub fn groups(&self) -> &Groups {
        &self.groups
    }

    /// Returns true if no site is defined.
    pub fn is_empty(&self) -> bool {
        self.members_by_site.is_empty()
    }

    /// Iterates over the sites' names and members.
    pub fn iter(&self) -> impl Iterator<Item = (&Arc<str>, &[ActorId])> {
        self.members_by_site.iter().map(|(name, who)| (name, &who[..]))
    }

    /// Returns a site's members in ascending order. Empty for an unknown site.
    pub fn members_of(&self, name: &str) -> &[ActorId] {
        self.iter().find(|(known, _)| &***known == name).map_or(&[], |(_, who)| who)
    }

    /// Returns the name of an actor's site.
    pub fn site_of(&self, actor: ActorId) -> Option<&Arc<str>> {
        self.iter().find(|(_, who)| who.contains(&actor)).map(|(name, _)| name)
    }

    /// Returns the name of the site whose members are exactly `members`, which must be sorted.
    pub fn site_with_members(&self, members: &[ActorId]) -> Option<&Arc<str>> {
        self.iter().find(|(_, there)| *there == members).map(|(name, _)| name)
    }

    /// Returns the one-way latency that is added to a link's own latency when its ends are at these two sites. It is zero if none
    /// has been set.
    pub fn latency_between(&self, from: &str, to: &str) -> Span {
        let is = |(ends, _): &&([Arc<str>; 2], Span)| {
            let [one, other] = ends;
            (&**one, &**other) == (from, to) || (&**one, &**other) == (to, from)
        };
        self.added_latency_by_site_pair.iter().find(is).map_or(Span::ZERO, |(_, by)| *by)
    }

    /// Makes `members` the only members of a site, removing them from other sites. Returns true if anything changed.
    pub fn set_members(&mut self, name: &Arc<str>, members: &[ActorId]) -> bool {
        let mut members = members.to_vec();
        members.sort_unstable();
        members.dedup();
        if self.members_of(name) == members {
            return false;
        }
        self.members_by_site.retain(|(known, _)| known != name);
        for (_, there) in &mut self.members_by_site {
            there.retain(|actor| !members.contains(actor));
        }
        self.members_by_site.push((Arc::clone(name), members));
        self.members_by_site.retain(|(_, there)| !there.is_empty());
        let Self { members_by_site, added_latency_by_site_pair, .. } = self;
        added_latency_by_site_pair
            .retain(|(ends, _)| ends.iter().all(|end| members_by_site.iter().any(|(name, _)| name == end)));
        true
    }

    /// Sets the one-way latency between each pair of these sites, which is added to each link's own latency. Returns true if
    /// anything changed.
    pub fn set_latency_between(&mut self, names: &[Arc<str>], latency: Span) -> bool {
        let mut changed = false;
        for (at, one) in names.iter().enumerate() {
            for other in &names[at + 1..] {
                let known =
                    one != other && !self.members_of(one).is_empty() && !self.members_of(other).is_empty();
                if !known || self.latency_between(one, other) == latency {
                    continue;
                }
                self.added_latency_by_site_pair
                    .retain(|(ends, _)| !(ends.contains(one) && ends.contains(other)));
                if latency > Span::ZERO {
                    self.added_latency_by_site_pair.push(([Arc::clone(one), Arc::clone(other)], latency));
                }
                changed = true;
            }
        }
        changed
    }

    /// Expands a command into commands that name actors by ID. Sites become their members, and roles are resolved with `resolve_role`
    /// if possible. The result is empty if the command's only target is an empty site.
    pub fn expand_command(
        &self,
        command: &Command,
        all_actors: &[ActorId],
        resolve_role: &dyn Fn(&ActorSelector) -> Option<ActorId>,
    ) -> Vec<Command> {
        SiteCommandExpander { sites: self, all_actors, resolve_role }.expand_command(command)
    }
}

/// Parses the commands in `records` and replaces each site name with the actors that were at that site when the command ran.
/// Returns each resulting command with the record that it came from. Site membership starts as `initial_sites` and follows the
/// recorded `site` commands.
///
/// Roles such as `@leader` are left unresolved. A one-sided partition such as `partition east` lists only the site's members, not the
/// actors that they are cut off from.
pub fn expand_sites_in_recorded_commands<'a>(
    initial_sites: &Sites,
    records: impl IntoIterator<Item = &'a ExecutedCommand>,
) -> Vec<(Command, &'a ExecutedCommand)> {
    let mut sites = initial_sites.clone();
    let mut given = Vec::new();
    for record in records {
        let Some(command) = record.command.as_ref() else { continue };
        if let Command::Site { name, who } = &command {
            sites.set_members(name, who);
        }
        given.extend(sites.expand_command(command, &[], &|_| None).into_iter().map(|one| (one, record)));
    }
    given
}

struct SiteCommandExpander<'a> {
    sites: &'a Sites,
    all_actors: &'a [ActorId],
    resolve_role: &'a dyn Fn(&ActorSelector) -> Option<ActorId>,
}

impl SiteCommandExpander<'_> {
    fn expand_selector(&self, selector: &ActorSelector) -> Vec<ActorSelector> {
        match selector {
            ActorSelector::Site(name) => {
                self.sites.members_of(name).iter().copied().map(ActorSelector::Actor).collect()
            }
            ActorSelector::Actor(_) => vec![selector.clone()],
            ActorSelector::Role(role) => {
                self.expand_group(role).unwrap_or_else(|| vec![self.resolve_selector(selector)])
            }
            ActorSelector::RoleAt(..) => vec![self.resolve_selector(selector)],
        }
    }

    /// Expands `@g1.all` and `@g1.followers`.
    fn expand_group(&self, role: &str) -> Option<Vec<ActorSelector>> {
        let (name, part) = GroupPart::parse(role)?;
        let excluded = match part {
            GroupPart::All => None,
            GroupPart::Followers => {
                Some((self.resolve_role)(&ActorSelector::Role(format!("{name}.leader").into()))?)
            }
            GroupPart::Leader | GroupPart::Follower => return None,
        };
        let members = self.sites.groups.named(name)?.members.iter().copied();
        Some(members.filter(|node| Some(*node) != excluded).map(ActorSelector::Actor).collect())
    }

    fn resolve_selector(&self, selector: &ActorSelector) -> ActorSelector {
        (self.resolve_role)(selector).map_or_else(|| selector.clone(), ActorSelector::Actor)
    }

    fn expand_selectors(&self, selectors: &[ActorSelector]) -> Vec<ActorSelector> {
        selectors.iter().flat_map(|who| self.expand_selector(who)).collect()
    }

    fn expand_command(&self, command: &Command) -> Vec<Command> {
        let mut spelled = command.clone();
        match &mut spelled {
            Command::Partition { groups, .. } => *groups = self.expand_partition_groups(groups),
            Command::PartitionOneWay { from, to, .. } => {
                (*from, *to) = (self.expand_selectors(from), self.expand_selectors(to))
            }
            Command::Reconnect(Some(cut)) => {
                let Some(cut_of_all) = self.expand_command(cut).pop() else { return Vec::new() };
                **cut = cut_of_all;
            }
            // An empty list would mean all actors.
            Command::Heal(names) if !names.is_empty() => {
                *names = self.expand_selectors(names);
                if names.is_empty() {
                    return Vec::new();
                }
            }
            Command::Byzantine { to, .. } if !to.is_empty() => {
                *to = self.expand_selectors(to);
                if to.is_empty() {
                    return Vec::new();
                }
            }
            Command::Link { links, .. } | Command::Hold(links) | Command::Release(links) => {
                let each = self.expand_links(links);
                return each.into_iter().map(|links| with_link_selector(command, links)).collect();
            }
            Command::Drop(which)
            | Command::DropNext { which, .. }
            | Command::Delay { which, .. }
            | Command::Deliver(which)
            | Command::Duplicate(which)
            | Command::Tamper { which, .. } => self.resolve_message_endpoints(which),
            _ => {}
        }
        let Some(who) = spelled.single_target_mut().cloned() else { return vec![spelled] };
        let for_one = |who| {
            let mut one = spelled.clone();
            if let Some(whose) = one.single_target_mut() {
                *whose = who;
            }
            one
        };
        self.expand_selector(&who).into_iter().map(for_one).collect()
    }

    /// Replaces the site names in a partition's groups with their members. If there is only one group and it names a site, as in
    /// `partition east`, this adds the other side: all other nodes, and the other clients that belong to a site.
    fn expand_partition_groups(&self, groups: &[Vec<ActorSelector>]) -> Vec<Vec<ActorSelector>> {
        let mut spelled: Vec<Vec<ActorSelector>> =
            groups.iter().map(|group| self.expand_selectors(group)).collect();
        if let ([written], [alone]) = (groups, &spelled[..])
            && written.iter().any(|who| matches!(who, ActorSelector::Site(_)))
        {
            let elsewhere = |id: &ActorId| id.is_node() || self.sites.site_of(*id).is_some();
            let others = self.all_actors.iter().filter(|id| elsewhere(id)).copied().map(ActorSelector::Actor);
            let others: Vec<ActorSelector> = others.filter(|who| !alone.contains(who)).collect();
            spelled.extend((!others.is_empty()).then_some(others));
        }
        spelled
    }

    fn expand_links(&self, links: &LinkSelector) -> Vec<LinkSelector> {
        let pairs = |from: &ActorSelector, to: &ActorSelector| {
            let to = self.expand_selector(to);
            let pair = |from: ActorSelector| to.clone().into_iter().map(move |to| (from.clone(), to));
            self.expand_selector(from).into_iter().flat_map(pair).collect::<Vec<_>>()
        };
        match links {
            LinkSelector::All => vec![LinkSelector::All],
            LinkSelector::Of(who) => self.expand_selector(who).into_iter().map(LinkSelector::Of).collect(),
            LinkSelector::Directed(from, to) => {
                pairs(from, to).into_iter().map(|(from, to)| LinkSelector::Directed(from, to)).collect()
            }
            LinkSelector::Both(one, other) => {
                pairs(one, other).into_iter().map(|(one, other)| LinkSelector::Both(one, other)).collect()
            }
        }
    }

    fn resolve_message_endpoints(&self, selector: &mut MessageSelector) {
        for end in [&mut selector.from, &mut selector.to] {
            *end = end.as_ref().map(|who| self.resolve_selector(who));
        }
    }
}

fn with_link_selector(command: &Command, links: LinkSelector) -> Command {
    match command {
        Command::Link { quality, span, .. } => Command::Link { links, quality: quality.clone(), span: *span },
        Command::Hold(_) => Command::Hold(links),
        _ => Command::Release(links),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::parse_command;

    const ALL: [ActorId; 7] = [
        ActorId::node(1),
        ActorId::node(2),
        ActorId::node(3),
        ActorId::node(4),
        ActorId::client(1),
        ActorId::client(2),
        ActorId::client(3),
    ];

    fn spelled(sites: &[&str], command: &str) -> Vec<String> {
        let mut known = Sites::default();
        for site in sites {
            match parse_command(site).unwrap() {
                Command::Site { name, who } => known.set_members(&name, &who),
                Command::Apart { sites, by } => known.set_latency_between(&sites, by),
                other => panic!("{other}"),
            };
        }
        let leader = |who: &ActorSelector| {
            matches!(who, ActorSelector::Role(role) if &**role == "leader").then(|| ALL[1])
        };
        let command = parse_command(command).unwrap();
        known.expand_command(&command, &ALL, &leader).iter().map(Command::to_string).collect()
    }

    #[test]
    fn a_site_expands_to_its_members() {
        let sites = ["site east n1 n2 c1", "site west n3 c2"];
        for (written, meant) in [
            ("partition east | west", &["partition n1 n2 c1 | n3 c2"][..]),
            ("partition east", &["partition n1 n2 c1 | n3 n4 c2"]),
            ("partition n1", &["partition n1"]),
            ("partition east → west for 2s", &["partition n1 n2 c1 → n3 c2 for 2s"]),
            ("reconnect east | west", &["reconnect n1 n2 c1 | n3 c2"]),
            ("crash west keep 0", &["crash n3 keep 0", "crash c2 keep 0"]),
            ("restart @leader", &["restart n2"]),
            ("heal west", &["heal n3 c2"]),
            ("link west-n1 delay 5ms", &["link n3-n1 delay 5ms", "link c2-n1 delay 5ms"]),
            ("link n4→east ok", &["link n4→n1 ok", "link n4→n2 ok", "link n4→c1 ok"]),
            ("hold west", &["hold n3", "hold c2"]),
            ("byzantine n4 x to west", &["byzantine n4 x to n3 c2"]),
            ("put c1 x=1", &["put c1 x=1"]),
            // An empty site matches no actor, rather than all actors.
            ("crash north", &[]),
            ("heal north", &[]),
            ("byzantine n1 x to north", &[]),
            ("partition north | west", &["partition  | n3 c2"]),
        ] {
            assert_eq!(spelled(&sites, written), meant, "{written}");
        }
    }

    #[test]
    fn an_actor_is_at_one_site() {
        let mut sites = Sites::default();
        let [east, west]: [Arc<str>; 2] = ["east".into(), "west".into()];
        assert!(sites.set_members(&east, &ALL[..2]) && !sites.set_members(&east, &[ALL[1], ALL[0], ALL[1]]));
        assert!(
            !sites.set_latency_between(&[east.clone(), west.clone()], Span::millis(30)),
            "west is not there yet"
        );
        assert!(
            sites.set_members(&west, &ALL[2..4])
                && sites.set_latency_between(&[west.clone(), east.clone()], Span::millis(30))
        );
        assert_eq!(sites.latency_between("east", "west"), Span::millis(30));
        assert_eq!((sites.site_with_members(&ALL[..2]), sites.site_of(ALL[3])), (Some(&east), Some(&west)));
        assert!(sites.set_members(&west, &ALL[..4]));
        assert_eq!((sites.members_of("east"), sites.latency_between("east", "west")), (&[][..], Span::ZERO));
    }
}
