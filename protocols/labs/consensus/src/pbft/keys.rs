//! Digests and signatures (section 2).
//!
//! Every actor has a key pair and knows all public keys, and no actor can sign without the private key. That is all the
//! protocol needs from cryptography, and here the cryptography is real: digests are SHA-512 truncated to 256 bits, and
//! signatures use [`super::signature_schemes`]. Honest code signs only through `sign`, which takes the signer's identity from the
//! kernel. Byzantine messages are signed in [`super::byzantine`], with the replica's own key or with a key that an attacker could
//! derive.
//!
//! A signature costs ten to a hundred times as much as the rest of an event, so [`Keyring`] caches results: each signature is
//! created once per run and verified at most once, however many actors receive it. The cache affects only speed, so a run
//! remains a function of its parameters and commands.
//!
//! For long sweeps, [`SignatureScheme::Tags`] replaces signatures with a keyed hash. No code here computes a tag for another actor, so
//! tags cannot be forged either. A test checks that runs are the same with tags and with signatures.

use super::Context;
use super::signature_schemes::{KeyPair, keyed_hash};
pub use super::signature_schemes::{Signature, SignatureScheme};
use sha2::{Digest as _, Sha512};
use sim::prelude::*;
use smallvec::SmallVec;
use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Mutex, PoisonError};

/// The approximate size limit of the signature cache, in bytes. A full cache is cleared.
const MAX_CACHE_BYTES: usize = 8_000_000;

/// The digest of a request, a state or a set of messages. The protocol's safety depends on collision resistance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Digest(pub [u64; 4]);

impl Digest {
    /// The digest of the null request, a no-op (section 4.4).
    pub const NULL: Self = Self([0; 4]);
}

impl fmt::Display for Digest {
    /// Writes a short prefix that is enough to tell digests apart, such as `3fa9c1`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if *self == Self::NULL { f.write_str("null") } else { write!(f, "{:06x}", self.0[0] >> 40) }
    }
}

impl fmt::Debug for Digest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

/// An incremental hasher for digests. Variable-length inputs are prefixed with their length, so that boundaries are
/// unambiguous.
pub struct DigestBuilder(Sha512);

impl DigestBuilder {
    /// Starts a hash with the domain separator `domain`.
    pub fn new(domain: u64) -> Self {
        let mut hashing = Self(Sha512::new());
        hashing.update_u64(domain);
        hashing
    }

    pub fn update_u64(&mut self, word: u64) {
        self.0.update(word.to_le_bytes());
    }

    pub fn update_u64s(&mut self, words: &[u64]) {
        self.update_u64(words.len() as u64);
        words.iter().for_each(|word| self.update_u64(*word));
    }

    pub fn update_text(&mut self, text: &str) {
        self.update_u64(text.len() as u64);
        self.0.update(text.as_bytes());
    }

    /// The digest of these bytes.
    pub fn digest_bytes(bytes: &[u8]) -> Digest {
        Self(Sha512::new_with_prefix(bytes)).finish()
    }

    pub fn finish(self) -> Digest {
        Digest(bytes_to_u64s(&self.0.finalize()))
    }
}

/// The 64 bytes that a signature covers: the kind of message and its contents, with long contents replaced by a digest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct SignedStatement(pub [u64; 8]);

impl SignedStatement {
    pub(super) fn to_bytes(self) -> [u8; 64] {
        u64s_to_bytes(&self.0)
    }
}

pub(super) fn u64s_to_bytes(words: &[u64; 8]) -> [u8; 64] {
    let mut bytes = [0; 64];
    for (chunk, word) in bytes.as_chunks_mut::<8>().0.iter_mut().zip(words) {
        *chunk = word.to_le_bytes();
    }
    bytes
}

/// Decodes the start of `bytes` as `N` little-endian `u64` values. Panics if there are too few bytes.
pub(super) fn bytes_to_u64s<const N: usize>(bytes: &[u8]) -> [u64; N] {
    let (chunks, _) = bytes.as_chunks();
    std::array::from_fn(|index| u64::from_le_bytes(chunks[index]))
}

