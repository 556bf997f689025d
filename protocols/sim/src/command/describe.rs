//! Commands as sentences: "n1 is partitioned from the other nodes". For text that can be parsed again, see [`super::write`].

use super::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector,
};
use crate::command::moves::split_timer;
use crate::environment::groups::GroupPart;
use crate::ids::ActorId;
use crate::names::{DisplayNames, NameKind};
use crate::time::Span;
use std::sync::Arc;
use text::english::{join_as_prose_list, ordinal, pluralize};

/// Describes a command as a sentence in the present tense, without a full stop, such as "n1 crashes". Lab-specific settings,
/// messages and commands appear by ID; use [`DisplayNames::describe_command`] to show their titles instead.
pub fn describe_command(command: &Command) -> String {
    DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.describe_command(command)
}

pub(crate) fn describe_command_with_names(names: DisplayNames, command: &Command) -> String {
    CommandDescriber(names).describe_command(command)
}

struct CommandDescriber(DisplayNames);

impl CommandDescriber {
    fn describe_command(&self, command: &Command) -> String {
        match command {
            Command::Partition { groups, span } => {
                format!("{}{}", self.describe_partition(groups), duration_suffix(*span))
            }
            Command::PartitionOneWay { from, to, span } => {
                format!(
                    "messages from {} no longer reach {}{}",
                    self.describe_selectors(from),
                    self.describe_selectors(to),
                    duration_suffix(*span)
                )
            }
            Command::Reconnect(partition) => self.describe_reconnection(partition.as_deref()),
            Command::Crash { who, keep, torn } => {
                format!("{} {}", self.describe_selector(who), describe_crash(*keep, *torn))
            }
            Command::Restart(who) => {
                format!("{} restarts and recovers from its disk", self.describe_selector(who))
            }
            Command::Pause { who, span } => {
                format!("{} pauses{}", self.describe_selector(who), duration_suffix(*span))
            }
            Command::Resume(who) => format!("{} resumes", self.describe_selector(who)),
            Command::Slow { who, factor: 0 | 1, .. } => {
                format!("{} returns to normal speed", self.describe_selector(who))
            }
            Command::Slow { who, factor, span } => {
                format!(
                    "{} runs {factor} times slower{}",
                    self.describe_selector(who),
                    duration_suffix(*span)
                )
            }
            Command::Clock { who, change, span } => {
                format!(
                    "{}'s clock {}{}",
                    self.describe_selector(who),
                    describe_clock_change(change),
                    duration_suffix(*span)
                )
            }
            Command::Disk { who, change, span } => {
                format!(
                    "{}'s disk {}{}",
                    self.describe_selector(who),
                    describe_disk_change(change),
                    duration_suffix(*span)
                )
            }
            Command::Byzantine { who, how, .. } if &**how == "off" => {
                format!("{} behaves honestly again", self.describe_selector(who))
            }
            Command::Byzantine { who, how, to, span } => {
                let (node, for_duration) = (self.describe_selector(who), duration_suffix(*span));
                let behaviour = self.0.title(NameKind::ByzantineBehaviour, how);
                if to.is_empty() {
                    format!("{node} turns Byzantine{for_duration} ({behaviour})")
                } else {
                    let victims = self.describe_selectors(to);
                    format!("{node} turns Byzantine{for_duration} ({behaviour}), targeting {victims}")
                }
            }
            Command::Link { links, quality: None, .. } => {
                format!("{} returns to normal", self.describe_links(links))
            }
            Command::Link { links, quality: Some(quality), span } => {
                format!(
                    "{} {}{}",
                    self.describe_links(links),
                    describe_link_quality(quality),
                    duration_suffix(*span)
                )
            }
            Command::Drop(selector) => format!("{} is lost", self.describe_message(selector)),
            Command::DropNext { count: 0, which: selector } => {
                format!("{} are no longer dropped", self.describe_messages(selector))
            }
            Command::DropNext { count: 1, which: selector } => {
                let (message, from_and_to) =
                    (self.describe_message_type(selector), self.describe_endpoints(selector));
                format!("the next {message}{from_and_to} is lost")
            }
            Command::DropNext { count, which: selector } => {
                format!("the next {count} {} are lost", self.describe_messages(selector))
            }
            Command::Delay { which: selector, by } => {
                format!("{} is delayed by {by}", self.describe_message(selector))
            }
            Command::Deliver(selector) => {
                format!("{} is delivered immediately", self.describe_message(selector))
            }
            Command::Duplicate(selector) => format!("{} is duplicated", self.describe_message(selector)),
            Command::Tamper { which: selector, how } => {
                format!(
                    "{} is tampered with ({})",
                    self.describe_message(selector),
                    self.0.title(NameKind::ByzantineBehaviour, how)
                )
            }
            Command::Hold(links) => format!("{} holds back its messages", self.describe_links(links)),
            Command::Release(LinkSelector::All) => "all held messages are released".to_owned(),
            Command::Release(links) => format!("{} releases its held messages", self.describe_links(links)),
            Command::Fire { who, timer } => {
                format!(
                    "{}'s {} timer fires early",
                    self.describe_selector(who),
                    self.0.title(NameKind::Timer, split_timer(timer).0)
                )
            }
            Command::Set { parameter, value } => self.describe_setting_change(parameter, value),
            Command::Reseed(number) => format!("the run continues with a new random seed ({number})"),
            Command::Heal(who) if who.is_empty() => "all faults are healed".to_owned(),
            Command::Heal(who) => format!("all faults affecting {} are healed", self.describe_selectors(who)),
            Command::Moves(command) => command.describe(),
            Command::LabCommand { verb, who, words } => self.describe_lab_command(verb, who, words),
            Command::Site { name, who } => {
                let is = if who.len() == 1 { "is" } else { "are" };
                format!("{} {is} placed at a site called {name}", join_as_prose_list(who))
            }
            Command::Apart { sites, by: Span::ZERO } => {
                format!("there is no extra latency between sites {}", join_as_prose_list(sites))
            }
            Command::Apart { sites, by } => {
                format!("the one-way latency between sites {} is set to {by}", join_as_prose_list(sites))
            }
        }
    }

