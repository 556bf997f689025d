//! Keeps a recent link to the open run outside the state, so that the web page can offer it after a crash.

use std::cell::RefCell;

use run::Playback;

/// How often the crash recovery link is refreshed while the user is idle, in seconds.
const RECOVERY_LINK_REFRESH_SECONDS: f64 = 1.0;

thread_local! {
    static LATEST_CRASH_RECOVERY_LINK: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Returns a recently saved link to the open run and its playback position, without the leading `#`. The web page offers it after
/// the app has crashed, when the app's state can no longer be read.
pub fn crash_recovery_link() -> String {
    LATEST_CRASH_RECOVERY_LINK.with(|link| link.try_borrow().map(|link| link.clone()).unwrap_or_default())
}

/// The timer that refreshes [`crash_recovery_link`].
#[derive(Default)]
pub(crate) struct CrashRecoveryLinkTimer {
    seconds_until_refresh: f64,
}

impl CrashRecoveryLinkTimer {
    /// Makes the next frame refresh the crash recovery link, without waiting for the timer.
    pub fn force_refresh_next_frame(&mut self) {
        self.seconds_until_refresh = 0.0;
    }

    /// Advances the timer by `seconds`, the duration of the last frame. If it expires, saves a new crash recovery link for
    /// `playback`.
    pub fn refresh_link_if_due(&mut self, seconds: f64, playback: &Playback) {
        self.seconds_until_refresh -= seconds;
        if self.seconds_until_refresh > 0.0 {
            return;
        }
        self.seconds_until_refresh = RECOVERY_LINK_REFRESH_SECONDS;
        LATEST_CRASH_RECOVERY_LINK.with(|link| {
            if let Ok(mut link) = link.try_borrow_mut() {
                *link = playback.shareable_link();
            }
        });
    }
}
