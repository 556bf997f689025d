//! The "Send a request" panel, where the learner picks a client and an operation and sends a request manually.

use actions::Action;
use drawing::theme::{self, spacing};
use drawing::widgets::{self, Button};
use eframe::egui::{Key, Popup, Ui};
use run::Playback;
use run::explain::responses::{Response, last_response};
use sim::ActorId;
use sim::kit::capitalized;
use sim::names::NameKind;
use sim::trace::timeline_data::OperationOutcome;
use sim::view::{ActorStatus, ActorView};
use state::State;
use text::shorten;

/// The maximum length of the result in a client's card.
const MAX_OUTCOME_CHARS: usize = 160;

/// The state of the "Send a request" form, in which the learner makes a simulated client send an operation.
#[derive(Default)]
pub struct ClientRequestForm {
    client_index: usize,
    operation_type_index: usize,
    arguments: String,
    error: Option<String>,
    wants_focus: bool,
    /// The actor and the request whose example is in `arguments`, if a card put it there.
    example_of: Option<(ActorId, &'static str)>,
    /// The run for which a card last showed the form. Another run starts with a fresh one.
    run_index: u32,
    /// The lesson's request that the form was last filled in with.
    suggested: Option<Suggestion>,
}

/// A request that the open lesson's step needs.
#[derive(Clone, PartialEq)]
struct Suggestion {
    verb: &'static str,
    client: ActorId,
    arguments: String,
}

impl Suggestion {
    /// The next request of the step's solution, preferably one that `actor` sends.
    fn of(state: &State, actor: Option<ActorId>) -> Option<Self> {
        let lesson = state.lesson.as_ref().filter(|open| open.phase() != lessons::StepPhase::Done)?;
        let requests = lesson.session().unsent_requests(&state.playback);
        let suggestions = requests.iter().filter_map(|(command, text)| {
            let sim::Command::LabCommand { verb, who, .. } = command else { return None };
            let spec = state.lab().verbs().iter().find(|spec| spec.client && *spec.name == **verb)?;
            let words: Vec<&str> = text.split_whitespace().skip(2).collect();
            Some(Self { verb: spec.name, client: who.actor()?, arguments: words.join(" ") })
        });
        suggestions.min_by_key(|suggestion| Some(suggestion.client) != actor)
    }

    /// The arguments on the card of `actor`. A node's card sends the request to that node.
    fn arguments_for(&self, actor: ActorId, usage: &str) -> String {
        let example = example_arguments(usage, Some(actor).filter(|actor| actor.is_node()));
        let words: Vec<&str> = example.iter().flat_map(|example| example.split(' ')).collect();
        match words[..] {
            [.., preposition, node] if actor.is_node() => {
                let own = self.arguments.split(' ').take_while(|word| *word != preposition);
                Vec::from_iter(own.chain([preposition, node])).join(" ").trim().to_owned()
            }
            _ => self.arguments.clone(),
        }
    }
}

/// The arguments of the example in a request's `usage`, such as `put c1 list=milk [to n1]`, without the optional ones. If
/// `node` is given, the request goes to that node, and the result is `None` if it cannot name one.
fn example_arguments(usage: &str, node: Option<ActorId>) -> Option<String> {
    let arguments = usage.splitn(3, ' ').nth(2).unwrap_or_default();
    let required = arguments.split('[').next().unwrap_or_default().trim();
    let Some(node) = node else { return Some(required.to_owned()) };
    let (start, last) = arguments.trim_end_matches(']').rsplit_once(' ')?;
    let (start, preposition) = start.rsplit_once([' ', '[']).unwrap_or(("", start));
    let required = start.split('[').next().unwrap_or_default().trim();
    last.parse::<ActorId>().ok().map(|_| format!("{required} {preposition} {node}").trim().to_owned())
}

impl ClientRequestForm {
    /// Moves the keyboard focus to the request's arguments when the panel is next shown.
    pub fn request_focus(&mut self) {
        self.wants_focus = true;
    }

