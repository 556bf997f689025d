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

/// This module is also compiled for tests on Linux, so that it cannot drift from the real implementation.
#[cfg(test)]
mod tests {
    use super::*;

    /// Compiles only if the module has everything that the crate's root calls.
    macro_rules! assert_has_platform_interface {
        ($module:ident) => {
            let _: fn() -> Result<(), Error> = crate::$module::check_platform_support;
            let _: fn(&LaunchConfig) -> Result<_, Error> = crate::$module::Process::spawn;
            let _: fn(&mut _, ClockReadings, Option<&str>) -> Result<StepOutput, Error> =
                crate::$module::Process::step;
        };
    }

    #[test]
    fn the_fallback_has_the_same_interface_and_reports_an_unsupported_platform() {
        assert_has_platform_interface!(platform);
        assert_has_platform_interface!(unsupported);
        assert!(matches!(check_platform_support(), Err(Error::UnsupportedPlatform)));
    }
}
