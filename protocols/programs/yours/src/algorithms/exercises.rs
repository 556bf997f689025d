//! The “be the node” exercise on causal broadcast: a stamped message arrives, and is delivered or held back.

use sim::debug::{self, Key, Root, Tree};
use sim::lab::Simulation;
use sim::lab::cases::{Call, Harm, NodeExercise, Question, Script, Situation};
use sim::prelude::drawing::*;
use std::sync::OnceLock;

/// The exercises on textbook algorithms. They are built on first use, as the algorithms' labs are.
pub fn node_exercises() -> &'static [NodeExercise] {
    static EXERCISE: OnceLock<Option<NodeExercise>> = OnceLock::new();
    let build = || {
        let lab = *super::built_in().iter().find(|algorithm| algorithm.about.id == "causal-broadcast")?;
        Some(NodeExercise {
            id: "causal-delivery",
            title: "Be the receiver",
            lab,
            rule: "data",
            situations: SITUATIONS,
            outcome,
            describe: |call| describe(call).expect("every situation has a stamp"),
        })
    };
    EXERCISE.get_or_init(build).as_slice()
}

const DELIVER: usize = 0;
const HOLD_BACK: usize = 1;

/// Stamps that count fewer messages than this are too easy.
const MIN_STAMP_TOTAL: i64 = 4;

const SITUATIONS: &[Situation] = &[
    situation(
        |call| is_case(call, |arrival| arrival.gap() == 0 && !arrival.is_ahead() && !arrival.is_behind()),
        &[(HOLD_BACK, &HOLDS_READY_MESSAGE)],
    ),
    CONCURRENT,
    CONCURRENT,
    situation(
        |call| is_case(call, |arrival| arrival.gap() > 0 && !arrival.is_ahead()),
        &[(DELIVER, &SKIPS_GAP)],
    ),
    situation(
        |call| is_case(call, |arrival| arrival.gap() == 0 && arrival.is_ahead()),
        &[(DELIVER, &SKIPS_CAUSE)],
    ),
    // The receiver's lead in one entry does not make up for what it lacks in another.
    situation(
        |call| is_case(call, |arrival| arrival.gap() == 0 && arrival.is_ahead() && arrival.is_behind()),
        &[(DELIVER, &SKIPS_CAUSE)],
    ),
];

/// The receiver has delivered something that the sender had not.
const CONCURRENT: Situation = situation(
    |call| is_case(call, |arrival| arrival.gap() == 0 && !arrival.is_ahead() && arrival.is_behind()),
    &[(HOLD_BACK, &HOLDS_READY_MESSAGE)],
);

