//! Groups of nodes, and roles in nested objects and properties.

use crate::drawing::{picture, rows};
use crate::python::{first_violation, play};
use run::Run;
use run::search::failure_search::{CandidateRunGenerator, SearchGoal};
use sim::command::chaos::ChaosLevel;
use sim::command::{ActorSelector, parse_command, parse_timed_command};
use sim::lab::ClusterLayout;
use sim::lab::roster::{ActorIcon, client_ids, node_ids};
use sim::trace::timeline_data::RoleCategory;
use sim::view::ActorStatus;
use sim::{ActorId, Lab, ProgramSource, Time};
use std::collections::BTreeSet;
use tests::run_helpers::{FinishedRun, run_to_end, violated_guarantees};
use yours::LAB;

const PROGRAM: &str = include_str!("data/two_groups.py");
const STRICT: &str = "workload=echo nodes=6 clients=6 election_safety=on majority_progress=on";

const HEADER: &str = "\
group: front | 1 | gateway | independent
group: a | * | database
group: b | * | database
set: nodes=7 clients=1 election_safety=on
contacts: front
request: ping | {who} pings | Asks for a response.
liveness: served | Progress | No response | Requests succeed while every group has a majority.
";

const WORKLOAD: &str = r#"from workload import *

class Client:
    def __init__(self, name): pass
    def next(self, last):
        return "ping" if list(groups()) == ["front", "a", "b"] else None

class Checker(BaseChecker):
    def completed(self, op):
        self.expect_success(op, "served")
"#;

fn run_in(lab: &'static dyn Lab, program: &str, settings: &str, commands: &[&str]) -> Run {
    let mut run = Run::new(lab);
    run.end = Time::millis(3_000);
    run.parameters.set_code(Some(ProgramSource::new(program)));
    settings.split_whitespace().for_each(|it| run.parameters.assign(it).unwrap());
    run.commands.extend(commands.iter().map(|it| parse_timed_command(it).unwrap()));
    run.commands.iter().for_each(|it| lab.check_in(&it.command, &run.parameters, &[]).unwrap());
    run
}

fn finish(run: &Run) -> FinishedRun {
    run_to_end(run.lab(), run.simulator_setup())
}

fn violated(run: &Run) -> Vec<&'static str> {
    violated_guarantees(run, 1).into_iter().collect()
}

/// The number of each node that acts as a leader, and whether it is stale.
fn leaders(played: &FinishedRun) -> Vec<(u16, bool)> {
    let view = played.simulation.view();
    let leaders =
        view.actors.iter().filter(|it| it.role.is_some_and(|role| role.rank == RoleCategory::Leader));
    leaders.map(|it| (it.id.number(), it.stale)).collect()
}

fn down(played: &FinishedRun) -> Vec<ActorId> {
    let view = played.simulation.view();
    view.actors.iter().filter(|it| it.status == ActorStatus::Down).map(|it| it.id).collect()
}

#[test]
fn each_group_has_its_own_leader_and_terms() {
    let run = run_in(&LAB, PROGRAM, STRICT, &[]);
    assert_eq!(LAB.setting_warnings(&run.parameters), [""; 0]);
    assert_eq!(violated(&run), [""; 0]);
    let played = finish(&run);
    let [left, right] = ["left.leader", "right.leader"].map(|it| played.simulation.who(it).unwrap().number());
    assert!(left <= 3 && right > 3);
    assert_eq!(leaders(&played), [(left, false), (right, false)]);
    assert_eq!(played.simulation.who("leader"), Some(ActorId::node(left)));

    // Only the leader that has a successor in its own group is stale.
    let replaced = finish(&run_in(&LAB, PROGRAM, STRICT, &["1s partition @right.leader"]));
    let after = leaders(&replaced);
    assert_eq!(after.len(), 3);
    assert_eq!(Vec::from_iter(after.into_iter().filter(|it| it.1)), [(right, true)]);
}

