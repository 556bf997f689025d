//! Times every interleaving of three transfers, in our engine and on a real PostgreSQL: `cargo bench -p potholes-sql`.

#![allow(clippy::unwrap_used, reason = "what fails here fails the benchmark")]

#[cfg(unix)]
#[path = "../tests/postgres/server.rs"]
mod server;
#[cfg(unix)]
#[path = "../tests/transcript.rs"]
mod transcript;

use sql::engine::Potholes;
use sql::interleavings::{self, Interleaving};
use sql::syntax::IsolationLevel;
use sql::workload::Workload;
use std::time::{Duration, Instant};

const SETUP: &str = "create table accounts (id int primary key, balance int); insert into accounts values (1, 50), (2, 50), (3, 50);";
const INVARIANT: &str = "select sum(balance) = 150 from accounts;";

/// The statements of a client, apart from BEGIN.
fn transfer(client: u8) -> [String; 3] {
    let add = |amount, id| format!("update accounts set balance = balance + {amount} where id = {id};");
    [add(-5, client), add(5, client % 3 + 1), "commit;".to_owned()]
}

fn search(level: IsolationLevel) -> (Vec<Interleaving>, Duration) {
    let programs = [1, 2, 3].map(|client| format!("begin; {} -- T{client}\n", transfer(client).concat()));
    let script = format!("{SETUP}\n{}{INVARIANT} -- invariant", programs.concat());

    let start = Instant::now();
    let workload = Workload::parse(&script).unwrap();
    let tally = interleavings::search(&workload, level, Potholes::default()).unwrap();
    (tally.interleavings, start.elapsed())
}

#[cfg(unix)]
fn time_postgresql(level: IsolationLevel, interleavings: &[Interleaving]) -> Duration {
    let server = server::Server::start();
    let mut clients = server::Clients::new(&server, level);
    clients.send(0, SETUP);

    let start = Instant::now();
    for interleaving in interleavings {
        let mut programs = [1, 2, 3].map(|client| transfer(client).into_iter());
        clients.send(0, "update accounts set balance = 50");
        (1..4).for_each(|client| drop(clients.send(client, "rollback; begin")));

        // The order starts with the three BEGINs.
        for client in &interleaving.order[3..] {
            assert!(!clients.is_waiting(*client));
            clients.send(*client, &programs[usize::from(*client) - 1].next().unwrap());
        }
        clients.send(0, INVARIANT);
    }
    start.elapsed()
}

fn main() {
    for level in IsolationLevel::ALL {
        let (interleavings, ours) = search(level);
        println!("{level}: {} interleavings take {ours:.1?}", interleavings.len());

        #[cfg(unix)]
        {
            let theirs = time_postgresql(level, &interleavings);
            println!(
                "  PostgreSQL takes {theirs:.1?}, which is {:.0} times as long",
                theirs.div_duration_f64(ours)
            );
        }
    }
}
