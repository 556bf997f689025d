//! Checks that a finished step's figures exist, that they are not empty, and that they show what its marks point at.

use run::Playback;
use run::pictures::diagram::{DiagramSpec, MessageDiagram, SubjectUse};
use run::pictures::scene::{Candidates, FigureContent, PanelSpec, Scene, Target};
use sim::ActorId;
use sim::lab::code::{Language, TokenKind};
use sim::names::NameKind;
use sim::rules::RuleCard;

use super::FigureLine;
use super::candidates::places_in;
use super::figure::{DIAGRAM_OPTIONS, FIGURE_KINDS};
use super::mark::{MarkSpec, TargetSpec};
use super::resolve::Resolution;
use super::tracking::{Match, TrackedMark, panel_shows};
use crate::check::{LessonCheckReport, LessonProblem};
use crate::condition::Condition;
use crate::condition::validation::ConditionValidator;
use crate::condition::vocabulary::{KnownLabNames, LabNameCategory};
use crate::format::file::AnswerChoice;
use crate::format::suggestions::{suggestion, unknown_word_message};
use crate::{LessonSession, LessonStep};
use text::spelling::closest_match;

pub(crate) struct SceneChecker<'a> {
    session: &'a LessonSession,
    playback: &'a Playback,
    problems: Vec<LessonProblem>,
}

impl<'a> SceneChecker<'a> {
    /// Adds the problems of the current step, which must be done, to `report`.
    pub(crate) fn check(session: &'a LessonSession, playback: &'a Playback, report: &mut LessonCheckReport) {
        let mut checker = Self { session, playback, problems: Vec::new() };
        let resolution = session.resolve_with_reply(playback, session.correct_choice(playback));
        for line in &resolution.figures {
            for reason in checker.unknown_names(line) {
                checker.report(line.number, &reason);
            }
        }
        // No mark can be found in a figure that does not exist.
        if !checker.problems.is_empty() {
            return report.problems.extend(checker.problems);
        }
        report.warnings.extend(checker.empty_figure_warnings(&resolution));

        for choice in 0..session.choices().len().max(1) {
            let resolution = session.resolve_with_reply(playback, Some(choice));
            checker.check_marks(&resolution);
            checker.check_shading(&resolution);
        }
        report.problems.extend(checker.problems);
    }

    fn empty_figure_warnings(&self, resolution: &Resolution) -> Vec<LessonProblem> {
        let step = self.session.step();
        let Some(scene) = resolution.scene().filter(|_| step.is_about_run()) else { return Vec::new() };
        let is_empty = |line: &&FigureLine| match &line.figure.content {
            FigureContent::Messages(spec) => MessageDiagram::of(self.playback, spec, &scene.marks).is_empty(),
            FigureContent::Panel(spec) => self.playback.is_panel_empty(spec),
            FigureContent::Orders { is_editable } => !is_editable && self.playback.order_check().is_none(),
            FigureContent::Cluster(_)
            | FigureContent::Code(_)
            | FigureContent::Moves(_)
            | FigureContent::Systems(_) => false,
        };

        let reason = "the figure is still empty when the step is complete. A figure begins after the step's “first:” line, so \
            add “from=first” or “from=start” if it is about earlier events";
        let empty = resolution.figures.iter().filter(is_empty);
        empty.map(|line| LessonProblem::in_step(step, line.number, reason)).collect()
    }

    /// Returns the problems of the candidates of the current step's question, which must be open.
    pub(crate) fn check_candidates(session: &'a LessonSession, playback: &'a Playback) -> Vec<LessonProblem> {
        let mut checker = Self { session, playback, problems: Vec::new() };
        if session.step().choice_targets().next().is_none() {
            return checker.problems;
        }

        let scene = session.resolve_with_reply(playback, None).scene();
        match scene.as_ref().and_then(|scene| Some((scene, scene.candidates.as_ref()?))) {
            Some((scene, candidates)) => checker.check_places(scene, candidates),
            None => checker.report(
                session.step().lines.predict,
                "the choices have targets, but the step has no figure to point at. Add a “scene:” line",
            ),
        }
        checker.problems
    }

