//! Random schedules of two or three connections. `postgres.txt` has what PostgreSQL made of the first few at each level.

use super::*;
use sim::environment::random::{KeyedRng, RandomPurpose};
use sql::checker::History;
use sql::engine::{TransactionId, TransactionStatus};

pub(super) const CREATE: &str =
    "create table t (id int primary key, n int, tag text unique); create table u (id int, n int)";
pub(super) const FILL: &str =
    "insert into t values (1, 1, 'a'), (2, 2, 'b'), (3, 3, null); insert into u values (1, 1)";
pub(super) const RECORDED_SEEDS: u64 = 40;

/// The statements of a schedule, each with its connection and with what it led to in our engine.
pub(super) struct Schedule {
    pub steps: Vec<(u8, String, String)>,
    /// Whether a statement woke two waiters, which then race in PostgreSQL.
    pub has_race: bool,
    pub history: History,
    /// The statements and results of each transaction that committed, ending with the final reads.
    committed: Vec<Vec<(Statement, String)>>,
}

fn random_query(rng: &mut KeyedRng) -> String {
    let id = rng.random_between(1, 5);
    let n = rng.random_between(1, 5);
    let tag = ["'a'", "'c'", "null"][rng.random_below(3) as usize];
    let filter = match rng.random_below(8) {
        0 => String::new(),
        1 => format!(" where n = {n}"),
        2 => format!(" where n % 2 = {}", n % 2),
        3 => format!(" where id in ({id}, {n})"),
        _ => format!(" where id = {id}"),
    };

    match rng.random_below(16) {
        0 | 1 => format!("select * from t{filter}"),
        2 => format!("select count(*), sum(n) from t{filter}"),
        3 | 4 => format!("select * from t{filter} for update"),
        5 | 6 => format!("update t set n = n + 1{filter}"),
        7 => format!("update t set n = {n}{filter}"),
        8 => format!("update t set id = id + 2{filter}"),
        9 => format!("update t set tag = {tag} where id = {id}"),
        10 => format!("delete from t{filter}"),
        11 => format!("insert into t values ({}, {n}, {tag})", id + 1),
        12 | 13 => "select * from u".to_owned(),
        14 => format!("insert into u values ({id}, {n})"),
        _ => format!("update u set n = n + {n}"),
    }
}

/// A client's statements: a transaction, or a few statements that commit by themselves.
fn random_program(rng: &mut KeyedRng) -> Vec<String> {
    let queries = Vec::from_iter((0..rng.random_between(1, 5)).map(|_| random_query(rng)));
    match rng.random_below(10) {
        0 => queries,
        1 => [vec!["begin".to_owned()], queries, vec!["rollback".to_owned()]].concat(),
        _ => [vec!["begin".to_owned()], queries, vec!["commit".to_owned()]].concat(),
    }
}

fn initial(level: IsolationLevel) -> (Database, History) {
    let mut database = Database::new(level);
    let mut history = History::default();
    for (connection, statement) in statements_of(&format!("{CREATE}; {FILL}")) {
        history.record(connection, &statement, &database.execute(connection, &statement));
    }
    (database, history)
}

impl Schedule {
    pub fn random(level: IsolationLevel, seed: u64) -> Self {
        let mut rng = KeyedRng::new(seed, RandomPurpose::Workload, level as u64, 0, 0);
        let mut programs = vec![vec!["select * from t".to_owned(), "select * from u".to_owned()]];
        programs.extend(Vec::from_iter((0..rng.random_between(2, 4)).map(|_| random_program(&mut rng))));

        let (mut database, history) = initial(level);
        let mut schedule = Self { steps: Vec::new(), has_race: false, history, committed: Vec::new() };
        let mut open: [Vec<(Statement, String)>; 4] = Default::default();
        let mut last_sent = [const { Statement::Commit }; 4];
        while !programs[0].is_empty() {
            let can_send = |client: &u8| {
                !programs[usize::from(*client)].is_empty() && database.blocker(*client).is_none()
            };
            let ready = Vec::from_iter((1..programs.len() as u8).filter(can_send));
            let sender =
                if ready.is_empty() { 0 } else { ready[rng.random_below(ready.len() as u64) as usize] };

            let text = programs[usize::from(sender)].remove(0);
            last_sent[usize::from(sender)] = text.parse().unwrap();
            let blockers = Vec::from_iter((1..4).filter_map(|client| database.blocker(client)));
            let completions = database.execute(sender, &last_sent[usize::from(sender)]);
            let has_ended =
                database.transaction(blockers.first().copied().unwrap_or(TransactionId(0))).status
                    != TransactionStatus::Active;
            schedule.has_race |= has_ended && matches!(blockers[..], [one, other] if one == other);

            schedule.history.record(sender, &last_sent[usize::from(sender)], &completions);
            schedule.steps.push((sender, text, show_completions(sender, &completions)));
            for Completion { connection, result, .. } in completions {
                let index = usize::from(connection);
                schedule.record(&mut open[index], &last_sent[index], &result);
            }
        }
        schedule
    }

    /// Adds a result to a connection's `open` transaction, which is empty outside a transaction block.
    fn record(
        &mut self,
        open: &mut Vec<(Statement, String)>,
        statement: &Statement,
        result: &Result<Reply, SqlError>,
    ) {
        let is_last = matches!(statement, Statement::Commit | Statement::Rollback)
            || open.is_empty() && !matches!(statement, Statement::Begin(_));
        open.push((statement.clone(), show(result)));
        if is_last {
            let transaction = std::mem::take(open);
            self.committed.extend(
                result.as_ref().is_ok_and(|reply| *reply != Reply::RolledBack).then_some(transaction),
            );
        }
    }

    /// Whether some serial order of the committed transactions gives the same results, and leaves the same tables.
    pub fn is_serializable(&self) -> bool {
        fn replays(database: &mut Database, transaction: &[(Statement, String)]) -> bool {
            transaction
                .iter()
                .all(|(statement, result)| show(&database.execute(0, statement)[0].result) == *result)
        }
        fn has_order(
            database: &Database,
            rest: &[Vec<(Statement, String)>],
            reads: &[(Statement, String)],
        ) -> bool {
            let can_come_next = |index: usize| {
                let mut next = database.clone();
                replays(&mut next, &rest[index])
                    && has_order(&next, &[&rest[..index], &rest[index + 1..]].concat(), reads)
            };
            if rest.is_empty() {
                replays(&mut database.clone(), reads)
            } else {
                (0..rest.len()).any(can_come_next)
            }
        }

        let (transactions, reads) = self.committed.split_at(self.committed.len() - 2);
        has_order(&initial(IsolationLevel::ReadCommitted).0, transactions, &reads.concat())
    }
}

/// One line of `postgres.txt`.
pub(super) fn transcript<'a>(
    level: IsolationLevel,
    seed: u64,
    results: impl Iterator<Item = &'a str>,
) -> String {
    format!("{level} {seed}: {}", Vec::from_iter(results).join("; "))
}

#[test]
fn the_engine_agrees_with_postgresql_s_recorded_results() {
    let recorded = Vec::from_iter(include_str!("postgres.txt").lines());
    for level in IsolationLevel::ALL {
        for seed in 0..RECORDED_SEEDS {
            let schedule = Schedule::random(level, seed);
            let ours = transcript(level, seed, schedule.steps.iter().map(|(.., result)| result.as_str()));
            assert!(
                schedule.has_race || recorded.contains(&ours.as_str()),
                "{level} {seed}: {:#?}",
                schedule.steps
            );
        }
    }
}