    /// Shows the "Send a request" form, in which the learner picks a client and an operation to send.
    pub fn show(&mut self, ui: &mut Ui, state: &State, actions: &mut Vec<Action>) {
        let Self { client_index, operation_type_index, arguments, error, wants_focus, suggested, .. } = self;
        widgets::heading(ui, 2, theme::title_text("Send a request"));
        ui.label(theme::secondary_text(ui, "Act as a client and send a request at the current time."));
        ui.add_space(spacing::STANDARD_GAP);
        let actors = &state.playback.view().actors;
        let clients: Vec<ActorId> = actors.iter().map(|actor| actor.id).filter(|id| id.is_client()).collect();
        let verbs: Vec<_> =
            state.lab().verbs().iter().filter(|operation_type_index| operation_type_index.client).collect();
        if clients.is_empty() || verbs.is_empty() {
            ui.label(theme::muted_text(ui, "This lab has no requests that you can send manually."));
            return;
        }
        let suggestion = Suggestion::of(state, None);
        if let Some(new) = suggestion.as_ref().filter(|_| suggestion != *suggested) {
            *client_index = clients.iter().position(|client| *client == new.client).unwrap_or(0);
            *operation_type_index = verbs.iter().position(|verb| verb.name == new.verb).unwrap_or(0);
            (*arguments, *error) = (new.arguments.clone(), None);
        }
        *suggested = suggestion;

        let names: Vec<String> = clients.iter().map(|id| state.actor_display_name(*id)).collect();
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        *client_index = (*client_index).min(clients.len() - 1);
        *operation_type_index = (*operation_type_index).min(verbs.len() - 1);
        if let Some(index) = widgets::responsive_option_picker(ui, &names, *client_index) {
            *client_index = index;
        }
        ui.add_space(spacing::TIGHT_GAP);
        let titles: Vec<String> = verbs
            .iter()
            .map(|operation_type_index| {
                capitalized(&state.lab().names().title(NameKind::LabCommand, operation_type_index.name))
            })
            .collect();
        let verb_names: Vec<&str> = titles.iter().map(String::as_str).collect();
        if let Some(index) = widgets::responsive_option_picker(ui, &verb_names, *operation_type_index) {
            (*operation_type_index, *error) = (index, None);
        }
        ui.add_space(spacing::TIGHT_GAP);
        let chosen = verbs[*operation_type_index];
        ui.label(theme::secondary_text(ui, chosen.doc));
        ui.label(theme::mono_text(chosen.usage).color(theme::palette(ui).soft));
        let hint = chosen.usage.split_whitespace().skip(2).collect::<Vec<_>>().join(" ");
        let field = widgets::text_field(ui, arguments, &hint, "Request arguments");
        // On a touch screen, the keyboard would cover the form.
        if std::mem::take(wants_focus) && !theme::is_touch_mode(ui) {
            field.request_focus();
        }
        let entered = field.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
        ui.add_space(spacing::TIGHT_GAP);
        // During a lesson, only the lesson's own button is primary.
        let send = if state.lesson.is_some() { Button::secondary("Send") } else { Button::primary("Send") };
        if send.tooltip("Send the request at the current time").full_width().show(ui).clicked() || entered {
            *error = send_request(&state.playback, (chosen.name, clients[*client_index], arguments), actions)
                .err();
        }
        if let Some(error) = error {
            ui.label(theme::body_text(error.as_str()));
        }
    }