/// Signs as `by`, bypassing the cache.
pub(super) fn sign_uncached(by: ActorId, scheme: SignatureScheme, statement: &SignedStatement) -> Signature {
    KeyPair::derive(by, scheme).sign(statement, 0)
}

/// Signs as the actor that is handling the current event.
pub(super) fn sign(statement: &SignedStatement, context: &Context<'_>) -> Signature {
    context.settings().signers.sign(context.me(), statement)
}

/// A statement and its claimed signer.
type SignerAndStatement = (ActorId, SignedStatement);

/// Cached key pairs, signatures and verification results.
#[derive(Default)]
struct SignatureCache {
    key_pairs: SortedMap<(ActorId, SignatureScheme), KeyPair>,
    /// The signatures created through this cache, each with its signer's real key.
    created_signatures: BTreeMap<SignerAndStatement, Signature>,
    /// The cached result (true if valid) of verifying each signature that was not found in `created_signatures`.
    verifications: SortedMap<SignerAndStatement, SmallVec<(Signature, bool), 1>>,
}

impl SignatureCache {
    fn key_pair(&mut self, owner: ActorId, scheme: SignatureScheme) -> &KeyPair {
        self.key_pairs.entry((owner, scheme)).or_insert_with(|| KeyPair::derive(owner, scheme))
    }

    fn clear_if_full(&mut self, scheme: SignatureScheme) {
        let each = 300 + scheme.signature_size_bytes() as usize;
        if (self.created_signatures.len() + self.verifications.len()) * each >= MAX_CACHE_BYTES {
            self.created_signatures.clear();
            self.verifications.clear();
        }
    }
}

/// All actors' keys, and the signature schemes that they accept. Clones share one cache.
#[derive(Clone, Default)]
pub struct Keyring {
    scheme: SignatureScheme,
    /// Whether Ed25519 signatures are accepted even when `scheme` is a different one. The `old_scheme_accepted` pothole sets
    /// this.
    accepts_ed25519: bool,
    /// Whether a signature is accepted whichever scheme it names. The `scheme_from_message` pothole sets this.
    accepts_any_scheme: bool,
    /// Whether ML-DSA-44 signatures are made with a keyed hash, like those of the other post-quantum schemes.
    pub(super) simulates_ml_dsa: bool,
    cache: Arc<Mutex<SignatureCache>>,
    /// The smaller sets of signers that sufficed earlier in the run.
    pub(super) former_quorums: Vec<super::former_quorums::FormerQuorum>,
}

impl fmt::Debug for Keyring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.scheme)
    }
}

impl Keyring {
    /// Creates a keyring with an empty cache. It signs with `scheme` and accepts signatures of that scheme only.
    pub fn new(scheme: SignatureScheme) -> Self {
        Self { scheme, ..Self::default() }
    }

    /// Returns this keyring, set to accept signatures of schemes other than its own: Ed25519 if `accepts_ed25519` is set, and
    /// every scheme if `accepts_any_scheme` is set.
    #[must_use]
    pub fn with_other_schemes_accepted(self, accepts_ed25519: bool, accepts_any_scheme: bool) -> Self {
        Self { accepts_ed25519, accepts_any_scheme, ..self }
    }

    pub fn scheme(&self) -> SignatureScheme {
        self.scheme
    }

    fn with_cache<T>(&self, act: impl FnOnce(&mut SignatureCache) -> T) -> T {
        // Ignore poisoning: a cache that a panic left incomplete is still usable.
        act(&mut self.cache.lock().unwrap_or_else(PoisonError::into_inner))
    }

