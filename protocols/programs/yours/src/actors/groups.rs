//! Divides the nodes into groups, as a lab's `group:` lines or a program's `GROUPS` constant say, and lays them out.

use crate::languages::program::intern_static;
use crate::settings::{Settings, WorkloadKind};
use serde_json::Value as Json;
use sim::client::{excerpt, parse_node};
use sim::environment::groups::{Groups, MAX_GROUP_NAME_CHARS, NodeGroup, is_valid_group_name};
use sim::lab::roster::ActorKind;
use sim::prelude::*;

/// The largest value of the setting `nodes`.
const MAX_NODES: u16 = 25;
/// The smallest group that still has a majority without one of its members.
const MIN_FAULT_TOLERANT_SIZE: usize = 3;
/// Small groups share a column of the cluster diagram, as long as it has at most this many nodes.
const MAX_NODES_IN_SHARED_COLUMN: usize = 4;

const ICONS: [(&str, ActorIcon); 10] = [
    ("server", ActorIcon::Server),
    ("database", ActorIcon::Database),
    ("log", ActorIcon::Log),
    ("controller", ActorIcon::Controller),
    ("lock", ActorIcon::Lock),
    ("cache", ActorIcon::Cache),
    ("index", ActorIcon::Index),
    ("gateway", ActorIcon::Gateway),
    ("worker", ActorIcon::Worker),
    ("mobile", ActorIcon::MobileDevice),
];

pub(crate) fn icon_named(name: &str) -> Result<ActorIcon, String> {
    let found = ICONS.iter().find(|(known, _)| *known == name).map(|(_, icon)| *icon);
    found.ok_or_else(|| {
        format!("“{}” should be one of {}", excerpt(name), join_with(ICONS.iter().map(|it| it.0), ", "))
    })
}

/// The declared groups, which become [`Groups`] once the number of nodes is known.
#[derive(Clone, Debug, Default)]
pub(crate) struct GroupPlan(Vec<PlannedGroup>);

#[derive(Clone, Debug)]
struct PlannedGroup {
    name: Arc<str>,
    members: Members,
    kind: ActorKind,
    is_replicated: bool,
}

#[derive(Clone, Debug, PartialEq)]
enum Members {
    /// This many of the next nodes.
    Next(u16),
    /// An equal share of the nodes that the other groups leave.
    Share,
    Listed(Vec<ActorId>),
}

impl GroupPlan {
    /// Reads the value of a `group:` line.
    pub fn read_line(&mut self, value: &str) -> Result<(), String> {
        let (name, size, icon, is_replicated) = match Vec::from_iter(value.split('|').map(str::trim))[..] {
            [name, size, icon] => (name, size, icon, true),
            [name, size, icon, "independent"] => (name, size, icon, false),
            _ => {
                return Err(
                    "expected “name | size or * | icon”, which may end with “| independent”".to_owned()
                );
            }
        };
        let members = match size.parse::<u16>() {
            Ok(count @ 1..=MAX_NODES) => Members::Next(count),
            _ if size == "*" => Members::Share,
            _ => return Err(format!("“{}” should be * or a size from 1 to {MAX_NODES}", excerpt(size))),
        };
        let kind = kind_named(None, Some(icon))?;
        self.add(PlannedGroup { name: name.into(), members, kind, is_replicated })?;
        if self.min_nodes() > MAX_NODES {
            return Err(format!("the groups need more than {MAX_NODES} nodes, which is the limit"));
        }
        Ok(())
    }