const fn situation(matches: fn(&Call<'_>) -> bool, mistakes: &'static [(usize, &'static Harm)]) -> Situation {
    Situation { script: chat_with_delays, matches, mistakes }
}

fn is_case(call: &Call<'_>, is_wanted: fn(&Arrival) -> bool) -> bool {
    Arrival::of(call).is_some_and(|arrival| {
        arrival.entries.iter().map(|entry| entry.stamp).sum::<i64>() >= MIN_STAMP_TOTAL && is_wanted(&arrival)
    })
}

/// Three or four nodes broadcast in random order, and some of their messages are slow.
fn chat_with_delays(rng: &mut KeyedRng) -> Script {
    const BROADCASTS: u64 = 12;
    const INTERVAL_MS: u64 = 30;

    let nodes: u16 = rng.random_range(3..=4);
    let mut commands = Vec::new();
    for number in 1..=BROADCASTS {
        let start = number * INTERVAL_MS;
        let sender = rng.random_range(1..=nodes);
        commands.push(format!("{start}ms broadcast c{sender} m{number}"));

        let receiver = rng.random_range(1..=nodes);
        if receiver != sender {
            let delay = rng.random_between(20, 120);
            commands.push(format!("{}ms delay n{sender}->n{receiver} data by {delay}ms", start + 15));
        }
    }
    Script {
        settings: format!("nodes={nodes} clients={nodes} load=off latency_min=10ms latency_max=10ms"),
        commands: commands.join("; "),
        seed: 1,
        end: Time::millis((BROADCASTS + 2) * INTERVAL_MS),
    }
}

/// How many of one node's messages the receiver has delivered, and how many the stamp counts.
struct Entry {
    node: ActorId,
    vector: i64,
    stamp: i64,
}

/// A broadcast message that reaches a node.
struct Arrival {
    sender: ActorId,
    receiver: ActorId,
    entries: Vec<Entry>,
}

impl Arrival {
    fn of(call: &Call<'_>) -> Option<Self> {
        let (sender, message) = call.message::<crate::Message>()?;
        let stamp = message.fields().get("stamp")?.as_object()?;
        let entry = |node: ActorId| {
            let stamp = stamp.get(&node.to_string())?.as_i64()?;
            Some(Entry { node, vector: delivered_count(call.before, call.actor, node)?, stamp })
        };
        let entries =
            node_ids(1, u16::try_from(stamp.len()).ok()?).into_iter().map(entry).collect::<Option<_>>()?;
        Some(Self { sender, receiver: call.actor, entries })
    }

    /// How many earlier messages from the sender the receiver has not delivered.
    fn gap(&self) -> i64 {
        let own = self.entries.iter().find(|entry| entry.node == self.sender);
        own.map_or(0, |entry| entry.stamp - entry.vector - 1)
    }

    fn others(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| entry.node != self.sender)
    }

    /// Whether the stamp is above the receiver's vector in some entry other than the sender's.
    fn is_ahead(&self) -> bool {
        self.others().any(|entry| entry.stamp > entry.vector)
    }

    fn is_behind(&self) -> bool {
        self.others().any(|entry| entry.stamp < entry.vector)
    }

    /// How many of a node's messages precede this one, but have not been delivered.
    fn missing(&self, entry: &Entry) -> u64 {
        u64::try_from(entry.stamp - entry.vector - i64::from(entry.node == self.sender)).unwrap_or(0)
    }

    /// What the delivery rule makes of one entry of the stamp.
    fn verdict(&self, entry: &Entry) -> String {
        match self.missing(entry) {
            0 if entry.node == self.sender => "next".to_owned(),
            0 if entry.stamp < entry.vector => "lower".to_owned(),
            0 => "equal".to_owned(),
            missing => format!("lacks {missing}"),
        }
    }

    /// The vector above the stamp. `is_marked` picks the entries that stand out, and any that does adds a row of verdicts.
    fn panel(&self, is_marked: impl Fn(&Entry) -> bool) -> Panel {
        let Self { sender, receiver, .. } = *self;
        let mut grid = Grid::with_columns("", self.entries.iter().map(|entry| entry.node));
        let mut push_row = |heading: String, actor: ActorId, count: fn(&Entry) -> i64| {
            let cells = self.entries.iter().map(|entry| {
                let style = if is_marked(entry) { ItemStyle::Leader } else { ItemStyle::Plain };
                DiagramItem::new(&count(entry).to_string(), style)
            });
            grid.push_row(DiagramItem::new(&heading, ItemStyle::Plain).selecting(actor), cells);
        };
        push_row(format!("{receiver}'s vector"), receiver, |entry| entry.vector);
        push_row(format!("{sender}'s stamp"), sender, |entry| entry.stamp);

        if self.entries.iter().any(&is_marked) {
            let verdict = |entry| DiagramItem::new(&self.verdict(entry), ItemStyle::Plain).bare();
            grid.push_row(DiagramItem::new("", ItemStyle::Plain), self.entries.iter().map(verdict));
        }
        Panel::new("Messages counted from each node", Diagram::Grid(grid))
    }

    fn explanation(&self, choice: usize) -> String {
        let Self { sender, receiver, .. } = *self;
        if choice == HOLD_BACK {
            let lacking = self.entries.iter().filter(|entry| self.missing(entry) > 0);
            let lacking = lacking
                .map(|entry| format!("{} from {}", pluralize(self.missing(entry), "message"), entry.node));
            let cause = if self.gap() > 0 { "sent before" } else { "delivered before sending" };
            return format!(
                "{receiver} has yet to deliver {} that {sender} had {cause} this one, so it holds this one back.",
                join_as_prose_list(lacking)
            );
        }

        let concurrent =
            self.others().find(|entry| entry.stamp < entry.vector).map_or_else(String::new, |entry| {
                format!(
                    " The lower entry for {} only means that {sender} had delivered less than {receiver} has.",
                    entry.node
                )
            });
        format!(
            "This is {sender}'s next message, and no other entry of the stamp is greater than the vector's, so \
             {receiver} delivers it.{concurrent}"
        )
    }
}

/// Reads `self.vector[origin]` from the program on `node`.
fn delivered_count(cluster: &dyn Simulation, node: ActorId, origin: ActorId) -> Option<i64> {
    let path = [Key::Field("vector".into()), Key::text(&origin.to_string())];
    match debug::read(cluster, Root::State(node), &path, None)? {
        Tree::Int(count) => Some(count),
        _ => None,
    }
}

fn outcome(call: &Call<'_>) -> Option<usize> {
    let (sender, _) = call.message::<crate::Message>()?;
    let count = |cluster| delivered_count(cluster, call.actor, sender);
    Some(if count(call.after)? > count(call.before)? { DELIVER } else { HOLD_BACK })
}

fn describe(call: &Call<'_>) -> Option<Question> {
    let arrival = Arrival::of(call)?;
    let Arrival { sender, receiver, .. } = arrival;
    let choice = outcome(call)?;
    let is_decisive =
        |entry: &Entry| if choice == DELIVER { entry.node == sender } else { arrival.missing(entry) > 0 };
    Some(Question {
        prompt: format!(
            "You are {receiver}, and your vector counts the messages that you have delivered. A message from {sender} \
             arrives, and its stamp counts that message too. What do you do?"
        ),
        before: vec![arrival.panel(|_| false)],
        choices: vec!["Deliver it now".to_owned(), "Hold it back".to_owned()],
        after: vec![arrival.panel(is_decisive)],
        explanation: arrival.explanation(choice),
    })
}

const HARM_SETTINGS: &str = "load=off latency_min=20ms latency_max=20ms";

const SKIPS_CAUSE: Harm = Harm {
    mistake: "fifo_only=on",
    settings: HARM_SETTINGS,
    commands: "100ms broadcast c1 where; 130ms delay n1->n3 data by 200ms; 200ms broadcast c2 library",
    seed: 1,
    end: Time::millis(1_000),
    violates: "causal-order",
    story: "n1 asks “where”, and n2 answers “library”. The question is slow to reach n3, which checks only the sender's \
            entry. n3 delivers the answer before the question.",
};

const SKIPS_GAP: Harm = Harm {
    mistake: "skip_gaps=on",
    settings: HARM_SETTINGS,
    commands: "100ms broadcast c1 lunch; 130ms delay n1->n3 data by 200ms; 200ms broadcast c1 cancelled",
    seed: 1,
    end: Time::millis(1_000),
    violates: "causal-order",
    story: "n1 announces “lunch”, and then “cancelled”. The second message overtakes the first on its way to n3, which \
            does not wait. For n3, lunch is still on.",
};

const HOLDS_READY_MESSAGE: Harm = Harm {
    mistake: "hold_concurrent=on",
    settings: HARM_SETTINGS,
    commands: "100ms broadcast c1 park; 100ms broadcast c2 cinema",
    seed: 1,
    end: Time::millis(5_000),
    violates: "agreement",
    story: "n1 and n2 broadcast at the same time, and each holds back the other's message although it is ready. Nothing \
            that it depends on is missing, so nothing will come to release it. It is never delivered.",
};
