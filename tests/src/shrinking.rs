//! Compares the search with handwritten examples: ten planted bugs in seven labs, each with the smallest known run that shows it,
//! using default settings except for the number of actors. The search must find the same violation with the same cause, and
//! shrink it to at most twice as many faults and requests.
//!
//! Speed is not tested here; measure it with `potholes break LAB --set POTHOLE --guarantee GUARANTEE`.

use run::Run;
use run::search::failure_search::{
    CandidateRunGenerator, FailureSearch, FoundViolation, SearchGoal, Shrinker, run_until_violation,
};
use sim::command::parse_timed_command;

use crate::parallel::run_seeds_in_parallel;

/// A planted bug, and a handwritten run that shows it.
struct PlantedBug {
    lab: &'static str,
    pothole: &'static str,
    violated_guarantee: &'static str,
    /// The run's seed, followed by its other settings and its commands.
    seed: u64,
    setting_assignments: &'static [&'static str],
    handwritten_commands: &'static [&'static str],
}

const PLANTED_BUGS: [PlantedBug; 10] = [
    PlantedBug {
        lab: "raft",
        pothole: "unconfirmed_reads=on",
        violated_guarantee: "linearizable",
        seed: 1,
        setting_assignments: &["load=off", "nodes=3"],
        // The read arrives before n3 notices that it has lost its majority.
        handwritten_commands: &["1s partition n3", "1.4s put c1 list=tea", "1.55s get c2 list to n3"],
    },
    PlantedBug {
        lab: "raft",
        pothole: "ack_before_majority=on",
        violated_guarantee: "linearizable",
        seed: 1,
        setting_assignments: &["load=off", "nodes=3"],
        handwritten_commands: &["1s partition n3", "1.1s put c1 list=tea to n3", "4s get c2 list"],
    },
    PlantedBug {
        lab: "raft",
        pothole: "ack_before_fsync=on",
        violated_guarantee: "durability",
        seed: 1,
        setting_assignments: &["load=off", "nodes=1"],
        handwritten_commands: &["1s disk n1 fail", "2s put c1 list=tea", "3s restart n1"],
    },
    PlantedBug {
        lab: "raft",
        pothole: "vote_not_persisted=on",
        violated_guarantee: "one-vote-per-term",
        seed: 3,
        setting_assignments: &["load=off", "nodes=2"],
        handwritten_commands: &["2s crash n1", "2s crash n2", "2.1s heal"],
    },
    PlantedBug {
        lab: "dynamo",
        pothole: "last_write_wins=on",
        violated_guarantee: "durability",
        seed: 4,
        setting_assignments: &["load=off"],
        handwritten_commands: &["50ms put c1 list=milk to n1", "50ms put c2 list=tea to n2"],
    },
    PlantedBug {
        lab: "pbft",
        pothole: "weak_quorums=on",
        violated_guarantee: "unique-prepare",
        seed: 28,
        setting_assignments: &["load=off", "clients=2"],
        handwritten_commands: &[
            "200ms byzantine n1 equivocate",
            "300ms put c1 list=salt",
            "300ms put c2 list=tea",
        ],
    },
    PlantedBug {
        lab: "2pc",
        pothole: "abort_in_doubt=on",
        violated_guarantee: "atomic",
        seed: 3,
        setting_assignments: &[
            "load=off",
            "coordinators=2",
            "shards=2",
            "accounts=2",
            "clients=2",
            "client_deadline=1s",
        ],
        handwritten_commands: &["50ms drop next 1 n1→n4 commit", "60ms transfer c1 rent→food 20"],
    },
    PlantedBug {
        lab: "saga",
        pothole: "no_idempotency_keys=on",
        violated_guarantee: "conservation",
        seed: 5,
        setting_assignments: &["load=off", "shards=3", "clients=1"],
        handwritten_commands: &["50ms drop next 1 n3→n1 done", "60ms buy c1 jazz from rent"],
    },
    PlantedBug {
        lab: "clocks",
        pothole: "order_by_wall=on",
        violated_guarantee: "causal-order",
        seed: 4,
        setting_assignments: &["load=off", "clients=2", "skew=0s", "drift=0"],
        handwritten_commands: &[
            "300ms clock n3 step -10s",
            "400ms post c1 lunch to n2",
            "800ms post c2 yes to n3",
        ],
    },
    PlantedBug {
        lab: "sharding",
        pothole: "handover_before_fsync=on",
        violated_guarantee: "single-owner",
        seed: 2,
        setting_assignments: &["load=off", "servers=3", "shards=6", "keys=6", "clients=2"],
        handwritten_commands: &["1s disk n2 full", "2s leave n2", "3s restart n2"],
    },
];

