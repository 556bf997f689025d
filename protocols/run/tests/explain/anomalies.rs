//! The anomalies that a run's settings allow, and one fault in many systems.

use run::pictures::lineup::{FAULT_PERIOD, LineupRow, LineupSpec, SharedFault};
use run::search::failure_search::{SearchGoal, Variation};
use run::story::allowed::Allowed;
use run::story::outcome::Consistency;
use run::{Run, execute_run};
use sim::ActorId;

/// A lab, settings that give up a guarantee, and the one change that restores it.
const UNSAFE_SETTINGS: [(&str, &str, &str); 4] = [
    ("log", "acks=1", "acks=all"),
    ("percolator", "isolation=snapshot", "isolation=serializable"),
    ("chain", "topology=primary sync_standbys=none", "sync_standbys=all"),
    ("lock", "lock=redlock", "lock=service"),
];

fn allowed_by(lab: &str, settings: &str) -> (Run, Allowed) {
    let mut run = Run::new(catalog::lab(lab).unwrap());
    settings.split(' ').for_each(|set| run.parameters.assign(set).unwrap());
    let ids = Vec::from_iter(settings.split(' ').filter_map(|set| set.split('=').next()));
    let allowed = Allowed::find(&run, SearchGoal::AnyViolation, Variation::around(&run, &ids));
    (run, allowed)
}

fn violates(run: &Run, guarantee: &str) -> bool {
    let report = execute_run(run);
    report.claims.iter().any(|claim| claim.guarantee == guarantee && claim.holds == Some(false))
        || report
            .invariants
            .iter()
            .any(|invariant| invariant.name == guarantee && invariant.holds == Some(false))
}

#[test]
fn an_unsafe_setting_has_an_anomaly_that_its_safe_counterpart_lacks() {
    for (lab, settings, fix) in
        testkit::sample_unless_deep(UNSAFE_SETTINGS, &["percolator"], |case, lab| case.0 == lab)
    {
        let (_, allowed) = allowed_by(lab, settings);
        let anomaly = allowed.anomalies.iter().find(|anomaly| anomaly.fix.as_deref() == Some(fix));
        let anomaly = anomaly.unwrap_or_else(|| panic!("{lab}: {allowed:#?}"));

        let mut fixed = anomaly.run.clone();
        fixed.parameters.assign(fix).unwrap();
        assert!(violates(&anomaly.run, anomaly.guarantee) && !violates(&fixed, anomaly.guarantee), "{lab}");

        let (_, safe) = allowed_by(lab, &format!("{settings} {fix}"));
        assert!(safe.anomalies.iter().all(|other| other.guarantee != anomaly.guarantee), "{lab}: {safe:#?}");
    }
}

#[test]
fn a_search_that_finds_nothing_names_the_faults_that_it_left_out() {
    let (run, allowed) = allowed_by("raft", "nodes=3");
    assert_eq!(allowed.anomalies, []);
    assert!(allowed.describe_gaps(&run).concat().contains("Byzantine nodes"), "{allowed:?}");
}

#[test]
fn one_partition_stalls_one_system_and_loses_another_s_writes() {
    let mut spec = LineupSpec::default();
    spec.set_option("rows", "raft,log:acks=1,nothing,raft:nodes=many").unwrap();
    let row = |index: usize| LineupRow::new(&spec.systems[index], SharedFault::Partition, catalog::labs());

    let raft = row(0).unwrap().outcome;
    assert!(raft.consistency == Consistency::Kept && raft.impact.disruption.is_some(), "{raft:#?}");
    let log = row(1).unwrap();
    assert!(
        matches!(log.outcome.consistency, Consistency::Violated { .. }) && log.wrong.is_some(),
        "{:#?}",
        log.outcome
    );

    assert!(row(2).unwrap_err().contains("no lab called “nothing”"));
    assert!(row(3).unwrap_err().contains("many"));
    assert!(
        spec.set_option("fault", "flood").is_err() && spec.set_option("rows", &"raft,".repeat(13)).is_err()
    );
}

/// The lessons `cap-while-cut`, `leader-nobody-hears` and `primary-dies` describe these rows.
#[test]
fn the_lessons_figures_show_what_their_text_says() {
    let row = |fault, system: &str| {
        let mut spec = LineupSpec::default();
        spec.set_option("rows", system).unwrap();
        LineupRow::new(&spec.systems[0], fault, catalog::labs()).unwrap()
    };
    let is_served_during_fault = |row: &LineupRow, client| {
        let mut own = row.requests.iter().filter(|request| request.client == ActorId::client(client));
        own.any(|request| {
            request.invoked > FAULT_PERIOD.start && request.completed.is_some_and(|at| at < FAULT_PERIOD.end)
        })
    };
    let describe =
        |row: LineupRow| ([1, 2].map(|client| is_served_during_fault(&row, client)), row.wrong.is_some());

    let split = |system| describe(row(SharedFault::Split, system));
    assert_eq!(split("raft"), ([false, true], false));
    assert_eq!(split("raft:nodes=1"), ([true, false], false));
    assert_eq!(split("log:acks=1"), ([true, true], true));
    assert_eq!(split("documents"), ([true, true], false));

    let standbys =
        |count| row(SharedFault::Partition, &format!("chain:topology=primary:sync_standbys={count}"));
    assert!(standbys("none").wrong.is_some() && standbys("all").outcome.consistency == Consistency::Kept);
}
