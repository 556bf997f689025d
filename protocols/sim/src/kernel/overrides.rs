//! Overlapping faults on one property, such as a link's loss rate or an actor's speed.
//!
//! Every fault has its own [`Lifetime`]. The newest active fault decides the property's value, and when it ends, the one before
//! it applies again.

use crate::time::Time;

/// Identifies a temporary fault: its index in `Kernel::fault_targets`.
pub(crate) type FaultId = u32;

/// When a fault ends by itself. A command can always end it sooner.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Lifetime {
    Until(Time, FaultId),
    Permanent,
}

impl Lifetime {
    /// Whether a fault with this lifetime ends no earlier than one with the `other`.
    pub fn outlasts(self, other: Self) -> bool {
        match (self, other) {
            (Lifetime::Permanent, _) => true,
            (Lifetime::Until(..), Lifetime::Permanent) => false,
            (Lifetime::Until(end, _), Lifetime::Until(other_end, _)) => end >= other_end,
        }
    }

    pub fn is_of(self, fault: FaultId) -> bool {
        matches!(self, Lifetime::Until(_, id) if id == fault)
    }
}

/// The active faults on one property, oldest first.
///
/// A fault that a newer one outlasts can never apply again, so it is dropped. The faults therefore expire newest first, which
/// makes this a stack.
#[derive(Clone, Debug)]
pub(crate) struct Overrides<T>(Vec<(Lifetime, T)>);

impl<T> Default for Overrides<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T: PartialEq> Overrides<T> {
    /// The value that applies now, or `None` if no fault is active.
    #[inline]
    pub fn get(&self) -> Option<&T> {
        self.0.last().map(|(_, value)| value)
    }

    #[inline]
    pub fn is_active(&self) -> bool {
        !self.0.is_empty()
    }

    /// Adds a fault. Returns false if the property would have had this value for that long anyway.
    pub fn add(&mut self, lifetime: Lifetime, value: T) -> bool {
        if self.0.last().is_some_and(|(newest, current)| *current == value && newest.outlasts(lifetime)) {
            return false;
        }
        while self.0.pop_if(|(older, _)| lifetime.outlasts(*older)).is_some() {}
        self.0.push((lifetime, value));
        true
    }

    /// Like [`Self::add`], but setting the `normal` value for as long as any fault lasts is a repair, which ends them all.
    pub fn add_or_repair(&mut self, lifetime: Lifetime, value: T, normal: T) -> bool {
        let is_repair =
            value == normal && self.0.first().is_none_or(|(oldest, _)| lifetime.outlasts(*oldest));
        if is_repair { self.clear() } else { self.add(lifetime, value) }
    }

    /// Ends every fault. Returns whether there was one.
    pub fn clear(&mut self) -> bool {
        !std::mem::take(&mut self.0).is_empty()
    }
}

/// Something that holds faults, which can expire.
pub(crate) trait Expires {
    /// Whether `fault`, which is the next one due to expire, is still active here.
    fn has(&self, fault: FaultId) -> bool;
    /// Ends `fault`, which is due, and no other.
    fn expire(&mut self, fault: FaultId);
}

impl<T> Expires for Overrides<T> {
    fn has(&self, fault: FaultId) -> bool {
        self.0.last().is_some_and(|(lifetime, _)| lifetime.is_of(fault))
    }

    fn expire(&mut self, fault: FaultId) {
        self.0.pop_if(|(lifetime, _)| lifetime.is_of(fault));
    }
}

/// Implements [`Expires`] for a struct of [`Overrides`]. The pattern is exhaustive, so a new field cannot be forgotten.
macro_rules! expires_by_field {
    ($type:ident { $($field:ident),+ }) => {
        impl $crate::kernel::overrides::Expires for $type {
            fn has(&self, fault: $crate::kernel::overrides::FaultId) -> bool {
                let Self { $($field),+ } = self;
                $($field.has(fault))||+
            }

            fn expire(&mut self, fault: $crate::kernel::overrides::FaultId) {
                $(self.$field.expire(fault);)+
            }
        }
    };
}
pub(crate) use expires_by_field;
