//! Fixtures for every kind of strip: a key-value store, a bank, a hash ring, a service under load and a set of clocks.

use sim::view::{
    Bar, BarChart, ClockOffsetChart, ClockOffsetRow, ClockReading, Emphasis, Gauge, HashRingKey,
    HashRingToken, HashRingView, StatePanel, StatePanelBody, Table, TableEntry, TableRow,
};
use smallvec::SmallVec;

use super::{c, n};

fn row(number: u16, entries: Vec<TableEntry>) -> TableRow {
    TableRow { actor: Some(n(number)), name: n(number).to_string().into(), entries }
}

fn strip(title: &'static str, legend: &'static str, body: StatePanelBody) -> StatePanel {
    StatePanel { title, legend, body }
}

/// The replicas of a key-value store, including stale values and a value held for hinted handoff.
pub fn keys() -> StatePanel {
    let old = |text: &str, version| TableEntry::new(text).with_version(version).emphasised(Emphasis::Faint);
    let now = |text: &str, version| TableEntry::new(text).with_version(version);
    let rows = vec![
        row(
            1,
            vec![
                now("milk", 3).emphasised(Emphasis::Leader).with_tooltip("milk, written by c1, version n1:3"),
                now("12", 1),
                now("rice", 2),
                TableEntry::default(),
            ],
        ),
        row(
            2,
            vec![
                now("milk", 3),
                now("12", 1),
                now("rice", 2).emphasised(Emphasis::Divergent),
                now("salt", 4),
            ],
        ),
        row(
            3,
            vec![
                old("tea", 2).with_tooltip("tea, written by c2, version n1:2: older than what n1 has"),
                now("14", 2)
                    .emphasised(Emphasis::InTransition)
                    .with_tooltip("14, held for n4 until it is back"),
                old("figs", 1),
                now("salt", 4),
            ],
        ),
        row(
            4,
            vec![
                TableEntry::default(),
                TableEntry::new("gone").emphasised(Emphasis::Faint),
                now("rice", 2),
                now("salt", 4),
            ],
        ),
    ];
    let columns = ["list", "eggs", "shopping/2026", "pepper"].map(Into::into).to_vec();
    strip(
        "Keys",
        "Number and colour show the version. Pale cells are stale.",
        StatePanelBody::Table(Table { columns, rows }),
    )
}

/// Account balances and locks on each shard.
pub fn accounts() -> StatePanel {
    let amount = |text: &str| TableEntry::new(text);
    let rows = vec![
        row(1, vec![amount("120"), amount("-40").emphasised(Emphasis::Divergent), amount("3")]),
        row(
            2,
            vec![
                amount("80"),
                amount("1240").emphasised(Emphasis::InTransition).with_tooltip("1240, locked by t7 of c1"),
                amount("77"),
            ],
        ),
        row(
            3,
            vec![
                amount("9"),
                amount("0").emphasised(Emphasis::Faint),
                amount("500").emphasised(Emphasis::Leader),
            ],
        ),
        TableRow {
            actor: None,
            name: "all".into(),
            entries: vec![amount("209"), amount("1200"), amount("580")],
        },
    ];
    let columns = ["alice", "bob", "carol"].map(Into::into).to_vec();
    strip(
        "Accounts",
        "Dashed accounts are locked by a transfer.",
        StatePanelBody::Table(Table { columns, rows }),
    )
}

/// A table large enough to scroll in both directions.
pub fn wide_table(rows: u16, columns: u16) -> StatePanel {
    let entry = |row: u16, column: u16| match (row + column) % 7 {
        0 => TableEntry::default(),
        1 => TableEntry::new("in doubt").emphasised(Emphasis::InTransition),
        2 => TableEntry::new(format!("{}", u32::from(row) * 37 + u32::from(column)))
            .with_version(u64::from(row % 4)),
        _ => TableEntry::new("w17"),
    };
    let of = |number: u16| row(number, (0..columns).map(|column| entry(number, column)).collect());
    let columns = (0..columns).map(|at| format!("key {at}").into()).collect();
    strip("Keys", "", StatePanelBody::Table(Table { columns, rows: (1..=rows).map(of).collect() }))
}

