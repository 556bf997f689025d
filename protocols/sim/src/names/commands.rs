//! Former names and titles in commands.

use std::sync::Arc;

use super::{DisplayNames, NameKind, pattern};
use crate::command::{self, ActorSelector, Command, MessageSelector};

/// The current name of the simulator's command `word`. Any other word is returned unchanged.
pub fn current_keyword(word: &str) -> &str {
    if command::KERNEL_COMMAND_IDS.contains(&word) {
        return word;
    }
    DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES.current_id(NameKind::LabCommand, word)
}

/// The names that a command is translated into.
#[derive(Clone, Copy)]
enum Spelling {
    Current,
    Original,
}

impl DisplayNames {
    /// Replaces any former names in a command by the current ones. Do this before a command is shown, saved or compared.
    pub fn update_names(self, command: &mut Command) {
        NameTranslator { names: self, spelling: Spelling::Current }.translate_command(command);
    }

    /// Formats a command with its [original names](DisplayNames::original_id).
    pub fn original_command_text(self, command: &Command) -> String {
        let mut original = command.clone();
        NameTranslator { names: self, spelling: Spelling::Original }.translate_command(&mut original);

        // A lab's own verb has just been translated, whereas the simulator's keywords are not part of the syntax tree.
        let text = original.to_string();
        let keyword = original.keyword();
        let shared = DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES;
        text.replacen(keyword, shared.original_id(NameKind::LabCommand, keyword), 1)
    }

    /// Formats `SETTING=VALUE` with its [original names](DisplayNames::original_id).
    pub fn original_assignment(self, setting: &str, value: &str) -> String {
        format!("{}={}", self.original_id(NameKind::Setting, setting), self.original_choice(setting, value))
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
    spelling: Spelling,
}

impl NameTranslator {
    fn translate_name(&self, kind: NameKind, word: &mut Arc<str>) {
        let translated = match self.spelling {
            Spelling::Current => self.names.current_id(kind, word),
            Spelling::Original => self.names.original_id(kind, word),
        };
        if translated != &**word {
            *word = translated.into();
        }
    }

    fn translate_selector(&self, selector: &mut ActorSelector) {
        if let ActorSelector::Role(role) | ActorSelector::RoleAt(role, _) = selector {
            self.translate_name(NameKind::Role, role);
        }
    }

    fn translate_message_selector(&self, selector: &mut MessageSelector) {
        selector.kind.iter_mut().for_each(|kind| self.translate_name(NameKind::Message, kind));
    }

    fn translate_timer(&self, timer: &mut Arc<str>) {
        let (name, number) = crate::command::moves::split_timer(timer);
        let mut name = name.into();
        self.translate_name(NameKind::Timer, &mut name);
        *timer = crate::command::moves::join_timer(&name, number);
    }

    fn translate_assignment(&self, setting: &mut Arc<str>, value: &mut Arc<str>) {
        let id = self.names.current_id(NameKind::Setting, setting);
        *value = match self.spelling {
            Spelling::Current => self.names.current_choice(id, value).into(),
            Spelling::Original => self.names.original_choice(id, value).into(),
        };
        self.translate_name(NameKind::Setting, setting);
    }

    fn translate_command(&self, command: &mut Command) {
        command.visit_actors(&mut |who| self.translate_selector(who));
        match command {
            Command::Byzantine { how, .. } => self.translate_name(NameKind::ByzantineBehaviour, how),
            Command::Drop(which)
            | Command::DropNext { which, .. }
            | Command::Delay { which, .. }
            | Command::Deliver(which)
            | Command::Duplicate(which) => self.translate_message_selector(which),
            Command::Tamper { which, how } => {
                self.translate_message_selector(which);
                self.translate_name(NameKind::ByzantineBehaviour, how);
            }
            Command::Fire { timer, .. } => self.translate_timer(timer),
            Command::Set { parameter, value } => self.translate_assignment(parameter, value),
            Command::LabCommand { verb, .. } => self.translate_name(NameKind::LabCommand, verb),
            _ => {}
        }
    }
}
