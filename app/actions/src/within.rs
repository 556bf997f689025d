//! Clamping that never panics.
//!
//! Layout bounds can cross, for example if a label is wider than its window or a panel has no height left. In that case the
//! lower bound wins, which keeps the start of an element visible. The `clamp` methods of the standard library and egui would
//! panic, which must not happen at any window size, so clippy forbids them.

/// A non-panicking replacement for `clamp`.
pub trait Within: Sized {
    /// Clamps the value to `lower..=upper`. Returns `lower` if `lower > upper` or the value is NaN.
    #[must_use]
    fn within(self, lower: Self, upper: Self) -> Self;
}

macro_rules! impl_for_integers {
    ($($number:ty)*) => { $(
        impl Within for $number {
            fn within(self, least: Self, most: Self) -> Self {
                self.min(most).max(least)
            }
        }
    )* };
}

macro_rules! impl_for_floats {
    ($($number:ty)*) => { $(
        impl Within for $number {
            fn within(self, least: Self, most: Self) -> Self {
                // `min` and `max` ignore NaN, so the first `max` replaces a NaN value with `least`.
                self.max(least).min(most).max(least)
            }
        }
    )* };
}

impl_for_integers!(i32 u64 usize);
impl_for_floats!(f32 f64);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn between_bounds_and_where_they_cross() {
        assert_eq!((1..=5).map(|value: i32| value.within(2, 4)).collect::<Vec<_>>(), [2, 2, 3, 4, 4]);
        assert_eq!(
            (0.5_f32.within(0.0, 1.0), 7.0_f32.within(0.0, 1.0), (-7.0_f64).within(0.0, 1.0)),
            (0.5, 1.0, 0.0)
        );
        for value in [-1e9, 0.0, 278.25, 1e9, f32::NAN, f32::INFINITY] {
            assert_eq!(value.within(278.25, 135.75), 278.25, "{value}: the first bound holds");
        }
        assert_eq!(3_usize.within(5, 2), 5);
        assert_eq!(
            (f32::NAN.within(1.0, 2.0), 3.0_f32.within(f32::NAN, 2.0), 3.0_f32.within(4.0, f32::NAN)),
            (1.0, 2.0, 4.0)
        );
    }
}