    /// Reads the value of a program's `GROUPS` constant.
    pub fn from_json(json: &Json) -> Result<Self, String> {
        let entries = json.as_object().ok_or(r#"it must be a dict such as {"g1": ["n1", "n2", "n3"]}"#)?;
        let (mut plan, mut taken) = (Self::default(), SortedSet::new());
        for (name, value) in entries {
            let group = PlannedGroup::from_json(name, value)
                .map_err(|error| format!("in the group “{}”, {error}", excerpt(name)))?;
            if let Some(twice) = group.listed().iter().find(|node| !taken.insert(**node)) {
                return Err(format!("it lists {twice} twice"));
            }
            plan.add(group)?;
        }
        plan.0.sort_by_key(|group| group.listed().iter().min().copied());
        Ok(plan)
    }

    fn add(&mut self, group: PlannedGroup) -> Result<(), String> {
        if !is_valid_group_name(&group.name) {
            return Err(format!(
                "“{}” cannot be the name of a group. Use up to {MAX_GROUP_NAME_CHARS} letters, digits and underscores, \
                 starting with a letter",
                excerpt(&group.name)
            ));
        }
        if self.has(&group.name) {
            return Err(format!("there are two groups named “{}”", group.name));
        }
        self.0.push(group);
        Ok(())
    }

    pub fn has(&self, name: &str) -> bool {
        self.0.iter().any(|group| *group.name == *name)
    }

    /// The smallest and the largest number of nodes that the groups fit, or `None` if there are no groups.
    pub fn node_range(&self) -> Option<(i64, i64)> {
        let max = if self.share_count() > 0 { MAX_NODES } else { self.min_nodes() };
        (!self.0.is_empty()).then(|| (self.min_nodes().into(), max.into()))
    }

    fn share_count(&self) -> u16 {
        self.0.iter().map(|group| u16::from(group.members == Members::Share)).sum()
    }

    fn min_nodes(&self) -> u16 {
        self.0.iter().fold(0, |count, group| match &group.members {
            Members::Next(size) => count + size,
            Members::Share => count + 1,
            Members::Listed(nodes) => nodes.iter().map(|node| node.number()).fold(count, u16::max),
        })
    }

    /// The groups of a cluster of this size. If the shares cannot be equal, the first ones get a node more. Nodes that do not
    /// exist are left out, and so is a group without members.
    pub fn resolve(&self, node_count: u16) -> Groups {
        let (shares, spare) = (self.share_count().max(1), node_count.saturating_sub(self.min_nodes()));
        let (mut next, mut shares_given) = (1, 0);
        let groups = self.0.iter().map(|group| {
            let size = match group.members {
                Members::Next(size) => size,
                Members::Share => {
                    shares_given += 1;
                    1 + spare / shares + u16::from(shares_given <= spare % shares)
                }
                Members::Listed(_) => 0,
            };
            let mut members = [&node_ids(next, size)[..], group.listed()].concat();
            members.retain(|node| node.number() <= node_count);
            next += size;
            NodeGroup { name: Arc::clone(&group.name), members, is_replicated: group.is_replicated }
        });
        groups.filter(|group| !group.members.is_empty()).collect()
    }

    /// Says how the groups do not fit a cluster of this size.
    fn misfit(&self, node_count: u16) -> Option<String> {
        let (min, shares, groups) = (self.min_nodes(), self.share_count(), self.resolve(node_count));
        if self.0.is_empty() {
            return None;
        }
        if node_count < min {
            return Some(format!("The groups need {min} nodes, but nodes={node_count}. Set nodes={min}."));
        }
        if let Some(node) = node_ids(1, node_count).into_iter().find(|node| groups.of(*node).is_none()) {
            return Some(format!(
                "With nodes={node_count}, {node} is in no group. Add it to one, or lower nodes."
            ));
        }
        let surplus = (node_count - min) % shares.max(1);
        (surplus > 0).then(|| {
            format!(
                "With nodes={node_count}, the groups differ in size. They are equal with nodes={}.",
                node_count - surplus
            )
        })
    }
}

impl PlannedGroup {
    fn from_json(name: &str, json: &Json) -> Result<Self, String> {
        const OPTIONS: [&str; 4] = ["nodes", "kind", "icon", "independent"];
        if let Some(unknown) =
            json.as_object().and_then(|options| options.keys().find(|key| !OPTIONS.contains(&key.as_str())))
        {
            return Err(format!("“{}” should be one of {}", excerpt(unknown), OPTIONS.join(", ")));
        }
        let text = |key: &str| {
            let word = |value| Json::as_str(value).ok_or_else(|| format!("“{key}” must be a string"));
            json.get(key).map(word).transpose()
        };
        let listed = json.get("nodes").unwrap_or(json).as_array().filter(|nodes| !nodes.is_empty());
        let node = |value: &Json| {
            let node = value.as_str().and_then(|id| parse_node(id).ok());
            node.filter(|node| node.number() <= MAX_NODES)
        };
        let members = (listed.and_then(|nodes| nodes.iter().map(node).collect::<Option<Vec<_>>>()))
            .ok_or_else(|| {
                format!("the members must be a list of node IDs from \"n1\" to \"n{MAX_NODES}\"")
            })?;
        let is_independent = json.get("independent").map_or(Some(false), Json::as_bool);
        Ok(Self {
            name: name.into(),
            members: Members::Listed(members),
            kind: kind_named(text("kind")?, text("icon")?)?,
            is_replicated: !is_independent.ok_or("“independent” must be True or False")?,
        })
    }

