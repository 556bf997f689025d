//! A history that is being edited, with its verdicts and its undo stack.

use lessons::history_editor::{Edit, History, Model, Proof, Setup, Verdicts};

const MAX_UNDO_STEPS: usize = 200;

#[derive(Clone, Debug)]
pub struct HistoryEditor {
    /// The starting history, and what the learner may change and see.
    pub setup: Setup,
    /// The model whose proof is shown.
    pub model: Model,
    /// The client whose order the proof of causal consistency shows, if the learner has chosen one.
    pub(super) client: Option<usize>,
    /// The history on screen. It differs from `settled` only during a drag.
    history: History,
    settled: History,
    verdicts: Verdicts,
    undo_stack: Vec<History>,
    redo_stack: Vec<History>,
}

impl HistoryEditor {
    pub(super) fn new(setup: Setup, model: Model) -> Self {
        Self {
            model,
            client: None,
            history: setup.history.clone(),
            settled: setup.history.clone(),
            verdicts: Verdicts::of(&setup.history),
            undo_stack: Vec::new(),
            redo_stack: Vec::new(),
            setup,
        }
    }

    pub fn history(&self) -> &History {
        &self.history
    }

    /// The history without the drag that is in progress.
    pub fn settled_history(&self) -> &History {
        &self.settled
    }

    pub fn verdicts(&self) -> &Verdicts {
        &self.verdicts
    }

    pub fn proof(&self) -> &Proof {
        self.verdicts.proof(self.model)
    }

    /// The client and the order to show, if the proof has an order for each client.
    pub fn client_order(&self) -> Option<&(usize, Vec<usize>)> {
        let Proof::ClientOrders(orders) = self.proof() else { return None };
        orders.iter().find(|(client, _)| Some(*client) == self.client).or(orders.first())
    }

    pub fn can_undo(&self) -> bool {
        !self.undo_stack.is_empty()
    }

    pub fn can_redo(&self) -> bool {
        !self.redo_stack.is_empty()
    }

    pub(super) fn edit(&mut self, edit: &Edit) -> Result<(), String> {
        self.replace(self.history.edited(edit)?);
        Ok(())
    }

    /// If the edit is impossible, the operation stays where it last fitted.
    pub(super) fn drag(&mut self, edit: &Edit) {
        if let Ok(history) = self.settled.edited(edit) {
            self.show(history);
        }
    }

    /// Makes the history on screen one step that can be undone.
    pub(super) fn settle(&mut self) {
        if self.history == self.settled {
            return;
        }
        if self.undo_stack.len() == MAX_UNDO_STEPS {
            self.undo_stack.remove(0);
        }
        self.undo_stack.push(std::mem::replace(&mut self.settled, self.history.clone()));
        self.redo_stack.clear();
    }

    pub(super) fn replace(&mut self, history: History) {
        self.show(history);
        self.settle();
    }

    pub(super) fn undo(&mut self) {
        let Some(earlier) = self.undo_stack.pop() else { return };
        self.redo_stack.push(std::mem::replace(&mut self.settled, earlier.clone()));
        self.show(earlier);
    }

    pub(super) fn redo(&mut self) {
        let Some(later) = self.redo_stack.pop() else { return };
        self.undo_stack.push(std::mem::replace(&mut self.settled, later.clone()));
        self.show(later);
    }

    fn show(&mut self, history: History) {
        if history != self.history {
            self.verdicts = Verdicts::of(&history);
            self.history = history;
        }
    }
}
