//! The spellings that a word in a condition can have: a current or a former name, and a text's wording in any release.

use sim::names::{DisplayNames, NameKind};

use super::Expression;

/// The kind of ID that a function expects as the argument at this position, if it expects one.
pub(super) fn expected_id_kind_for_argument(function: &str, position: usize) -> Option<NameKind> {
    match (function, position) {
        ("param", 0) => Some(NameKind::Setting),
        ("holds" | "broken", 0) => Some(NameKind::Guarantee),
        ("fact" | "count", 0) => Some(NameKind::Fact),
        ("sent" | "received" | "lost", 2) => Some(NameKind::Message),
        _ => None,
    }
}

/// Replaces Python's `True` or `False` by the spelling that a program's values are shown in.
pub(crate) fn with_json_boolean(word: &str) -> &str {
    match word {
        "True" => "true",
        "False" => "false",
        _ => word,
    }
}

/// The setting that `param(ID)` or `param ID` asks for, as it is written.
pub(super) fn setting_name_in_param_call(node: &Expression) -> Option<&str> {
    match node {
        Expression::Call(name, arguments) if name == "param" => match arguments.first() {
            Some(Expression::BareWords(words)) => words.first().map(String::as_str),
            _ => None,
        },
        Expression::BareWords(words) if words.len() == 2 && words[0] == "param" => Some(&words[1]),
        _ => None,
    }
}

/// Whether `word`, as written in a condition, is another spelling of `value`, the result of `expression`. For `param(…)` it may
/// be a former name of the setting's value, and for `role(…)` of the role. For any other call, the two may be the old and the
/// current wording of a text that the lab has reworded, or Python's `None` and the word that is shown for it.
pub(super) fn is_other_spelling(
    names: DisplayNames,
    expression: &Expression,
    value: &str,
    word: &str,
) -> bool {
    match (setting_name_in_param_call(expression), expression) {
        (Some(setting), _) => {
            names.current_choice(names.current_id(NameKind::Setting, setting), word) == value
        }
        (None, Expression::Call(function, _)) if function == "role" => {
            names.current_id(NameKind::Role, word) == value
        }
        (None, Expression::Call(..)) => {
            names.are_equal_ignoring_rewording(word, value)
                || is_bare_list(word, value)
                || (word, value) == ("None", "nothing")
        }
        _ => false,
    }
}

/// Whether `word` is the list `value` without its brackets and commas, as “2 1 0” is for the vector “[2, 1, 0]”.
fn is_bare_list(word: &str, value: &str) -> bool {
    let items = value.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    items.is_some_and(|items| items.split(", ").eq(word.split(' ')))
}

/// Returns the spellings that one argument of a `did(…)` condition may have in an issued command. These are `word` itself and any
/// IDs whose former name it is. `position` is the argument's index, where 0 is the command's name.
pub(super) fn command_word_spellings(names: DisplayNames, position: usize, word: &str) -> Vec<String> {
    let mut words = vec![word.to_owned()];
    if position == 0 {
        words.push(names.current_id(NameKind::LabCommand, word).to_owned());
    } else if let Some((setting, value)) = word.split_once('=') {
        let id = names.current_id(NameKind::Setting, setting);
        words.push(format!("{id}={}", names.current_choice(id, value)));
    } else if let Some(role) = word.strip_prefix('@') {
        words.push(format!("@{}", names.current_id(NameKind::Role, role)));
    } else {
        words.extend(
            [NameKind::Timer, NameKind::ByzantineBehaviour, NameKind::Message]
                .map(|kind| names.current_id(kind, word).to_owned()),
        );
    }
    words
}