#[test]
fn two_leaders_of_one_term_in_one_group_violate_election_safety() {
    let program = PROGRAM.replace("if len(self.votes) >", "if 'n4' in self.members or len(self.votes) >");
    let run = run_in(&LAB, &program, STRICT, &["0s partition n4"]);
    assert_eq!(violated(&run), ["election-safety"]);
    assert!(first_violation(&finish(&run)).contains("term 1 in right"));
}

#[test]
fn progress_needs_a_majority_of_every_group() {
    let violated_after = |program: &str, commands: &[&str]| {
        let mut run = run_in(&LAB, program, STRICT, commands);
        run.end = Time::millis(12_000);
        violated(&run)
    };
    // Four of the six nodes are up in both cases.
    assert_eq!(violated_after(PROGRAM, &["1s crash @left.leader", "1s crash @right.leader"]), [""; 0]);
    assert_eq!(violated_after(PROGRAM, &["1s crash @left.leader", "1s crash @left.follower"]), [""; 0]);
    let fixed_leader =
        PROGRAM.replace("self.election.timer(name)", "me() in ('n1', 'n4') and self.election.timer(name)");
    assert_eq!(violated_after(&fixed_leader, &[]), [""; 0]);
    assert_eq!(violated_after(&fixed_leader, &["1s crash n4"]), ["majority-progress"]);
}

#[test]
fn groups_cannot_excuse_a_program_from_tolerating_faults() {
    let groups = "GROUPS = {'a': ['n1'], 'b': ['n2'], 'c': ['n3']}\n";
    let program = format!("{groups}class Node:\n    def request(self, r):\n        pass\n");
    let count = |settings| {
        let run = run_in(&LAB, &program, settings, &[]);
        (LAB.sites(&run.parameters).groups().iter().count(), LAB.setting_warnings(&run.parameters).len())
    };
    assert_eq!(count("workload=lin-kv"), (3, 0));
    assert_eq!(count("workload=lin-kv majority_progress=on"), (0, 1));
}

#[test]
fn groups_cannot_excuse_a_second_leader() {
    let node = "class Node:\n    def start(self, disk):\n        self.term = 1\n        \
        self.role = 'leader' if me() in ('n1', 'n4') else 'follower'\n    def request(self, r):\n        pass\n";
    for (groups, is_violated) in [
        ("{'a': ['n1', 'n2'], 'b': ['n3', 'n4']}", false),
        ("{'a': ['n1', 'n2', 'n3'], 'b': ['n4']}", true),
        ("{'a': ['n1', 'n2', 'n3']}", true),
        ("{'a': {'nodes': ['n1', 'n2', 'n3', 'n4'], 'independent': True}}", true),
    ] {
        let settings = "workload=echo nodes=4 load=off election_safety=on";
        let run = run_in(&LAB, &format!("GROUPS = {groups}\n{node}"), settings, &[]);
        assert_eq!(violated(&run) == ["election-safety"], is_violated, "{groups}");
    }
}

#[test]
fn one_group_cannot_fix_the_size_of_a_cluster_that_the_task_varies() {
    let program =
        "GROUPS = {'all': ['n1', 'n2', 'n3']}\nclass Node:\n    def request(self, r):\n        pass\n";
    for (vary_nodes, count) in [("off", 1), ("on", 0)] {
        let settings = format!("workload=lin-kv nodes=3 majority_progress=on vary_nodes={vary_nodes}");
        let run = run_in(&LAB, program, &settings, &[]);
        assert_eq!(LAB.sites(&run.parameters).groups().iter().count(), count, "{vary_nodes}");
    }
}

