//! The signature schemes: their sizes, and how to sign and verify with each.
//!
//! | scheme | public key | signature | a quantum computer signs for anybody |
//! |-|-|-|-|
//! | Ed25519 (RFC 8032) | 32 bytes | 64 | yes |
//! | ML-DSA-44 (FIPS 204, table 2) | 1,312 | 2,420 | no |
//! | ML-DSA-65 | 1,952 | 3,309 | no |
//! | SLH-DSA-SHA2-128s (FIPS 205, table 2) | 32 | 7,856 | no |
//!
//! Ed25519 and ML-DSA-44 are computed for real. The others are simulated by keyed hashes that count as the same number of
//! bytes, because SLH-DSA takes a second per signature in a browser and only the size matters to the protocol. Keys are derived
//! from actor IDs and signing is deterministic (FIPS 204: rnd = 0), so that runs are reproducible.

use super::keys::{DigestBuilder, bytes_to_u64s};
use super::{Digest, SignedStatement};
use ed25519_dalek::hazmat::{ExpandedSecretKey, raw_sign};
use ed25519_dalek::{Signature as Ed25519, Signer, SigningKey};
use serde::Serializer;
use sha2::{Digest as _, Sha512};
use signatures::MlDsaKeyPair;
use sim::environment::random::{finalize_hash, mix_u64};
use sim::prelude::*;

/// The signature scheme with which actors sign their messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, sim::Choice)]
pub enum SignatureScheme {
    #[default]
    Ed25519,
    /// A fast stand-in for Ed25519 that counts as the same size: a keyed hash that no code computes for another actor.
    Tags,
    #[named("ml-dsa-44")]
    MlDsa44,
    #[named("ml-dsa-65")]
    MlDsa65,
    #[named("slh-dsa-128s")]
    SlhDsa128s,
    /// A keyed hash whose key is the signer's public key, so anyone can forge it. Only the `relabel` lie uses it.
    #[hidden]
    Keyed,
}

impl SignatureScheme {
    /// The size of a signature, in bytes.
    pub const fn signature_size_bytes(self) -> u32 {
        match self {
            Self::Ed25519 | Self::Tags | Self::Keyed => 64,
            Self::MlDsa44 => 2_420,
            Self::MlDsa65 => 3_309,
            Self::SlhDsa128s => 7_856,
        }
    }
}

/// A signature on a [`SignedStatement`].
#[derive(Clone, PartialEq, Eq, Debug, Serialize)]
pub enum Signature {
    Ed25519([u64; 8]),
    Tag(u64),
    MlDsa44(SignatureBytesWithDigest),
    /// A simulated signature of the given scheme, made with a keyed hash instead of real cryptography. The array is `[salt,
    /// hash]`, where the salt lets one signer make different valid signatures of one statement.
    Played(SignatureScheme, [u64; 2]),
}

/// The bytes of a large signature, stored with their digest. Hashing and comparisons use the digest instead of the bytes.
#[derive(Clone, Debug)]
pub struct SignatureBytesWithDigest {
    bytes: Arc<[u8]>,
    digest: Digest,
}

impl SignatureBytesWithDigest {
    fn new(bytes: &[u8]) -> Self {
        Self { bytes: bytes.into(), digest: DigestBuilder::digest_bytes(bytes) }
    }
}

impl PartialEq for SignatureBytesWithDigest {
    fn eq(&self, other: &Self) -> bool {
        self.digest == other.digest
    }
}

impl Eq for SignatureBytesWithDigest {}

impl Serialize for SignatureBytesWithDigest {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.digest.serialize(serializer)
    }
}

impl Signature {
    /// The signature as 64-bit words, for hashing into a digest.
    pub fn as_u64s(&self) -> &[u64] {
        match self {
            Signature::Ed25519(words) => words,
            Signature::Tag(word) => std::slice::from_ref(word),
            Signature::MlDsa44(long) => &long.digest.0,
            Signature::Played(_, words) => words,
        }
    }

