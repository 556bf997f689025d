//! Formats commands as text that [`super::parse_command`] parses back into the same command.

use super::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector, TimedCommand,
};
use crate::time::Span;
use std::fmt::{self, Display, Formatter};

impl Display for ActorSelector {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            ActorSelector::Actor(id) => write!(f, "{id}"),
            ActorSelector::Role(role) => write!(f, "@{role}"),
            ActorSelector::Site(name) => f.write_str(name),
            ActorSelector::RoleAt(role, site) => write!(f, "@{role} in {site}"),
        }
    }
}

impl Display for LinkSelector {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            LinkSelector::All => f.write_str("all"),
            LinkSelector::Of(who) => write!(f, "{who}"),
            LinkSelector::Directed(from, to) => write!(f, "{from}→{to}"),
            LinkSelector::Both(one @ ActorSelector::RoleAt(..), other) => write!(f, "{one} - {other}"),
            LinkSelector::Both(one, other) => write!(f, "{one}-{other}"),
        }
    }
}

impl MessageSelector {
    /// Writes the selector without its number: `n1→n3 append`.
    fn write_endpoints_and_kind(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write_endpoint(f, self.from.as_ref())?;
        f.write_str("→")?;
        write_endpoint(f, self.to.as_ref())?;
        match &self.kind {
            Some(kind) => write!(f, " {kind}"),
            None => Ok(()),
        }
    }
}

impl Display for MessageSelector {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        self.write_endpoints_and_kind(f)?;
        if self.number == 1 { Ok(()) } else { write!(f, " #{}", self.number) }
    }
}

/// Displays the arguments of a [`Command::DropNext`]: `next 3 n1→n3 append`.
struct DropNextArguments<'a>(u32, &'a MessageSelector);

impl Display for DropNextArguments<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "next {} ", self.0)?;
        self.1.write_endpoints_and_kind(f)
    }
}

impl Display for DiskFaultOrRepair {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            DiskFaultOrRepair::Slow(factor) => write!(f, "slow {factor}x"),
            DiskFaultOrRepair::FailWritesAndSyncs => f.write_str("fail"),
            DiskFaultOrRepair::Full => f.write_str("full"),
            DiskFaultOrRepair::Wipe => f.write_str("wipe"),
            DiskFaultOrRepair::CorruptLatestDurableWrite => f.write_str("corrupt"),
            DiskFaultOrRepair::Healthy => f.write_str("ok"),
        }
    }
}

impl Display for ClockChange {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            ClockChange::Step(nanos) => {
                let sign = if *nanos < 0 { '-' } else { '+' };
                write!(f, "step {sign}{}", Span(nanos.unsigned_abs()).to_command_syntax())
            }
            ClockChange::Drift(ppb) if ppb % 1000 == 0 => write!(f, "drift {}ppm", ppb / 1000),
            ClockChange::Drift(ppb) => write!(f, "drift {ppb}ppb"),
        }
    }
}

impl Display for LinkQualityOverrides {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let mut between = "";
        let mut word = |f: &mut Formatter<'_>, name: &str, value: String| {
            let written = write!(f, "{between}{name} {value}");
            between = " ";
            written
        };
        if let Some(delay) = self.delay {
            word(f, "delay", delay.to_command_syntax())?;
        }
        let shares = [("loss", self.loss), ("duplicate", self.duplicate), ("reorder", self.reorder)];
        for (name, points) in shares {
            if let Some(points) = points {
                word(f, name, format_basis_points(points))?;
            }
        }
        match self.bandwidth {
            Some(bytes) => word(f, "bandwidth", bytes.to_string()),
            None => Ok(()),
        }
    }
}

