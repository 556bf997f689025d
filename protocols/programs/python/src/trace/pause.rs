//! Shows the call stack and the local variables before a step.

use super::place::{Place, Slot};
use super::probe::{Snapshot, snapshots};
use super::{Frame, Local, Pause, Replay, Source, Subject, Trace};
use crate::heap::Object;

impl Trace {
    /// The state before each of these steps, which must be in order. It takes one replay.
    pub fn pauses(&self, steps: &[u32], replay: Replay) -> Vec<Pause> {
        let moments: Vec<_> =
            steps.iter().map_while(|&step| Some(self.steps.get(step as usize)?.moment)).collect();
        snapshots(&moments, replay)
            .into_iter()
            .zip(steps)
            .map(|(snapshot, &step)| self.pause(snapshot, step))
            .collect()
    }

    fn pause(&self, Snapshot { machine, locals }: Snapshot, innermost: u32) -> Pause {
        let moment = self.steps[innermost as usize].moment;
        let mut steps: Vec<_> =
            std::iter::successors(Some(innermost), |&it| self.steps[it as usize].outer_step).collect();
        steps.reverse();
        let frames = steps.into_iter().zip(locals).map(|(step, slots)| {
            let call = self.steps[step as usize].call;
            let named = self.code_of(call).locals.iter().map(|&name| self.text(name)).zip(slots).zip(0..);
            let locals =
                named.filter(|((name, _), _)| !name.starts_with('<')).filter_map(|((name, held), slot)| {
                    let (value, source) = match *machine.heap.get(held) {
                        Object::Cell(value) => {
                            (value, Source::Place(Place { holder: held, slot: Slot::Cell }))
                        }
                        _ => (held, Source::Variable { call, slot, value: held }),
                    };
                    Some(Local {
                        name: name.into(),
                        value: value.if_set()?,
                        subject: Subject { source, moment },
                    })
                });
            Frame { step, locals: locals.collect() }
        });
        Pause { frames: frames.collect(), machine }
    }
}
