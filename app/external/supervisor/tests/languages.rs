//! A broadcast program in each language works, repeats exactly for a seed, and behaves differently for another seed.

use std::collections::BTreeSet;
use std::os::unix::fs::PermissionsExt;

use supervisor::LaunchConfig;

use crate::{cluster, toolchains};

const NODES: usize = 3;

fn assert_repeatable(launch: &LaunchConfig, seeds: u64) {
    let mut transcripts = BTreeSet::new();
    for seed in 0..seeds {
        let launch = LaunchConfig { seed, ..launch.clone() };
        let [first, second] = [(); 2].map(|()| cluster::run(&launch, NODES, 2));
        for (first, second) in first.transcript.iter().zip(&second.transcript) {
            assert_eq!(first, second, "seed {seed}");
        }
        assert_eq!(first.transcript.len(), second.transcript.len(), "seed {seed}");
        assert_eq!(first.missing, [0; NODES], "seed {seed}");
        assert!(transcripts.insert(first.transcript), "seed {seed} repeats an earlier seed's run");
    }
}

#[testkit::needs(deep, "go")]
#[test]
fn go_is_repeatable() {
    assert_repeatable(&LaunchConfig::new(toolchains::go_broadcast("reliable"), 0), 20);
}

#[testkit::needs(deep, "go")]
#[test]
fn go_is_repeatable_with_several_processors_or_constant_garbage_collection() {
    for (name, value) in [("GOMAXPROCS", "4"), ("GOGC", "1")] {
        let env = vec![(name.into(), value.into())];
        assert_repeatable(
            &LaunchConfig { env, ..LaunchConfig::new(toolchains::go_broadcast("reliable"), 0) },
            3,
        );
    }
}

#[testkit::needs(deep, "go")]
#[test]
fn five_go_nodes_lose_values_only_without_acknowledgements() {
    let missing = |variant, seconds| {
        cluster::run(&LaunchConfig::new(toolchains::go_broadcast(variant), 1), 5, seconds).missing
    };
    assert_eq!(missing("reliable", 30), [0; 5]);
    assert!(missing("lossy", 2).iter().any(|&count| count > 0));
}

#[testkit::needs(deep)]
#[test]
fn tokio_is_repeatable() {
    assert_repeatable(&LaunchConfig::new(toolchains::rust_broadcast(), 0), 20);
}

#[testkit::needs(deep, "python3")]
#[test]
fn python_threads_are_repeatable() {
    assert_repeatable(&LaunchConfig::new(toolchains::sample("python-broadcast/with_threads.py"), 0), seeds());
}

#[testkit::needs(deep, "python3")]
#[test]
fn python_asyncio_is_repeatable() {
    assert_repeatable(&LaunchConfig::new(toolchains::sample("python-broadcast/with_asyncio.py"), 0), seeds());
}

#[testkit::needs(deep, "node")]
#[test]
fn node_is_repeatable() {
    assert_repeatable(&LaunchConfig::new(toolchains::sample("node-broadcast/broadcast.js"), 0), seeds());
}

#[testkit::needs(deep, "javac")]
#[test]
fn java_is_repeatable() {
    let args = vec!["-cp".into(), toolchains::java_broadcast().into(), "Broadcast".into()];
    assert_repeatable(&LaunchConfig { args, ..LaunchConfig::new("java", 0) }, seeds());
}

#[testkit::needs(deep, "go")]
#[test]
fn a_wrapper_script_with_a_pipeline_is_repeatable() {
    let script = toolchains::scratch("wrapper.sh");
    let text = "#!/usr/bin/env bash\n\
                    cd \"$(dirname \"$1\")\" && sleep 0.01 && echo \"$$ $RANDOM $(date +%N)\" >/dev/stderr\n\
                    cat | ./reliable | tee /dev/null\n";
    std::fs::write(&script, text).unwrap();
    std::fs::set_permissions(&script, std::fs::Permissions::from_mode(0o755)).unwrap();
    let args = vec![toolchains::go_broadcast("reliable").into()];
    assert_repeatable(&LaunchConfig { args, ..LaunchConfig::new(script, 0) }, 3);
}

/// The number of seeds for the runtimes that are slow to start. `SUPERVISOR_SEEDS` overrides it.
fn seeds() -> u64 {
    std::env::var("SUPERVISOR_SEEDS").map_or(3, |count| count.parse().unwrap())
}
