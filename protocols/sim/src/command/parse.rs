//! The command parser. The grammar is documented on [`Command`]; an unknown first word is parsed as a lab's verb. Every
//! number and list has a hard limit, so that a malicious link cannot exhaust resources.

use super::error::excerpt;
use super::limits::{
    MAX_ARG_CHARS, MAX_COMMAND_BYTES, MAX_COUNT_ARGUMENT, MAX_LAB_COMMAND_ARGS, MAX_LINK_BYTES_PER_SECOND,
    MAX_PARTITION_GROUPS, MAX_STATEMENT_CHARS,
};
use super::word_cursor::{WordCursor, is_valid_name};
use super::{
    ActorSelector, ClockChange, Command, CommandError, DiskFaultOrRepair, KERNEL_COMMAND_IDS,
    LinkQualityOverrides, LinkSelector, MessageSelector, TimedCommand,
};
use crate::command::moves::{self, ModeCommand};
use crate::time::RunPosition;
use std::sync::Arc;
use text::spelling::closest_match;

/// The lab command whose argument is the rest of its line.
const SQL_COMMAND: &str = "sql";

/// Parses one command.
///
/// # Errors
/// Says which word is invalid and what was expected.
pub fn parse_command(text: &str) -> Result<Command, CommandError> {
    if text.len() > MAX_COMMAND_BYTES {
        return Err(CommandError::TooLong(text.len()));
    }
    let text = text.trim();
    let (first, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    if first.is_empty() {
        return Err(CommandError::Empty);
    }
    // A lab's own command of this name has a node or a client next.
    if first == moves::KEYWORD
        && rest.split_whitespace().next().and_then(ActorSelector::parse_actor_or_role).is_none()
    {
        let reason = "write “moves on”, “moves on syncs”, “moves on all”, “moves off” or “moves sync n1”";
        let command = ModeCommand::from_words(rest.split_whitespace()).map(Command::from);
        return command
            .ok_or_else(|| CommandError::Verb { verb: first.to_owned(), reason: reason.to_owned() });
    }
    let id = crate::names::current_keyword(first);
    if !KERNEL_COMMAND_IDS.contains(&id) {
        return parse_lab_command(first, rest);
    }
    if first == "set" {
        return parse_set_command(rest);
    }
    let mut words = WordCursor::new(first, rest)?;
    let command = parse_built_in_command(id, &mut words)?;
    words.expect_end()?;
    Ok(command)
}

/// Parses a command preceded by its time, as stored in scripts and links, such as `1.5s partition n1 n2 | n3`. In `off 2s+3 crash n1`,
/// `off` marks the command as disabled, and `+3` runs it after three of the events at 2 s.
///
/// # Errors
/// As for [`parse_command`], or if the text does not start with a time.
pub fn parse_timed_command(text: &str) -> Result<TimedCommand, CommandError> {
    if text.len() > MAX_COMMAND_BYTES {
        return Err(CommandError::TooLong(text.len()));
    }
    let text = text.trim();
    if text.is_empty() {
        return Err(CommandError::Empty);
    }
    let (disabled, text) = match text.split_once(char::is_whitespace) {
        Some(("off", rest)) => (true, rest.trim_start()),
        _ => (false, text),
    };
    let (moment, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
    let at = moment.parse::<RunPosition>().map_err(|_| CommandError::Time(excerpt(moment)))?;
    Ok(TimedCommand { at, command: parse_command(rest)?, disabled })
}

fn parse_built_in_command(command_id: &str, words: &mut WordCursor<'_>) -> Result<Command, CommandError> {
    Ok(match command_id {
        "partition" => parse_partition(words, true)?,
        "reconnect" if words.peek().is_none() => Command::Reconnect(None),
        "reconnect" => Command::Reconnect(Some(Box::new(parse_partition(words, false)?))),
        "crash" => {
            let who = words.parse_selector()?;
            let keep = words
                .consume_if("keep")
                .then(|| words.parse_number("a number of writes, such as 2", 0, MAX_COUNT_ARGUMENT))
                .transpose()?;
            Command::Crash { who, keep, torn: words.consume_if("torn") }
        }
        "restart" => Command::Restart(words.parse_selector()?),
        "pause" => Command::Pause { who: words.parse_selector()?, span: words.parse_optional_duration()? },
        "resume" => Command::Resume(words.parse_selector()?),
        "slow" => Command::Slow {
            who: words.parse_selector()?,
            factor: words.parse_slowdown_factor()?,
            span: words.parse_optional_duration()?,
        },
        "clock" => parse_clock_command(words)?,
        "disk" => parse_disk_command(words)?,
        "byzantine" => {
            let (who, how) = (words.parse_selector()?, words.parse_name("a Byzantine behaviour, or off")?);
            let to = if words.consume_if("to") { words.parse_selectors()? } else { Vec::new() };
            Command::Byzantine { who, how, to, span: words.parse_optional_duration()? }
        }
        "link" => parse_link_command(words)?,
        "drop" if words.consume_if("next") => {
            let count = words.parse_number("a number of messages, such as 3", 0, MAX_COUNT_ARGUMENT)?;
            let (from, to) = parse_sender_and_receiver(words)?;
            let kind = words.peek().is_some().then(|| words.parse_name("a message type")).transpose()?;
            Command::DropNext { count, which: MessageSelector { from, to, kind, number: 1 } }
        }
        "drop" => Command::Drop(parse_message_selector(words, &[])?),
        "delay" => {
            let which = parse_message_selector(words, &["by"])?;
            words.expect("by", "“by” and a duration, such as “by 50ms”")?;
            Command::Delay { which, by: words.parse_duration()? }
        }
        "deliver" => Command::Deliver(parse_message_selector(words, &[])?),
        "duplicate" => Command::Duplicate(parse_message_selector(words, &[])?),
        "tamper" => parse_tamper_command(words)?,
        "hold" => Command::Hold(parse_link_selector(words)?),
        "release" if words.peek().is_none() => Command::Release(LinkSelector::All),
        "release" => Command::Release(parse_link_selector(words)?),
        "fire" => {
            let who = words.parse_selector()?;
            let name = words.parse_name("a timer name, such as election")?;
            Command::Fire { who, timer: moves::join_timer(&name, words.parse_message_ordinal()?) }
        }
        "reseed" => Command::Reseed(words.parse_number("an integer, such as 17", 0, u32::MAX)?),
        "heal" if words.peek().is_none() => Command::Heal(Vec::new()),
        "heal" => Command::Heal(words.parse_selectors()?),
        "site" => Command::Site { name: words.parse_site()?, who: words.parse_actor_ids()? },
        "apart" => Command::Apart { sites: words.parse_sites()?, by: words.parse_duration()? },
        _ => return Err(CommandError::Unknown { word: excerpt(command_id), near: None }),
    })
}

/// Parses `n1 n2 | n3 [for 3s]` or `n1 → n3 [for 3s]`. The duration is accepted only if `allows_duration` is true.
fn parse_partition(words: &mut WordCursor<'_>, allows_duration: bool) -> Result<Command, CommandError> {
    let first = words.parse_selectors()?;
    let optional_duration =
        |words: &mut WordCursor<'_>| if allows_duration { words.parse_optional_duration() } else { Ok(None) };
    if words.consume_if("→") {
        let to = words.parse_selectors()?;
        return Ok(Command::PartitionOneWay { from: first, to, span: optional_duration(words)? });
    }
    let mut groups = vec![first];
    while words.consume_if("|") {
        if groups.len() == MAX_PARTITION_GROUPS {
            return Err(words.too_many_items_error("groups", MAX_PARTITION_GROUPS));
        }
        groups.push(words.parse_selectors()?);
    }
    Ok(Command::Partition { groups, span: optional_duration(words)? })
}

fn parse_clock_command(words: &mut WordCursor<'_>) -> Result<Command, CommandError> {
    let who = words.parse_selector()?;
    if words.consume_if("step") {
        return Ok(Command::Clock {
            who,
            change: ClockChange::Step(words.parse_signed_nanos()?),
            span: None,
        });
    }
    words.expect("drift", "step or drift, such as “step +200ms” or “drift 50ppm”")?;
    let change = ClockChange::Drift(words.parse_drift_ppb()?);
    Ok(Command::Clock { who, change, span: words.parse_optional_duration()? })
}

fn parse_disk_command(words: &mut WordCursor<'_>) -> Result<Command, CommandError> {
    let who = words.parse_selector()?;
    let kinds = ["slow", "fail", "full", "wipe", "corrupt", "ok"];
    let change = match words.parse_one_of(&kinds, "slow 10x, fail, full, wipe, corrupt or ok")? {
        "slow" => DiskFaultOrRepair::Slow(words.parse_slowdown_factor()?),
        "fail" => DiskFaultOrRepair::FailWritesAndSyncs,
        "full" => DiskFaultOrRepair::Full,
        "wipe" => DiskFaultOrRepair::Wipe,
        "corrupt" => DiskFaultOrRepair::CorruptLatestDurableWrite,
        _ => DiskFaultOrRepair::Healthy,
    };
    let lasts = matches!(
        change,
        DiskFaultOrRepair::Slow(_) | DiskFaultOrRepair::FailWritesAndSyncs | DiskFaultOrRepair::Full
    );
    let span = if lasts { words.parse_optional_duration()? } else { None };
    Ok(Command::Disk { who, change, span })
}

fn parse_link_command(words: &mut WordCursor<'_>) -> Result<Command, CommandError> {
    let links = parse_link_selector(words)?;
    if words.consume_if("ok") {
        return Ok(Command::Link { links, quality: None, span: None });
    }
    let mut quality = LinkQualityOverrides::default();
    let kinds = ["delay", "loss", "duplicate", "reorder", "bandwidth"];
    loop {
        match words
            .parse_one_of(&kinds, "loss 10%, delay 50ms, duplicate 5%, reorder 5%, bandwidth 10000 or ok")?
        {
            "delay" => quality.delay = Some(words.parse_duration()?),
            "loss" => quality.loss = Some(words.parse_basis_points()?),
            "duplicate" => quality.duplicate = Some(words.parse_basis_points()?),
            "reorder" => quality.reorder = Some(words.parse_basis_points()?),
            _ => {
                quality.bandwidth = Some(words.parse_number(
                    "a rate in bytes per second, such as 10000",
                    0,
                    MAX_LINK_BYTES_PER_SECOND,
                )?)
            }
        }
        if words.peek().is_none_or(|word| word == "for") {
            return Ok(Command::Link {
                links,
                quality: Some(quality),
                span: words.parse_optional_duration()?,
            });
        }
    }
}

fn parse_link_selector(words: &mut WordCursor<'_>) -> Result<LinkSelector, CommandError> {
    if words.consume_if("all") {
        return Ok(LinkSelector::All);
    }
    if let Some((one, other)) = words.peek().and_then(|word| word.split_once('-'))
        && let (Some(one), Some(other)) =
            (ActorSelector::parse_actor_role_or_site(one), ActorSelector::parse_actor_role_or_site(other))
    {
        words.skip_word();
        return Ok(LinkSelector::Both(one, words.parse_optional_site_suffix(other)));
    }
    let who = words.parse_selector()?;
    if words.consume_if("→") {
        return Ok(LinkSelector::Directed(who, words.parse_selector()?));
    }
    if words.consume_if("-") {
        return Ok(LinkSelector::Both(who, words.parse_selector()?));
    }
    Ok(LinkSelector::Of(who))
}

/// Parses a sender and a receiver: `n1→n3`, `*→n3`.
fn parse_sender_and_receiver(
    words: &mut WordCursor<'_>,
) -> Result<(Option<ActorSelector>, Option<ActorSelector>), CommandError> {
    let from = words.parse_selector_or_wildcard()?;
    words.expect("→", "an arrow, as in n1→n3 or n1->n3")?;
    Ok((from, words.parse_selector_or_wildcard()?))
}

/// Parses a message selector of the form `n1→n3 [KIND] [#2]`. `following_keywords` lists the words that may come after the
/// selector, such as `by`, so that they are not mistaken for the optional message kind.
fn parse_message_selector(
    words: &mut WordCursor<'_>,
    following_keywords: &[&str],
) -> Result<MessageSelector, CommandError> {
    let (from, to) = parse_sender_and_receiver(words)?;
    let is_kind = |word: &str| !word.starts_with('#') && !following_keywords.contains(&word);
    let kind = words.peek().is_some_and(is_kind).then(|| words.parse_name("a message type")).transpose()?;
    Ok(MessageSelector { from, to, kind, number: words.parse_message_ordinal()? })
}

/// Parses a message selector followed by a Byzantine behaviour.
fn parse_tamper_command(words: &mut WordCursor<'_>) -> Result<Command, CommandError> {
    let (from, to) = parse_sender_and_receiver(words)?;
    let is_kind = words.remaining_word_count() > 1 && words.peek().is_some_and(|word| !word.starts_with('#'));
    let kind = is_kind.then(|| words.parse_name("a message type")).transpose()?;
    let number = words.parse_message_ordinal()?;
    let how = words.parse_name("a Byzantine behaviour")?;
    Ok(Command::Tamper { which: MessageSelector { from, to, kind, number }, how })
}

/// Parses `PARAM=VALUE`, allowing spaces around the `=`.
fn parse_set_command(rest: &str) -> Result<Command, CommandError> {
    let missing = |expected| CommandError::Missing { command: "set".to_owned(), place: 1, expected };
    let (parameter, value) = rest.split_once('=').ok_or_else(|| missing("SETTING=VALUE"))?;
    let (parameter, value) = (parameter.trim(), value.trim());
    if value.is_empty() {
        return Err(missing("SETTING=VALUE"));
    }
    let wrong = |found: &str, expected| CommandError::Word {
        command: "set".to_owned(),
        place: 2,
        found: excerpt(found),
        expected,
        near: None,
    };
    if !is_valid_name(parameter) {
        return Err(wrong(parameter, "the name of a setting"));
    }
    if !is_valid_free_form_argument(value) {
        return Err(wrong(value, "one value of at most 64 characters"));
    }
    Ok(Command::Set { parameter: parameter.into(), value: value.into() })
}

/// Parses a lab-specific command of the form `NAME TARGET ARGS...`, such as `put c1 x=1`. `rest` is the text after the name.
fn parse_lab_command(name: &str, rest: &str) -> Result<Command, CommandError> {
    let suggestion = || closest_match(name, KERNEL_COMMAND_IDS.iter().copied()).map(str::to_owned);
    if !is_valid_name(name) {
        return Err(CommandError::Unknown { word: excerpt(name), near: suggestion() });
    }
    let words: Vec<&str> = rest.split_whitespace().take(MAX_LAB_COMMAND_ARGS + 4).collect();
    let who = words.first().and_then(|word| ActorSelector::parse_actor_or_role(word)).map(|who| (who, 1));
    let Some((who, read)) = ActorSelector::parse_role_prefix(&words).or(who) else {
        return Err(CommandError::Whom { word: excerpt(name), near: suggestion() });
    };
    if name == SQL_COMMAND && read == 1 {
        let statement =
            rest.trim_start().split_once(char::is_whitespace).map_or("", |(_, statement)| statement);
        return Ok(Command::LabCommand { verb: name.into(), who, words: parse_statement(statement)? });
    }

    let mut kept = Vec::new();
    for (place, word) in (2..).zip(words).skip(read) {
        if kept.len() == MAX_LAB_COMMAND_ARGS {
            return Err(CommandError::TooMany {
                command: name.to_owned(),
                what: "words",
                most: MAX_LAB_COMMAND_ARGS,
            });
        }
        if !is_valid_free_form_argument(word) {
            let expected = "a word of at most 64 characters, without “;”";
            let (command, found) = (name.to_owned(), excerpt(word));
            return Err(CommandError::Word { command, place, found, expected, near: None });
        }
        kept.push(word.into());
    }
    Ok(Command::LabCommand { verb: name.into(), who, words: kept })
}

/// Keeps an SQL statement as one argument, because its spaces may be inside quotes.
fn parse_statement(text: &str) -> Result<Vec<Arc<str>>, CommandError> {
    let text = text.replace(|letter: char| letter.is_control() && letter.is_whitespace(), " ");
    let text = text.trim().trim_end_matches([';', ' ']);

    let reason = match () {
        () if text.contains(';') => "send one statement at a time, without “;” inside it".to_owned(),
        () if text.contains(char::is_control) => {
            "the statement has a control character. Remove it".to_owned()
        }
        () if text.chars().count() > MAX_STATEMENT_CHARS => {
            format!("a statement can have at most {MAX_STATEMENT_CHARS} characters")
        }
        () => return Ok(Vec::from_iter((!text.is_empty()).then(|| text.into()))),
    };
    Err(CommandError::Verb { verb: SQL_COMMAND.to_owned(), reason })
}

/// Whether `word` is a valid free-form argument, such as a client's value. `;` is excluded because it separates commands.
fn is_valid_free_form_argument(word: &str) -> bool {
    word.chars().count() <= MAX_ARG_CHARS
        && !word.chars().any(|c| c.is_whitespace() || c.is_control() || c == ';')
}
