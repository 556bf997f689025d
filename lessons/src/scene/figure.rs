//! Parses a `scene:` line.

use run::pictures::diagram::{BarSpec, Colouring, DetailSpec, FieldBarSpec, Template};
use run::pictures::lineup::LineupSpec;
use run::pictures::scene::{BoardSpec, Figure, FigureContent, PanelSpec};
use sim::ActorId;

use crate::LessonStep;
use crate::condition::with_json_boolean;
use crate::format::file::Numbered;
use crate::format::suggestions::{suggestion, unknown_word_message};

/// The first words of a `scene:` line that do not name one of the lab's panels.
pub(super) const FIGURE_KINDS: [&str; 6] = ["messages", "cluster", "moves", "orders", "code", "workbench"];
/// The options of a message diagram. Any other name is read as a subject.
pub(super) const DIAGRAM_OPTIONS: [&str; 21] = [
    "from", "only", "except", "fold", "brief", "dashed", "label", "while", "note", "roles", "to", "hide",
    "cut", "facts", "value", "bar", "detail", "colour", "color", "keep", "shade",
];
/// Keeps a range such as `n1..n30000` from making a huge list.
const MAX_ACTORS_IN_RANGE: u16 = 64;

/// Where a figure's period begins.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) enum Start {
    /// After the current step's `first:` actions.
    #[default]
    Step,
    /// Before them.
    Setup,
    Run,
    /// After the `first:` actions of the step with this ID.
    Earlier(String),
    /// Before the `first:` actions of the step with this ID.
    EarlierSetup(String),
}

/// A parsed `scene:` line. Its figure still lacks what only a run can supply: its first event, and the event to shade.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct FigureLine {
    /// Its number in the file, from 1.
    pub number: usize,
    pub figure: Figure,
    pub start: Start,
    /// The letter of the mark whose past and future are shaded.
    pub shade: Option<char>,
}

/// Whether the text after `scene:` is meant as a figure. A lesson written before there were scenes may have prose there.
pub(crate) fn resembles_figure(value: &str) -> bool {
    let mut words = value.split('|').next().unwrap_or_default().split_whitespace();
    let is_argument =
        |word: &str| word.contains('=') || word.contains("..") || word.parse::<ActorId>().is_ok();
    words.next().is_some_and(|kind| FIGURE_KINDS.contains(&kind) || words.all(is_argument))
}

impl LessonStep {
    /// Parses and adds the `scene:` line with this number. The step follows the steps `earlier`.
    pub(crate) fn add_scene_line(
        &mut self,
        line: usize,
        text: &str,
        earlier: &[LessonStep],
    ) -> Result<(), String> {
        let figure = FigureLine::parse(line, text)?;
        match &self.scene[..] {
            [] => {}
            [other] if figure.is_some() && other.value.is_some() => {}
            [_] => return Err("“scene: workbench” must be the step's only “scene:” line".to_owned()),
            _ => return Err("a step can have at most two “scene:” lines".to_owned()),
        }

        if let Some(Start::Earlier(id) | Start::EarlierSetup(id)) =
            figure.as_ref().map(|figure| &figure.start)
            && self.id != *id
            && earlier.iter().all(|step| step.id != *id)
        {
            return Err(format!("“from=” names the step “{id}”, but no earlier step has that ID"));
        }
        self.scene.push(Numbered { line, value: figure });
        Ok(())
    }
}

impl FigureLine {
    /// Returns `None` for `workbench`, which is no figure.
    pub(crate) fn parse(number: usize, value: &str) -> Result<Option<Self>, String> {
        let mut parts = value.splitn(3, '|').map(str::trim);
        let mut words = parts.next().unwrap_or_default().split_whitespace();
        let mut text = || parts.next().filter(|text| !text.is_empty()).map(str::to_owned);
        let title = text();
        let caption = text();

        let kind = words.next().ok_or("“scene:” needs a figure, as in “scene: messages n1 n2”")?;
        let words: Vec<&str> = words.collect();

        let content = match (kind, &words[..]) {
            ("workbench", []) if title.is_none() && caption.is_none() => return Ok(None),
            ("workbench", _) => return Err("nothing can follow “scene: workbench”".to_owned()),
            ("code", [name, ..]) if !name.contains('=') => FigureContent::Code((*name).to_owned()),
            ("code", _) => return Err("“scene: code” needs the name of a function or a rule".to_owned()),
            ("moves", _) => FigureContent::Moves(BoardSpec::default()),
            ("orders", _) => FigureContent::Orders { is_editable: false },
            ("systems", _) => FigureContent::Systems(LineupSpec::default()),
            ("cluster", _) => FigureContent::Cluster(Vec::new()),
            ("messages", _) => FigureContent::Messages(Box::default()),
            (id, _) => FigureContent::Panel(PanelSpec { id: id.to_owned(), ..PanelSpec::default() }),
        };

        let figure = Figure { title, caption, content };
        let mut line = Self { number, figure, start: Start::Step, shade: None };
        for word in words.into_iter().skip(usize::from(kind == "code")) {
            match word.split_once('=') {
                Some((name, value)) if name.is_empty() || value.trim_matches(',').is_empty() => {
                    return Err(format!("“{word}” needs a name and a value, with no spaces, as in slot=1"));
                }
                Some((name, value)) => line.set_option(name, value)?,
                None => line.add_actors(word)?,
            }
        }
        Ok(Some(line))
    }

