//! States per second and bytes per state when checking every order of ABD's default scope.

use divan::Bencher;
use divan::counter::ItemsCount;
use run::Run;
use run::search::every_order::headless::starting_playback;
use run::search::every_order::{Answer, Check, Counts, Options, default_scope};

fn main() {
    let counts = check_abd();
    let bytes_per_state = counts.bytes / counts.states;
    println!(
        "{} states, {} handler calls, {bytes_per_state} bytes per state",
        counts.states, counts.handler_calls
    );

    divan::main();
}

fn check_abd() -> Counts {
    let run = Run::new(catalog::lab("abd").expect("ABD is built in"));
    let scope = default_scope(&run);
    let Ok(mut check) = Check::new(&starting_playback(run), &scope, Options::default()) else {
        panic!("ABD was refused");
    };

    while !check.advance(1_000_000) {}
    assert!(matches!(check.answer(), Some(Answer::NoOrderFails)), "the whole scope must be explored");
    check.counts()
}

/// An item is a state.
#[divan::bench(sample_count = 5, sample_size = 1)]
fn abd(bencher: Bencher<'_, '_>) {
    bencher.counter(ItemsCount::new(check_abd().states)).bench_local(check_abd);
}
