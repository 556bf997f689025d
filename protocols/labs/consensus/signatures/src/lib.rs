//! ML-DSA-44 signatures (FIPS 204) for the PBFT lab. This crate is internal to Potholes.
//!
//! The `ml-dsa` library is generic, so it is compiled at the optimisation level of its caller. This crate is that caller, which
//! keeps signing fast in builds that do not optimise the labs.

use ml_dsa::{Keypair, MlDsa44, Signature, SigningKey};

/// An ML-DSA-44 signing key and its verifying key.
pub struct MlDsaKeyPair(SigningKey<MlDsa44>);

impl MlDsaKeyPair {
    /// Derives a key pair. The same seed always gives the same keys.
    pub fn from_seed(seed: [u8; 32]) -> Self {
        Self(SigningKey::from_seed(&seed.into()))
    }

    /// Signs `message`. If `randomness` is all zeros, this is the standard's deterministic variant.
    pub fn sign(&self, message: &[u8], randomness: [u8; 32]) -> Vec<u8> {
        // The two zero bytes mean no pre-hashing and an empty context (FIPS 204, algorithm 2).
        self.0.expanded_key().sign_internal(&[&[0, 0], message], &randomness.into()).encode().to_vec()
    }

    /// Whether `signature` is well formed, and valid for `message` under this key pair.
    pub fn verify(&self, message: &[u8], signature: &[u8]) -> bool {
        Signature::<MlDsa44>::try_from(signature)
            .is_ok_and(|signature| self.0.verifying_key().verify_with_context(message, &[], &signature))
    }
}
