//! Makes a client's ready-made requests from the examples in the lab's commands, so that the learner need not type.

use actions::moves::Request;
use run::Playback;
use run::moves::Move;
use sim::kit::capitalized;
use sim::lab::CommandSpec;
use sim::names::NameKind;
use sim::{ActorId, Command};

/// The values in the labs' examples, each with those that take its place in later requests. Equal writes could not be told apart.
const VALUES: [[&str; 4]; 3] =
    [["milk", "tea", "rice", "jam"], ["7", "8", "9", "10"], ["hello", "hi", "hey", "bye"]];
/// Values for the examples that have only placeholders.
const PLACEHOLDERS: [(&str, &str); 8] = [
    ("KEY", "1"),
    ("VALUE", "7"),
    ("FROM", "7"),
    ("TO", "8"),
    ("WORDS", "hello"),
    ("LOG", "news"),
    ("MESSAGE", "7"),
    ("OFFSET", "0"),
];

/// One of the lab's requests, for any client.
pub(super) struct Example {
    verb: &'static str,
    title: String,
    /// The arguments that it needs, apart from the node.
    arguments: String,
    /// The word before the node, such as `to`, if the client can name one.
    preposition: Option<&'static str>,
    needs_node: bool,
}

impl Example {
    pub(super) fn all(playback: &Playback) -> Vec<Self> {
        let verbs = playback.lab().verbs().iter().filter(|verb| verb.client);
        verbs.map(|verb| Self::new(verb, playback)).collect()
    }

    fn new(verb: &CommandSpec, playback: &Playback) -> Self {
        let words: Vec<&'static str> = verb.usage.split(' ').skip(2).collect();
        let is_node = |word: &str| word.trim_end_matches(']').parse::<ActorId>().is_ok_and(ActorId::is_node);
        let (words, preposition) = match words[..] {
            [ref others @ .., preposition, node] if is_node(node) => (others, Some(preposition)),
            _ => (&words[..], None),
        };

        let commands = playback.run().commands.iter().filter(|timed| timed.at <= playback.shown_moment());
        let sent = commands.filter(|timed| timed.command.keyword() == verb.name).count();
        let required = words.iter().take_while(|word| !word.starts_with('['));
        Self {
            verb: verb.name,
            title: capitalized(&playback.lab().names().title(NameKind::LabCommand, verb.name)),
            arguments: Vec::from_iter(required.map(|word| fill_in(word, sent))).join(" "),
            preposition: preposition.map(|word| word.trim_start_matches('[')),
            needs_node: preposition.is_some_and(|word| !word.starts_with('[')),
        }
    }

    /// Returns `None` if the lab does not accept this request from `client`.
    pub(super) fn for_client(
        &self,
        client: ActorId,
        nodes: &[ActorId],
        playback: &Playback,
    ) -> Option<Request> {
        let text = format!("{} {client} {}", self.verb, self.arguments);
        let to_node = |node: &ActorId| {
            Some((*node, valid_move(&format!("{text} {} {node}", self.preposition?), playback)?))
        };

        let request = Request {
            label: format!("{} {}", self.title, self.arguments).trim_end().to_owned(),
            offer: (!self.needs_node).then(|| valid_move(&text, playback)).flatten(),
            preposition: self.preposition.unwrap_or_default(),
            targets: nodes.iter().filter_map(to_node).collect(),
        };
        (request.offer.is_some() || !request.targets.is_empty()).then_some(request)
    }
}

/// A word of an example, as it is after `sent` requests of its kind.
fn fill_in(word: &str, sent: usize) -> String {
    let word = PLACEHOLDERS.iter().find(|(name, _)| *name == word).map_or(word, |(_, value)| value);
    let (key, value) = word.split_at(word.find('=').map_or(0, |index| index + 1));
    let value =
        VALUES.iter().find(|values| values[0] == value).map_or(value, |values| values[sent % values.len()]);
    [key, value].concat()
}

fn valid_move(text: &str, playback: &Playback) -> Option<Move> {
    let mut command = sim::command::parse_command(text.trim()).ok()?;
    playback.lab().names().update_names(&mut command);
    playback.validate_command(&command).ok()?;
    Some(playback.move_for(command))
}

/// The requests of `client` that a puzzle lists and that have not been sent yet. One that is listed twice can be sent twice.
pub(super) fn listed(commands: &[Command], client: ActorId, playback: &Playback) -> Vec<Request> {
    let first_move = playback.played_moves().first().map(|played| played.position.at);
    let is_played = |at: sim::RunPosition| {
        first_move.is_some_and(|first| at.at >= first) && at <= playback.shown_moment()
    };
    let played = || playback.run().commands.iter().filter(|timed| is_played(timed.at));

    let mut requests = Vec::new();
    for (index, command) in commands.iter().enumerate() {
        let Command::LabCommand { verb, who, words } = command else { continue };
        let earlier = commands[..index].iter().filter(|other| *other == command).count();
        if who.actor() != Some(client)
            || played().filter(|timed| timed.command == *command).count() != earlier
        {
            continue;
        }

        let title = capitalized(&playback.lab().names().title(NameKind::LabCommand, verb));
        // “Read list to n2” would be a riddle.
        let is_addressed =
            words.last().is_some_and(|word| word.parse::<ActorId>().is_ok_and(ActorId::is_node));
        let label = words.iter().fold(title, |label, word| match &**word {
            "to" if is_addressed => format!("{label} via"),
            _ => format!("{label} {word}"),
        });
        let offer = Some(playback.move_for(command.clone()));
        requests.push(Request { label, offer, preposition: "", targets: Vec::new() });
    }
    requests
}