#[test]
fn a_mistake_in_groups_is_a_warning() {
    for (groups, expected) in [
        ("3", "must be a dict"),
        ("{'a': ['n1', 'n2'], 'b': ['n2', 'n3']}", "n2 twice"),
        ("{'a': ['c1']}", "node IDs"),
        ("{'a b': ['n1']}", "name of a group"),
        ("{'a': {'nodes': ['n1'], 'icon': 'teapot'}}", "teapot"),
        ("{'a': {'nodes': ['n1'], 'size': 1}}", "size"),
        ("{'a': ['n1', 'n9']}", "Set nodes=9"),
        ("{'a': ['n1', 'n2']}", "n3 is in no group"),
    ] {
        let run = run_in(
            &LAB,
            &format!("GROUPS = {groups}\nclass Node:\n    def request(self, r): pass\n"),
            "",
            &[],
        );
        let warnings = LAB.setting_warnings(&run.parameters);
        assert!(matches!(&warnings[..], [only] if only.contains(expected)), "{groups}: {warnings:?}");
    }
}

#[test]
fn commands_select_the_members_of_a_group() {
    let down_after = |commands: &[&str]| down(&finish(&run_in(&LAB, PROGRAM, STRICT, commands)));
    let leader = finish(&run_in(&LAB, PROGRAM, STRICT, &[])).simulation.who("right.leader").unwrap();
    let followers = Vec::from_iter(node_ids(4, 3).into_iter().filter(|it| *it != leader));
    assert_eq!(down_after(&["1s crash @right.leader"]), [leader]);
    assert_eq!(down_after(&["1s crash @right.follower"]), followers[..1]);
    assert_eq!(down_after(&["1s crash @right.followers"]), followers);
    assert_eq!(
        down_after(&["1s crash @left.all", "1s crash @right.all", "2s restart @left.all"]),
        node_ids(4, 3)
    );

    let early = finish(&run_in(&LAB, PROGRAM, STRICT, &["1ms crash @left.followers"]));
    assert_eq!(&*early.trace.timeline.marks[0].why, "left had no leader at that time");
    let run = run_in(&LAB, PROGRAM, STRICT, &[]);
    for (command, expected) in [
        ("crash @rigth.leader", "this lab has left, right"),
        ("crash @left.boss", "a group has leader"),
        ("crash left", "@left.all"),
        ("crash @left", "@left.all"),
        ("drop @left.all→n4", "between two nodes"),
    ] {
        let error = LAB.check_in(&parse_command(command).unwrap(), &run.parameters, &[]).unwrap_err();
        assert!(error.to_string().contains(expected), "{error}");
    }
}

#[test]
fn chaos_aims_at_every_leader_and_the_search_keeps_the_groups() {
    let mut run = run_in(&LAB, PROGRAM, STRICT, &[]);
    (run.chaos, run.end) = (ChaosLevel::High, Time::millis(20_000));
    let targets = LAB
        .start(run.simulator_setup())
        .chaos()
        .iter()
        .flat_map(|it| it.command.actors())
        .collect::<Vec<_>>();
    let roles = targets.iter().filter(|it| matches!(it, ActorSelector::Role(_))).map(ToString::to_string);
    assert_eq!(Vec::from_iter(BTreeSet::from_iter(roles)), ["@left.leader", "@right.leader"]);

    let program = "GROUPS = {'a': ['n1', 'n2'], 'b': ['n3']}\nclass Node:\n    def request(self, r): pass\n";
    let candidates = CandidateRunGenerator::new(&run_in(&LAB, program, "", &[]), SearchGoal::AnyViolation);
    assert!((0..40).all(|number| candidates.candidate_run(number).parameters.get_integer("nodes") == 3));
}

