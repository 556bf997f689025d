//! Tests that the whiteboard explains each violation.

use tests::assertions::{assert_says, marked};
use training::descent::LAB;

#[test]
fn a_corrupt_sum_is_traced_to_its_sender_and_to_the_loss() {
    let commands = ["1s train c1 5", "2s byzantine n3 corrupt", "2.5s train c1 5"];
    let marked = marked(&LAB, (1, 3_100), "single-machine-equivalence", &["no_checksum=on"], &commands);
    assert_says(
        &marked,
        &["Worker n3 sent corrupt sums", "the loss is 150. On a single machine it would be 6."],
    );
}

#[test]
fn workers_with_the_same_samples_are_named() {
    let marked = marked(&LAB, (1, 2_000), "no-duplicate-samples", &["same_seed=on"], &["1s train c1 2"]);
    assert_says(&marked, &["trained on the same samples in step 2"]);
}

#[test]
fn a_worker_that_skips_the_exchange_is_named() {
    let marked = marked(&LAB, (1, 3_000), "progress", &["uneven_batches=on"], &["1s train c1 5"]);
    assert_says(&marked, &["wait forever for worker n4"]);
}