    fn describe_selector(&self, selector: &ActorSelector) -> String {
        match selector {
            ActorSelector::Role(role) => match GroupPart::parse(role) {
                Some((group, part)) => part.describe(group),
                None => format!("the {}", self.0.title(NameKind::Role, role)),
            },
            ActorSelector::RoleAt(role, site) => {
                format!("the {} at site {site}", self.0.title(NameKind::Role, role))
            }
            ActorSelector::Site(site) => format!("site {site}"),
            ActorSelector::Actor(id) => id.to_string(),
        }
    }

    fn describe_selectors(&self, actors: &[ActorSelector]) -> String {
        join_as_prose_list(actors.iter().map(|who| self.describe_selector(who)))
    }

    /// Returns the start of a sentence about these actors, with the verb in agreement: "n1 is" or "n1 and n2 are".
    fn actors_as_sentence_subject(&self, actors: &[ActorSelector]) -> String {
        format!("{} {}", self.describe_selectors(actors), if actors.len() == 1 { "is" } else { "are" })
    }

    fn describe_partition(&self, groups: &[Vec<ActorSelector>]) -> String {
        match groups {
            [alone] => format!("{} partitioned from the other nodes", self.actors_as_sentence_subject(alone)),
            [one, other] => format!(
                "{} partitioned from {}",
                self.actors_as_sentence_subject(one),
                self.describe_selectors(other)
            ),
            many => {
                let members = |group: &[ActorSelector]| {
                    group.iter().map(|who| self.describe_selector(who)).collect::<Vec<_>>().join(", ")
                };
                let groups = join_as_prose_list(many.iter().map(|group| format!("{{{}}}", members(group))));
                format!("the network splits into the groups {groups}")
            }
        }
    }

    fn describe_reconnection(&self, partition: Option<&Command>) -> String {
        match partition {
            Some(Command::Partition { groups, .. }) => match &groups[..] {
                [one, other] => format!(
                    "{} reconnected to {}",
                    self.actors_as_sentence_subject(one),
                    self.describe_selectors(other)
                ),
                groups => format!("{} reconnected", self.actors_as_sentence_subject(&groups.concat())),
            },
            Some(Command::PartitionOneWay { from, to, .. }) => {
                format!(
                    "messages from {} reach {} again",
                    self.describe_selectors(from),
                    self.describe_selectors(to)
                )
            }
            _ => "all partitions heal".to_owned(),
        }
    }

    /// Describes the selected links with a singular noun phrase that can be the subject of a sentence: "every link to and from
    /// n1".
    fn describe_links(&self, links: &LinkSelector) -> String {
        match links {
            LinkSelector::All => "every link".to_owned(),
            LinkSelector::Of(who) => format!("every link to and from {}", self.describe_selector(who)),
            LinkSelector::Directed(from, to) => {
                format!("the link from {} to {}", self.describe_selector(from), self.describe_selector(to))
            }
            LinkSelector::Both(a, b) => {
                format!("the link between {} and {}", self.describe_selector(a), self.describe_selector(b))
            }
        }
    }

    fn describe_message_type(&self, selector: &MessageSelector) -> String {
        match &selector.kind {
            Some(kind) if self.0.get(NameKind::Message, kind).is_some() => {
                self.0.title(NameKind::Message, kind).into()
            }
            Some(kind) => format!("“{kind}” message"),
            None => "message".to_owned(),
        }
    }

