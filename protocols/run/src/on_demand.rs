//! Keeps code out of the web app's first load.
//!
//! The page's build moves whatever is reachable only through [`call`] or `complete` to the module that holds the labs. If that module
//! is still downloading, the call blocks, so use these functions only for code that the first lesson does not need.

use std::future::poll_fn;
use std::hint::black_box;
use std::pin::pin;

trait Callback {
    /// `web/tool/src/split` finds this method by its name.
    fn run_on_demand(&mut self);
}

impl<F: FnMut()> Callback for F {
    #[inline(never)]
    fn run_on_demand(&mut self) {
        self();
    }
}

/// Calls `function` through a vtable, which is where the module can be split.
pub fn call<R>(function: impl FnOnce() -> R) -> R {
    let (mut function, mut result) = (Some(function), None);
    let callback: &mut dyn Callback = &mut || result = function.take().map(|it| it());
    // Otherwise the optimiser would make the call a direct one.
    black_box(callback).run_on_demand();
    result.expect("the callback has run once")
}

/// Like [`call`], but for a future.
pub(crate) async fn complete<F: Future>(future: F) -> F::Output {
    let mut future = pin!(future);
    poll_fn(|context| call(|| future.as_mut().poll(context))).await
}