    /// Shows the short form on an actor's card, filled in with an example. A client sends the request, and a node receives it.
    pub(super) fn show_for_actor(
        &mut self,
        ui: &mut Ui,
        state: &State,
        actor: ActorId,
        actions: &mut Vec<Action>,
    ) {
        let (playback, run_index) = (&state.playback, state.run_navigation_index());
        if self.run_index != run_index {
            *self = Self { run_index, ..Self::default() };
        }
        let example = |usage: &str| example_arguments(usage, Some(actor).filter(|it| it.is_node()));
        let verbs: Vec<_> =
            playback.lab().verbs().iter().filter(|it| it.client && example(it.usage).is_some()).collect();
        let suggestion = Suggestion::of(state, Some(actor));
        if suggestion != self.suggested {
            (self.example_of, self.suggested) = (None, suggestion.clone());
        }
        let name = self.example_of.map(|(_, name)| name).or(suggestion.as_ref().map(|request| request.verb));
        let known = name.and_then(|name| verbs.iter().find(|verb| verb.name == name));
        let Some(mut verb) = known.or(verbs.first()).copied() else { return };
        widgets::full_width_separator(ui);
        let title = |name| capitalized(&playback.lab().names().title(NameKind::LabCommand, name));
        ui.horizontal_wrapped(|ui| {
            ui.label(theme::secondary_text(ui, "Send a request"));
            Popup::menu(&widgets::dropdown_button(ui, &title(verb.name), "")).show(|ui| {
                for other in &verbs {
                    if ui.button(title(other.name)).on_hover_text(other.doc).clicked() {
                        verb = other;
                    }
                }
            });
        });
        let suggestion = suggestion.filter(|request| request.verb == verb.name);
        if self.example_of.replace((actor, verb.name)) != Some((actor, verb.name)) {
            // Writes of the same value could not be told apart.
            let sent = playback.run().commands.iter().filter(
                |it| matches!(&it.command, sim::Command::LabCommand { verb: own, .. } if **own == *verb.name),
            );
            let value = EXAMPLE_VALUES[sent.count() % EXAMPLE_VALUES.len()];
            self.arguments = match &suggestion {
                Some(request) => request.arguments_for(actor, verb.usage),
                None => example(&with_last_written_key(verb.usage, playback))
                    .unwrap_or_default()
                    .replace(EXAMPLE_VALUES[0], value),
            };
            self.error = None;
        }
        ui.horizontal(|ui| {
            let field = ui.scope(|ui| {
                ui.set_max_width(ui.available_width() - SEND_BUTTON_WIDTH);
                let hint = match verb.usage.splitn(3, ' ').nth(2) {
                    None => "Needs no arguments".to_owned(),
                    Some(rest) if rest.starts_with('[') => {
                        format!("Optional: {}", rest.replace(['[', ']'], ""))
                    }
                    Some(_) => String::new(),
                };
                widgets::text_field(ui, &mut self.arguments, &hint, "Request arguments")
            });
            let entered = field.inner.lost_focus() && ui.input(|input| input.key_pressed(Key::Enter));
            if Button::secondary("Send").show(ui).clicked() || entered {
                // The step's goal may name the client.
                let sender = suggestion.filter(|_| actor.is_node()).map(|request| request.client);
                let sender = sender.unwrap_or_else(|| choose_sender(playback.view(), actor));
                self.error = send_request(playback, (verb.name, sender, &self.arguments), actions).err();
            }
        });
        if let Some(error) = &self.error {
            ui.label(theme::body_text(error.as_str()));
        }
    }
}

/// Says how an idle client's last request ended, unless another actor's point of view is shown.
pub(super) fn visible_last_result(state: &State, actor: &ActorView) -> Option<String> {
    let is_known = state.point_of_view_actor().is_none_or(|observer| observer == actor.id);
    describe_last_result(&state.playback, actor).filter(|_| is_known)
}

fn describe_last_result(playback: &Playback, actor: &ActorView) -> Option<String> {
    if !actor.id.is_client() || actor.waiting.is_some() || actor.status != ActorStatus::Up {
        return None;
    }
    let (operations, now) = (&playback.timeline().operations, playback.view().events);
    let invoked = operations[..operations.partition_point(|it| it.invoked_by < now)].iter();
    let last = invoked.rev().take(MAX_OPERATIONS_SEARCHED).find(|it| it.client == actor.id)?;
    last.completed_by.filter(|event| *event < now)?;
    let response = last_response(playback.trace(), last).map(|(_, response)| response);
    let outcome = match (&response, last.outcome) {
        (Some(Response::Returned(result)), _) => format!("returned {result}"),
        (Some(Response::Read(values)), _) => format!("read {values}"),
        (_, OperationOutcome::Pending) => return None,
        (_, OperationOutcome::Ok) => "succeeded".to_owned(),
        (_, OperationOutcome::Failed) => "failed".to_owned(),
        (_, OperationOutcome::Unknown) => "has an unknown outcome".to_owned(),
    };
    let reason = response.as_ref().and_then(Response::reason).map(|reason| format!(" ({reason})"));
    let outcome = shorten::to_fit(&(outcome + reason.as_deref().unwrap_or_default()), MAX_OUTCOME_CHARS);
    Some(format!("“{}” {outcome}", last.label))
}

/// Replaces the key in a request's `usage` with the one that the learner last wrote, so that a read finds that write.
fn with_last_written_key(usage: &str, playback: &Playback) -> String {
    let keys = playback.run().commands.iter().rev().find_map(|timed| {
        let sim::Command::LabCommand { verb, words, .. } = &timed.command else { return None };
        let spec = playback.lab().verbs().iter().find(|it| it.client && *it.name == **verb)?;
        Some((spec.usage.split(' ').nth(2)?.split_once('=')?.0, words.first()?.split_once('=')?.0))
    });
    let Some((example, written)) = keys.filter(|(example, written)| example != written) else {
        return usage.to_owned();
    };
    let words = usage.split(' ').enumerate().map(|(index, word)| {
        match word.trim_matches(['[', ']']).strip_prefix(example) {
            Some(value) if index == 2 && (value.is_empty() || value.starts_with('=')) => {
                format!("{written}{value}")
            }
            _ => word.to_owned(),
        }
    });
    Vec::from_iter(words).join(" ")
}

/// The client that sends a request from the card of `actor`: itself, or else preferably an idle client that can reach it.
fn choose_sender(view: &sim::view::ClusterView, actor: ActorId) -> ActorId {
    let is_cut_off =
        |client| view.broken.iter().any(|it| state::workbench::faults::separates(it, client, actor));
    let clients = view.actors.iter().filter(|it| it.id.is_client());
    let best = clients.min_by_key(|it| (it.id != actor, is_cut_off(it.id), it.waiting.is_some()));
    best.map_or(ActorId::client(1), |it| it.id)
}

/// The value in the labs' examples of a write, and those that a card suggests for later writes.
const EXAMPLE_VALUES: [&str; 4] = ["=milk", "=tea", "=rice", "=jam"];

/// How far back a card looks for its client's last request, because it does so in every frame.
const MAX_OPERATIONS_SEARCHED: usize = 500;

/// The width that a card's form leaves for its button, in points.
const SEND_BUTTON_WIDTH: f32 = 84.0;

fn send_request(
    playback: &Playback,
    (verb, client, arguments): (&str, ActorId, &str),
    actions: &mut Vec<Action>,
) -> Result<(), String> {
    let text = format!("{verb} {client} {}", arguments.trim());
    let mut command = sim::command::parse_command(text.trim()).map_err(|error| error.to_string())?;
    playback.lab().names().update_names(&mut command);
    playback.validate_command(&command).map_err(|error| error.to_string())?;
    actions.push(Action::Do(command));
    if playback.view().actor(client).is_some_and(|it| it.waiting.is_some()) {
        actions.push(Action::Toast(format!(
            "{client} is waiting for a response, and will send this request afterwards"
        )));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_to_a_node_comes_from_a_client_that_can_reach_it() {
        let text = "potholes 1\nlab dynamo\nset load=off\nat 1s partition n1 c1 | n3\n";
        let mut playback = Playback::new(run::Run::parse(text, catalog::LABS).unwrap().run);
        playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(1_000)));
        assert_eq!([1, 3].map(|it| choose_sender(playback.view(), ActorId::node(it)).number()), [1, 2]);
    }