impl PlantedBug {
    /// The lab's default run with the bug enabled, which is where a user's search starts.
    fn default_run_with_bug(&self) -> Run {
        let lab = catalog::lab(self.lab).unwrap_or_else(|| panic!("{} is a lab", self.lab));
        let mut run = Run::new(lab);
        run.parameters.assign(self.pothole).unwrap();
        run
    }

    fn search_goal(&self) -> SearchGoal {
        SearchGoal::parse(&self.default_run_with_bug(), self.violated_guarantee).unwrap()
    }

    fn handwritten_run(&self) -> Run {
        let mut run = self.default_run_with_bug().with_seed(self.seed);
        self.setting_assignments.iter().for_each(|set| run.parameters.assign(set).unwrap());
        run.commands =
            self.handwritten_commands.iter().map(|text| parse_timed_command(text).unwrap()).collect();
        run
    }
}

#[test]
fn each_handwritten_run_fails_and_is_minimal() {
    for planted in &PLANTED_BUGS {
        let run = planted.handwritten_run();
        let breaks = |run: &Run| run_until_violation(run, planted.search_goal()).0;
        let broken = breaks(&run).unwrap_or_else(|| panic!("{}: it holds", planted.pothole));
        assert!(
            matches!(broken.blame, run::ViolationCause::Pothole { .. }),
            "{}: {:?}",
            planted.pothole,
            broken.blame
        );
        for at in 0..run.commands.len() {
            let mut less = run.clone();
            less.commands.remove(at);
            assert!(breaks(&less).is_none(), "{}: {} is superfluous", planted.pothole, run.commands[at]);
        }
    }
}

/// Wiping a disk also violates the guarantee, but no protocol tolerates that, so it would be a different failure.
#[test]
fn shrinking_preserves_the_cause() {
    let mut base = PLANTED_BUGS[0].default_run_with_bug();
    base.commands = ["2s disk n1 wipe", "2s disk n2 wipe", "2s disk n3 wipe"]
        .map(|c| parse_timed_command(c).unwrap())
        .into();
    let hunt = CandidateRunGenerator::new(&base, PLANTED_BUGS[0].search_goal());
    let of_the_mistake =
        |broken: &FoundViolation| matches!(broken.blame, run::ViolationCause::Pothole { .. });
    let found = (0..200).filter_map(|number| hunt.run_candidate(number).found);
    let (found, broken) =
        found.into_iter().find(|(_, broken)| of_the_mistake(broken)).expect("the mistake breaks it, too");
    let mut shrink = Shrinker::new(&found, broken);
    while !shrink.advance_by_attempts(100) {}
    assert!(of_the_mistake(shrink.violation()), "{:?}", shrink.violation().blame);
    assert!(shrink.smallest_run().parameters.get_switch("unconfirmed_reads"));
}

#[test]
fn a_shrunken_run_is_at_most_twice_as_large_as_the_handwritten_one() {
    let look_for = |planted: &PlantedBug, base: Run| {
        let mut chase = FailureSearch::new(&base, planted.search_goal());
        while !chase.advance_and_check_done(u64::MAX) {}
        let (small, broken, made) = chase.smallest_failure().unwrap();
        let (name, most) = (planted.pothole, 2 * planted.handwritten_commands.len());
        println!("{} {name}: {} by hand, {made:?}", planted.lab, planted.handwritten_commands.len());
        assert!(made.after <= most, "{name}, {most} at most: {:?}", small.commands);
        assert_eq!(run_until_violation(&small, planted.search_goal()).0.as_ref(), Some(&broken), "{name}");
        let id = name.split('=').next().unwrap();
        assert!(
            matches!(broken.blame, run::ViolationCause::Pothole { id: blamed, .. } if blamed == id),
            "{name}"
        );
        // Turn off automatic requests, which would not be counted in the run's size.
        for set in small.lab().quiet() {
            let mut quiet = small.parameters.clone();
            quiet.assign(set).unwrap();
            assert_eq!(quiet, small.parameters, "{name}: {set}");
        }
    };
    // One bug in a short run is enough for the quick test.
    let saga = PLANTED_BUGS.iter().find(|planted| planted.lab == "saga").unwrap();
    let mut short = saga.default_run_with_bug();
    short.end = sim::Time::millis(1_000);
    look_for(saga, short);
    if testkit::is_deep_test_run() {
        let at_full_length = |at: u64| {
            let planted = &PLANTED_BUGS[usize::try_from(at).unwrap()];
            look_for(planted, planted.default_run_with_bug());
        };
        run_seeds_in_parallel(PLANTED_BUGS.len() as u64, at_full_length, |()| false);
    }
}
