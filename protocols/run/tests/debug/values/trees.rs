//! Building and comparing trees.

use super::path;
use proptest::prelude::*;
use run::debug::{Container, Key, Tree, TreeWriter, changed_paths};
use serde::Serialize;
use serde_json::{Value as Json, json};
use sim::collections::ordered::{SortedMap, SortedSet};
use sim::{ActorId, Span, Time};

fn part_of(value: &impl Serialize, path: &[Key], previous: Option<&Tree>) -> Option<Tree> {
    let mut writer = TreeWriter::new(path, previous);
    writer.serialize(value);
    writer.finish()
}

fn tree_of(value: &impl Serialize) -> Tree {
    part_of(value, &[], None).unwrap()
}

fn all_paths(tree: &Tree) -> Vec<Vec<Key>> {
    let inner =
        |(key, part)| all_paths(part).into_iter().map(move |it| [vec![Key::clone(&key)], it].concat());
    [Vec::new()].into_iter().chain(tree.parts().flat_map(inner)).collect()
}

#[test]
fn rust_values_read_naturally_whole_and_in_part() {
    #[derive(Serialize)]
    enum Role {
        Server(Box<Server>),
        Idle,
        Waiting(Option<u8>),
        Pair(u8, bool),
        Nested(Box<Role>),
        Voted { term: u64 },
    }
    #[derive(Serialize)]
    struct Server {
        votes: SortedSet<ActorId>,
        heard: SortedMap<ActorId, Time>,
        timeout: Span,
        roles: Vec<Role>,
    }
    let nested = Role::Nested(Box::new(Role::Voted { term: u64::MAX }));
    let server = Role::Server(Box::new(Server {
        votes: [ActorId::client(2), ActorId::node(1)].into_iter().collect(),
        heard: [(ActorId::node(3), Time::millis(516)), (ActorId::node(4), Time::MAX)].into_iter().collect(),
        timeout: Span::secs(10),
        roles: vec![Role::Idle, Role::Waiting(None), Role::Pair(1, true), nested],
    }));
    let tree = tree_of(&server);
    assert_eq!(
        tree.to_string(),
        "Server(votes={n1, c2}, heard={n3: 0.516s, n4: never}, timeout=10s, \
         roles=[Idle, Waiting(None), Pair(1, True), Nested(Voted(term=18446744073709551615))])"
    );
    for path in all_paths(&tree).into_iter().chain(["roles 1 term", "roles 9", "timeout 0"].map(path)) {
        assert_eq!(part_of(&server, &path, None).as_ref(), tree.get(&path), "{path:?}");
    }
}

fn any_json() -> impl Strategy<Value = Json> {
    let leaf = prop_oneof![Just(Json::Null), (0..2).prop_map(Json::from), "[a\"]?".prop_map(Json::from)];
    leaf.prop_recursive(3, 20, 3, |inner| {
        let fields = prop::collection::btree_map("[ab\n]", inner.clone(), 0..3);
        prop_oneof![prop::collection::vec(inner, 0..3).prop_map(Json::from), fields.prop_map(|it| json!(it))]
    })
}

proptest! {
    #[test]
    fn the_previous_version_never_affects_the_result(old in any_json(), new in any_json(), shared in any_json()) {
        let [old, new] = [old, new].map(|it| json!([shared, it, {"a": shared}]));
        let (before, after) = (tree_of(&old), tree_of(&new));
        for path in all_paths(&before).into_iter().chain(all_paths(&after)) {
            let part = part_of(&new, &path, before.get(&path));
            prop_assert_eq!(part.as_ref(), after.get(&path));
            if let Some((part, previous)) = part.as_ref().zip(before.get(&path)) {
                prop_assert_eq!(part.is_same_as(previous), part == previous);
            }
        }
        prop_assert_eq!(changed_paths(&before, &after, 9).is_empty(), old == new);
    }
}

#[test]
fn a_comparison_finds_the_deepest_differences() {
    let old = tree_of(&json!({"gone": 1, "log": [[1, 2], 3], "same": [0], "shape": []}));
    let new = tree_of(&json!({"log": [[1, 5], 3, 4], "new": 1, "same": [0], "shape": {}}));
    let expected = [r#"["log"] 0 1"#, r#"["log"] 2"#, r#"["new"]"#, r#"["shape"]"#, r#"["gone"]"#].map(path);
    assert_eq!(changed_paths(&old, &new, 9), expected);
    assert_eq!(changed_paths(&old, &new, 2), expected[..2]);
}

#[test]
fn sets_are_compared_by_their_members() {
    let set = |members: &[u8]| tree_of(&SortedSet::from_iter(members));
    assert_eq!(changed_paths(&set(&[2, 4, 5]), &set(&[1, 2, 3, 4, 5]), 9), ["0", "2"].map(path));
    assert_eq!(changed_paths(&set(&[2, 4, 5]), &set(&[2, 5]), 9), [path("")]);
}

#[test]
fn an_endless_part_is_cut_short_and_leaves_room_for_the_next() {
    let mut writer = TreeWriter::new(&[], None);
    writer.open(Container::Record("Node"));
    for name in ["endless", "next"] {
        assert!(writer.field(name));
        writer.open(Container::List);
        while writer.item() {
            writer.int(7);
        }
        writer.close();
    }
    writer.close();
    let tree = writer.finish().unwrap();
    assert_eq!(tree.get(&path("next 1000")), Some(&Tree::Int(7)));
    assert_eq!(tree.get(&path("endless")).unwrap().parts().last().unwrap().1, &Tree::Symbol("…".into()));
}