    fn describe_endpoints(&self, selector: &MessageSelector) -> String {
        let end = |word: &str, who: &Option<ActorSelector>| {
            who.as_ref().map_or_else(String::new, |who| format!(" {word} {}", self.describe_selector(who)))
        };
        end("from", &selector.from) + &end("to", &selector.to)
    }

    /// Describes the one message that `selector` selects: "the second vote request from n1 to n3".
    fn describe_message(&self, selector: &MessageSelector) -> String {
        let position =
            if selector.number > 1 { format!("{} ", ordinal(selector.number.into())) } else { String::new() };
        format!("the {position}{}{}", self.describe_message_type(selector), self.describe_endpoints(selector))
    }

    /// Describes all messages that `selector` matches, in the plural: "vote request messages from n1 to n3".
    fn describe_messages(&self, selector: &MessageSelector) -> String {
        let kind = self.describe_message_type(selector);
        format!(
            "{}messages{}",
            kind.strip_suffix("message").map_or(format!("{kind} "), str::to_owned),
            self.describe_endpoints(selector)
        )
    }

    fn describe_setting_change(&self, setting: &str, value: &str) -> String {
        let title = self.0.title(NameKind::Setting, setting);
        match value {
            "on" | "off" => format!("“{title}” is turned {value}"),
            // A choice is a phrase, which would run into the sentence without quotation marks.
            _ if value.starts_with(char::is_alphabetic) => {
                format!("“{title}” is set to “{}”", self.0.choice_title(setting, value))
            }
            _ => format!("“{title}” is set to {value}"),
        }
    }

    fn describe_lab_command(&self, verb: &str, target: &ActorSelector, words: &[Arc<str>]) -> String {
        let (words, ends_with_node) = self.describe_lab_command_args(words);
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let is_request = matches!(target, ActorSelector::Actor(id) if id.is_client());
        let (arguments, via) = match &words[..] {
            [arguments @ .., "to", node]
                if is_request
                    && ends_with_node
                    && !self.0.command_template_mentions_argument(verb, words.len()) =>
            {
                (arguments, format!(" via {node}"))
            }
            all => (all, String::new()),
        };
        let target = self.describe_selector(target);
        let sentence = self.0.fill_lab_command_template(verb, &target, arguments).unwrap_or_else(|| {
            let text = [&[verb], arguments].concat().join(" ");
            if is_request {
                format!("{target} sends “{text}”")
            } else {
                format!("{target} gets the command “{text}”")
            }
        });
        sentence + &via
    }

    /// Converts a lab-specific command's arguments to phrases, replacing each role such as `@leader` with "the leader". Also
    /// returns whether the last argument is an actor ID or a role.
    fn describe_lab_command_args(&self, mut words: &[Arc<str>]) -> (Vec<String>, bool) {
        let (mut phrases, mut is_node) = (Vec::new(), false);
        while let [word, ..] = words {
            let role = ActorSelector::parse_role_prefix(words);
            is_node = role.is_some() || word.parse::<ActorId>().is_ok();
            let (phrase, length) = role.map_or_else(
                || (word.to_string(), 1),
                |(role, length)| (self.describe_selector(&role), length),
            );
            phrases.push(phrase);
            words = &words[length..];
        }
        (phrases, is_node)
    }
}

fn duration_suffix(span: Option<Span>) -> String {
    span.map_or_else(String::new, |span| format!(" for {span}"))
}

fn describe_crash(surviving_writes: Option<u32>, torn: bool) -> String {
    let when = if torn { " in the middle of a write" } else { "" };
    match surviving_writes {
        None => format!("crashes{when}"),
        Some(0) => format!("crashes{when} and loses its unsynced writes"),
        Some(kept) => {
            format!("crashes{when} and keeps only {}", pluralize(kept.into(), "unsynced write"))
        }
    }
}

fn describe_clock_change(change: &ClockChange) -> String {
    match change {
        ClockChange::Step(by) if *by < 0 => format!("jumps back by {}", Span(by.unsigned_abs())),
        ClockChange::Step(by) => format!("jumps forward by {}", Span(by.unsigned_abs())),
        ClockChange::Drift(0) => "stops drifting".to_owned(),
        ClockChange::Drift(ppb) => {
            let pace = if *ppb < 0 { "slow" } else { "fast" };
            match ppb.unsigned_abs() {
                ppb if ppb % 10_000_000 == 0 => format!("runs {}% {pace}", ppb / 10_000_000),
                ppb if ppb % 1_000 == 0 => format!("runs {} ppm {pace}", ppb / 1_000),
                ppb => format!("runs {ppb} ppb {pace}"),
            }
        }
    }
}