    fn sign(&self, signer: ActorId, statement: &SignedStatement) -> Signature {
        if self.scheme == SignatureScheme::Tags {
            return Signature::Tag(keyed_hash(signer, statement));
        }
        if self.scheme == SignatureScheme::MlDsa44 && self.simulates_ml_dsa {
            return KeyPair::Simulated(signer, self.scheme).sign(statement, 0);
        }
        self.with_cache(|cache| {
            if let Some(signature) = cache.created_signatures.get(&(signer, *statement)) {
                return signature.clone();
            }
            let signature = cache.key_pair(signer, self.scheme).sign(statement, 0);
            cache.clear_if_full(self.scheme);
            cache.created_signatures.insert((signer, *statement), signature.clone());
            signature
        })
    }

    /// Whether a receiver accepts `signature` as made by `by`: its scheme must be accepted, and it must be valid.
    pub fn accepts_signature(&self, by: ActorId, statement: &SignedStatement, signature: &Signature) -> bool {
        let named = signature.scheme();
        let accepted = named == self.scheme
            || self.accepts_any_scheme
            || (named == SignatureScheme::Ed25519 && self.accepts_ed25519)
            // Actors that still sign with Ed25519 can already verify its successor.
            || (named == SignatureScheme::MlDsa44 && self.scheme == SignatureScheme::Ed25519);
        accepted && self.is_cryptographically_valid(by, statement, signature)
    }

    /// Whether `signature` is valid under `signer`'s key for the scheme that it names. Results are cached.
    fn is_cryptographically_valid(
        &self,
        signer: ActorId,
        statement: &SignedStatement,
        signature: &Signature,
    ) -> bool {
        if let Signature::Played(SignatureScheme::MlDsa44, _) = signature {
            return self.simulates_ml_dsa
                && KeyPair::Simulated(signer, signature.scheme()).verify(statement, signature);
        }
        if let Signature::Tag(_) | Signature::Played(..) = signature {
            return KeyPair::derive(signer, signature.scheme()).verify(statement, signature);
        }
        self.with_cache(|cache| {
            let claim = (signer, *statement);
            if cache.created_signatures.get(&claim) == Some(signature) {
                return true;
            }
            let mut known = cache.verifications.get(&claim).into_iter().flatten();
            if let Some((_, genuine)) = known.find(|(other, _)| other == signature) {
                return *genuine;
            }
            let genuine = cache.key_pair(signer, signature.scheme()).verify(statement, signature);
            cache.clear_if_full(self.scheme);
            cache.verifications.entry(claim).or_default().push((signature.clone(), genuine));
            genuine
        })
    }

