//! A lesson's own words for a kind of message or fact.

/// A text with placeholders in braces, such as `delivers “{2}”`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Template {
    /// The ID of the kind of message or fact.
    pub kind: String,
    parts: Vec<Part>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Part {
    Literal(String),
    Placeholder(String),
}

impl Template {
    /// Parses `KIND:TEXT`. Outside braces, an underscore stands for a space.
    pub fn parse(source: &str) -> Option<Self> {
        let (kind, mut rest) = source.split_once(':')?;
        let literal = |text: &str| Part::Literal(text.replace('_', " "));

        let mut parts = Vec::new();
        while let Some((before, after)) = rest.split_once('{') {
            let (name, after) = after.split_once('}')?;
            parts.extend([literal(before), Part::Placeholder(name.to_owned())]);
            rest = after;
        }
        parts.push(literal(rest));
        Some(Self { kind: kind.to_owned(), parts })
    }

    /// The names between its braces. An empty pair of braces has none.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        self.parts.iter().filter_map(|part| match part {
            Part::Placeholder(name) if !name.is_empty() => Some(name.as_str()),
            _ => None,
        })
    }

    /// Returns `None` if a placeholder has no value.
    pub(super) fn fill(&self, value_of: &dyn Fn(&str) -> Option<String>) -> Option<String> {
        let text = |part: &Part| match part {
            Part::Literal(text) => Some(text.clone()),
            Part::Placeholder(name) => value_of(name),
        };
        self.parts.iter().map(text).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::Template;

    #[test]
    fn only_underscores_outside_braces_are_spaces() {
        let template = Template::parse("vote:votes_for_{voted_for}").unwrap();
        let value_of = |name: &str| (name == "voted_for").then(|| "n2".to_owned());
        assert_eq!(template.fill(&value_of).as_deref(), Some("votes for n2"));
        assert_eq!(template.fill(&|_| None), None);
        assert_eq!(Template::parse("vote:{open"), None);
    }
}