#[test]
fn the_pictures_follow_the_groups() {
    let run = run_in(&LAB, PROGRAM, STRICT, &[]);
    let roster = LAB.cast(&run.parameters);
    assert_eq!(Vec::from_iter(roster.groups().iter().map(|it| it.name.as_str())), ["left", "right"]);
    let [n1, n2, n4] = [1, 2, 4].map(ActorId::node);
    assert_eq!((roster.kind_of(n4).name, roster.kind_of(n4).icon), ("shard", ActorIcon::Database));
    assert!(roster.are_connected(n1, n2) && !roster.are_connected(n1, n4));
    let columns = vec![client_ids(6), node_ids(1, 3), node_ids(4, 3)];
    assert_eq!(LAB.arrangement(&run.parameters), ClusterLayout::Columns(columns));
    assert_eq!(LAB.write_quorums(&run.parameters).len(), 2);

    // The log is in a nested object, and its commit index is a property.
    let board = picture(&finish(&run));
    for (panel, group) in board.panels.iter().zip(["(left)", "(right)"]) {
        let rows = rows(panel);
        assert!(panel.title.ends_with(group) && rows.len() == 3, "{rows:?}");
        assert_eq!(
            rows.iter().filter(|row| row.starts_with("leader") && row.contains(" | ")).count(),
            1,
            "{rows:?}"
        );
        assert!(panel.notes[0].text.contains("committed"));
    }
}

#[test]
fn a_lab_expects_success_only_while_every_group_has_a_majority() {
    let lab = yours::algorithms::own::load(HEADER, WORKLOAD).unwrap();
    let violated_after = |program: &str, commands: &[&str]| {
        let mut run = run_in(lab, program, "", commands);
        run.end = Time::millis(6_000);
        violated(&run)
    };
    let silent = "class Node:\n    def request(self, r): pass\n";
    assert_eq!(violated_after(silent, &["1ms crash n2", "1ms crash n5"]), ["served"]);
    assert_eq!(violated_after(silent, &["1ms crash n2", "1ms crash n3"]), [""; 0]);

    let leading = |nodes: &str| {
        format!(
            "class Node:
    def start(self, disk):
        assert groups()['b'] == ['n5', 'n6', 'n7'] and me() in groups()[my_group()]
        self.role, self.term = 'leader' if me() in '{nodes}' else 'follower', 1
    def request(self, r): reply(r)"
        )
    };
    assert_eq!(violated_after(&leading("n1 n2 n5"), &[]), [""; 0]);
    assert_eq!(violated_after(&leading("n5 n6"), &[]), ["election-safety"]);
}

#[test]
fn a_role_is_found_in_nested_objects_and_properties() {
    let role = |start: &str, members: &str| {
        let code = format!(
            "class Box:
    def __init__(self, **fields):
        for name in fields: setattr(self, name, fields[name])
class Node:
    def request(self, r): pass
    def start(self, disk):
        self.calls = 0
        {start}
        set_timer('t', 5)
    def timer(self, name):
        assert self.calls == 0
        set_timer('t', 5)
    {members}"
        );
        let played = play(&code, &[]);
        assert_eq!(first_violation(&played), "");
        played.simulation.view().actors[0].role.map(|role| (role.label, role.version)).unwrap()
    };
    let property = |body: &str| format!("@property\n    def role(self): {body}");
    let leader = "Box(role='leader', term=4)";
    assert_eq!(role(&format!("self.a = Box(back=self, b=Box(c={leader}))"), ""), ("leader", 4));
    assert_eq!(role(&format!("self.a = Box(b=Box(c=Box(d={leader})))"), ""), ("node", 0));
    assert_eq!(role(&format!("self.state, self.raft = {{}}, {leader}"), ""), ("leader", 4));
    assert_eq!(role(&format!("self.role, self.raft = 'backup', {leader}"), ""), ("backup", 0));
    let split = "self.role, self.entry, self.saved = 'leader', Box(term=1), Box(term=7, voted_for=None)";
    assert_eq!(role(split, ""), ("leader", 7));
    assert_eq!(role("self.a, self.term = Box(b='primary'), 2", &property("return self.a.b")), ("primary", 2));
    let counting = property("self.calls += 1; return 'lead' + 'er' if me() == 'n1' else 'follower'");
    assert_eq!(role("pass", &counting), ("leader", 0));
    for broken in ["return 1 / 0", "return sum(range(10**9))", "send('n2', {'type': 'x'}); return 'leader'"] {
        assert_eq!(role("pass", &property(broken)), ("node", 0), "{broken}");
    }
}
