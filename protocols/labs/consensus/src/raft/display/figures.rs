//! Reproduces the published figures for how long a cluster has no leader after a crash (Ongaro and Ousterhout 2014, extended
//! version, §9.3 and figure 16; Ongaro 2014, §9.3).
//!
//! The setup is the paper's. There are five servers. The leader sends heartbeats to all at once, then crashes at a random
//! moment in the next heartbeat interval, which is half the minimum election timeout. The other four have logs of different
//! lengths, so that two of them cannot win. Here commands alone arrange this. n1's election timer is fired early, while all
//! clocks run slowly, so that n1 becomes the leader. Later its followers' responses are blocked, and of three entries n2 gets
//! all, n3 two, n4 one and n5 none.
//!
//! In the paper, a broadcast (a message to every server, its disk write and the response) takes about 15 ms. Here a message
//! takes 1 to 2 ms and an fsync 6 to 12 ms. A candidate requests votes while its own vote is being written. Otherwise two
//! candidates less than 5 ms apart would always split the vote, which the paper's did not. Pre-vote and leader stickiness are
//! off, as on the paper's servers. So is the quorum check, because the leader receives no responses for longer than it would
//! wait.
//!
//! The results are within 25 % of the paper's, with two exceptions that come from the lab's more regular timing. The paper's
//! servers split the vote more often when timeouts lie within 5 ms of each other. With identical timeouts, their elections
//! ended after 10 to 530 s, whereas here they never end.

use sim::Span;
use sim::figure::{Axis, CurveScenario, FigureReproductionMethod, ReferenceCurve};

const FIGURE_CITATION: &str = "Ongaro and Ousterhout, “In Search of an Understandable Consensus Algorithm”, extended version 2014, \
                      figure 16; the data points are from the same figure in Ongaro 2014, §9.3";

const LEADERLESS_TIME_AXIS: Axis = Axis::logarithmic("time without a leader", "ms");
const CUMULATIVE_CRASH_FRACTION_AXIS: Axis = Axis::linear("crashes", "");

/// A published curve over 1000 trials, given by its minimum, its 5th, 25th, 50th, 75th, 95th and 99th percentiles, and its
/// maximum.
macro_rules! published {
    ($name:literal: $min:literal $p5:literal $p25:literal $p50:literal $p75:literal $p95:literal $p99:literal $max:literal) => {
        ReferenceCurve {
            name: $name,
            points: &[
                ($min, 0.001),
                ($p5, 0.05),
                ($p25, 0.25),
                ($p50, 0.5),
                ($p75, 0.75),
                ($p95, 0.95),
                ($p99, 0.99),
                ($max, 1.0),
            ],
        }
    };
}

/// A run with election timeouts from `$min` to `$max`. A leader is elected after about 20 ms, and crashes between 700 ms and
/// `$until`.
macro_rules! timeouts {
    ($name:literal: $min:literal to $max:literal, heartbeat $heartbeat:literal, crash before $until:literal) => {
        CurveScenario {
            name: $name,
            set: &[
                "nodes=5",
                "clients=3",
                "load=off",
                "prevote=off",
                "leader_stickiness=off",
                "check_quorum=off",
                "parallel_votes=on",
                "latency_min=1ms",
                "latency_max=2ms",
                "sync_min=6ms",
                "sync_max=12ms",
                concat!("election_min=", $min),
                concat!("election_max=", $max),
                concat!("heartbeat=", $heartbeat),
            ],
            at: &[
                "0s clock n1 drift -50% for 100ms",
                "0s clock n2 drift -50% for 100ms",
                "0s clock n3 drift -50% for 100ms",
                "0s clock n4 drift -50% for 100ms",
                "0s clock n5 drift -50% for 100ms",
                "1ms fire n1 election",
                "500ms partition n2 n3 n4 n5→n1",
                "500ms drop next 1000 n1→n5 append-entries",
                "500ms put c1 list=milk to n1",
                "504ms drop next 1000 n1→n4 append-entries",
                "504ms put c2 list=tea to n1",
                "508ms drop next 1000 n1→n3 append-entries",
                "508ms put c3 list=rice to n1",
                "700ms fire n1 heartbeat",
                concat!("700ms..", $until, " crash n1"),
            ],
        }
    };
}

