//! Kernel timers in virtual time: timerfds, and the interval timer behind `alarm` and `setitimer`.

use std::io::{Read, Write};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

use super::clock::ClockKind;
use super::streams::Pipe;

pub(super) struct Timer {
    /// The process that created the timer.
    pub owner: Pid,
    pub on_expiry: ExpiryAction,
    pub deadline: Option<u64>,
    /// The time between expirations in nanoseconds, or 0 if the timer fires only once.
    pub interval: u64,
}

pub(super) enum ExpiryAction {
    /// Sends SIGALRM to the owner.
    SendSigalrm,
    /// Makes the program's timerfd readable, by writing to the pipe that emulates it. The pipe holds either nothing or one 8-byte
    /// count of expirations.
    NotifyTimerfd { pipe: Pipe, clock: ClockKind },
}

impl Timer {
    pub fn new(owner: Pid, on_expiry: ExpiryAction) -> Self {
        Self { owner, on_expiry, deadline: None, interval: 0 }
    }

    pub fn notifies_timerfd_pipe(&self, inode: u64) -> bool {
        matches!(&self.on_expiry, ExpiryAction::NotifyTimerfd { pipe, .. } if pipe.inode == inode)
    }

    /// Returns the nanoseconds from `now` until the timer next expires (at least 1), or 0 if it is disarmed.
    pub fn remaining(&self, now: u64) -> u64 {
        self.deadline.map_or(0, |deadline| deadline.saturating_sub(now).max(1))
    }

    pub fn set(&mut self, deadline: Option<u64>, interval: u64) {
        (self.deadline, self.interval) = (deadline, interval);
        if let ExpiryAction::NotifyTimerfd { pipe, .. } = &mut self.on_expiry {
            take_expiration_count(pipe);
        }
    }

    /// If the timer has expired by `now`, notifies the program and rearms or disarms the timer. Returns true if it fired.
    pub fn fire_if_due(&mut self, now: u64) -> bool {
        let Some(deadline) = self.deadline.filter(|&deadline| deadline <= now) else { return false };
        let expirations = (now - deadline).checked_div(self.interval).unwrap_or(0).saturating_add(1);
        self.deadline =
            (self.interval > 0).then(|| deadline.saturating_add(expirations.saturating_mul(self.interval)));
        match &mut self.on_expiry {
            ExpiryAction::SendSigalrm => drop(kill(self.owner, Signal::SIGALRM)),
            ExpiryAction::NotifyTimerfd { pipe, .. } => {
                let count = take_expiration_count(pipe).saturating_add(expirations);
                let _ = pipe.writer.write(&count.to_le_bytes());
            }
        }
        true
    }
}

fn take_expiration_count(pipe: &mut Pipe) -> u64 {
    let mut count = [0; 8];
    pipe.reader.read_exact(&mut count).map_or(0, |()| u64::from_le_bytes(count))
}
