//! The shopping lists that lessons for newcomers draw next to the actors: the items that each node has stored, and the response
//! that the client got for each.

use sim::trace::timeline_data::{OperationOutcome, OperationRecord};
use sim::{ActorId, ClusterView, Time};

use crate::State;

/// A shopping list that beginner lessons draw next to an actor: the items that a node stores, or the items that a client has
/// written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShoppingList {
    /// The list's owner.
    pub actor: ActorId,
    /// The items, oldest first.
    pub words: Vec<ShoppingListItem>,
}

/// One written value on a shopping list, with its status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShoppingListItem {
    /// The written value.
    pub text: String,
    /// A label for the write's outcome as the client knows it, such as "ok", "failed" or "missing". Empty on a node's list.
    pub response: &'static str,
    /// Whether the write was acknowledged but the item is no longer stored.
    pub gone: bool,
}

/// A client's write to the shopping list, with the response that the client has received so far.
struct ShoppingListWrite {
    value: String,
    response_label: &'static str,
    responding_node: Option<ActorId>,
}

impl ShoppingListWrite {
    /// Builds the record of the write `operation` as its client sees it at `now`. Returns `None` if `operation` is a read or was
    /// invoked after `now`. If the write's outcome is unknown, its label is "found" or "missing", depending on whether the next
    /// successful read in `operations` returned its value.
    fn from_operation(
        operation: &OperationRecord,
        operations: &[OperationRecord],
        now: Time,
    ) -> Option<Self> {
        if operation.invoked > now {
            return None;
        }
        let value = operation.input.last()?.to_string().trim_start().to_owned();
        let known = operation.completed.is_some_and(|at| at <= now);
        let response_label = match operation.outcome {
            OperationOutcome::Ok if known => "ok",
            OperationOutcome::Failed if known => "failed",
            OperationOutcome::Unknown if known => {
                match first_read_text_since(operations, operation.completed, now) {
                    Some(list) if !list.split(", ").any(|word| word == value) => "missing",
                    Some(_) => "found",
                    None => "?",
                }
            }
            _ => "…",
        };
        Some(Self { value, response_label, responding_node: operation.answered_by.filter(|_| known) })
    }
}

/// Returns, as text, the result of the first successful read that was invoked at or after `after` and completed by `now`. If
/// `after` is `None`, there is no lower bound.
fn first_read_text_since(operations: &[OperationRecord], after: Option<Time>, now: Time) -> Option<String> {
    let reads =
        operations.iter().filter(|item| item.input.is_empty() && item.outcome == OperationOutcome::Ok);
    let mut reads =
        reads.filter(|item| Some(item.invoked) >= after && item.completed.is_some_and(|at| at <= now));
    Some(reads.next()?.output.last()?.to_string())
}

/// Builds the shopping lists that beginner lessons draw next to the actors, as of the time of `view`. Each node gets a list of
/// the items that it stores or has lost. The last list belongs to `reader`, the client that stands for the learner, and shows the
/// outcome of each write in `operations`.
pub fn build_shopping_lists(
    view: &ClusterView,
    operations: &[OperationRecord],
    reader: ActorId,
) -> Vec<ShoppingList> {
    let now = view.moment.at;
    let written: Vec<ShoppingListWrite> = operations
        .iter()
        .filter_map(|item| ShoppingListWrite::from_operation(item, operations, now))
        .collect();
    let mut lists: Vec<ShoppingList> = Vec::new();
    for row in view.state_panels.first().into_iter().flat_map(|strip| strip.rows()) {
        let is_stored =
            |written: &&ShoppingListWrite| row.cells.iter().any(|cell| *cell.text == *written.value);
        let here = written.iter().filter(is_stored).map(|item| (item, false));
        // A node that acknowledged a write must once have stored it.
        let had = written
            .iter()
            .filter(|item| item.response_label == "ok" && item.responding_node == Some(row.actor));
        let gone = had.filter(|item| !is_stored(item)).map(|item| (item, true));
        let words = here.chain(gone).map(|(item, gone)| ShoppingListItem {
            text: item.value.clone(),
            response: "",
            gone,
        });
        lists.push(ShoppingList { actor: row.actor, words: words.collect() });
    }
    let is_stored = |text: &str| lists.iter().flat_map(|list| &list.words).any(|w| w.text == text && !w.gone);
    let told = written.iter().map(|item| ShoppingListItem {
        text: item.value.clone(),
        response: item.response_label,
        gone: item.response_label == "ok" && !is_stored(&item.value),
    });
    let told = ShoppingList { actor: reader, words: told.collect() };
    lists.push(told);
    lists
}

impl State {
    /// The shopping lists to draw next to the actors in a beginner lesson: the client's list of writes and, once a lesson step
    /// has revealed them, the items that each node stores. Empty outside beginner lessons.
    pub fn shopping_lists(&self) -> Vec<ShoppingList> {
        if !self.is_beginner_mode() {
            return Vec::new();
        }
        let mut lists = build_shopping_lists(
            self.playback.view(),
            &self.playback.timeline().operations,
            ActorId::client(1),
        );
        lists.retain(|list| list.actor.is_client() || self.lesson_allows_ui_element("lists"));
        lists
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::learning::lesson::{ActiveLesson, WELCOME_LESSON_ID};

    /// The lists after a step of the first lesson, one line per actor.
    fn after(step: usize) -> Vec<String> {
        let (_, playback) =
            ActiveLesson::open_built_in_at_step(WELCOME_LESSON_ID, step, true).expect("the lesson replays");
        let lists =
            build_shopping_lists(playback.view(), &playback.timeline().operations, ActorId::client(1));
        let word = |word: &ShoppingListItem| {
            format!(" {}{}{}", if word.gone { "-" } else { "" }, word.text, word.response)
        };
        lists
            .iter()
            .map(|list| format!("{}{}", list.actor, list.words.iter().map(word).collect::<String>()))
            .collect()
    }

    #[test]
    fn tea_is_on_one_list_and_then_on_none() {
        assert_eq!(after(1), ["n1 rice milk tea", "n2 rice milk", "n3 rice milk", "c1 riceok milkok teaok"]);
        assert_eq!(
            after(2),
            ["n1 rice milk -tea", "n2 rice milk", "n3 rice milk", "c1 riceok milkok -teaok"]
        );
        assert_eq!(after(4)[3], "c1 riceok milkok tea?", "what nobody promised is not lost");
        assert_eq!(after(5)[3], "c1 riceok milkok teamissing");
    }
}
