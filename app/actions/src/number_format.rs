//! Number formatting for axes, strips and tables.

use crate::within::Within;

/// Formats a number: integers in full, and other values to three significant figures (with all integer digits and at most six
/// decimals). A non-finite value becomes an ellipsis.
pub fn format_number(value: f64) -> String {
    if !value.is_finite() {
        return "…".to_owned();
    }
    if value == value.round() && value.abs() < 1e15 {
        return format_grouped_digits(value as i64);
    }
    let digits = (2 - value.abs().log10().floor() as i32).within(0, 6) as usize;
    let text = format!("{value:.digits$}");
    if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.').to_owned() } else { text }
}

/// Formats an integer. With five or more digits, they are grouped in threes: `12 400`.
pub fn format_grouped_digits(number: i64) -> String {
    let digits = number.unsigned_abs().to_string();
    let mut text = String::new();
    if number < 0 {
        text.push('-');
    }
    for (index, digit) in digits.char_indices() {
        if index > 0 && digits.len() > 4 && (digits.len() - index).is_multiple_of(3) {
            text.push(' ');
        }
        text.push(digit);
    }
    text
}

/// Formats a number followed by its unit, if the unit is not empty.
pub fn format_with_unit(value: f64, unit: &str) -> String {
    format!("{} {}", format_number(value), spell_out_rate_unit(unit)).trim_end().to_owned()
}

/// Returns a unit as it should be printed after a number: `1/s` becomes `per second`, and other units are unchanged.
pub fn spell_out_rate_unit(unit: &str) -> &str {
    if unit == "1/s" { "per second" } else { unit }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn amounts_read_well() {
        for (value, expected) in [
            (0.0, "0"),
            (-40.0, "-40"),
            (1_240.0, "1240"),
            (12_400.0, "12 400"),
            (1_234_567.0, "1 234 567"),
            (12.5, "12.5"),
            (0.012_345, "0.0123"),
            (33.333_333, "33.3"),
            (f64::NAN, "…"),
        ] {
            assert_eq!(format_number(value), expected);
        }
    }
}
