//! Aliases and titles in commands.

use std::sync::Arc;

use super::{DisplayNames, NameKind, pattern};
use crate::command::{self, ActorSelector, Command, MessageSelector};

/// The form that names are translated into: their IDs, or the aliases that users see.
#[derive(Clone, Copy)]
enum IdOrAlias {
    Id,
    Alias,
}

impl DisplayNames {
    /// Replaces the aliases in a command with the IDs that they stand for. Do this before a command is hashed, saved or compared.
    pub fn resolve_aliases(self, command: &mut Command) {
        NameTranslator { names: self, output_form: IdOrAlias::Id }.translate_command(command);
    }

    /// Formats a command for a user to read or type, with aliases in place of IDs, as in `partition n1 | n2`. Files and JSON use
    /// the command's `to_string` instead, which keeps the IDs.
    pub fn format_with_aliases(self, command: &Command) -> String {
        let mut command = command.clone();
        NameTranslator { names: self, output_form: IdOrAlias::Alias }.translate_command(&mut command);
        let text = command.to_string();
        let first = command.keyword();
        format!("{}{}", command::display_name_for_command(first), &text[first.len()..])
    }

    /// Parses a command from `text` and formats it with aliases, as [`DisplayNames::format_with_aliases`] does. Text that is not
    /// a valid command is returned unchanged.
    pub fn reformat_with_aliases(self, text: &str) -> String {
        command::parse_command(text)
            .map_or_else(|_| text.to_owned(), |command| self.format_with_aliases(&command))
    }

    /// Returns the name that users see for a command, given the command's first word: `partition` for `cut`, for example. A word
    /// that has no alias is returned unchanged.
    pub fn command_display_name(self, word: &str) -> &str {
        command::display_name_for_command(self.alias_or_id(NameKind::LabCommand, word))
    }

    /// Describes a command as a sentence in the present tense, without a full stop: "n1 crashes and loses its unsynced writes".
    pub fn describe_command(self, command: &Command) -> String {
        command::describe_command_with_names(self, command)
    }

    /// Whether the sentence template of the lab command `verb` has a placeholder for the argument at `position`, counting from 1.
    pub(crate) fn command_template_mentions_argument(self, verb: &str, position: usize) -> bool {
        let sentence = self.get(NameKind::LabCommand, verb).and_then(|name| name.sentence_template());
        let mentions = |variant: &str, position: usize| variant.contains(&format!("{{{position}}}"));
        // A variant that also takes the word before it, such as "to", is meant for other arguments.
        let mut variants = sentence.unwrap_or_default().split('|');
        variants.any(|it| mentions(it, position) && !mentions(it, position - 1))
    }

    /// Describes the lab command `verb` as a sentence, by filling `actor` and `args` into its template. Returns `None` if the
    /// command has no template that fits these arguments.
    pub(crate) fn fill_lab_command_template(self, verb: &str, actor: &str, args: &[&str]) -> Option<String> {
        pattern::fill_command_template(
            self.get(NameKind::LabCommand, verb)?.sentence_template()?,
            actor,
            args,
        )
    }
}

struct NameTranslator {
    names: DisplayNames,
    output_form: IdOrAlias,
}

impl NameTranslator {
    fn translate_id_or_alias(&self, kind: NameKind, word: &mut Arc<str>) {
        let translated = match self.output_form {
            IdOrAlias::Id => self.names.id_for_alias(kind, word),
            IdOrAlias::Alias => self.names.alias_or_id(kind, word),
        };
        if translated != &**word {
            *word = translated.into();
        }
    }

    fn translate_selector(&self, selector: &mut ActorSelector) {
        if let ActorSelector::Role(role) | ActorSelector::RoleAt(role, _) = selector {
            self.translate_id_or_alias(NameKind::Role, role);
        }
    }

    fn translate_message_selector(&self, selector: &mut MessageSelector) {
        selector.kind.iter_mut().for_each(|kind| self.translate_id_or_alias(NameKind::Message, kind));
    }

    fn translate_timer(&self, timer: &mut Arc<str>) {
        let (name, number) = crate::command::moves::split_timer(timer);
        let mut name = name.into();
        self.translate_id_or_alias(NameKind::Timer, &mut name);
        *timer = crate::command::moves::join_timer(&name, number);
    }

    fn translate_assignment(&self, setting: &mut Arc<str>, value: &mut Arc<str>) {
        let id = self.names.id_for_alias(NameKind::Setting, setting);
        *value = match self.output_form {
            IdOrAlias::Id => self.names.choice_id_for_alias(id, value).into(),
            IdOrAlias::Alias => self.names.choice_alias_or_id(id, value).into(),
        };
        self.translate_id_or_alias(NameKind::Setting, setting);
    }

    fn translate_command(&self, command: &mut Command) {
        command.visit_actors(&mut |who| self.translate_selector(who));
        match command {
            Command::Byzantine { how, .. } => self.translate_id_or_alias(NameKind::ByzantineBehaviour, how),
            Command::Drop(which)
            | Command::DropNext { which, .. }
            | Command::Delay { which, .. }
            | Command::Deliver(which)
            | Command::Duplicate(which) => self.translate_message_selector(which),
            Command::Tamper { which, how } => {
                self.translate_message_selector(which);
                self.translate_id_or_alias(NameKind::ByzantineBehaviour, how);
            }
            Command::Fire { timer, .. } => self.translate_timer(timer),
            Command::Set { parameter, value } => self.translate_assignment(parameter, value),
            Command::LabCommand { verb, .. } => self.translate_id_or_alias(NameKind::LabCommand, verb),
            _ => {}
        }
    }
}
