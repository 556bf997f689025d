//! A history as one line of text: `c1: write x=soup 0-4, read x=nothing 5-9; c2: read x=soup 2-6`.

use std::fmt;
use std::str::FromStr;

use super::history::{
    Call, END_OF_TIME, History, MAX_CLIENTS, MAX_KEYS, MAX_OPERATIONS, MIN_DURATION, NOTHING, Operation,
    client_name,
};

/// The longest key or value.
const MAX_WORD_CHARS: usize = 8;
/// Over twice the length of the largest history. Longer text is refused unread.
const MAX_TEXT_BYTES: usize = 1_000;

fn too_large() -> String {
    format!(
        "the history is too large; the editor holds up to {MAX_OPERATIONS} operations by {MAX_CLIENTS} clients on \
         {MAX_KEYS} keys, and “potholes check” reads larger ones"
    )
}

impl FromStr for History {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        if text.len() > MAX_TEXT_BYTES {
            return Err(too_large());
        }

        let mut history = History { clients: 0, operations: Vec::new() };
        for lane in text.trim().trim_end_matches(';').split(';') {
            history.parse_lane(lane)?;
        }
        if history.clients > MAX_CLIENTS
            || history.operations.len() > MAX_OPERATIONS
            || history.keys().len() > MAX_KEYS
        {
            return Err(too_large());
        }

        for (index, operation) in history.operations.iter().enumerate() {
            if operation.value().is_some() && history.source(index).is_none() {
                return Err(format!("{}, but no operation writes that value", operation.describe()));
            }
        }
        Ok(history)
    }
}

impl History {
    /// Adds the next client and its operations.
    fn parse_lane(&mut self, lane: &str) -> Result<(), String> {
        let client = self.clients;
        let expected = client_name(client);
        let (name, operations) = lane.split_once(':').unwrap_or((lane, ""));
        if name.trim() != expected {
            return Err(format!(
                "expected “{expected}:” at “{:.30}”; list the clients in order, with “;” between them",
                lane.trim()
            ));
        }
        self.clients += 1;

        for text in operations.split(',').map(str::trim).filter(|text| !text.is_empty()) {
            let operation =
                parse_operation(client, text).map_err(|reason| format!("in “{text:.40}”: {reason}"))?;
            if !self.is_idle(client, operation.start, operation.end, None) {
                return Err(format!(
                    "“{text}” overlaps another of {expected}'s operations; move one of them"
                ));
            }
            if operation.is_write()
                && self.values(&operation.key).any(|value| Some(value) == operation.value())
            {
                return Err(format!(
                    "“{text}” repeats an earlier write; give each write to a key its own value"
                ));
            }
            self.operations.push(operation);
        }
        Ok(())
    }

    /// The history as it appears in a link, without spaces.
    pub fn to_link(&self) -> String {
        self.to_string().replace(": ", ":").replace("; ", ";").replace(", ", ",").replace(' ', "_")
    }

    /// The inverse of [`History::to_link`]. Some chat apps percent-encode the punctuation, so this decodes it.
    ///
    /// # Errors
    /// Says what is wrong with the history, or that it is too large.
    pub fn from_link(link: &str) -> Result<Self, String> {
        if link.len() > 3 * MAX_TEXT_BYTES {
            return Err(too_large());
        }
        percent_encoding::percent_decode_str(link).decode_utf8_lossy().replace('_', " ").parse()
    }
}

fn parse_operation(client: usize, text: &str) -> Result<Operation, String> {
    const USAGE: &str = "write an operation as “write x=soup 0-4” or “read x=nothing 5-9”";
    let [verb, assignment, times] = Vec::from_iter(text.split_whitespace())[..] else {
        return Err(USAGE.to_owned());
    };

    let (key, value) = assignment.split_once('=').ok_or(USAGE)?;
    let is_word = |word: &str| {
        (1..=MAX_WORD_CHARS).contains(&word.len()) && word.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    if !is_word(key) || !is_word(value) {
        return Err(format!("a key or a value must be 1 to {MAX_WORD_CHARS} letters or digits"));
    }
    let call = match (verb, value) {
        ("write", NOTHING) => return Err(format!("only a read can have the value “{NOTHING}”")),
        ("write", _) => Call::Write(value.to_owned()),
        ("read", _) => Call::Read((value != NOTHING).then(|| value.to_owned())),
        _ => return Err(USAGE.to_owned()),
    };

    let (start, end) = times.split_once('-').ok_or(USAGE)?;
    let (Ok(start), Ok(end)) = (start.parse::<usize>(), end.parse::<usize>()) else {
        return Err(USAGE.to_owned());
    };
    if end > END_OF_TIME || end.saturating_sub(start) < MIN_DURATION {
        return Err(format!(
            "an operation must last at least {MIN_DURATION}, between the times 0 and {END_OF_TIME}"
        ));
    }
    Ok(Operation { client, start, end, key: key.to_owned(), call })
}

impl fmt::Display for History {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let order = self.chronological_order();
        for client in 0..self.clients {
            write!(f, "{}{}", if client == 0 { "" } else { "; " }, client_name(client))?;

            let operations = order.iter().map(|index| &self.operations[*index]);
            for (position, operation) in operations.filter(|operation| operation.client == client).enumerate()
            {
                let Operation { key, start, end, .. } = operation;
                let separator = if position == 0 { ':' } else { ',' };
                let value = operation.value().unwrap_or(NOTHING);
                write!(f, "{separator} {} {key}={value} {start}-{end}", operation.verb())?;
            }
        }
        Ok(())
    }
}