    pub fn scheme(&self) -> SignatureScheme {
        match self {
            Signature::Ed25519(_) => SignatureScheme::Ed25519,
            Signature::Tag(_) => SignatureScheme::Tags,
            Signature::MlDsa44(_) => SignatureScheme::MlDsa44,
            Signature::Played(scheme, _) => *scheme,
        }
    }
}

/// Hashes `statement` with a key derived from the ID of `owner`. Simulated signatures are built from this fast, non-cryptographic
/// hash.
pub(super) fn keyed_hash(owner: ActorId, statement: &SignedStatement) -> u64 {
    let secret = finalize_hash(mix_u64(0x7461_6773, u64::from(owner.raw())));
    finalize_hash(statement.0.iter().fold(secret, |hash, word| mix_u64(hash, *word)))
}

/// Creates a simulated signature of `scheme` from a keyed hash, with no real cryptography. Each `salt` gives a different valid
/// signature.
fn simulated_signature(
    signer: ActorId,
    scheme: SignatureScheme,
    statement: &SignedStatement,
    salt: u64,
) -> Signature {
    let hash = keyed_hash(signer, statement);
    if scheme == SignatureScheme::Tags && salt == 0 {
        return Signature::Tag(hash);
    }
    Signature::Played(scheme, [salt, finalize_hash(mix_u64(mix_u64(hash, scheme as u64), salt))])
}

/// An actor's key pair for one scheme.
pub(super) enum KeyPair {
    Ed25519(SigningKey),
    MlDsa44(MlDsaKeyPair),
    Simulated(ActorId, SignatureScheme),
}

impl KeyPair {
    pub fn derive(owner: ActorId, scheme: SignatureScheme) -> Self {
        if !matches!(scheme, SignatureScheme::Ed25519 | SignatureScheme::MlDsa44) {
            return KeyPair::Simulated(owner, scheme);
        }
        let text = Sha512::new_with_prefix(b"potholes: the key of ").chain_update(owner.raw().to_le_bytes());
        let mut seed = [0; 32];
        seed.copy_from_slice(&text.finalize()[..32]);
        match scheme {
            SignatureScheme::MlDsa44 => KeyPair::MlDsa44(MlDsaKeyPair::from_seed(seed)),
            _ => KeyPair::Ed25519(SigningKey::from_bytes(&seed)),
        }
    }

    /// Signs `statement`. Each `salt` gives a different valid signature, which lets a Byzantine replica sign one vote in several
    /// ways. Honest actors always use 0, so their signatures are deterministic.
    pub fn sign(&self, statement: &SignedStatement, salt: u64) -> Signature {
        let bytes = statement.to_bytes();
        match self {
            KeyPair::Ed25519(key) if salt == 0 => {
                Signature::Ed25519(bytes_to_u64s(&key.sign(&bytes).to_bytes()))
            }
            KeyPair::Ed25519(key) => {
                let mut secret = ExpandedSecretKey::from(key.as_bytes());
                secret.hash_prefix[..8].copy_from_slice(&salt.to_le_bytes());
                let signature = raw_sign::<Sha512>(&secret, &bytes, &key.verifying_key());
                Signature::Ed25519(bytes_to_u64s(&signature.to_bytes()))
            }
            KeyPair::MlDsa44(key) => {
                let mut randomness = [0; 32];
                randomness[..8].copy_from_slice(&salt.to_le_bytes());
                Signature::MlDsa44(SignatureBytesWithDigest::new(&key.sign(&bytes, randomness)))
            }
            KeyPair::Simulated(owner, scheme) => simulated_signature(*owner, *scheme, statement, salt),
        }
    }