    fn check_places(&mut self, scene: &Scene, candidates: &Candidates) {
        let session = self.session;
        let figure = &scene.figures[candidates.figure].content;
        let targets = candidates.targets.iter().map(|(_, target)| target);
        let places = places_in(figure, targets, &scene.marks, self.playback);
        let choice = |candidate: usize| &session.choices()[candidates.targets[candidate].0];

        for (candidate, own) in places.iter().enumerate() {
            let AnswerChoice { text, line, .. } = choice(candidate);
            if own.is_empty() {
                let reason = format!(
                    "the target of the choice “{text}” is not in the scene when the question is asked. One figure must show \
                     the targets of all choices"
                );
                self.report(*line, &reason);
            }

            let overlaps = |other: &Vec<_>| own.iter().any(|place| other.contains(place));
            if let Some(other) = places[..candidate].iter().position(overlaps) {
                let other = &choice(other).text;
                let reason = format!(
                    "the targets of the choices “{other}” and “{text}” overlap. Make them more specific"
                );
                self.report(*line, &reason);
            }
        }

        let marks = scene.marks.iter().map(|mark| &mark.target);
        let marked = places_in(figure, marks, &scene.marks, self.playback).concat();
        let is_marked = |candidate: &usize| places[*candidate].iter().any(|place| marked.contains(place));
        if let [only] = Vec::from_iter((0..places.len()).filter(is_marked))[..] {
            let AnswerChoice { text, line, .. } = choice(only);
            let reason = format!(
                "a mark in the step's text singles out the choice “{text}”. Move the mark to a reply"
            );
            self.report(*line, &reason);
        }
    }

    fn report(&mut self, line: usize, reason: &str) {
        let problem = LessonProblem::in_step(self.session.step(), line, reason);
        if !self.problems.contains(&problem) {
            self.problems.push(problem);
        }
    }

    fn unknown_names(&self, line: &FigureLine) -> Vec<String> {
        let playback = self.playback;
        let mut reasons =
            Vec::from_iter(line.actors().iter().filter_map(|actor| self.check_actor(*actor).err()));

        match &line.figure.content {
            FigureContent::Cluster(_) => {}
            FigureContent::Panel(spec) => {
                reasons.extend(
                    playback.panel(spec).err().map(|error| error + self.suggest_for_panel(spec).as_str()),
                );
                reasons.extend(super::handles::unknown_handles(spec, playback));
            }
            FigureContent::Moves(spec) => {
                reasons.extend(super::board::unknown_names(spec, playback));
                if !super::board::takes_moves(playback.run()) {
                    reasons.push("“scene: moves” needs “moves on” in a “first:” line".to_owned());
                }
            }
            FigureContent::Orders { .. } => {
                if !run::search::every_order::is_available(playback.run()) {
                    reasons.push("“scene: orders” needs a lab that runs a Python program".to_owned());
                }
            }
            FigureContent::Systems(spec) => {
                reasons.extend(
                    spec.systems
                        .is_empty()
                        .then(|| "“scene: systems” needs “rows=”, as in rows=raft,log:acks=1".to_owned()),
                );
                reasons.extend(spec.systems.iter().filter_map(|system| system.to_run(catalog::labs()).err()));
            }
            FigureContent::Code(name) => reasons.extend(self.check_code_name(name).err()),
            FigureContent::Messages(spec) => {
                let mut known = KnownLabNames::new(playback.run());
                known.add_names_from_playback(playback);
                for kind in
                    spec.only.iter().chain(&spec.except).chain(&spec.folded_kinds).chain(&spec.brief_kinds)
                {
                    reasons.extend(known.check_name(LabNameCategory::MessageType, kind).err());
                }

                for kind in spec.dashed_kinds.iter().chain(spec.labels.iter().map(|label| &label.kind)) {
                    let kind = playback.lab().names().current_id(NameKind::Message, kind);
                    reasons.extend(known.check_name(LabNameCategory::MessageType, kind).err());
                }
                for fact in spec.cut.iter().chain(spec.notes.iter().map(|note| &note.kind)) {
                    let fact = playback.lab().names().current_id(NameKind::Fact, fact);
                    reasons.extend(known.check_name(LabNameCategory::TraceFact, fact).err());
                }
                for (_, role) in &spec.role_bars {
                    let role = playback.lab().names().current_id(NameKind::Role, role);
                    reasons.extend(known.check_name(LabNameCategory::Role, role).err());
                }
                let actors = spec.captions.iter().map(|(actor, _)| actor).chain(&spec.receivers);
                reasons.extend(actors.filter_map(|actor| self.check_actor(*actor).err()));

                let in_bars = spec.bars.iter().flat_map(|bar| bar.ends.iter().chain([&bar.start]));
                for fact in spec.facts.iter().chain(in_bars).map(String::as_str).chain(spec.value_facts()) {
                    reasons.extend(known.check_name(LabNameCategory::TraceFact, fact).err());
                }
                match self.check_subjects(spec) {
                    Ok(()) => reasons.extend(MessageDiagram::of(playback, spec, &[]).unknown_names()),
                    Err(reason) => reasons.push(reason),
                }
            }
        }
        reasons
    }

