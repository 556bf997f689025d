//! Turns the state of a hash ring into its picture.

use text::english::{join_as_prose_list, pluralize};

use super::{Diagram, DiagramItem, Grid, ItemStyle, Panel, RingKey, RingToken, TokenChange, TokenRing};
use crate::collections::ordered::SortedMap;
use crate::ids::ActorId;
use crate::view::{HashRingKey, HashRingView};

/// On a ring with more keys than this, only a key that is out of place lists its replicas.
const MAX_CAPTIONED_KEYS: usize = 6;

/// What a node has of the ring.
#[derive(Default)]
struct Share {
    fraction: f64,
    is_up: bool,
}

impl HashRingView {
    /// Draws the tokens and the keys, with a table of each node's share.
    pub fn to_panel(&self, title: &str) -> Panel {
        let mut table = Grid::with_columns("", ["ring", "keys"]);
        for (&node, share) in self.shares().iter() {
            let percent = format!("{:.0} %", 100.0 * share.fraction);
            let key_count = self.keys.iter().filter(|key| key.owners.contains(&node)).count() as u64;
            let status = if share.is_up { "" } else { ", but is down" };
            let sentence = format!(
                "{node} owns {percent} of the ring and stores {}{status}",
                pluralize(key_count, "key")
            );

            let keys = if share.is_up { key_count.to_string() } else { "down".to_owned() };
            let cells =
                [percent, keys].map(|text| DiagramItem::new(&text, ItemStyle::Plain).tooltip(&sentence));
            table.push_row(node_item(node, share.is_up).tooltip(&sentence), cells);
        }

        let tokens = self.points.iter().map(|token| RingToken {
            position: token.at,
            item: node_item(token.actor, token.up)
                .tooltip(&format!("{} owns the arc that ends here", token.actor)),
            change: TokenChange::Unchanged,
        });
        let ring = TokenRing {
            tokens: tokens.collect(),
            keys: self.keys.iter().map(|key| ring_key(key, self.keys.len() <= MAX_CAPTIONED_KEYS)).collect(),
            summary: DiagramItem::new("Shares", ItemStyle::Plain),
            table,
            shows_walk: false,
        };

        let mut panel = Panel::new(title, Diagram::TokenRing(ring));
        if self.keys.iter().any(|key| !key.strays.is_empty()) {
            let note = "A replica in brackets lacks the key. A node after a plus sign holds it, but is not a replica.";
            panel.add_note(note, ItemStyle::Faint);
        }
        panel
    }

    fn shares(&self) -> SortedMap<ActorId, Share> {
        let mut shares: SortedMap<ActorId, Share> = SortedMap::new();
        let mut start = self.points.last().map_or(0.0, |last| f64::from(last.at) - 2f64.powi(32));
        for token in &self.points {
            let share = shares.entry(token.actor).or_default();
            share.fraction += (f64::from(token.at) - start) / 2f64.powi(32);
            share.is_up = token.up;
            start = token.at.into();
        }
        shares
    }
}

fn node_item(node: ActorId, is_up: bool) -> DiagramItem {
    let colour = ItemStyle::SeriesColour(node.number().saturating_sub(1) as u8);
    DiagramItem::new(&node.to_string(), if is_up { colour } else { ItemStyle::Faint }).selecting(node)
}

fn ring_key(key: &HashRingKey, has_caption: bool) -> RingKey {
    let mut sentence = match key.owners.as_slice() {
        [] => format!("Key {} is not stored on any node", key.name),
        owners => format!("Key {} is stored on {}", key.name, join_as_prose_list(owners)),
    };
    if !key.strays.is_empty() {
        sentence += &format!("; missing or misplaced on {}", join_as_prose_list(&key.strays));
    }

    let replicas = key
        .owners
        .iter()
        .map(|node| if key.strays.contains(node) { format!("({node})") } else { node.to_string() });
    let others = key.strays.iter().filter(|node| !key.owners.contains(node)).map(|node| format!("+{node}"));
    let holders: Vec<String> = replicas.chain(others).collect();
    RingKey {
        position: key.at,
        item: DiagramItem::new(&key.name, ItemStyle::Plain).tooltip(&sentence),
        caption: if has_caption || !key.strays.is_empty() { holders.join(" ") } else { String::new() },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::view::HashRingToken;

    #[test]
    fn a_token_owns_the_arc_that_ends_at_it() {
        let token = |at, node| HashRingToken { at, actor: ActorId::node(node), up: true };
        let shares = |points: Vec<HashRingToken>| {
            let ring = HashRingView { points, keys: Vec::new() };
            Vec::from_iter(ring.shares().values().map(|share| share.fraction))
        };
        assert_eq!(shares(vec![token(0, 1), token(1 << 30, 2), token(1 << 31, 1)]), [0.75, 0.25]);
        assert_eq!(shares(vec![token(77, 1)]), [1.0]);
        assert_eq!(shares(Vec::new()), []);
    }

    #[test]
    fn a_key_that_is_out_of_place_says_where() {
        let [n1, n2, n3] = [1, 2, 3].map(ActorId::node);
        let mut key = HashRingKey { at: 0, name: "milk".into(), owners: vec![n1, n2], strays: Vec::new() };
        assert_eq!(ring_key(&key, false).caption, "");

        key.strays = vec![n2, n3];
        assert_eq!(ring_key(&key, false).caption, "n1 (n2) +n3");
    }
}
