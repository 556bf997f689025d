//! The functions of the `math` module, with the same result on every platform.
//!
//! `libm` can be wrong in the last bit, which Python prints: its `exp(1)` is not `e`. The common functions are therefore refined
//! in double-double arithmetic, so that they round correctly, as the C library under CPython nearly always does.

use std::f64::consts;
use std::ops::{Add, Div, Mul, Sub};

/// The cost of one evaluation.
pub const STEPS: u64 = 50;

/// The sum of a float and a much smaller correction, good for about 106 bits.
#[derive(Clone, Copy)]
struct Wide(f64, f64);

const ONE: Wide = Wide(1.0, 0.0);
const LN_2: Wide = Wide(consts::LN_2, 2.319_046_813_846_299_6e-17);
const LN_10: Wide = Wide(consts::LN_10, -2.170_756_223_382_249_4e-16);
const HALF_PI: Wide = Wide(consts::FRAC_PI_2, 6.123_233_995_736_766e-17);

fn wide(number: f64) -> Wide {
    Wide(number, 0.0)
}

/// Knuth's error-free addition.
fn exact_sum(a: f64, b: f64) -> Wide {
    let sum = a + b;
    let b_part = sum - a;
    Wide(sum, (a - (sum - b_part)) + (b - b_part))
}

impl Add for Wide {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        let Self(sum, error) = exact_sum(self.0, other.0);
        exact_sum(sum, error + self.1 + other.1)
    }
}

impl Sub for Wide {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        self + Self(-other.0, -other.1)
    }
}

impl Mul for Wide {
    type Output = Self;

    fn mul(self, other: Self) -> Self {
        let product = self.0 * other.0;
        exact_sum(product, libm::fma(self.0, other.0, -product) + self.0 * other.1 + self.1 * other.0)
    }
}

impl Div for Wide {
    type Output = Self;

    fn div(self, other: Self) -> Self {
        let estimate = self.0 / other.0;
        exact_sum(estimate, (self - other * wide(estimate)).0 / other.0)
    }
}

/// Reduces the argument by multiples of ln 2 and then by 2⁸, sums the Taylor series, and undoes the reductions.
fn exp(x: Wide) -> Wide {
    let twos = (x.0 / consts::LN_2).round();
    let reduced = (x - LN_2 * wide(twos)) * wide(1.0 / 256.0);
    let series = (1..8).rev().fold(ONE, |tail, n| ONE + reduced / wide(n.into()) * tail);
    (0..8).fold(series, |power, _| power * power) * wide(libm::scalbn(1.0, twos as i32))
}

/// One step of Newton's method from `libm`'s estimate.
fn ln(x: f64) -> Wide {
    let estimate = libm::log(x);
    wide(estimate) + (wide(x) * exp(wide(-estimate)) - ONE)
}

/// The sine of `x` plus so many quarter turns.
fn sine(x: f64, quarter_turns: i32) -> Wide {
    let turns = (x / consts::FRAC_PI_2).round();
    let (reduced, quadrant) = (
        wide(x) - wide(HALF_PI.0) * wide(turns) - wide(HALF_PI.1) * wide(turns),
        (turns as i32 + quarter_turns) & 3,
    );
    let (first_term, offset) = if quadrant % 2 == 0 { (reduced, 1) } else { (ONE, -1) };
    let series = (1..12)
        .rev()
        .fold(ONE, |tail, n| ONE - reduced * reduced / wide((2 * n * (2 * n + offset)).into()) * tail);
    first_term * series * wide(if quadrant < 2 { 1.0 } else { -1.0 })
}

/// Improves an estimate of the angle of the point (x, y).
fn angle(estimate: f64, y: Wide, x: Wide) -> f64 {
    let (sin, cos) = (sine(estimate, 0), sine(estimate, 1));
    estimate + (y * cos - x * sin).0 / (x.0 * cos.0 + y.0 * sin.0)
}

fn sqrt(x: Wide) -> Wide {
    let root = wide(x.0.sqrt());
    root + (x - root * root) / (root + root)
}

/// Whether products of such numbers, and their corrections, neither overflow nor underflow.
fn is_moderate(number: f64) -> bool {
    (1e-140..1e140).contains(&number.abs())
}

pub fn pow(x: f64, y: f64) -> f64 {
    match libm::pow(x, y) {
        power if y == 2.0 || y == 0.5 || !is_moderate(x) || !is_moderate(power) || y.abs() > 1e9 => power,
        power => exp(ln(x.abs()) * wide(y)).0.copysign(power),
    }
}

/// Evaluates the function with this name. A function of one argument ignores `y`.
pub fn evaluate(name: &str, x: f64, y: f64) -> Option<f64> {
    let estimate = estimate(name, x, y)?;
    let is_tiny = estimate.abs() < 1e-9;
    let leg = || sqrt(ONE - wide(x) * wide(x));
    Some(match name {
        _ if !is_moderate(x) || !is_moderate(estimate) => estimate,
        "exp" => exp(wide(x)).0,
        _ if is_tiny => estimate,
        "log" => ln(x).0,
        "log2" => (ln(x) / LN_2).0,
        "log10" => (ln(x) / LN_10).0,
        "hypot" => sqrt(wide(x) * wide(x) + wide(y) * wide(y)).0,
        "atan2" if is_moderate(y) => angle(estimate, wide(x), wide(y)),
        "asin" if x.abs() < 1.0 => angle(estimate, wide(x), leg()),
        "acos" if x.abs() < 1.0 => angle(estimate, leg(), wide(x)),
        _ if x.abs() > 1e6 => estimate,
        "sin" => sine(x, 0).0,
        "cos" => sine(x, 1).0,
        "tan" if estimate.abs() < 1e9 => (sine(x, 0) / sine(x, 1)).0,
        _ => estimate,
    })
}

fn estimate(name: &str, x: f64, y: f64) -> Option<f64> {
    Some(match name {
        "sqrt" => libm::sqrt(x),
        "cbrt" => libm::cbrt(x),
        "exp" => libm::exp(x),
        "expm1" => libm::expm1(x),
        "log" => libm::log(x),
        "log2" => libm::log2(x),
        "log10" => libm::log10(x),
        "log1p" => libm::log1p(x),
        "sin" => libm::sin(x),
        "cos" => libm::cos(x),
        "tan" => libm::tan(x),
        "asin" => libm::asin(x),
        "acos" => libm::acos(x),
        "sinh" => libm::sinh(x),
        "cosh" => libm::cosh(x),
        "tanh" => libm::tanh(x),
        "asinh" => libm::asinh(x),
        "acosh" => libm::acosh(x),
        "atanh" => libm::atanh(x),
        "erf" => libm::erf(x),
        "erfc" => libm::erfc(x),
        "pow" => pow(x, y),
        "atan2" => libm::atan2(x, y),
        "hypot" => libm::hypot(x, y),
        "fmod" => libm::fmod(x, y),
        "remainder" => libm::remainder(x, y),
        "nextafter" => libm::nextafter(x, y),
        "ldexp" => libm::scalbn(x, y as i32),
        // The sign of a NaN differs between platforms.
        "copysign" => x.copysign(if y.is_nan() { 1.0 } else { y }),
        _ => return None,
    })
}