    /// Checks that no subject is a misspelt option. The diagram cannot tell, because it compares a text under any name.
    fn check_subjects(&self, spec: &DiagramSpec) -> Result<(), String> {
        for (name, value) in &spec.subjects {
            let is_number = value.parse::<u64>().is_ok();
            let resembles_option = closest_match(name, DIAGRAM_OPTIONS).is_some();
            if is_number && !resembles_option {
                continue;
            }

            let SubjectUse { has_name, has_text } = SubjectUse::in_run(self.playback, name, value);
            if !has_name && (resembles_option || !has_text) {
                return Err(unknown_word_message("option", name, &DIAGRAM_OPTIONS));
            }
            if !has_text && !is_number {
                return Err(format!("no message is about “{value}”. Correct “{name}={value}”, or remove it"));
            }
        }
        Ok(())
    }

    /// Suggests a correction of the ID or of an option of a panel that cannot be drawn.
    fn suggest_for_panel(&self, spec: &PanelSpec) -> String {
        let Ok(panel) = self.playback.panel(&PanelSpec { subjects: Vec::new(), ..spec.clone() }) else {
            let panels = self.playback.panels();
            let ids = panels.iter().map(|panel| panel.id.as_str());
            return suggestion(&spec.id, ids.chain(FIGURE_KINDS).chain(["history", "models"]));
        };

        let options = Vec::from_iter(panel.subjects.iter().map(|(name, _)| *name).chain(["from", "drag"]));
        let unknown = spec.subjects.iter().find(|(name, _)| !options.contains(&name.as_str()));
        unknown.map(|(name, _)| suggestion(name, options)).unwrap_or_default()
    }

    fn check_actor(&self, actor: ActorId) -> Result<(), String> {
        let timeline = self.playback.timeline();
        if timeline.lane(actor).is_some() {
            return Ok(());
        }
        let known = Vec::from_iter(timeline.lanes.iter().map(|lane| lane.actor.to_string()));
        Err(format!("{actor} is not a node or client of this run, which has {}", known.join(", ")))
    }

    fn check_code_name(&self, name: &str) -> Result<(), String> {
        let lab = self.playback.lab();
        let parameters = self.playback.parameters();
        let program = parameters.code().map(|code| code.text()).or(lab.code(parameters)).unwrap_or_default();
        let card = RuleCard::parse(lab.card()).ok();

        let mut known = function_names(program);
        known.extend(card.iter().flat_map(|card| &card.rules).map(|rule| rule.id.as_str()));
        if known.contains(&name) {
            Ok(())
        } else {
            Err(unknown_word_message("function or rule", name, &known))
        }
    }

    fn check_marks(&mut self, resolution: &Resolution) {
        let scene = resolution.scene();
        for mark in &resolution.marks {
            let phrase = mark.phrase(self.session.step());
            for tracked in &mark.targets {
                let reason = match tracked.to_match(&resolution.figures, self.playback) {
                    Some(found) => self.check_match(&tracked.spec, &found, scene.as_ref()),
                    None => Some(self.explain_no_match(&tracked.spec)),
                };
                if let Some(reason) = reason {
                    self.report(phrase.line, &format!("in the mark “{}”: {reason}", phrase.plain_text()));
                }
            }
        }
    }

    /// Says what is wrong with a target that has matched something. The workbench, which is no scene, shows everything.
    fn check_match(&self, spec: &TargetSpec, found: &Match, scene: Option<&Scene>) -> Option<String> {
        self.unknown_actor(spec).or_else(|| {
            (!shows(scene?, &found.target, self.playback)).then(|| {
                format!(
                    "{spec} matches nothing in the scene's figures, although it is in the run ({}). Add its actor, message or \
                     fact to a figure",
                    found.descriptions[0]
                )
            })
        })
    }

