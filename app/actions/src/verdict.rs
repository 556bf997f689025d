//! The status with which a guarantee or a result is shown.

/// The status of a guarantee, which selects its colours.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Verdict {
    /// The guarantee has held so far.
    Holds,
    /// The guarantee has been violated.
    Violated,
    /// It is not yet known whether the guarantee holds.
    Undecided,
    /// The simulated system does not claim this guarantee, so it neither passes nor fails. The UI describes in text what
    /// happened.
    NotGuaranteed,
    /// The system is slow or unavailable, which violates no guarantee.
    Degraded,
}
