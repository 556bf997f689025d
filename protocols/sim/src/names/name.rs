//! One entry in a lab's table of names.

/// What an ID identifies. Each kind has its own namespace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum NameKind {
    /// A setting or a pothole.
    Setting,
    /// One value of a setting, written `SETTING=VALUE`.
    Choice,
    /// An invariant: a guarantee (`always`) or a coverage goal (`sometimes`).
    Guarantee,
    /// A measure.
    Measure,
    /// A kind of fact.
    Fact,
    /// A field in the inspector.
    Field,
    /// A kind of message.
    Message,
    /// A role: the label of a [`Role`](crate::story::Role), or the word in a selector such as `@leader`.
    Role,
    /// A view below the canvas, identified by [`StatePanel::title`](crate::view::StatePanel::title).
    StatePanel,
    /// A timer.
    Timer,
    /// A Byzantine behaviour.
    ByzantineBehaviour,
    /// One of the lab's own commands.
    LabCommand,
    /// A message text whose original wording is part of the trace hash, or can be matched by a lesson's goal.
    RewordedText,
}

/// The title of an ID, with an optional alias and the details that its kind needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Name {
    pub(super) kind: NameKind,
    pub(super) id: &'static str,
    pub(super) title: &'static str,
    pub(super) alias: &'static str,
    detail: KindSpecificNameData,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum KindSpecificNameData {
    NoDetail,
    Setting {
        real_system_setting_name: &'static str,
        heading_when_off: &'static str,
        heading_when_on: &'static str,
    },
    Guarantee {
        violation_name: &'static str,
        has_headline_in_sentence: bool,
        detects_lost_writes: bool,
    },
    LabCommand {
        sentence_template: &'static str,
    },
    HigherIsBetter,
}

impl Name {
    const fn new(kind: NameKind, id: &'static str, title: &'static str) -> Self {
        Self { kind, id, title, alias: "", detail: KindSpecificNameData::NoDetail }
    }

    /// Gives a setting that holds a number, a duration or a choice its title, such as "Election timeout".
    pub const fn setting(id: &'static str, title: &'static str) -> Self {
        Self::switch(id, title, "", "")
    }

    /// An on/off setting, with a heading for each state: "Pre-vote", "Without pre-vote", "With pre-vote".
    pub const fn switch(
        id: &'static str,
        title: &'static str,
        heading_when_off: &'static str,
        heading_when_on: &'static str,
    ) -> Self {
        Self {
            detail: KindSpecificNameData::Setting {
                real_system_setting_name: "",
                heading_when_off,
                heading_when_on,
            },
            ..Self::new(NameKind::Setting, id, title)
        }
    }

    /// A pothole, with a heading for the correct code and one for the bug: "With fencing", "Without fencing". Its title is
    /// [`Pothole::title`](crate::lab::Pothole::title).
    pub const fn pothole(id: &'static str, off_heading: &'static str, on_heading: &'static str) -> Self {
        Self::switch(id, "", off_heading, on_heading)
    }