    fn unknown_actor(&self, spec: &TargetSpec) -> Option<String> {
        let TargetSpec::Actors(actors) = spec else { return None };
        actors.iter().find_map(|actor| self.check_actor(*actor).err())
    }

    fn explain_no_match(&self, spec: &TargetSpec) -> String {
        let reason = match spec {
            // Validation plays sample runs, so it is used only to explain a failure.
            TargetSpec::Events(_, call) => {
                ConditionValidator::new(Some(self.playback.run())).validate_value_expression(call).err()
            }
            TargetSpec::Actors(_) => self.unknown_actor(spec),
            TargetSpec::Items(_) => Some(format!("{spec} matches nothing in the scene's panels")),
        };
        reason.unwrap_or_else(|| {
            format!("{spec} matches nothing in the scene's period. If it happened earlier, add “from=” to the “scene:” line")
        })
    }

    fn check_shading(&mut self, resolution: &Resolution) {
        let has_event = |mark: &TrackedMark| {
            mark.targets.iter().any(|target| matches!(target.spec, TargetSpec::Events(..)))
        };
        for line in &resolution.figures {
            let Some(letter) = line.shade else { continue };
            if !resolution.marks.get(usize::from(letter as u8 - b'A')).is_some_and(has_event) {
                self.report(
                    line.number,
                    &format!("“shade={letter}” needs a mark {letter} that points at an event"),
                );
            }
        }
    }
}

impl LessonStep {
    /// The calls of event functions that the step's marks point at.
    pub(crate) fn marked_calls(&self) -> impl Iterator<Item = Condition> {
        let targets = self
            .marks
            .iter()
            .filter_map(|mark| MarkSpec::parse(&mark.source).ok())
            .flat_map(|mark| mark.targets);
        targets.filter_map(|target| match target {
            TargetSpec::Events(_, call) => Some(call),
            TargetSpec::Actors(_) | TargetSpec::Items(_) => None,
        })
    }
}

fn shows(scene: &Scene, target: &Target, playback: &Playback) -> bool {
    let has_diagram = scene.figures.iter().any(|figure| matches!(figure.content, FigureContent::Messages(_)));
    scene.figures.iter().any(|figure| match &figure.content {
        FigureContent::Messages(spec) => MessageDiagram::of(playback, spec, &scene.marks).shows(target),
        FigureContent::Panel(_) => panel_shows(figure, target, playback),
        FigureContent::Cluster(actors) => {
            let is_shown = |actor: &ActorId| actors.is_empty() || actors.contains(actor);
            let mut arrows = target.messages.iter().filter_map(|id| playback.timeline().arrow(*id));
            let mut handlers = target.events.iter().filter_map(|event| playback.trace().event(*event)?.actor);
            let shows_past = match target.messages.is_empty() {
                true => handlers.any(|actor| is_shown(&actor)),
                false => arrows.any(|arrow| is_shown(&arrow.from) && is_shown(&arrow.to)),
            };
            // The cluster leaves past events to a message diagram, if there is one.
            target.actors.iter().any(is_shown) || shows_past && !has_diagram
        }
        FigureContent::Moves(spec) => {
            // A marked message is on the board for as long as it waits.
            let mut arrows = target.messages.iter().filter_map(|id| playback.timeline().arrow(*id));
            target.actors.iter().any(|actor| spec.shows_actor(*actor))
                || arrows.any(|arrow| spec.shows_actor(arrow.to))
        }
        FigureContent::Code(_) | FigureContent::Orders { .. } | FigureContent::Systems(_) => false,
    })
}

/// The names of the functions that a Python or Rhai program defines.
fn function_names(program: &str) -> Vec<&str> {
    let tokens = Language::of(program).tokenize(program);
    let words = tokens.filter(|(_, kind)| matches!(kind, TokenKind::Keyword | TokenKind::Identifier));
    let words: Vec<&str> = words.map(|(range, _)| program[range].trim()).collect();
    words.windows(2).filter(|pair| matches!(pair[0], "def" | "fn")).map(|pair| pair[1]).collect()
}
