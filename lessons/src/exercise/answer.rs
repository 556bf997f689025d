//! Reads and writes the two forms of answer: a list of names (`n1 n3`), and names with numbers (`a=1,0,0 b=1,1,0`).

use super::Mistake;

/// Splits an answer into words. A minus sign or a decimal point stays in its word unless a letter follows it, so that `T1-T2` is
/// two names, but `-1` is never read as 1.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |c: char| c.is_whitespace() || ",;:=()[]{}⟨⟩→⇒–—</|&+`\"'\u{feff}".contains(c);
    let words = text.trim_end().trim_end_matches('.').split("->").flat_map(|part| part.split("=>"));
    let words = words.flat_map(move |part| part.split(is_separator)).flat_map(|word| {
        let is_list =
            word.split(['-', '.']).all(|part| part.is_empty() || part.starts_with(char::is_alphabetic));
        word.split(move |c| is_list && matches!(c, '-' | '.'))
    });
    words.filter(|word| !word.is_empty() && *word != "and")
}

fn index_of(word: &str, names: &[String]) -> Result<usize, Mistake> {
    names.iter().position(|name| name.eq_ignore_ascii_case(word)).ok_or_else(|| {
        Mistake::unknown_word(format!(
            "“{word:.20}” was not expected here. The names in this exercise are {}.",
            names.join(", ")
        ))
    })
}

fn repeated(name: &str) -> Mistake {
    Mistake::unreadable(format!("{name} appears twice in the answer."))
}

/// Reads a list of names, and returns their indexes in `names`.
///
/// # Errors
/// Fails on an unknown name.
pub fn list(text: &str, names: &[String]) -> Result<Vec<usize>, Mistake> {
    words(text).map(|word| index_of(word, names)).collect()
}

pub(super) fn distinct(items: Vec<usize>, names: &[String]) -> Result<Vec<usize>, Mistake> {
    match (0..items.len()).find(|at| items[..*at].contains(&items[*at])) {
        Some(at) => Err(repeated(&names[items[at]])),
        None => Ok(items),
    }
}

/// Returns the numbers that the answer gives for each of `names`, which may be none.
///
/// # Errors
/// Fails on an unknown or repeated name.
pub fn values(text: &str, names: &[String]) -> Result<Vec<Vec<usize>>, Mistake> {
    let mut values = vec![Vec::new(); names.len()];
    let mut current: Option<usize> = None;
    for word in words(text) {
        if let (Some(index), Ok(number)) = (current, word.parse::<u16>()) {
            values[index].push(usize::from(number));
            continue;
        }
        let index = index_of(word, names)?;
        if !values[index].is_empty() {
            return Err(repeated(&names[index]));
        }
        current = Some(index);
    }
    Ok(values)
}

/// Like [`values`], but requires `width` numbers for every name.
pub(super) fn complete_values(
    text: &str,
    names: &[String],
    width: usize,
) -> Result<Vec<Vec<usize>>, Mistake> {
    let values = values(text, names)?;
    let Some(index) = values.iter().position(|numbers| numbers.len() != width) else { return Ok(values) };
    let needed = if width == 1 { "one number".to_owned() } else { format!("{width} numbers") };
    Err(Mistake::unreadable(format!("Give {needed} for “{}”.", names[index])))
}

/// The inverse of [`list`].
pub fn format_list(items: &[usize], names: &[String]) -> String {
    items.iter().map(|item| names[*item].as_str()).collect::<Vec<_>>().join(" ")
}

/// Joins numbers with commas.
pub fn format_numbers(numbers: &[usize]) -> String {
    numbers.iter().map(usize::to_string).collect::<Vec<_>>().join(",")
}

/// The inverse of [`values`].
pub fn format_values(values: &[Vec<usize>], names: &[String]) -> String {
    let given = names.iter().zip(values).filter(|(_, numbers)| !numbers.is_empty());
    given.map(|(name, numbers)| format!("{name}={}", format_numbers(numbers))).collect::<Vec<_>>().join(" ")
}