    fn listed(&self) -> &[ActorId] {
        if let Members::Listed(nodes) = &self.members { nodes } else { &[] }
    }
}

/// The name of a kind and the name of its icon default to each other.
fn kind_named(name: Option<&str>, icon: Option<&str>) -> Result<ActorKind, String> {
    let Some(name) = name.or(icon) else { return Ok(ActorKind::NODE) };
    let icon = icon.map_or_else(|| Ok(icon_named(name).unwrap_or(ActorIcon::Server)), icon_named)?;
    if name.trim().is_empty()
        || name.chars().count() > MAX_GROUP_NAME_CHARS
        || name.contains(char::is_control)
    {
        return Err(format!("the kind must be a noun of up to {MAX_GROUP_NAME_CHARS} characters"));
    }
    Ok(ActorKind { name: intern_static(name), icon })
}

/// The plan that applies to a run. A lab with a definition ignores the program's `GROUPS`.
fn plan_of(settings: &Settings) -> Option<&GroupPlan> {
    match settings.algorithm() {
        Some(algorithm) => Some(algorithm.group_plan()),
        None => settings.program.get().ok()?.groups.as_ref().ok(),
    }
}

/// The groups that a program sees.
pub(crate) fn declared(settings: &Settings) -> Groups {
    plan_of(settings).map(|plan| plan.resolve(settings.nodes)).unwrap_or_default()
}

/// The groups that checks, commands and pictures follow.
pub(crate) fn in_force(settings: &Settings) -> Groups {
    Some(declared(settings)).filter(|groups| reason_to_ignore(settings, groups).is_none()).unwrap_or_default()
}

/// The groups that may each have a leader in the same term. If there are none, the whole cluster may have only one.
///
/// A program's own groups count only if at least two of them have an election to hold. Otherwise it could excuse any second leader
/// by declaring that node independent, or a group of its own.
pub(crate) fn electorates(settings: &Settings) -> Groups {
    let groups = settings.groups();
    let has_several = groups.replicated().filter(|group| group.members.len() > 1).count() > 1;
    let is_trusted = settings.algorithm().is_some() || has_several && has_every_node(settings, groups);
    if is_trusted { groups.clone() } else { Groups::default() }
}

fn has_every_node(settings: &Settings, groups: &Groups) -> bool {
    node_ids(1, settings.nodes).into_iter().all(|node| groups.of(node).is_some())
}

/// If the task requires the program to survive the loss of a node, says how its own groups would excuse it from that.
fn reason_to_ignore(settings: &Settings, groups: &Groups) -> Option<String> {
    let is_required = settings.majority_progress
        || settings.survive_node_loss
        || settings.workload == WorkloadKind::Election;
    if !is_required || groups.is_empty() || settings.algorithm().is_some() {
        return None;
    }

    let smallest = groups.replicated().map(|group| group.members.len()).min();
    if smallest < Some(MIN_FAULT_TOLERANT_SIZE) || !has_every_node(settings, groups) {
        return Some(format!(
            "This task requires surviving the loss of a node, so every node must be in a group, and the nodes must be replicated \
             in groups of at least {MIN_FAULT_TOLERANT_SIZE}."
        ));
    }

    // A search keeps the size of a cluster that has groups, and independent nodes do not count towards a majority.
    let is_one_cluster = settings.vary_nodes && groups.replicated().count() == 1;
    is_one_cluster
        .then(|| "This task tests clusters of several sizes, in which every node is a replica.".to_owned())
}

/// A warning if the groups are malformed, do not fit the number of nodes, or are ignored.
pub(crate) fn warning(settings: &Settings) -> Option<String> {
    let Some(plan) = plan_of(settings) else {
        let error = settings.program.get().ok()?.groups.as_ref().err()?;
        return Some(format!("GROUPS is ignored, because {error}."));
    };
    let ignored = reason_to_ignore(settings, &declared(settings))
        .map(|reason| format!("The checks ignore GROUPS. {reason}"));
    plan.misfit(settings.nodes).into_iter().chain(ignored).reduce(|first, second| format!("{first} {second}"))
}

/// Adds the groups, their members' kinds and the connections between replicas. A kind that `roster` already gives stays.
pub(crate) fn with_groups(mut roster: Roster, settings: &Settings) -> Roster {
    for planned in plan_of(settings).iter().flat_map(|plan| &plan.0) {
        let Some(NodeGroup { name, members, is_replicated }) = settings.groups().named(&planned.name) else {
            continue;
        };
        let plain =
            Vec::from_iter(members.iter().copied().filter(|it| roster.kind_of(*it) == ActorKind::NODE));
        roster = roster.with_kind(planned.kind.name, planned.kind.icon, &plain).with_group(name, members);
        if *is_replicated {
            roster = roster.with_connections(members, members);
        }
    }
    roster
}

/// Columns for the clients, then the independent groups, then the replicated ones. `None` if there are no groups.
pub(crate) fn layout(settings: &Settings) -> Option<ClusterLayout> {
    let groups = Some(settings.groups()).filter(|groups| !groups.is_empty())?;
    let mut columns = vec![client_ids(settings.total_clients())];
    for is_replicated in [false, true] {
        let first = columns.len();
        for group in groups.iter().filter(|group| group.is_replicated == is_replicated) {
            match columns[first..].last_mut() {
                Some(column) if column.len() + group.members.len() <= MAX_NODES_IN_SHARED_COLUMN => {
                    column.extend(&group.members);
                }
                _ => columns.push(group.members.clone()),
            }
        }
    }
    columns.retain(|column| !column.is_empty());
    Some(ClusterLayout::Columns(columns))
}

pub(crate) fn write_quorums(settings: &Settings) -> Vec<Quorum> {
    settings.groups().replicated().map(|group| Quorum::majority_of(group.members.iter().copied())).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan(lines: &[&str]) -> Result<GroupPlan, String> {
        let mut plan = GroupPlan::default();
        lines.iter().try_for_each(|line| plan.read_line(line)).map(|()| plan)
    }

    #[test]
    fn starred_groups_share_the_remaining_nodes() {
        let plan = plan(&["a | * | log", "front | 2 | gateway | independent", "b | * | database"]).unwrap();
        assert_eq!(plan.node_range(), Some((4, 25)));
        for (nodes, sizes, fits) in
            [(4, &[1, 2, 1][..], true), (8, &[3, 2, 3], true), (7, &[3, 2, 2], false), (2, &[1, 1], false)]
        {
            let groups = plan.resolve(nodes);
            assert_eq!(Vec::from_iter(groups.iter().map(|it| it.members.len())), sizes);
            assert_eq!(Vec::from_iter(groups.iter().flat_map(|it| it.members.clone())), node_ids(1, nodes));
            assert_eq!(plan.misfit(nodes).is_none(), fits, "{nodes}");
        }
    }

    #[test]
    fn malformed_lines_are_refused() {
        for lines in [
            &["a | 1"][..],
            &["a | 0 | log"],
            &["a | 1 | teapot"],
            &["a | 1 | log | alone"],
            &["a-b | 1 | log"],
            &["a | 1 | log", "a | 1 | log"],
            &["a | 25 | log", "b | * | log"],
        ] {
            assert!(plan(lines).is_err(), "{lines:?}");
        }
    }
}
