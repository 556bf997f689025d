//! The two small template languages of former wordings and of [`Name::command`](super::Name::command).

/// If `text` matches `pattern`, in which each `{}` captures any text, returns `replacement` with the captures filled in.
/// `replacement` refers to them in order with `{}`, or by position with `{1}`, `{2}`.
pub fn rewrite(text: &str, pattern: &str, replacement: &str) -> Option<String> {
    let mut literals = pattern.split("{}");
    let mut rest = text.strip_prefix(literals.next()?)?;
    let mut literals = literals.peekable();
    let mut captures = Vec::new();
    while let Some(literal) = literals.next() {
        let (capture, after) = match literals.peek() {
            Some(_) => rest.split_once(literal)?,
            None => (rest.strip_suffix(literal)?, ""),
        };
        captures.push(capture);
        rest = after;
    }
    if !rest.is_empty() {
        return None;
    }
    let mut in_order = captures.iter();
    fill_placeholders(replacement, |key| match key {
        "" => in_order.next().map(ToString::to_string),
        number => numbered_placeholder_value(&captures, number).map(str::to_owned),
    })
}

/// Fills `actor` and `args` into a command's sentence template; see [`Name::command`](super::Name::command) for the syntax.
/// Returns `None` if every alternative in the template needs an argument that is missing.
pub(super) fn fill_command_template(template: &str, actor: &str, args: &[&str]) -> Option<String> {
    template.split(" | ").find_map(|alternative| {
        let used = (1..=9).rfind(|number| alternative.contains(&format!("{{{number}}}"))).unwrap_or(0);
        let rest = args.get(used..)?.join(" ");
        let filled = fill_placeholders(alternative, |key| match key {
            "who" => Some(actor.to_owned()),
            "rest" => (!rest.is_empty()).then(|| rest.clone()),
            number => numbered_placeholder_value(args, number).map(str::to_owned),
        })?;
        let is_complete = rest.is_empty() || alternative.contains("{rest}");
        Some(if is_complete { filled } else { format!("{filled} ({rest})") })
    })
}

fn numbered_placeholder_value<'a>(values: &[&'a str], number: &str) -> Option<&'a str> {
    values.get(number.parse::<usize>().ok()?.checked_sub(1)?).copied()
}

/// Replaces each `{key}` in a template. Returns `None` if a key has no value.
fn fill_placeholders(
    template: &str,
    mut value_for_key: impl FnMut(&str) -> Option<String>,
) -> Option<String> {
    let mut parts = template.split('{');
    let mut filled = parts.next()?.to_owned();
    for part in parts {
        let (key, literal) = part.split_once('}')?;
        filled.push_str(&value_for_key(key)?);
        filled.push_str(literal);
    }
    Some(filled)
}