/// A hash ring of `nodes` nodes with `points` tokens each, and `keys` keys with three replicas each.
pub fn ring(nodes: u16, points: u16, keys: u16) -> StatePanel {
    let hash = |number: u32| number.wrapping_mul(2_654_435_761).rotate_left(7).wrapping_mul(40_503_013);
    let mut all: Vec<HashRingToken> = (1..=nodes)
        .flat_map(|node| (0..points).map(move |point| (node, point)))
        .map(|(node, point)| HashRingToken {
            at: hash(u32::from(node) * 101 + u32::from(point) * 7 + 3),
            actor: n(node),
            up: node != 3,
        })
        .collect();
    all.sort_by_key(|point| point.at);
    const NAMES: [&str; 12] = [
        "list",
        "milk",
        "eggs",
        "rice",
        "salt",
        "figs",
        "tea",
        "plums",
        "shopping/2026",
        "corn",
        "nuts",
        "beans",
    ];
    let key = |number: u16| {
        let at = hash(u32::from(number) * 977 + 11);
        let first = all.partition_point(|point| point.at < at);
        let mut owners = Vec::new();
        for step in 0..all.len() {
            let actor = all[(first + step) % all.len()].actor;
            if !owners.contains(&actor) && owners.len() < 3 {
                owners.push(actor);
            }
        }
        let strays = if number % 4 == 1 { owners.drain(2..).collect() } else { Vec::new() };
        HashRingKey { at, name: NAMES[usize::from(number) % NAMES.len()].into(), owners, strays }
    };
    let mut keys: Vec<HashRingKey> = (0..keys).map(key).collect();
    keys.sort_by_key(|key| key.at);
    strip(
        "Ring",
        "Each key is stored on the next three nodes clockwise.",
        StatePanelBody::Ring(HashRingView { points: all, keys }),
    )
}

/// The queue length at each server.
pub fn queues(servers: u16) -> StatePanel {
    let bar = |number: u16| {
        let waiting = f64::from(number * 37 % 29);
        let stale = (waiting / 3.0).floor();
        Bar {
            actor: Some(n(number)),
            name: n(number).to_string().into(),
            parts: SmallVec::from([(waiting - stale, Emphasis::Plain), (stale, Emphasis::InTransition)]),
            limit: (!number.is_multiple_of(3)).then_some(24.0),
            detail: format!("{waiting} waiting, {stale} of them already given up by their clients").into(),
        }
    };
    strip(
        "Queues",
        "Hatched requests have already timed out.",
        StatePanelBody::Bars(BarChart {
            unit: "requests",
            bars: (1..=servers).map(bar).collect(),
            line: Some((12.4, "average")),
        }),
    )
}

/// Gauges for the total amount of money and the amount in flight.
pub fn money() -> StatePanel {
    let gauge = |name: &str, value: f64, expected: Option<f64>, detail: &str| Gauge {
        name: name.into(),
        value,
        expected,
        unit: "coins",
        detail: detail.into(),
    };
    strip(
        "Money",
        "Actual and expected totals.",
        StatePanelBody::Gauges(vec![
            gauge("all money", 1_020.0, Some(1_000.0), "980 in accounts, 40 on their way"),
            gauge("in accounts", 980.0, None, "n1 120, n2 860"),
            gauge("fees", 12.5, Some(12.5), "of 25 transfers"),
        ]),
    )
}

/// Clock readings relative to true time, with their uncertainty intervals.
pub fn clocks() -> StatePanel {
    let mark = |at: i64, name: &str, tone| ClockReading { at, name: name.into(), tone };
    let row = |number, marks, doubt| ClockOffsetRow { actor: n(number), marks, uncertainty: doubt };
    strip(
        "Clocks",
        "Each bar is a node's uncertainty interval.",
        StatePanelBody::Scale(ClockOffsetChart {
            rows: vec![
                row(
                    1,
                    SmallVec::from([
                        mark(1_800_000, "wall", Emphasis::Plain),
                        mark(4_400_000, "hlc", Emphasis::Leader),
                    ]),
                    Some((-2_200_000, 5_800_000)),
                ),
                row(
                    2,
                    SmallVec::from([
                        mark(-3_100_000, "wall", Emphasis::Plain),
                        mark(4_400_000, "hlc", Emphasis::Leader),
                    ]),
                    Some((-7_100_000, 900_000)),
                ),
                row(
                    3,
                    SmallVec::from([
                        mark(7_400_000, "wall", Emphasis::Plain),
                        mark(7_400_000, "hlc", Emphasis::Divergent),
                    ]),
                    Some((3_400_000, 11_400_000)),
                ),
                ClockOffsetRow {
                    actor: c(1),
                    marks: SmallVec::from([mark(-200_000, "wall", Emphasis::Faint)]),
                    uncertainty: None,
                },
            ],
        }),
    )
}

/// One strip of each kind, with the name of its screenshot.
pub fn all() -> Vec<(&'static str, StatePanel)> {
    vec![
        ("table", keys()),
        ("numbers", accounts()),
        ("wide", wide_table(30, 14)),
        ("ring", ring(5, 1, 8)),
        ("ring-many", ring(6, 8, 12)),
        ("bars", queues(7)),
        ("bars-many", queues(30)),
        ("gauges", money()),
        ("scale", clocks()),
    ]
}
