//! Puts each actor's kind before its ID in a sentence that was written with IDs alone.

use super::{ActorKind, Roster};
use crate::ids::ActorId;
use text::english::capitalized;

/// Space-separated nouns that say what an actor is, as in "leader n1". [`Roster::label_ids_with_actor_kinds`] adds no label to an
/// ID that is already next to one of them, or next to the name of one of the roster's kinds.
const SPACE_SEPARATED_ROLE_NOUNS: &str = "node client server replica leader follower candidate primary backup learner voter member peer \
                     proposer acceptor coordinator participant owner holder head tail shard worker";

impl Roster {
    /// Puts the name of each actor's kind before the first mention of its ID: "n5 skips offset 3" becomes "consumer n5 skips
    /// offset 3". Use [`capitalized`] to start the result with a capital letter.
    ///
    /// An ID stays as it is if its kind is the plain "node", if a kind or role is already next to it ("the leader, n1"), or
    /// if it is in a list, a range, quotation marks or the notation of a command (`n1→n2`, `n1@3`).
    pub fn label_ids_with_actor_kinds(&self, sentence: &str) -> String {
        let words: Vec<&str> = sentence.split(' ').collect();
        let mut mentioned = Vec::new();
        let mut quoted = false;
        let mut text = String::new();
        for (index, word) in words.iter().enumerate() {
            let (before, after) = (&words[..index], &words[index + 1..]);
            let id = word.trim_start_matches('(');
            text += if index == 0 { "" } else { " " };
            text += &word[..word.len() - id.len()];
            if let Some(actor) = parse_actor_in_word(id).filter(|actor| !quoted && !mentioned.contains(actor))
            {
                mentioned.push(actor);
                let part = self.kind_of(actor);
                // "Store n1 stores" and "store n4 starts as the store" would repeat the word.
                let is_repeated = words.iter().any(|word| is_last_word_of_name(word, part.name))
                    && !self.has_several_actors_of_kind(part);
                if part != ActorKind::NODE
                    && !is_repeated
                    && !self.context_already_names_actor_role(before, id, after)
                    && !is_in_list_or_range(before, id, after)
                {
                    let starts_sentence = before.last().is_some_and(|word| word.ends_with(['.', '?', '!']));
                    text += &if starts_sentence { capitalized(part.name) } else { part.name.to_owned() };
                    text += " ";
                }
            }
            text += id;
            quoted ^= word.matches(['“', '”', '"', '`']).count() % 2 == 1;
        }
        text
    }

    /// Whether the roster has more than one actor of this kind, as with the brokers of a cluster. It is always true for
    /// [`ActorKind::CLIENT`], the default for clients, whose actors the roster need not list.
    fn has_several_actors_of_kind(&self, kind: ActorKind) -> bool {
        kind == ActorKind::CLIENT || self.actor_kinds.iter().filter(|(_, other)| *other == kind).count() > 1
    }

    /// Whether the words around an ID already give the actor's kind or role, so that no label need be added. Examples are "broker
    /// n1", "n1, the leader" and "n1 is the controller".
    fn context_already_names_actor_role(
        &self,
        words_before: &[&str],
        id: &str,
        words_after: &[&str],
    ) -> bool {
        let is_part =
            |word: &str| self.actor_kinds.iter().any(|(_, part)| is_last_word_of_name(word, part.name));
        let names = |word: &str| {
            is_part(word)
                || SPACE_SEPARATED_ROLE_NOUNS.split(' ').any(|role| is_last_word_of_name(word, role))
        };
        let preceded = words_before.last().is_some_and(|word| !word.ends_with(['.', ';']) && names(word));
        let followed = match words_after {
            ["the" | "a" | "its", noun, ..] if id.ends_with(',') => names(noun),
            ["(the", noun, ..] | [noun, ..] if words_after[0].starts_with('(') => names(noun),
            ["is" | "was" | "becomes", rest @ ..] => rest.iter().take(3).any(|word| is_part(word)),
            _ => false,
        };
        preceded || followed
    }
}