    /// One value of a setting. `id` is `SETTING=VALUE`; an alias is only the new value.
    pub const fn choice(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Choice, id, title)
    }

    /// An `always` invariant, with its standard name and the name of its violation: "Durability", "Lost write". Its definition
    /// is [`Invariant::doc`](crate::lab::Invariant::doc).
    pub const fn guarantee(id: &'static str, title: &'static str, violation_name: &'static str) -> Self {
        let detail = KindSpecificNameData::Guarantee {
            violation_name,
            has_headline_in_sentence: false,
            detects_lost_writes: false,
        };
        Self { detail, ..Self::new(NameKind::Guarantee, id, title) }
    }

    /// Gives a coverage goal (a `sometimes` invariant) its title, which is a statement such as "A lease expires".
    pub const fn goal(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Guarantee, id, title)
    }

    /// Gives a measure its title, such as "Median latency".
    pub const fn measure(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Measure, id, title)
    }

    /// Gives a kind of fact its title, such as "Lease expired".
    pub const fn fact(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Fact, id, title)
    }

    /// Gives an inspector field its title, such as "Commit index".
    pub const fn field(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Field, id, title)
    }

    /// A kind of message, as a singular noun that fits "the … from n1 is lost": "vote request".
    pub const fn message(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Message, id, title)
    }

    /// A role, as a noun that fits "n1 is a …" or "n1 is the …": "participant".
    pub const fn role(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Role, id, title)
    }

    /// Names a strip (a view below the canvas) with the label of its tab, such as "Consumer group".
    pub const fn state_panel(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::StatePanel, id, title)
    }

    /// Gives a timer its title, such as "election", which must fit the phrase "n1's … timer".
    pub const fn timer(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Timer, id, title)
    }

    /// Gives a Byzantine behaviour its title, which is a noun phrase such as "equivocation".
    pub const fn byzantine_behaviour(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::ByzantineBehaviour, id, title)
    }

    /// One of the lab's commands, with a title for menus ("Write") and a sentence that describes one use of it.
    ///
    /// In `sentence_template`, `{who}` is the actor and `{1}`, `{2}`, … are the words after it. `{rest}` is all the words after the
    /// highest numbered one. Alternatives are separated by ` | `, and the first whose words are all present is used:
    /// `"{who} reads {1} | {who} reads every key"`. A trailing `to n2` is described as "via n2", unless the sentence uses that word.
    pub const fn command(id: &'static str, title: &'static str, sentence_template: &'static str) -> Self {
        Self {
            detail: KindSpecificNameData::LabCommand { sentence_template },
            ..Self::new(NameKind::LabCommand, id, title)
        }
    }

    /// A text whose released wording must keep working, because it is hashed or because goals can match it. Goals accept both
    /// wordings. Each `{}` in `released` matches any text, which `current` repeats as `{}` in the same order, or as `{1}`, `{2}`.
    pub const fn reworded(released: &'static str, current: &'static str) -> Self {
        Self::new(NameKind::RewordedText, released, current)
    }

    /// Adds an alias that users see and may type, for an ID that is not the standard term.
    pub const fn with_alias(self, alias: &'static str) -> Self {
        Self { alias, ..self }
    }

    /// Names the corresponding setting of a real system or paper: "Kafka: min.insync.replicas".
    ///
    /// # Panics
    /// At compile time, if this is not a setting.
    pub const fn with_equivalent(self, real_system_setting_name: &'static str) -> Self {
        let KindSpecificNameData::Setting { heading_when_off, heading_when_on, .. } = self.detail else {
            panic!("only a setting has a counterpart")
        };
        Self {
            detail: KindSpecificNameData::Setting {
                real_system_setting_name,
                heading_when_off,
                heading_when_on,
            },
            ..self
        }
    }

    /// Declares that the monitor's sentences for this guarantee start with a short clause and a colon, such as "offset 16 was
    /// never processed: …". Headlines then show that clause instead of the violation's name.
    ///
    /// # Panics
    /// At compile time, if this is not a guarantee.
    pub const fn with_headline_from_sentence(self) -> Self {
        let KindSpecificNameData::Guarantee { violation_name, detects_lost_writes, .. } = self.detail else {
            panic!("only a guarantee has a headline")
        };
        Self {
            detail: KindSpecificNameData::Guarantee {
                violation_name,
                has_headline_in_sentence: true,
                detects_lost_writes,
            },
            ..self
        }
    }

    /// Declares that a violation of this guarantee means that an acknowledged write was lost. Headlines report such a violation
    /// before any other, and name the lost value if the monitor's sentence gives it in parentheses.
    ///
    /// # Panics
    /// At compile time, if this is not a guarantee.
    pub const fn detects_lost_writes(self) -> Self {
        let KindSpecificNameData::Guarantee { violation_name, has_headline_in_sentence, .. } = self.detail
        else {
            panic!("only a guarantee can detect lost writes")
        };
        Self {
            detail: KindSpecificNameData::Guarantee {
                violation_name,
                has_headline_in_sentence,
                detects_lost_writes: true,
            },
            ..self
        }
    }

    /// Declares that higher values of this measure are better, so that a sweep reports its lowest values as the worst.
    ///
    /// # Panics
    /// At compile time, if this is not a measure.
    pub const fn higher_is_better(self) -> Self {
        assert!(matches!(self.kind, NameKind::Measure), "only a measure has better and worse values");
        Self { detail: KindSpecificNameData::HigherIsBetter, ..self }
    }

    /// Whether [`Name::higher_is_better`] applies.
    pub fn is_higher_value_better(&self) -> bool {
        self.detail == KindSpecificNameData::HigherIsBetter
    }

    /// What the ID identifies.
    pub fn kind(&self) -> NameKind {
        self.kind
    }

    /// The ID.
    pub fn id(&self) -> &'static str {
        self.id
    }

    /// The title. It is empty for a pothole; [`DisplayNames::title`](super::DisplayNames::title) covers that case.
    pub fn title(&self) -> &'static str {
        self.title
    }

    /// The alias, if there is one.
    pub fn alias_word(&self) -> Option<&'static str> {
        non_empty(self.alias)
    }

    /// The corresponding setting of a real system, if there is one.
    pub fn equivalent_setting_in_real_system(&self) -> Option<&'static str> {
        let KindSpecificNameData::Setting { real_system_setting_name, .. } = self.detail else { return None };
        non_empty(real_system_setting_name)
    }

    /// The headings for a switch or pothole when it is off and when it is on.
    pub fn toggle_state_headings(&self) -> Option<(&'static str, &'static str)> {
        let KindSpecificNameData::Setting { heading_when_off, heading_when_on, .. } = self.detail else {
            return None;
        };
        non_empty(heading_when_off).zip(non_empty(heading_when_on))
    }

    /// The name of a guarantee's violation.
    pub fn violation_name(&self) -> Option<&'static str> {
        let KindSpecificNameData::Guarantee { violation_name, .. } = self.detail else { return None };
        Some(violation_name)
    }

    /// Whether [`Name::with_headline_from_sentence`] applies.
    pub fn derives_headline_from_sentence(&self) -> bool {
        matches!(self.detail, KindSpecificNameData::Guarantee { has_headline_in_sentence: true, .. })
    }

    /// Whether [`Name::detects_lost_writes`] applies.
    pub fn is_lost_write_guarantee(&self) -> bool {
        matches!(self.detail, KindSpecificNameData::Guarantee { detects_lost_writes: true, .. })
    }

    pub(super) fn sentence_template(&self) -> Option<&'static str> {
        let KindSpecificNameData::LabCommand { sentence_template } = self.detail else { return None };
        Some(sentence_template)
    }
}

fn non_empty(text: &'static str) -> Option<&'static str> {
    (!text.is_empty()).then_some(text)
}

crate::deprecated::aliases!(names::name);