    /// The actors that the line names.
    pub(crate) fn actors(&self) -> &[ActorId] {
        match &self.figure.content {
            FigureContent::Cluster(actors) => actors,
            FigureContent::Messages(spec) => &spec.actors,
            FigureContent::Panel(spec) => &spec.actors,
            FigureContent::Moves(spec) => &spec.actors,
            FigureContent::Code(_) | FigureContent::Orders { .. } | FigureContent::Systems(_) => &[],
        }
    }

    fn add_actors(&mut self, word: &str) -> Result<(), String> {
        let actors = match &mut self.figure.content {
            FigureContent::Cluster(actors) => actors,
            FigureContent::Messages(spec) => &mut spec.actors,
            FigureContent::Panel(spec) => &mut spec.actors,
            FigureContent::Moves(spec) => &mut spec.actors,
            FigureContent::Orders { .. } => {
                return Err(format!(
                    "“scene: orders” takes no “{word}”. Put the scope in a “check orders” action"
                ));
            }
            FigureContent::Systems(_) => {
                return Err(format!(
                    "“scene: systems” takes no “{word}”. List the systems as in rows=raft,log:acks=1"
                ));
            }
            FigureContent::Code(_) => {
                return Err(format!("“scene: code” takes one name, so remove “{word}”"));
            }
        };

        for actor in parse_actors(word)? {
            if actors.contains(&actor) {
                return Err(format!("the figure lists {actor} twice"));
            }
            actors.push(actor);
        }
        Ok(())
    }

    fn set_option(&mut self, name: &str, value: &str) -> Result<(), String> {
        let list = || value.split(',').filter(|word| !word.is_empty()).map(str::to_owned);
        let subject = (name.to_owned(), value.to_owned());
        match (&mut self.figure.content, name) {
            (FigureContent::Systems(spec), _) => spec.set_option(name, value)?,
            (_, "from") => self.start = parse_start(value)?,
            (FigureContent::Moves(spec), _) => super::board::set_option(spec, name, value)?,
            (FigureContent::Orders { is_editable }, "edit") if value == "on" => *is_editable = true,
            (FigureContent::Orders { .. }, _) => {
                let advice = suggestion(name, ["edit"]);
                return Err(format!("the only option of “scene: orders” is “edit=on”{advice}"));
            }
            (FigureContent::Messages(spec), "only") => spec.only.extend(list()),
            (FigureContent::Messages(spec), "except") => spec.except.extend(list()),
            (FigureContent::Messages(spec), "fold") => spec.folded_kinds.extend(list()),
            (FigureContent::Messages(spec), "brief") => spec.brief_kinds.extend(list()),
            (FigureContent::Messages(spec), "dashed") => spec.dashed_kinds.extend(list()),
            (FigureContent::Messages(spec), "label") => spec.labels.push(parse_template(name, value)?),
            (FigureContent::Messages(spec), "while") => spec.field_bars.push(parse_field_bar(value)?),
            (FigureContent::Messages(spec), "note") => spec.notes.push(parse_template(name, value)?),
            (FigureContent::Messages(spec), "roles") => {
                for entry in list() {
                    spec.captions.push(parse_caption(&entry)?);
                }
            }
            (FigureContent::Messages(spec), "to") => {
                for word in list() {
                    spec.receivers.extend(parse_actors(&word)?);
                }
            }
            (FigureContent::Messages(spec), "hide") => {
                for word in list() {
                    match word.as_str() {
                        "requests" => spec.hides_requests = true,
                        "waits" => spec.hides_waits = true,
                        "faults" => spec.hides_faults = true,
                        _ => {
                            return Err(unknown_word_message(
                                "value of “hide=”",
                                &word,
                                &["requests", "waits", "faults"],
                            ));
                        }
                    }
                }
            }
            (FigureContent::Messages(spec), "cut") => spec.cut = Some(value.to_owned()),
            (FigureContent::Messages(spec), "facts") => spec.facts.extend(list()),
            (FigureContent::Messages(spec), "value") => spec.value = Some(value.to_owned()),
            (FigureContent::Messages(spec), "bar") => match value.split_once(":role=") {
                Some((noun, role)) => spec.role_bars.push((noun.replace('_', " "), role.to_owned())),
                None => spec.bars.push(parse_bar(value)?),
            },
            (FigureContent::Messages(spec), "detail") => {
                let (noun, name) = value.split_once(':').unwrap_or((value, value));
                spec.detail = Some(DetailSpec { noun: noun.replace('_', " "), name: name.to_owned() });
            }
            (FigureContent::Messages(spec), "colour" | "color") => {
                spec.colouring = match value {
                    "origin" => Colouring::Origin,
                    "sender" => Colouring::Sender,
                    "none" => Colouring::None,
                    subject => Colouring::Subject(subject.to_owned()),
                }
            }
            (FigureContent::Messages(spec), "keep") if value == "marks" => spec.is_limited_to_marks = true,
            (FigureContent::Messages(_), "keep") => return Err("“keep=” can only be “keep=marks”".to_owned()),
            (FigureContent::Messages(_), "shade") => {
                let letter = value.parse().ok().filter(char::is_ascii_uppercase);
                self.shade = Some(letter.ok_or("“shade=” needs a mark's letter, as in shade=A")?);
            }
            (FigureContent::Messages(_), "drag") => {
                return Err("only one of the lab's panels can have “drag=”".to_owned());
            }
            (FigureContent::Messages(spec), _) => spec.subjects.push(subject),
            (FigureContent::Panel(spec), "drag") => spec.handles.extend(list()),
            (FigureContent::Panel(spec), _) => spec.subjects.push(subject),
            (FigureContent::Cluster(_) | FigureContent::Code(_), _) => {
                let advice = suggestion(name, ["from"]);
                return Err(format!("only a message diagram or a panel can have “{name}=”{advice}"));
            }
        }
        Ok(())
    }
}

