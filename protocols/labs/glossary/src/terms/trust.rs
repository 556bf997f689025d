//! Byzantine faults, blockchains and security.

use crate::{Term, define_term};

#[rustfmt::skip]
pub(super) const TERMS: &[Term] = &[
    define_term("Byzantine fault", "pbft blocks",
        "A fault in which a node behaves arbitrarily, for example by sending false or contradictory messages.")
        .with_synonyms("Byzantine node, Byzantine generals, malicious node").with_informal_names("liar, lie").with_lesson("one-liar"),
    define_term("PBFT", "pbft",
        "Practical Byzantine Fault Tolerance, a three-phase replication protocol that tolerates f Byzantine replicas out of 3f + 1.")
        .with_synonyms("Byzantine fault tolerance, BFT").with_lesson("one-liar"),
    define_term("3f+1", "pbft",
        "The number of replicas needed to tolerate f Byzantine faults. Any two quorums of 2f + 1 then share at least one honest replica.")
        .with_lesson("why-three-f-plus-one"),
    define_term("equivocation", "pbft blocks",
        "Sending contradictory messages to different nodes.")
        .with_lesson("one-liar"),
    define_term("view", "pbft",
        "A numbered period in which one particular replica is the primary.")
        .with_lesson("pbft-phases"),
    define_term("view change", "pbft",
        "The protocol by which replicas replace a suspected primary and carry every request that may have committed into the next view.")
        .with_synonyms("new-view").with_lesson("pbft-view-change"),
    define_term("pre-prepare", "pbft",
        "The first PBFT message, in which the primary assigns a sequence number to a request.")
        .with_lesson("pbft-phases"),
    define_term("prepared", "pbft",
        "A PBFT replica is prepared for a request once it has the pre-prepare and matching prepare messages from 2f backups.")
        .with_lesson("pbft-phases"),
    define_term("commit phase", "pbft",
        "The third phase of PBFT. A replica executes a request only after 2f + 1 replicas have announced that they are prepared, so the order survives a view change.")
        .with_lesson("pbft-phases"),
    define_term("quorum certificate", "pbft",
        "A set of matching signed messages from a quorum, which proves to any node that the quorum agreed.")
        .with_synonyms("certificate").with_lesson("pbft-phases"),
    define_term("checkpoint", "training pbft",
        "A saved copy of a system's state, from which it can resume and before which its log can be discarded.")
        .with_lesson("pbft-view-change"),
    define_term("low and high watermarks", "pbft",
        "The bounds on the sequence numbers that a PBFT replica accepts. They advance with each stable checkpoint.")
        .with_synonyms("sequence window").with_lesson("pbft-view-change"),
    define_term("digest", "pbft blocks",
        "A short fingerprint of some data. It is infeasible to find different data with the same digest.")
        .with_synonyms("cryptographic hash").with_lesson("pbft-phases"),
    define_term("digital signature", "pbft blocks",
        "A value that only the holder of a private key can compute for a message, and that anyone can verify with the public key.")
        .with_synonyms("signature, Ed25519").with_lesson("old-signature"),
    define_term("post-quantum cryptography", "pbft",
        "Cryptography designed to resist attacks by quantum computers, which could forge today's signatures. Its keys and signatures are much larger.")
        .with_synonyms("post-quantum, PQC, ML-DSA").with_lesson("longer-signature"),
    define_term("downgrade attack", "pbft",
        "An attack that exploits a system's willingness to still accept an older, weaker security scheme.")
        .with_lesson("old-signature"),
    define_term("blockchain", "blocks",
        "A ledger made of blocks that each contain the hash of the previous block, so that changing one block invalidates all later ones.")
        .with_lesson("six-blocks-deep"),
    define_term("block", "blocks",
        "A batch of transactions together with the hash of the previous block. Its position in the chain is its height.")
        .with_lesson("six-blocks-deep"),
    define_term("proof of work", "blocks",
        "A scheme in which creating a block requires solving a costly puzzle, so that influence depends on computing power.")
        .with_synonyms("PoW, mining, Nakamoto consensus").with_lesson("six-blocks-deep"),
    define_term("proof of stake", "blocks",
        "An alternative to proof of work in which influence over the chain depends on the currency that a node has deposited.")
        .with_lesson("six-blocks-deep"),
    define_term("miner", "blocks",
        "A node that competes to create the next block by solving the proof-of-work puzzle.")
        .with_lesson("six-blocks-deep"),
    define_term("hash rate", "blocks",
        "The computing power that a miner spends on proof of work. It determines the miner's share of new blocks.")
        .with_synonyms("hash power").with_informal_names("power").with_lesson("six-blocks-deep"),
    define_term("difficulty", "blocks",
        "How much work it takes on average to find a block. It is adjusted to keep the block interval steady.")
        .with_lesson("six-blocks-deep"),
    define_term("fork", "blocks",
        "A point at which two blocks have the same parent, so that the chain has competing branches.")
        .with_synonyms("chain split").with_lesson("six-blocks-deep"),
    define_term("longest-chain rule", "blocks",
        "The rule that every node follows the valid branch with the most accumulated work.")
        .with_synonyms("heaviest chain").with_lesson("six-blocks-deep"),
    define_term("reorganisation", "blocks",
        "A node's switch to a branch with more work, which undoes the blocks on its previous branch.")
        .with_synonyms("reorg, orphaned block").with_lesson("six-blocks-deep"),
    define_term("confirmations", "blocks",
        "The number of blocks from the one that contains a payment to the tip of the chain, inclusive.")
        .with_informal_names("blocks deep").with_lesson("six-blocks-deep"),
    define_term("probabilistic finality", "blocks",
        "The property that a block is never final with certainty, but becomes less likely to be undone with each block added after it.")
        .with_synonyms("finality").with_lesson("six-blocks-deep"),
    define_term("double spend", "blocks",
        "Spending the same coin twice, typically by replacing the branch that contains the first payment.")
        .with_informal_names("thief").with_lesson("six-blocks-deep"),
    define_term("51% attack", "blocks",
        "An attack in which a miner with more than half of the hash rate outpaces all the others and rewrites recent blocks.")
        .with_synonyms("majority attack").with_lesson("six-blocks-deep"),
    define_term("selfish mining", "blocks",
        "Withholding newly found blocks so that other miners waste work on a branch that will lose.")
        .with_lesson("six-blocks-deep"),
    define_term("Sybil attack", "blocks",
        "An attack in which one party creates many identities to outvote honest nodes. Proof of work counters it by making votes costly.")
        .with_lesson("six-blocks-deep"),
    define_term("eclipse attack", "blocks",
        "An attack that takes over all of a node's connections, so that the node sees only what the attacker shows it."),
    define_term("transparency log", "blocks",
        "An append-only log whose operator signs a hash of its contents, so that others can detect any rewriting of its history.")
        .with_synonyms("Certificate Transparency, signed log").with_lesson("two-histories"),
    define_term("split view", "blocks",
        "An attack in which a log's operator shows different histories to different readers.")
        .with_synonyms("split-view attack").with_lesson("two-histories"),
    define_term("witness", "blocks",
        "A party that checks a transparency log and compares what it was shown with others, in order to detect a split view.")
        .with_synonyms("log monitor").with_lesson("two-histories"),
    define_term("Merkle tree", "blocks dynamo",
        "A tree in which each node holds the hash of its children. The root summarises all the data, and differences can be found without comparing everything.")
        .with_synonyms("hash tree").with_lesson("two-histories"),
    define_term("authentication", "lock",
        "Establishing who sent a request.")
        .with_lesson("signed-token"),
    define_term("authorisation", "lock",
        "Deciding whether the sender of a request is allowed to perform it.")
        .with_synonyms("access control").with_lesson("signed-token"),
    define_term("message authentication code", "lock",
        "A tag computed from a message and a secret key. Anyone with the key can verify that the message is genuine and unaltered.")
        .with_synonyms("MAC, HMAC").with_lesson("signed-token"),
    define_term("access token", "lock",
        "A credential that states what its holder may do. If it is signed, a service can verify it without contacting the issuer.")
        .with_synonyms("macaroon, signed token").with_lesson("signed-token"),
    define_term("caveat", "lock",
        "A restriction, such as “read only”, in a macaroon-style access token. Any holder can add a caveat, but no one can remove one.")
        .with_lesson("signed-token"),
    define_term("independent failures", "pbft",
        "The assumption that one replica's failure does not make another's more likely. Shared software, hardware or administrators undermine it.")
        .with_lesson("pbft-phases"),
    define_term("crash fault", "pbft",
        "A fault in which a node stops, but never sends an incorrect message. Consensus tolerates f crash faults with 2f + 1 nodes.")
        .with_lesson("why-three-f-plus-one"),
    define_term("Byzantine generals problem", "pbft",
        "The problem of reaching agreement by messages when some participants are traitors who may send anything.")
        .with_lesson("why-three-f-plus-one"),
    define_term("view-change message", "pbft",
        "A PBFT replica's signed request to move to the next view. It contains the replica's last stable checkpoint and its prepared certificates since then.")
        .with_lesson("pbft-view-change"),
    define_term("new-view message", "pbft",
        "The message with which a PBFT primary starts its view. It contains 2f + 1 view-change messages and the pre-prepares that follow from them.")
        .with_lesson("pbft-view-change"),
    define_term("stable checkpoint", "pbft",
        "A checkpoint for which 2f + 1 replicas have signed the same digest. The log up to that point can be discarded.")
        .with_lesson("pbft-view-change"),
    define_term("private key", "pbft",
        "The secret half of a key pair, which its owner uses to sign messages.")
        .with_lesson("old-signature"),
    define_term("public key", "pbft",
        "The published half of a key pair, with which anyone can verify its owner's signatures.")
        .with_lesson("old-signature"),
    define_term("authenticity", "pbft",
        "The guarantee that a message really comes from the sender that it names.")
        .with_lesson("old-signature"),
    define_term("man-in-the-middle attack", "pbft",
        "An attack in which someone on the network path between two parties intercepts and alters their messages.")
        .with_lesson("old-signature"),
    define_term("bandwidth", "pbft",
        "The amount of data that a link can carry per second.")
        .with_lesson("longer-signature"),
    define_term("transmission delay", "pbft",
        "The time needed to put a message on a link: the message's size divided by the link's bandwidth.")
        .with_lesson("longer-signature"),
    define_term("signed tree head", "blocks",
        "A transparency log's size and Merkle root, signed by its operator. It commits the operator to the log's entire contents.")
        .with_lesson("two-histories"),
    define_term("fork consistency", "blocks",
        "The guarantee that once a server has shown two clients different histories, it can never merge them again without being detected.")
        .with_lesson("two-histories"),
    define_term("inclusion proof", "blocks",
        "The sibling hashes on the path from a leaf to the root of a Merkle tree, which prove that the leaf is in the tree.")
        .with_synonyms("Merkle proof").with_lesson("two-histories"),
    define_term("consistency proof", "blocks",
        "A logarithmic number of hashes which prove that a newer Merkle tree extends an older one without changing its entries.")
        .with_lesson("two-histories"),
    define_term("read-only optimisation", "pbft",
        "In PBFT, sending a read directly to all replicas without ordering it. The client needs 2f + 1 matching replies.")
        .with_lesson("pbft-phases"),
    define_term("oral messages algorithm", "pbft",
        "A solution to the Byzantine generals problem for synchronous networks without signatures. It tolerates f traitors with 3f + 1 generals and f + 1 rounds.")
        .with_lesson("why-three-f-plus-one"),
    define_term("block reward", "blocks",
        "The new coins that a miner earns for a block that stays in the chain.")
        .with_lesson("six-blocks-deep"),
    define_term("simplified payment verification", "blocks",
        "Checking that a payment is in a blockchain from the block headers and a Merkle proof, without downloading whole blocks.")
        .with_lesson("two-histories"),
    define_term("bearer token", "lock",
        "A token that grants access to whoever presents it, with no further proof of identity.")
        .with_lesson("signed-token"),
];
