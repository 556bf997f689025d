//! The parameter server's durable state: the last checkpoint, the clients' requests and the generation number.

use super::Model;
use sim::prelude::*;

/// The number of writes per checkpoint. A checkpoint is valid only once all of them are stored.
pub const PARTS_PER_CHECKPOINT: u8 = 4;

#[derive(Clone, Debug, Serialize)]
pub enum ServerDiskRecord {
    /// Records the number of a new set of workers (generation), so that no number is reused after a crash.
    Generation(u32),
    /// Records that `client` asked for more training, in its request `number`. `until` is the total number of training steps to
    /// reach, or `None` if the server rejected the request. The server responds once a checkpoint includes that many steps.
    Asked { client: ActorId, number: u64, until: Option<u64> },
    /// One part of a checkpoint of `model`; `piece` numbers the parts from 0. Parts normally go to a new file. If `over` is true
    /// (an injected bug), they overwrite the previous checkpoint, so there is no valid one until the last part is written.
    Piece { model: Arc<Model>, piece: u8, over: bool },
}

/// How much of an unfinished checkpoint is on disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
struct CheckpointProgress {
    step: u64,
    parts_stored: u8,
}

#[derive(Clone, Debug, Default, Serialize)]
pub struct ServerDurableState {
    /// The number of the latest set of workers (generation). It rises whenever the server starts a new set.
    pub generation: u32,
    /// The model in the latest completely written checkpoint, or `None` if there is none.
    pub saved: Option<Arc<Model>>,
    /// How much of the next checkpoint is on disk, or `None` if no checkpoint is partly written.
    checkpoint_progress: Option<CheckpointProgress>,
    /// Each client's latest training request, as (request ID, target step). The server responds once it has written a checkpoint
    /// that reaches the target step. The target is `None` if the server rejected the request.
    pub asked: SortedMap<ActorId, (u64, Option<u64>)>,
    /// The total number of training steps that the workers must finish to satisfy every accepted client request.
    pub goal: u64,
}

impl ServerDurableState {
    /// How many training steps the latest complete checkpoint includes, or 0 if there is none.
    pub fn checkpoint_step(&self) -> u64 {
        self.saved.as_ref().map_or(0, |model| model.step)
    }

    /// Returns the prediction error ([`Model::loss`]) of the latest checkpoint, or of the untrained model if there is
    /// none.
    pub fn checkpoint_loss(&self) -> u64 {
        self.saved.as_ref().map_or_else(|| Model::default().loss(), |model| model.loss())
    }

    pub fn apply(&mut self, write: &ServerDiskRecord) {
        match write {
            ServerDiskRecord::Generation(number) => self.generation = *number,
            ServerDiskRecord::Asked { client, number, until } => {
                self.asked.insert(*client, (*number, *until));
                self.goal = self.goal.max(until.unwrap_or(0));
            }
            ServerDiskRecord::Piece { model, piece, over } => {
                if *over {
                    self.saved = None;
                }
                let progress = |parts_stored: u8| CheckpointProgress { step: model.step, parts_stored };
                let continues = *piece == 0 || self.checkpoint_progress == Some(progress(*piece));
                self.checkpoint_progress = continues.then_some(progress(piece + 1));
                if self.checkpoint_progress == Some(progress(PARTS_PER_CHECKPOINT)) {
                    self.saved = Some(Arc::clone(model));
                    self.checkpoint_progress = None;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pieces(store: &mut ServerDurableState, steps: u64, pieces: std::ops::Range<u8>, over: bool) {
        let model = Arc::new(Model { step: steps, ..Model::default() });
        pieces.for_each(|piece| {
            store.apply(&ServerDiskRecord::Piece { model: Arc::clone(&model), piece, over })
        });
    }

    #[test]
    fn a_partial_checkpoint_does_not_count() {
        let mut store = ServerDurableState::default();
        pieces(&mut store, 5, 0..PARTS_PER_CHECKPOINT, false);
        pieces(&mut store, 10, 0..PARTS_PER_CHECKPOINT - 1, false);
        assert_eq!(store.checkpoint_step(), 5, "the last whole one counts");
        // After a crash a different checkpoint starts, and the leftover pieces of the first must not count towards it.
        pieces(&mut store, 15, 1..PARTS_PER_CHECKPOINT, false);
        assert_eq!(store.checkpoint_step(), 5);
        pieces(&mut store, 15, 0..PARTS_PER_CHECKPOINT, false);
        assert_eq!(store.checkpoint_step(), 15);
    }

    #[test]
    fn overwriting_leaves_no_valid_checkpoint_during_the_write() {
        let mut store = ServerDurableState::default();
        pieces(&mut store, 5, 0..PARTS_PER_CHECKPOINT, true);
        assert_eq!(store.checkpoint_step(), 5);
        pieces(&mut store, 10, 0..1, true);
        assert_eq!(store.checkpoint_step(), 0);
    }
}
