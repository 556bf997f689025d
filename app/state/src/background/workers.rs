//! Runs a search's jobs in web workers, which the page starts.

use run::search::failure_search::{FailureSearch, SearchCoordinator};
use std::cell::RefCell;
use std::rc::{Rc, Weak};
use wasm_bindgen::prelude::*;

thread_local! {
    static OFFER: RefCell<Option<(usize, js_sys::Function)>> = const { RefCell::new(None) };
}

/// Lets each later search use `count` workers.
///
/// `start(receive)` must start a worker and return a function that sends it a message, or ends it if the message is `null`. It must
/// pass each response to `receive`, and `null` if the worker fails.
pub fn offer_search_workers(count: usize, start: js_sys::Function) {
    OFFER.set(Some((count, start)));
}

struct Worker {
    send: js_sys::Function,
    _receive: Closure<dyn Fn(Option<String>)>,
}

impl Worker {
    fn send(&self, message: &JsValue) {
        // A worker that has failed reports that through `receive`.
        let _ = self.send.call1(&JsValue::NULL, message);
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        self.send(&JsValue::NULL);
    }
}

/// A search and its workers. They go on between frames, and even while the tab is hidden.
pub(super) struct WorkerPool {
    pub coordinator: SearchCoordinator,
    workers: Vec<Option<Worker>>,
}

impl WorkerPool {
    pub fn start(search: FailureSearch) -> Rc<RefCell<Self>> {
        let offer = OFFER.with_borrow(Clone::clone);
        let count = offer.as_ref().map_or(0, |(count, _)| *count);
        Rc::new_cyclic(|pool| {
            let start = |index| start_worker(&offer.as_ref()?.1, index, pool.clone());
            let workers = Vec::from_iter((0..count).map(start));
            let mut coordinator = SearchCoordinator::new(search, count);
            (0..count)
                .filter(|index| workers[*index].is_none())
                .for_each(|index| coordinator.receive(index, None));
            RefCell::new(Self { coordinator, workers })
        })
    }

    pub fn send_messages(&mut self) {
        for (index, message) in self.coordinator.take_messages() {
            if let Some(Some(worker)) = self.workers.get(index) {
                worker.send(&message.into());
            }
        }
    }

    pub fn end_workers(&mut self) {
        self.workers.clear();
    }
}

fn start_worker(start: &js_sys::Function, index: usize, pool: Weak<RefCell<WorkerPool>>) -> Option<Worker> {
    let receive = Closure::<dyn Fn(Option<String>)>::new(move |response: Option<String>| {
        // The pool stays borrowed if the app has crashed in the middle of a frame.
        if let Some(pool) = pool.upgrade()
            && let Ok(mut pool) = pool.try_borrow_mut()
        {
            pool.coordinator.receive(index, response.as_deref());
            pool.send_messages();
        }
    });
    let send = start.call1(&JsValue::NULL, receive.as_ref()).ok()?.dyn_into().ok()?;
    Some(Worker { send, _receive: receive })
}
