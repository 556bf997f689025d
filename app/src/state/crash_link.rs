//! Keeps a recent link to the open run outside the state, so that the web page can offer it after a crash.

use std::cell::RefCell;

use run::Playback;

/// How often the link is refreshed while the user does nothing, in seconds.
const REFRESH_INTERVAL_SECONDS: f64 = 1.0;

thread_local! {
    static LATEST_CRASH_RECOVERY_LINK: RefCell<String> = const { RefCell::new(String::new()) };
}

/// A recent link to the open run and moment, without the leading `#`. The page offers it after a crash, when the state can no
/// longer be reached.
pub fn crash_recovery_link() -> String {
    LATEST_CRASH_RECOVERY_LINK.with(|link| link.try_borrow().map(|link| link.clone()).unwrap_or_default())
}

/// The timer that refreshes [`crash_recovery_link`].
#[derive(Default)]
pub(super) struct CrashRecoveryLinkTimer {
    seconds_until_refresh: f64,
}

impl CrashRecoveryLinkTimer {
    /// Makes the next frame refresh the link.
    pub fn force_refresh_next_frame(&mut self) {
        self.seconds_until_refresh = 0.0;
    }

    /// Counts a frame of `seconds`, and refreshes the link if it is due.
    pub fn refresh_link_if_due(&mut self, seconds: f64, playback: &Playback) {
        self.seconds_until_refresh -= seconds;
        if self.seconds_until_refresh > 0.0 {
            return;
        }
        self.seconds_until_refresh = REFRESH_INTERVAL_SECONDS;
        LATEST_CRASH_RECOVERY_LINK.with(|link| {
            if let Ok(mut link) = link.try_borrow_mut() {
                *link = playback.shareable_link();
            }
        });
    }
}