    /// Whether `signature` is valid for `statement` under this key pair.
    pub fn verify(&self, statement: &SignedStatement, signature: &Signature) -> bool {
        match (self, signature) {
            (KeyPair::Ed25519(key), Signature::Ed25519(words)) => {
                let signature = Ed25519::from_bytes(&super::keys::u64s_to_bytes(words));
                key.verifying_key().verify_strict(&statement.to_bytes(), &signature).is_ok()
            }
            (KeyPair::MlDsa44(key), Signature::MlDsa44(long)) => {
                key.verify(&statement.to_bytes(), &long.bytes)
            }
            (KeyPair::Simulated(owner, scheme), Signature::Tag(word)) => {
                *scheme == SignatureScheme::Tags && *word == keyed_hash(*owner, statement)
            }
            (KeyPair::Simulated(owner, scheme), Signature::Played(_, [salt, _])) => {
                *signature == simulated_signature(*owner, *scheme, statement, *salt)
            }
            _ => false,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const N1: ActorId = ActorId::node(1);
    const N2: ActorId = ActorId::node(2);
    const ALL: [SignatureScheme; 5] = [
        SignatureScheme::Ed25519,
        SignatureScheme::Tags,
        SignatureScheme::MlDsa44,
        SignatureScheme::MlDsa65,
        SignatureScheme::SlhDsa128s,
    ];

    #[test]
    fn only_the_owner_of_a_key_signs_with_it() {
        let (statement, other) =
            (SignedStatement([1, 2, 3, 4, 5, 6, 7, 8]), SignedStatement([1, 2, 3, 4, 5, 6, 7, 9]));
        for scheme in ALL {
            let (one, two) = (KeyPair::derive(N1, scheme), KeyPair::derive(N2, scheme));
            for salt in [0, 1, 7] {
                let signature = one.sign(&statement, salt);
                assert_eq!(signature.scheme(), scheme);
                assert!(one.verify(&statement, &signature), "{scheme:?}, salt {salt}");
                assert!(!two.verify(&statement, &signature), "{scheme:?}: in the name of another");
                assert!(!one.verify(&other, &signature), "{scheme:?}: under another statement");
                let again = KeyPair::derive(N1, scheme).sign(&statement, salt);
                assert_eq!(signature, again, "{scheme:?} signs the same twice alike");
            }
            assert_ne!(
                one.sign(&statement, 0),
                one.sign(&statement, 1),
                "{scheme:?}: another salt, another signature"
            );
        }
    }

    /// The size must match FIPS 204, table 2, and the size that the simulated network uses.
    #[test]
    fn a_signature_by_ml_dsa_has_2420_bytes_and_every_one_counts() {
        let (key, statement) = (KeyPair::derive(N1, SignatureScheme::MlDsa44), SignedStatement([7; 8]));
        let Signature::MlDsa44(good) = key.sign(&statement, 0) else { panic!("not the scheme asked for") };
        assert_eq!(good.bytes.len(), SignatureScheme::MlDsa44.signature_size_bytes() as usize);
        for at in (0..good.bytes.len()).step_by(211).chain([good.bytes.len() - 1]) {
            let mut tampered = good.bytes.to_vec();
            tampered[at] ^= 1;
            assert!(
                !key.verify(&statement, &Signature::MlDsa44(SignatureBytesWithDigest::new(&tampered))),
                "byte {at}"
            );
        }
        assert!(
            !key.verify(&statement, &Signature::MlDsa44(SignatureBytesWithDigest::new(&good.bytes[1..]))),
            "too short"
        );
    }

    /// The test vector of RFC 8032, section 7.1, test 2.
    #[test]
    fn the_signatures_are_those_of_the_standard() {
        let secret = "4ccd089b28ff96da9db6c346ec114e0f5b8a319f35aba624da8cf6ed4fb8a6fb";
        let expected = "92a009a9f0d4cab8720e820b5f642540a2b27b5416503f8fb3762223ebdb69da\
                        085ac1e43e15996e458f3613d0f11d8c387b2eaeb4302aeeb00d291612bb0c00";
        let unhex = |text: &str| -> Vec<u8> {
            (0..text.len()).step_by(2).map(|at| u8::from_str_radix(&text[at..at + 2], 16).unwrap()).collect()
        };
        let key = SigningKey::from_bytes(&unhex(secret).try_into().unwrap());
        assert_eq!(key.sign(&[0x72]).to_bytes().to_vec(), unhex(expected));
    }
}
