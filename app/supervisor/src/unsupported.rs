//! The implementation for systems other than Linux on x86-64, where no process can be started.

use crate::{ClockReadings, Error, LaunchConfig, StepOutput};

pub(crate) fn check_platform_support() -> Result<(), Error> {
    Err(Error::UnsupportedPlatform)
}

#[derive(Debug)]
pub(crate) enum Process {}

impl Process {
    pub(crate) fn spawn(_: &LaunchConfig) -> Result<Self, Error> {
        Err(Error::UnsupportedPlatform)
    }

    pub(crate) fn step(&mut self, _: ClockReadings, _: Option<&str>) -> Result<StepOutput, Error> {
        match *self {}
    }
}