/// The actor that a word names, ignoring trailing punctuation and a possessive.
fn parse_actor_in_word(word: &str) -> Option<ActorId> {
    let word = word.trim_end_matches(['.', ',', ';', ':', '?', '!', ')']);
    let id = word.trim_end_matches("'s").trim_end_matches("’s");
    (id.len() < 7 && id.ends_with(|last: char| last.is_ascii_digit())).then(|| id.parse().ok())?
}

/// Whether `word` is the singular or plural of the last word of `name`, as "servers" is for "time server".
fn is_last_word_of_name(word: &str, name: &str) -> bool {
    let word = word.trim_matches(|letter: char| !letter.is_alphabetic());
    let noun = name.rsplit(' ').next().unwrap_or(name);
    word.eq_ignore_ascii_case(noun) || word.trim_end_matches('s').eq_ignore_ascii_case(noun)
}

/// Whether an ID is joined to another: "n1, n2 and n3", "n1 to n5" or "n1 → n2", but not "from n1 to n5".
fn is_in_list_or_range(words_before: &[&str], id: &str, words_after: &[&str]) -> bool {
    let is_id = |word: &str| parse_actor_in_word(word.trim_start_matches('(')).is_some();
    let joins = |word: &str| matches!(word, "and" | "or" | "nor" | "to" | "|" | "→" | "↔");
    let continues = |word: &str| !word.ends_with(['.', ';', ':', '?', '!']);
    let follows = match words_before {
        [.., "from", _, "to"] => false,
        [.., other, joint] if joins(joint) => is_id(other) && !other.ends_with(','),
        [.., other] => is_id(other) && continues(other),
        [] => false,
    };
    let leads = match words_after {
        ["to", ..] if words_before.last() == Some(&"from") => false,
        [joint, other, ..] if joins(joint) => is_id(other) && !id.ends_with(','),
        [other, ..] => is_id(other) && continues(id),
        [] => false,
    };
    follows || leads
}

#[cfg(test)]
mod tests {
    use crate::lab::roster::{ActorIcon, Roster, node_ids};

    fn cast() -> Roster {
        let cast = Roster::default().with_kind("broker", ActorIcon::Log, &node_ids(1, 3));
        cast.with_kind("lock service", ActorIcon::Lock, &node_ids(4, 1)).with_kind(
            "consumer",
            ActorIcon::Worker,
            &node_ids(5, 2),
        )
    }

    #[test]
    fn the_first_mention_of_an_actor_gets_its_part() {
        for (plain, introduced) in [
            ("n5 skips offset 3", "consumer n5 skips offset 3"),
            (
                "n5 reads n1's log. n6 waits for n5.",
                "consumer n5 reads broker n1's log. Consumer n6 waits for n5.",
            ),
            ("c1 times out (n4 is down)", "client c1 times out (lock service n4 is down)"),
            ("p0 moves from n5 to n6", "p0 moves from consumer n5 to consumer n6"),
            ("n1 is the leader", "broker n1 is the leader"),
            ("n1 stores “tea”, and n2 does not", "broker n1 stores “tea”, and broker n2 does not"),
        ] {
            assert_eq!(cast().label_ids_with_actor_kinds(plain), introduced);
            assert_eq!(cast().label_ids_with_actor_kinds(introduced), introduced);
        }
    }

    #[test]
    fn an_id_stays_bare_where_a_part_would_read_badly() {
        for sentence in [
            "",
            "n7 crashes",
            "The leader, n1, crashes, so n1 is down",
            "n1, the leader, crashes",
            "n1 (leader) crashes",
            "n4 is the lock service",
            "Client c1 waits",
            "n1, n2 and n5 are up",
            "n1 to n3 are up",
            "partition n1 n2 | n3",
            "drop next 3 n1→n2",
            "n1@3 wins",
            "Type “crash n1 keep 0” or `restart n2`",
        ] {
            assert_eq!(cast().label_ids_with_actor_kinds(sentence), sentence);
        }
    }
}
