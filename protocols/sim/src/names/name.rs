//! One entry in a lab's table of names.

/// The kind of thing that an ID names, such as a setting or a timer. Each kind has its own namespace.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NameKind {
    /// A setting of the lab, or the switch that enables a pothole (a planted bug).
    Setting,
    /// One value of a setting, written `SETTING=VALUE`.
    Choice,
    /// An invariant: a guarantee (`always`) or a coverage goal (`sometimes`).
    Guarantee,
    /// A metric that is computed from a run, such as median latency.
    Measure,
    /// A kind of fact, which is an event that an actor reports, such as "Lease expired".
    Fact,
    /// A named part of an actor's state that the app's inspector shows, such as the commit index.
    Field,
    /// A kind of message.
    Message,
    /// A role: the label of a [`Role`](crate::trace::timeline_data::Role), or the word in a selector such as `@leader`.
    Role,
    /// A state panel below the cluster diagram, identified by [`StatePanel::title`](crate::view::StatePanel::title).
    StatePanel,
    /// A timer that actors can set, such as the election timer.
    Timer,
    /// A way in which a Byzantine node can misbehave, such as equivocation.
    ByzantineBehaviour,
    /// One of the lab's own commands.
    LabCommand,
}

/// An entry in a lab's table of display names. It maps one ID to the title that users read. Some kinds carry extra data, such as
/// the name of a guarantee's violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Name {
    pub(super) kind: NameKind,
    pub(super) id: &'static str,
    pub(super) title: &'static str,
    detail: NameDetails,
    is_always_stated: bool,
    is_gradual: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum NameDetails {
    NoDetails,
    Setting {
        real_world_setting_name: &'static str,
        switched_off_heading: &'static str,
        switched_on_heading: &'static str,
    },
    Guarantee {
        violation_name: &'static str,
        has_headline_in_violation_text: bool,
        detects_lost_writes: bool,
    },
    LabCommand {
        sentence_template: &'static str,
    },
    Message {
        paper_name: &'static str,
    },
    HigherIsBetter,
    SuccessRate,
}

impl Name {
    const fn new(kind: NameKind, id: &'static str, title: &'static str) -> Self {
        Self { kind, id, title, detail: NameDetails::NoDetails, is_always_stated: false, is_gradual: false }
    }

    /// Sets the title of a setting, such as "Election timeout". Use it for a number, a duration or a choice; an on/off setting
    /// uses [`Name::switch`].
    pub const fn setting(id: &'static str, title: &'static str) -> Self {
        Self::switch(id, title, "", "")
    }

    /// Gives an on/off setting its title, such as "Pre-vote", and a heading for each state, such as "Without pre-vote" and "With
    /// pre-vote".
    pub const fn switch(
        id: &'static str,
        title: &'static str,
        switched_off_heading: &'static str,
        switched_on_heading: &'static str,
    ) -> Self {
        Self {
            detail: NameDetails::Setting {
                real_world_setting_name: "",
                switched_off_heading,
                switched_on_heading,
            },
            ..Self::new(NameKind::Setting, id, title)
        }
    }

    /// Gives a pothole (a planted bug) a heading for when it is off, such as "With fencing", and one for when it is on, such as
    /// "Without fencing". Its title comes from [`Pothole::title`](crate::lab::Pothole::title).
    pub const fn pothole(id: &'static str, off_heading: &'static str, on_heading: &'static str) -> Self {
        Self::switch(id, "", off_heading, on_heading)
    }

