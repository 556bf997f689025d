//! Signed tokens that the store verifies locally (Birgisson et al., “Macaroons”, NDSS 2014, section IV).
//!
//! The issuer shares a key with the store, and a token's signature starts as `HMAC(key, id)`. Any holder may
//! add a caveat, which restricts the token, by replacing the signature with `HMAC(signature, 0 caveat)`.
//! Removing a caveat would require the previous signature. The store therefore needs to contact no other
//! node, and a token can be delegated with fewer permissions. Third-party caveats, which use another value in
//! place of the 0, are not implemented.

use hmac::{Hmac, KeyInit, Mac};
use serde::Serialize;
use sha2::Sha256;

/// The secret key shared by the store and the token issuer.
const SHARED_SECRET: Signature = *b"shared by lock service and store";

type Signature = [u8; 32];

/// A condition that restricts a token.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, sim::Display)]
pub enum Caveat {
    /// The token is valid only while the store has seen no fencing token higher than this number.
    #[display("newest≤{it}")]
    Lock(u64),
    /// Valid only for reads.
    #[display("op=read")]
    ReadOnly,
}

/// A macaroon: a signed credential that states what its holder may do.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Macaroon {
    /// The fencing token that this macaroon was issued with.
    id: u64,
    caveats: Vec<Caveat>,
    signature: Signature,
}

fn sign(key: &Signature, data: &[u8]) -> Signature {
    // A key shorter than a block is padded with zeros (RFC 2104, section 2).
    let mut block = [0; 64];
    block[..key.len()].copy_from_slice(key);
    Hmac::<Sha256>::new(&block.into()).chain_update(data).finalize().into_bytes().into()
}

impl Macaroon {
    /// Issues a token with no restrictions.
    pub fn new(id: u64) -> Self {
        Self { id, caveats: Vec::new(), signature: sign(&SHARED_SECRET, &id.to_le_bytes()) }
    }

    /// Restricts the token by adding a caveat.
    #[must_use]
    pub fn with_caveat(mut self, caveat: Caveat) -> Self {
        self.signature = sign(&self.signature, format!("\0{caveat}").as_bytes());
        self.caveats.push(caveat);
        self
    }

    /// Returns a forged token that claims `id` and has no caveats. It reuses this token's signature, because a forger cannot
    /// compute a new one.
    #[must_use]
    pub fn forged_with_id(&self, id: u64) -> Self {
        Self { id, caveats: Vec::new(), signature: self.signature }
    }

    /// Whether the signature matches the ID and caveats. A real system must compare signatures in constant
    /// time.
    pub fn has_valid_signature(&self) -> bool {
        let token = self.caveats.iter().copied().fold(Self::new(self.id), Self::with_caveat);
        token.signature == self.signature
    }

    pub fn id(&self) -> u64 {
        self.id
    }

    pub fn caveats(&self) -> &[Caveat] {
        &self.caveats
    }

    /// Formats the token as its ID followed by its caveats. For example, `33 newest≤33 op=read` is token 33, valid only for reads
    /// and only while the store has seen no fencing token above 33.
    pub fn to_text(&self) -> String {
        let caveats: String = self.caveats.iter().map(|caveat| format!(" {caveat}")).collect();
        format!("{}{caveats}", self.id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn signatures_match_rfc_4231() {
        // RFC 4231, test case 2. Its key, “Jefe”, is padded with zeros like any short key.
        let mut key = [0; 32];
        key[..4].copy_from_slice(b"Jefe");
        let told: String =
            sign(&key, b"what do ya want for nothing?").iter().map(|b| format!("{b:02x}")).collect();
        assert_eq!(told, "5bdcc146bf60754e6a042426089575c75a003f089d2739839dec58b964ec3843");
    }

    #[test]
    fn caveats_can_be_added_but_not_removed() {
        let token = Macaroon::new(33).with_caveat(Caveat::Lock(33));
        assert!(
            token.has_valid_signature() && token.clone().with_caveat(Caveat::ReadOnly).has_valid_signature()
        );
        assert!(
            !token.forged_with_id(33).has_valid_signature()
                && !token.forged_with_id(99).has_valid_signature()
        );
        let reading = token.with_caveat(Caveat::ReadOnly);
        let mut other = reading.clone();
        other.caveats.swap(0, 1);
        assert!(!other.has_valid_signature());
        other.caveats = vec![Caveat::Lock(33)];
        assert!(!other.has_valid_signature());
    }
}