sim::figures! {
    /// How long the cluster has no leader after a crash, for several ranges of election timeout. Without
    /// randomness, the followers all become candidates at once and split the vote again and again. Even 5 ms
    /// of randomness helps. With such a narrow range (150–155 ms), the paper's servers split the vote more
    /// often than the simulated ones. With identical timeouts, the paper's servers elected a leader after 10
    /// s to 9 minutes, while the simulated ones never do.
    "election-randomness": "Randomised election timeouts" {
        source: FIGURE_CITATION,
        provenance: Published,
        x: LEADERLESS_TIME_AXIS,
        y: CUMULATIVE_CRASH_FRACTION_AXIS,
        published: &[
            // The paper has only 100 trials for this range. Its maximum, 528 s, is left out, because a 99th percentile
            // interpolated from it would be shown as published.
            ReferenceCurve {
                name: "150–150 ms",
                points: &[
                    (9_865.0, 0.01),
                    (17_401.0, 0.05),
                    (28_492.0, 0.25),
                    (41_104.0, 0.5),
                    (60_664.0, 0.75),
                    (121_000.0, 0.95),
                ],
            },
            published!("150–151 ms": 86.0 287.0 737.0 1_199.0 1_944.0 4_007.0 6_013.0 8_231.0),
            published!("150–155 ms": 85.0 106.0 154.0 287.0 435.0 764.0 1_242.0 2_143.0),
            published!("150–175 ms": 84.0 102.0 121.0 141.0 164.0 314.0 467.0 610.0),
            published!("150–200 ms": 87.0 104.0 125.0 147.0 167.0 296.0 352.0 512.0),
            published!("150–300 ms": 93.0 115.0 144.0 171.0 208.0 265.0 415.0 603.0),
        ],
        ours: FigureReproductionMethod::Distribution {
            measure: "failover",
            settings: &[
                timeouts!("150–150 ms": "150ms" to "150ms", heartbeat "75ms", crash before "775ms"),
                timeouts!("150–151 ms": "150ms" to "151ms", heartbeat "75ms", crash before "775ms"),
                timeouts!("150–155 ms": "150ms" to "155ms", heartbeat "75ms", crash before "775ms"),
                timeouts!("150–175 ms": "150ms" to "175ms", heartbeat "75ms", crash before "775ms"),
                timeouts!("150–200 ms": "150ms" to "200ms", heartbeat "75ms", crash before "775ms"),
                timeouts!("150–300 ms": "150ms" to "300ms", heartbeat "75ms", crash before "775ms"),
            ],
            seeds: 1_000,
            length: Span::secs(11),
        },
        tolerance: "means and medians within 25%, except for 150–155 ms, whose median is 35% to 55% lower; no election \
             with 150–150 ms ends within 10 s",
    }

    /// How long the cluster has no leader after a crash, as the election timeout gets shorter. Outages shrink
    /// until the timeout approaches the broadcast time (about 15 ms). Below that, followers start new
    /// elections before the leader's heartbeats can reach them.
    "election-timeout": "Shorter election timeouts" {
        source: FIGURE_CITATION,
        provenance: Published,
        x: LEADERLESS_TIME_AXIS,
        y: CUMULATIVE_CRASH_FRACTION_AXIS,
        published: &[
            published!("12–24 ms": 15.0 19.0 24.0 30.0 42.0 67.0 87.0 152.0),
            published!("25–50 ms": 24.0 29.0 35.0 43.0 53.0 83.0 119.0 276.0),
            published!("50–100 ms": 37.0 44.0 56.0 67.0 80.0 120.0 169.0 253.0),
            published!("100–200 ms": 66.0 78.0 100.0 120.0 145.0 183.0 277.0 335.0),
            published!("150–300 ms": 93.0 115.0 144.0 171.0 208.0 265.0 415.0 603.0),
        ],
        ours: FigureReproductionMethod::Distribution {
            measure: "failover",
            settings: &[
                timeouts!("12–24 ms": "12ms" to "24ms", heartbeat "6ms", crash before "706ms"),
                timeouts!("25–50 ms": "25ms" to "50ms", heartbeat "12.5ms", crash before "712.5ms"),
                timeouts!("50–100 ms": "50ms" to "100ms", heartbeat "25ms", crash before "725ms"),
                timeouts!("100–200 ms": "100ms" to "200ms", heartbeat "50ms", crash before "750ms"),
                timeouts!("150–300 ms": "150ms" to "300ms", heartbeat "75ms", crash before "775ms"),
            ],
            seeds: 1_000,
            length: Span::secs(3),
        },
        tolerance: "means and medians within 25%",
    }
}