    /// Sets the title for one value of a multiple-choice setting. `id` has the form `SETTING=VALUE`, such as `store=fencing`.
    pub const fn choice(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Choice, id, title)
    }

    /// Gives a guarantee (an `always` invariant) its title, such as "Durability", and a name for its violation, such as "Lost
    /// write". The guarantee's definition is in [`Invariant::doc`](crate::lab::Invariant::doc).
    pub const fn guarantee(id: &'static str, title: &'static str, violation_name: &'static str) -> Self {
        let detail = NameDetails::Guarantee {
            violation_name,
            has_headline_in_violation_text: false,
            detects_lost_writes: false,
        };
        Self { detail, ..Self::new(NameKind::Guarantee, id, title) }
    }

    /// Gives a coverage goal its title, which is a statement such as "A lease expires". A coverage goal (a `sometimes` invariant)
    /// is a situation that at least one run should reach.
    pub const fn coverage(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Guarantee, id, title)
    }

    /// Sets the title of a metric that is computed from a run, such as "Median latency".
    pub const fn measure(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Measure, id, title)
    }

    /// Sets the title for a kind of fact (an event that an actor reports), such as "Lease expired".
    pub const fn fact(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Fact, id, title)
    }

    /// Sets the title of a field of an actor's state, such as "Commit index". The app shows these fields in its inspector.
    pub const fn field(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Field, id, title)
    }

    /// Gives a kind of message its title, such as "vote request". It must be a singular noun that fits "the … from n1 is lost".
    pub const fn message(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Message, id, title)
    }

    /// Gives a role its title, such as "participant", which must fit the phrase "n1 is a …" or "n1 is the …".
    pub const fn role(id: &'static str, title: &'static str) -> Self {
        Self::new(NameKind::Role, id, title)
    }

    /// Gives a state panel (a view below the cluster diagram) the label of its tab, such as "Consumer group".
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

    /// Sets the menu title of one of the lab's commands, such as "Write". `sentence_template` gives the sentence that describes a
    /// use of the command.
    ///
    /// In `sentence_template`, `{who}` is the actor and `{1}`, `{2}`, … are the words after it. `{rest}` is all the words after the
    /// highest numbered one. Alternatives are separated by ` | `, and the first whose words are all present is used:
    /// `"{who} reads {1} | {who} reads every key"`. A trailing `to n2` is described as "via n2", unless the sentence uses that word.
    pub const fn command(id: &'static str, title: &'static str, sentence_template: &'static str) -> Self {
        Self {
            detail: NameDetails::LabCommand { sentence_template },
            ..Self::new(NameKind::LabCommand, id, title)
        }
    }

    /// Gives a message the one-word name that its paper or real system uses, such as `RequestVote`. It is the message's title
    /// in the list of moves.
    ///
    /// # Panics
    /// At compile time, if this is not a message.
    pub const fn with_paper_name(self, paper_name: &'static str) -> Self {
        assert!(matches!(self.kind, NameKind::Message), "only a message has a paper name");
        Self { detail: NameDetails::Message { paper_name }, ..self }
    }

    /// Marks a setting that an engineer would ask about first, so that every story states it, even at its default.
    pub const fn always_stated(self) -> Self {
        Self { is_always_stated: true, ..self }
    }

    /// See [`Name::always_stated`].
    pub fn is_always_stated(&self) -> bool {
        self.is_always_stated
    }

    /// Marks a guarantee about a rate, whose violation builds up over a period instead of happening at one event.
    pub const fn gradual(self) -> Self {
        Self { is_gradual: true, ..self }
    }

    /// See [`Name::gradual`].
    pub fn is_gradual(&self) -> bool {
        self.is_gradual
    }

    /// The name that [`Name::with_paper_name`] set, if any.
    pub fn paper_name(&self) -> Option<&'static str> {
        match self.detail {
            NameDetails::Message { paper_name } => Some(paper_name),
            _ => None,
        }
    }

    /// Names the corresponding setting of a real system or paper: "Kafka: min.insync.replicas".
    ///
    /// # Panics
    /// At compile time, if this is not a setting.
    pub const fn with_real_world_equivalent(self, real_world_setting_name: &'static str) -> Self {
        let NameDetails::Setting { switched_off_heading, switched_on_heading, .. } = self.detail else {
            panic!("only a setting has a counterpart")
        };
        Self {
            detail: NameDetails::Setting {
                real_world_setting_name,
                switched_off_heading,
                switched_on_heading,
            },
            ..self
        }
    }

    /// Makes the one-line summary of a run quote this guarantee's violation, instead of giving the violation's generic name. Each
    /// violation's description must then start with a short clause and a colon, such as "offset 16 was never processed: …". That
    /// clause is what the summary shows.
    ///
    /// # Panics
    /// At compile time, if this is not a guarantee.
    pub const fn with_headline_from_violation_text(self) -> Self {
        let NameDetails::Guarantee { violation_name, detects_lost_writes, .. } = self.detail else {
            panic!("only a guarantee has a headline")
        };
        Self {
            detail: NameDetails::Guarantee {
                violation_name,
                has_headline_in_violation_text: true,
                detects_lost_writes,
            },
            ..self
        }
    }

    /// Declares that a violation of this guarantee means that an acknowledged write was lost. The one-line summary of a run
    /// reports such a violation before any other. It also names the lost value, if the violation's description gives it in
    /// parentheses.
    ///
    /// # Panics
    /// At compile time, if this is not a guarantee.
    pub const fn with_lost_write_detection(self) -> Self {
        let NameDetails::Guarantee { violation_name, has_headline_in_violation_text, .. } = self.detail
        else {
            panic!("only a guarantee can detect lost writes")
        };
        Self {
            detail: NameDetails::Guarantee {
                violation_name,
                has_headline_in_violation_text,
                detects_lost_writes: true,
            },
            ..self
        }
    }

    /// Declares that higher values of this metric are better. A summary of many runs then reports its lowest values as the worst.
    ///
    /// # Panics
    /// At compile time, if this is not a measure.
    pub const fn higher_is_better(self) -> Self {
        assert!(matches!(self.kind, NameKind::Measure), "only a measure has better and worse values");
        Self { detail: NameDetails::HigherIsBetter, ..self }
    }

    /// Whether this is a metric for which higher values are better, as declared with [`Name::higher_is_better`].
    pub fn is_higher_value_better(&self) -> bool {
        matches!(self.detail, NameDetails::HigherIsBetter | NameDetails::SuccessRate)
    }

    /// Declares that this metric is the share of requests that succeed, so that a failed request explains a low value.
    ///
    /// # Panics
    /// At compile time, if this is not a measure.
    pub const fn success_rate(self) -> Self {
        Self { detail: NameDetails::SuccessRate, ..self.higher_is_better() }
    }

    /// Whether this metric was declared with [`Name::success_rate`].
    pub fn is_success_rate(&self) -> bool {
        self.detail == NameDetails::SuccessRate
    }

    /// The kind of thing that this entry names, such as a setting or a timer.
    pub fn kind(&self) -> NameKind {
        self.kind
    }

    /// The ID that this entry gives a title to, as it appears in links, lesson files and JSON.
    pub fn id(&self) -> &'static str {
        self.id
    }

    /// The title that users read. It is empty for a pothole (a planted bug), which has a title of its own: use
    /// [`DisplayNames::title`](super::DisplayNames::title) to get that.
    pub fn title(&self) -> &'static str {
        self.title
    }

    /// The corresponding setting of a real system, if there is one.
    pub fn real_world_equivalent(&self) -> Option<&'static str> {
        let NameDetails::Setting { real_world_setting_name, .. } = self.detail else { return None };
        non_empty(real_world_setting_name)
    }

    /// The headings `(when off, when on)` of an on/off setting or a planted bug, such as "Without pre-vote" and "With pre-vote".
    /// `None` for any other entry.
    pub fn headings_for_toggle_states(&self) -> Option<(&'static str, &'static str)> {
        let NameDetails::Setting { switched_off_heading, switched_on_heading, .. } = self.detail else {
            return None;
        };
        non_empty(switched_off_heading).zip(non_empty(switched_on_heading))
    }

    /// What a violation of this guarantee is called, such as "Lost write". `None` if the entry is not a guarantee.
    pub fn violation_name(&self) -> Option<&'static str> {
        let NameDetails::Guarantee { violation_name, .. } = self.detail else { return None };
        Some(violation_name)
    }

    /// Whether a run's headline for a violation of this guarantee is the first clause of the violation's description, as declared
    /// with [`Name::with_headline_from_violation_text`].
    pub fn takes_headline_from_violation_text(&self) -> bool {
        matches!(self.detail, NameDetails::Guarantee { has_headline_in_violation_text: true, .. })
    }

    /// Whether violating this guarantee means that an acknowledged write was lost, as declared with
    /// [`Name::with_lost_write_detection`].
    pub fn is_lost_write_guarantee(&self) -> bool {
        matches!(self.detail, NameDetails::Guarantee { detects_lost_writes: true, .. })
    }

    pub(super) fn sentence_template(&self) -> Option<&'static str> {
        let NameDetails::LabCommand { sentence_template } = self.detail else { return None };
        Some(sentence_template)
    }
}

fn non_empty(text: &'static str) -> Option<&'static str> {
    (!text.is_empty()).then_some(text)
}