/// Parses an actor, or a range such as `n1..n5`.
pub(crate) fn parse_actors(word: &str) -> Result<Vec<ActorId>, String> {
    let (first, last) = word.split_once("..").unwrap_or((word, word));
    let (Ok(first), Ok(last)) = (first.parse::<ActorId>(), last.parse::<ActorId>()) else {
        return Err(format!("“{word}” is not a node or a client. Write n1, c1 or n1..n5"));
    };

    let length = last.number().checked_sub(first.number()).filter(|_| first.is_client() == last.is_client());
    if length.is_none_or(|length| length >= MAX_ACTORS_IN_RANGE) {
        return Err(format!(
            "“{word}” is not a range of up to {MAX_ACTORS_IN_RANGE} nodes or clients, such as n1..n5"
        ));
    }

    let actor = if first.is_client() { ActorId::client } else { ActorId::node };
    Ok((first.number()..=last.number()).map(actor).collect())
}

fn parse_start(value: &str) -> Result<Start, String> {
    match value.split_once('#') {
        None if value == "start" => Ok(Start::Run),
        None if value == "first" => Ok(Start::Setup),
        Some(("", id)) => Ok(Start::Earlier(id.to_owned())),
        Some(("first", id)) => Ok(Start::EarlierSetup(id.to_owned())),
        _ => Err(format!("“from={value}” must be from=start, from=first, from=#STEP or from=first#STEP")),
    }
}

fn parse_template(option: &str, value: &str) -> Result<Template, String> {
    Template::parse(value).ok_or_else(|| {
        format!("“{option}=” needs a kind and its words, with every brace closed, as in {option}=reply:ok")
    })
}

fn parse_caption(entry: &str) -> Result<(ActorId, String), String> {
    let parts = entry
        .split_once(':')
        .and_then(|(actor, caption)| Some((actor.parse().ok()?, caption.replace('_', " "))));
    parts.ok_or_else(|| "“roles=” needs actors and their roles, as in roles=n1:primary,n2:backup".to_owned())
}

fn parse_field_bar(text: &str) -> Result<FieldBarSpec, String> {
    let (noun, condition) = text
        .split_once(':')
        .ok_or("“while=” needs a label and a field, as in while=critical_section:state=held")?;
    let (field, value) = match condition.split_once('=') {
        Some((field, value)) => (field, Some(with_json_boolean(value).to_owned())),
        None => (condition, None),
    };
    Ok(FieldBarSpec { noun: noun.replace('_', " "), field: field.to_owned(), value })
}

fn parse_bar(value: &str) -> Result<BarSpec, String> {
    let parts = value.split_once(':').and_then(|(noun, facts)| Some((noun, facts.split_once("..")?)));
    let (noun, (start, ends)) = parts.ok_or(
        "“bar=” needs a noun and the facts that start and end it, as in bar=lease:gives..expired,freed",
    )?;
    let ends = ends.split(',').map(str::to_owned).collect();
    Ok(BarSpec { noun: noun.replace('_', " "), start: start.to_owned(), ends })
}