    /// Whether `by` really created `signature`. This is stricter than the validity check that replicas use, so the monitor can
    /// detect forgeries that they cannot. A quantum attacker recovers an Ed25519 key's secret scalar but not its nonce seed, so
    /// its forgery is valid but differs from the owner's signature.
    pub fn was_really_signed_by(&self, by: ActorId, signed: &SignedStatement, signature: &Signature) -> bool {
        use SignatureScheme::{Ed25519, Keyed};
        match signature.scheme() {
            Keyed => false,
            Ed25519 if self.scheme == Ed25519 => *signature == self.sign(by, signed),
            Ed25519 => *signature == sign_uncached(by, Ed25519, signed),
            _ => self.is_cryptographically_valid(by, signed, signature),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);

    #[test]
    fn anyone_can_verify_a_signature() {
        let statement = SignedStatement([1, 2, 3, 4, 5, 6, 7, 8]);
        for scheme in [
            SignatureScheme::Ed25519,
            SignatureScheme::Tags,
            SignatureScheme::MlDsa44,
            SignatureScheme::SlhDsa128s,
        ] {
            let keys = Keyring::new(scheme);
            let signature = keys.sign(N1, &statement);
            // Verify with the signer's cache, with an empty cache, and with the signer's cache again.
            for keys in [&keys, &Keyring::new(scheme), &keys] {
                assert!(
                    keys.accepts_signature(N1, &statement, &signature)
                        && keys.was_really_signed_by(N1, &statement, &signature)
                );
                assert!(!keys.accepts_signature(N2, &statement, &signature), "in the name of another");
                assert!(!keys.accepts_signature(N1, &statement, &keys.sign(N2, &statement)), "by another");
            }
            assert_eq!(signature, sign_uncached(N1, scheme, &statement));
        }
    }

    #[test]
    fn flipping_a_bit_invalidates_a_signature() {
        let keys = Keyring::new(SignatureScheme::Ed25519);
        let statement = SignedStatement([7; 8]);
        let Signature::Ed25519(good) = keys.sign(N1, &statement) else { panic!("not the scheme asked for") };
        for bit in (0..512).step_by(37) {
            let mut tampered = good;
            tampered[bit / 64] ^= 1 << (bit % 64);
            assert!(!keys.accepts_signature(N1, &statement, &Signature::Ed25519(tampered)), "bit {bit}");
        }
        assert!(
            !keys.accepts_signature(N1, &statement, &Signature::Tag(keyed_hash(N1, &statement))),
            "of another scheme"
        );
    }

    /// Checks which schemes are accepted, and that `was_really_signed_by` tells a forgery with a derived key from the owner's signature.
    #[test]
    fn other_schemes_are_accepted_only_with_a_pothole() {
        let statement = SignedStatement([3; 8]);
        let forged = KeyPair::derive(N1, SignatureScheme::Ed25519).sign(&statement, 1);
        let keyed = KeyPair::derive(N1, SignatureScheme::Keyed).sign(&statement, 0);
        let takes = |keys: Keyring| {
            (keys.accepts_signature(N1, &statement, &forged), keys.accepts_signature(N1, &statement, &keyed))
        };
        for scheme in [SignatureScheme::Tags, SignatureScheme::MlDsa44, SignatureScheme::SlhDsa128s] {
            assert_eq!(takes(Keyring::new(scheme)), (false, false), "{scheme:?}");
            assert_eq!(
                takes(Keyring::new(scheme).with_other_schemes_accepted(true, false)),
                (true, false),
                "{scheme:?}"
            );
            assert_eq!(
                takes(Keyring::new(scheme).with_other_schemes_accepted(false, true)),
                (true, true),
                "{scheme:?}"
            );
        }
        let keys = Keyring::new(SignatureScheme::Ed25519);
        assert_eq!(takes(keys.clone()), (true, false), "it is the run's own");
        assert!(
            !keys.was_really_signed_by(N1, &statement, &forged)
                && !keys.was_really_signed_by(N1, &statement, &keyed)
        );
    }

    #[test]
    fn verification_survives_clearing_the_cache() {
        let keys = Keyring::new(SignatureScheme::Ed25519);
        let statement = SignedStatement([9; 8]);
        let signature = keys.sign(N1, &statement);
        keys.with_cache(|cache| {
            for n in 0..MAX_CACHE_BYTES as u64 / 300 {
                cache.clear_if_full(SignatureScheme::Ed25519);
                cache.created_signatures.insert((N2, SignedStatement([n; 8])), Signature::Tag(n));
            }
            assert!(cache.created_signatures.len() <= MAX_CACHE_BYTES / 300);
            assert!(!cache.created_signatures.contains_key(&(N1, statement)));
        });
        assert!(keys.accepts_signature(N1, &statement, &signature));
    }

    #[test]
    fn digests_tell_texts_apart() {
        let digest = |texts: &[&str]| {
            let mut hashing = DigestBuilder::new(1);
            texts.iter().for_each(|text| hashing.update_text(text));
            hashing.finish()
        };
        assert_eq!(digest(&["ab"]), digest(&["ab"]));
        assert_ne!(digest(&["ab", "c"]), digest(&["a", "bc"]));
        assert_ne!(DigestBuilder::new(1).finish(), DigestBuilder::new(2).finish());
        assert_ne!(digest(&[]), Digest::NULL);
        assert_eq!((digest(&["ab"]).to_string().len(), Digest::NULL.to_string()), (6, "null".to_owned()));
    }
}
