//! Tokens that an operator has moved away from their hashed positions on the ring, as Cassandra's `nodetool move` does.

use super::Settings;
use crate::placement::PlacementScheme;
use crate::placement::hash::splitmix;
use crate::placement::ring::virtual_node_position;
use sim::prelude::*;

/// The number of ring positions in one degree.
pub(super) const POSITIONS_PER_DEGREE: u64 = u64::MAX / 360;

/// One of a server's positions on the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Token {
    pub position: u64,
    pub server: ActorId,
    /// Which of the server's tokens it is, from 1.
    pub number: u32,
}

impl Token {
    /// Parses the arguments of `token n3 1 90` that follow the server, as (number, position).
    pub(super) fn parse_arguments(arguments: &[Arc<str>]) -> Result<(u32, u64), String> {
        if let [number, degrees] = arguments
            && let (Ok(number @ 1..), Ok(degrees @ ..360)) = (number.parse::<u32>(), degrees.parse::<u64>())
        {
            return Ok((number, degrees * POSITIONS_PER_DEGREE));
        }
        Err("use “token n3 1 90” to move n3's first token to 90 degrees. The angle must be from 0 to 359"
            .to_owned())
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct MovedTokens {
    pub current: Vec<Token>,
    /// Those that had been moved at the latest join or leave.
    pub before: Vec<Token>,
}

impl MovedTokens {
    pub(super) fn is_empty(&self) -> bool {
        self.current.is_empty()
    }

    pub(super) fn insert(&mut self, token: Token) {
        self.current.retain(|other| (other.server, other.number) != (token.server, token.number));
        self.current.push(token);
    }
}

impl Settings {
    /// Whether a token's position alone decides which shards its server owns.
    pub(super) fn can_move_tokens(&self) -> bool {
        self.effective_placement_scheme() == PlacementScheme::Ring
    }

    /// All tokens of `servers`, sorted by position.
    pub(super) fn ring_tokens(&self, servers: &[ActorId], moved: &[Token]) -> Vec<Token> {
        let mut tokens = Vec::new();
        for &server in servers {
            tokens.extend((1..=self.virtual_nodes).map(|number| {
                let position = virtual_node_position(server.number().into(), number - 1);
                let chosen = moved.iter().find(|token| (token.server, token.number) == (server, number));
                chosen.copied().unwrap_or(Token { position, server, number })
            }));
        }
        tokens.sort_unstable();
        tokens
    }

    /// Like [`Settings::owners_by_scheme`], but with some tokens moved.
    pub(super) fn owners_with_tokens(
        &self,
        shard_count: u16,
        members: &[ActorId],
        moved: &[Token],
    ) -> Vec<ActorId> {
        if moved.is_empty() || !self.can_move_tokens() {
            return self.owners_by_scheme(shard_count, members);
        }

        let tokens = self.ring_tokens(members, moved);
        let owner = |position: u64| {
            let next = tokens.get(tokens.partition_point(|token| token.position < position));
            Some(next.or(tokens.first())?.server)
        };
        (0..u64::from(shard_count)).map(splitmix).filter_map(owner).collect()
    }
}