    fn with_a_write_and_a_read() -> Playback {
        let text = "potholes 1\nlab dynamo\nset load=off\nat 1s put c1 cart=tea\nat 2s get c1 cart\n";
        Playback::new(run::Run::parse(text, catalog::LABS).unwrap().run)
    }

    #[test]
    fn a_client_shows_its_last_result_as_of_the_moment_shown() {
        let mut playback = with_a_write_and_a_read();
        let [read, pending, write, before] = [3_000, 2_000, 1_500, 500].map(|millis| {
            playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(millis)));
            describe_last_result(&playback, playback.view().actor(ActorId::client(1)).unwrap())
        });
        assert!(read.unwrap().ends_with("returned tea") && write.unwrap().ends_with("succeeded"));
        assert_eq!((pending, before), (None, None));
    }

    #[test]
    fn only_a_clients_own_point_of_view_shows_its_last_result() {
        use actions::Selection;
        let client = ActorId::client(1);
        let shown = [client, ActorId::node(1)].map(|observer| {
            let mut state = State::at_welcome_screen(Default::default());
            state.playback = with_a_write_and_a_read();
            state.playback.jump_to(sim::RunPosition::end_of(sim::Time::millis(3_000)));
            state.apply_action(Action::Select(Selection::Actor(observer)));
            state.apply_action(Action::Menu(actions::command::MenuCommand::ToggleNodePointOfView));
            assert_eq!(state.point_of_view_actor(), Some(observer));
            visible_last_result(&state, state.playback.view().actor(client).unwrap()).is_some()
        });
        assert_eq!(shown, [true, false]);
    }

    #[test]
    fn examples_use_the_key_that_was_last_written() {
        let playback = with_a_write_and_a_read();
        assert_eq!(
            ["put c1 list=milk", "get c1 [list] [to n1]", "get c1 lists"]
                .map(|it| with_last_written_key(it, &playback)),
            ["put c1 cart=milk", "get c1 cart [to n1]", "get c1 lists"]
        );
    }

    #[test]
    fn an_example_is_sent_to_the_selected_node_if_it_can_name_one() {
        let to_n3 = |usage| example_arguments(usage, Some(ActorId::node(3)));
        assert_eq!(to_n3("put c1 list=milk [to n1]").as_deref(), Some("list=milk to n3"));
        assert_eq!(to_n3("get c1 [list] [to n1]").as_deref(), Some("to n3"));
        assert_eq!(to_n3("work c1 at n2").as_deref(), Some("at n3"));
        assert_eq!((to_n3("send c1 milk [to p1]"), to_n3("read c1")), (None, None));
        assert_eq!(example_arguments("add c1 milk [top]", None).as_deref(), Some("milk"));
    }

    #[test]
    fn a_card_keeps_what_was_typed_only_within_one_run() {
        let context = eframe::egui::Context::default();
        theme::install_theme(&context);
        let state = State::at_welcome_screen(Default::default());
        let show = |form: &mut ClientRequestForm| {
            let card = |ui: &mut Ui| form.show_for_actor(ui, &state, ActorId::client(1), &mut Vec::new());
            context.run_ui(eframe::egui::RawInput::default(), card).drop_without_applying_deltas();
            form.arguments.clone()
        };
        let mut form = ClientRequestForm::default();
        let example = show(&mut form);
        form.arguments = "cart=oats".to_owned();
        assert_eq!(show(&mut form), "cart=oats");
        form.run_index += 1;
        assert_eq!(show(&mut form), example);
    }
}