fn describe_disk_change(change: &DiskFaultOrRepair) -> String {
    match change {
        DiskFaultOrRepair::Slow(factor) => format!("runs {factor} times slower"),
        DiskFaultOrRepair::FailWritesAndSyncs => "fails".to_owned(),
        DiskFaultOrRepair::Full => "is full".to_owned(),
        DiskFaultOrRepair::Wipe => "is wiped".to_owned(),
        DiskFaultOrRepair::CorruptLatestDurableWrite => "corrupts its newest record".to_owned(),
        DiskFaultOrRepair::Healthy => "works again".to_owned(),
    }
}

fn describe_link_quality(quality: &LinkQualityOverrides) -> String {
    let LinkQualityOverrides { delay, loss, duplicate, reorder, bandwidth } = quality;
    let share = |verb: &str, basis_points: &Option<u32>| {
        let percent = basis_points.map(|points| format!("{}.{:02}", points / 100, points % 100))?;
        Some(format!("{verb} {}% of messages", percent.trim_end_matches('0').trim_end_matches('.')))
    };
    let effects = [
        share("drops", loss),
        delay.map(|by| format!("adds {by} of latency")),
        share("duplicates", duplicate),
        share("reorders", reorder),
        bandwidth.map(|bytes| match bytes {
            0 => "has unlimited bandwidth".to_owned(),
            bytes => format!("is limited to {bytes} bytes per second"),
        }),
    ];
    let effects = join_as_prose_list(effects.into_iter().flatten());
    if effects.is_empty() { "is unchanged".to_owned() } else { effects }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::command::parse_command;

    #[test]
    fn commands_are_described_as_sentences() {
        for (command, sentence) in [
            ("partition n1", "n1 is partitioned from the other nodes"),
            ("partition n1 n2 | n3 n4 n5 for 3s", "n1 and n2 are partitioned from n3, n4 and n5 for 3 s"),
            ("partition n1 | n2 | n3 n4", "the network splits into the groups {n1}, {n2} and {n3, n4}"),
            ("partition n1->n3", "messages from n1 no longer reach n3"),
            ("reconnect", "all partitions heal"),
            ("reconnect n1 | n2 n3", "n1 is reconnected to n2 and n3"),
            ("crash n1 keep 0", "n1 crashes and loses its unsynced writes"),
            ("crash n1 keep 1", "n1 crashes and keeps only 1 unsynced write"),
            ("crash @leader torn", "the leader crashes in the middle of a write"),
            ("restart n2", "n2 restarts and recovers from its disk"),
            ("pause c1 for 300ms", "c1 pauses for 300 ms"),
            ("slow n1 10x", "n1 runs 10 times slower"),
            ("clock n1 step -200ms", "n1's clock jumps back by 200 ms"),
            ("clock n1 drift 50ppm for 2s", "n1's clock runs 50 ppm fast for 2 s"),
            ("disk n1 wipe", "n1's disk is wiped"),
            ("link all loss 10%", "every link drops 10% of messages"),
            (
                "link n1-n2 loss 0.5% delay 50ms",
                "the link between n1 and n2 drops 0.5% of messages and adds 50 ms of latency",
            ),
            ("link n1 ok", "every link to and from n1 returns to normal"),
            ("drop n1->n3 append", "the “append” message from n1 to n3 is lost"),
            ("drop n1->n3 append #2", "the second “append” message from n1 to n3 is lost"),
            ("drop next 3 n1->n3 append", "the next 3 “append” messages from n1 to n3 are lost"),
            ("drop next 3 n1->*", "the next 3 messages from n1 are lost"),
            ("hold n1->n2", "the link from n1 to n2 holds back its messages"),
            ("release", "all held messages are released"),
            ("fire n2 election", "n2's election timer fires early"),
            ("set ack_before_fsync=on", "“ack before fsync” is turned on"),
            ("reseed 17", "the run continues with a new random seed (17)"),
            ("heal", "all faults are healed"),
            ("put c1 list=tea to n1", "c1 sends “put list=tea” via n1"),
            ("site east n1 n2 c1", "n1, n2 and c1 are placed at a site called east"),
            ("apart east west 30ms", "the one-way latency between sites east and west is set to 30 ms"),
            ("partition east | west for 43s", "site east is partitioned from site west for 43 s"),
            ("crash @leader in east", "the leader at site east crashes"),
            ("put c1 list=tea to @leader", "c1 sends “put list=tea” via the leader"),
            ("put c1 list=tea to @leader in east", "c1 sends “put list=tea” via the leader at site east"),
            ("clock n1 drift -5ppb", "n1's clock runs 5 ppb slow"),
        ] {
            assert_eq!(describe_command(&parse_command(command).expect(command)), sentence, "{command}");
        }
    }
}