impl Display for Command {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        match self {
            Command::Partition { groups, span } => {
                f.write_str("partition ")?;
                write_partition_groups(f, groups)?;
                write_duration_suffix(f, *span)
            }
            Command::PartitionOneWay { from, to, span } => {
                f.write_str("partition ")?;
                write_one_way_partition_sides(f, from, to)?;
                write_duration_suffix(f, *span)
            }
            Command::Reconnect(cut) => write_reconnect_command(f, cut.as_deref()),
            Command::Crash { who, keep, torn } => {
                write!(f, "crash {who}")?;
                if let Some(keep) = keep {
                    write!(f, " keep {keep}")?;
                }
                f.write_str(if *torn { " torn" } else { "" })
            }
            Command::Restart(who) => write!(f, "restart {who}"),
            Command::Pause { who, span } => {
                write!(f, "pause {who}")?;
                write_duration_suffix(f, *span)
            }
            Command::Resume(who) => write!(f, "resume {who}"),
            Command::Slow { who, factor, span } => {
                write!(f, "slow {who} {factor}x")?;
                write_duration_suffix(f, *span)
            }
            Command::Clock { who, change, span } => {
                write!(f, "clock {who} {change}")?;
                write_duration_suffix(f, *span)
            }
            Command::Disk { who, change, span } => {
                write!(f, "disk {who} {change}")?;
                write_duration_suffix(f, *span)
            }
            Command::Byzantine { who, how, to, span } => {
                write!(f, "byzantine {who} {how}")?;
                if !to.is_empty() {
                    f.write_str(" to ")?;
                    write_selectors(f, to)?;
                }
                write_duration_suffix(f, *span)
            }
            Command::Link { links, quality: None, .. } => write!(f, "link {links} ok"),
            Command::Link { links, quality: Some(quality), span } => {
                write!(f, "link {links} {quality}")?;
                write_duration_suffix(f, *span)
            }
            Command::Drop(which) => write!(f, "drop {which}"),
            Command::DropNext { count, which } => write!(f, "drop {}", DropNextArguments(*count, which)),
            Command::Delay { which, by } => write!(f, "delay {which} by {}", by.to_command_syntax()),
            Command::Deliver(which) => write!(f, "deliver {which}"),
            Command::Duplicate(which) => write!(f, "duplicate {which}"),
            Command::Tamper { which, how } => write!(f, "tamper {which} {how}"),
            Command::Hold(links) => write!(f, "hold {links}"),
            Command::Reseed(number) => write!(f, "reseed {number}"),
            Command::Release(LinkSelector::All) => f.write_str("release"),
            Command::Release(links) => write!(f, "release {links}"),
            Command::Fire { who, timer } => write!(f, "fire {who} {timer}"),
            Command::Set { parameter, value } => write!(f, "set {parameter}={value}"),
            Command::Heal(who) if who.is_empty() => f.write_str("heal"),
            Command::Heal(who) => {
                f.write_str("heal ")?;
                write_selectors(f, who)
            }
            Command::Moves(command) => write!(f, "{} {}", self.keyword(), command.words().join(" ")),
            Command::LabCommand { verb, who, words } => {
                write!(f, "{verb} {who}")?;
                words.iter().try_for_each(|word| write!(f, " {word}"))
            }
            Command::Site { name, who } => {
                write!(f, "site {name}")?;
                who.iter().try_for_each(|actor| write!(f, " {actor}"))
            }
            Command::Apart { sites, by } => write!(f, "apart {} {}", sites.join(" "), by.to_command_syntax()),
        }
    }
}

impl Display for TimedCommand {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        write!(f, "{}{} {}", if self.disabled { "off " } else { "" }, self.at, self.command)
    }
}

/// Writes the `reconnect` command, which removes partitions. If `partition` is given, its sides follow, as in `reconnect n1 | n2 n3`.
fn write_reconnect_command(f: &mut Formatter<'_>, partition: Option<&Command>) -> fmt::Result {
    f.write_str("reconnect")?;
    match partition {
        Some(Command::Partition { groups, .. }) => {
            f.write_str(" ")?;
            write_partition_groups(f, groups)
        }
        Some(Command::PartitionOneWay { from, to, .. }) => {
            f.write_str(" ")?;
            write_one_way_partition_sides(f, from, to)
        }
        _ => Ok(()),
    }
}

fn write_endpoint(f: &mut Formatter<'_>, who: Option<&ActorSelector>) -> fmt::Result {
    match who {
        Some(who) => write!(f, "{who}"),
        None => f.write_str("*"),
    }
}

fn write_selectors(f: &mut Formatter<'_>, selectors: &[ActorSelector]) -> fmt::Result {
    for (i, who) in selectors.iter().enumerate() {
        write!(f, "{}{who}", if i > 0 { " " } else { "" })?;
    }
    Ok(())
}

fn write_partition_groups(f: &mut Formatter<'_>, groups: &[Vec<ActorSelector>]) -> fmt::Result {
    for (i, group) in groups.iter().enumerate() {
        f.write_str(if i > 0 { " | " } else { "" })?;
        write_selectors(f, group)?;
    }
    Ok(())
}

/// Writes `n1→n3`, with spaces around the arrow if either side has several names.
fn write_one_way_partition_sides(
    f: &mut Formatter<'_>,
    from: &[ActorSelector],
    to: &[ActorSelector],
) -> fmt::Result {
    write_selectors(f, from)?;
    f.write_str(if from.len() + to.len() > 2 { " → " } else { "→" })?;
    write_selectors(f, to)
}

fn write_duration_suffix(f: &mut Formatter<'_>, span: Option<Span>) -> fmt::Result {
    match span {
        Some(span) => write!(f, " for {}", span.to_command_syntax()),
        None => Ok(()),
    }
}

/// Basis points as a percentage: `10%`, `2.5%`, `0.25%`.
fn format_basis_points(basis_points: u32) -> String {
    match (basis_points / 100, basis_points % 100) {
        (whole, 0) => format!("{whole}%"),
        (whole, rest) if rest % 10 == 0 => format!("{whole}.{}%", rest / 10),
        (whole, rest) => format!("{whole}.{rest:02}%"),
    }
}
