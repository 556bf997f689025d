//! A private PostgreSQL server, and just enough of its wire protocol to see a statement wait.
//!
//! The server logs “still waiting” once a wait has outlasted `deadlock_timeout`, and “acquired” when it ends. Both reach the client as
//! notices, so nothing here depends on timing.

use crate::transcript::{show_rows, show_step};
use sql::syntax::IsolationLevel;
use std::io::{BufRead, BufReader, Read, Write};
use std::os::unix::fs::{MetadataExt, chown};
use std::os::unix::net::UnixStream;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;
use tempfile::TempDir;

/// The server refuses to run as root.
const NOBODY: u32 = 65_534;
const PROTOCOL_VERSION: u32 = 3 << 16;
const SETTINGS: &str = "-c listen_addresses= -c fsync=off -c autovacuum=off -c deadlock_timeout=1ms -c log_lock_waits=on \
    -c client_min_messages=log -c log_min_messages=panic -c enable_indexscan=off -c enable_indexonlyscan=off -c enable_bitmapscan=off";

pub struct Server {
    folder: TempDir,
}

pub struct Connection {
    stream: BufReader<UnixStream>,
    process: u32,
    rows: Option<Vec<Vec<String>>>,
    result: String,
    /// Whether the latest news of its statement is that it is waiting.
    is_waiting: bool,
}

impl Server {
    pub fn start() -> Self {
        let server = Self { folder: TempDir::with_prefix("potholes-postgres-").unwrap() };
        let folder = server.folder.path();
        if folder.metadata().unwrap().uid() == 0 {
            chown(folder, Some(NOBODY), None).unwrap();
        }

        server.run("initdb", &["-D", "data", "-U", "postgres", "--auth=trust", "--no-sync", "--locale=C"]);
        server.run(
            "pg_ctl",
            &["-D", "data", "-l", "log", "-o", &format!("{SETTINGS} -k {}", folder.display()), "start"],
        );
        server
    }

    fn run(&self, program: &str, arguments: &[&str]) {
        let programs = Command::new("pg_config").arg("--bindir").output().unwrap().stdout;
        let mut command =
            Command::new(PathBuf::from(String::from_utf8(programs).unwrap().trim()).join(program));
        command
            .args(arguments)
            .current_dir(self.folder.path())
            .uid(self.folder.path().metadata().unwrap().uid());

        let output = command
            .output()
            .unwrap_or_else(|error| panic!("{program}: {error}. Install Debian's package postgresql"));
        assert!(
            output.status.success() || std::thread::panicking(),
            "{}",
            String::from_utf8_lossy(&output.stderr)
        );
    }

    pub fn connect(&self) -> Connection {
        let stream = BufReader::new(UnixStream::connect(self.folder.path().join(".s.PGSQL.5432")).unwrap());
        let mut connection =
            Connection { stream, process: 0, rows: None, result: String::new(), is_waiting: false };
        connection.write(b"", &[&PROTOCOL_VERSION.to_be_bytes()[..], b"user\0postgres\0\0"].concat());
        connection.settle();
        connection
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.run("pg_ctl", &["-D", "data", "-m", "immediate", "stop"]);
    }
}

/// Connection 0 sets the tables up and watches the locks, and the others are the clients.
pub struct Clients {
    connections: [Connection; 4],
}

impl Clients {
    pub fn new(server: &Server, level: IsolationLevel) -> Self {
        let mut connections = [(); 4].map(|()| server.connect());
        for connection in &mut connections {
            connection.send(&format!("set default_transaction_isolation = '{level}'"));
        }
        Self { connections }
    }

    /// Sends a statement, and lets every statement that it wakes end or wait again.
    pub fn send(&mut self, sender: u8, sql: &str) -> String {
        let mut results =
            Vec::from_iter(self.connections[usize::from(sender)].send(sql).map(|result| (sender, result)));
        while let Some(woken) = (1..4).find(|client| self.has_woken(*client)) {
            results.extend(self.connections[usize::from(woken)].settle().map(|result| (woken, result)));
        }
        show_step(sender, results)
    }

    /// A backend reports that it has its lock before it can wait for another, so the order of these two questions leaves no gap.
    fn has_woken(&mut self, client: u8) -> bool {
        let Connection { process, is_waiting, .. } = self.connections[usize::from(client)];
        let is_free = |watcher: &mut Connection| {
            watcher.send(&format!("select cardinality(pg_blocking_pids({process}))")).unwrap() == "[0]"
        };
        is_waiting && (is_free(&mut self.connections[0]) || self.connections[usize::from(client)].has_news())
    }

    pub fn is_waiting(&self, client: u8) -> bool {
        self.connections[usize::from(client)].is_waiting
    }
}

impl Connection {
    fn write(&mut self, tag: &[u8], body: &[u8]) {
        self.stream
            .get_mut()
            .write_all(&[tag, &(body.len() as u32 + 4).to_be_bytes(), body].concat())
            .unwrap();
    }

    /// Sends `sql`, and returns its result unless it has to wait.
    pub fn send(&mut self, sql: &str) -> Option<String> {
        self.write(b"Q", &[sql.as_bytes(), b"\0"].concat());
        self.settle()
    }

    /// Reads until the statement has ended or is waiting once more.
    fn settle(&mut self) -> Option<String> {
        self.is_waiting = false;
        while !self.is_waiting {
            if let Some(result) = self.read_message() {
                return Some(result);
            }
        }
        None
    }

    /// Whether the socket has unread data.
    fn has_news(&mut self) -> bool {
        self.stream.get_ref().set_nonblocking(true).unwrap();
        let has_news = self.stream.fill_buf().is_ok();
        self.stream.get_ref().set_nonblocking(false).unwrap();
        has_news
    }

    /// Returns the statement's result if the message says that the server is ready for another.
    fn read_message(&mut self) -> Option<String> {
        let mut header = [0; 5];
        self.stream.read_exact(&mut header).unwrap();
        let mut body = vec![0; number(&header[1..]) as usize - 4];
        self.stream.read_exact(&mut body).unwrap();

        let text = String::from_utf8_lossy(&body);
        let field =
            |kind| text.split('\0').find_map(|field| field.strip_prefix(kind)).unwrap_or_default().to_owned();
        match header[0] {
            b'K' => self.process = number(&body),
            b'N' => self.is_waiting = field('M').contains("still waiting"),
            b'T' => self.rows = Some(Vec::new()),
            b'D' => self.rows.get_or_insert_default().push(cells(&body[2..])),
            b'C' => {
                self.result =
                    self.rows.take().map_or_else(|| show_tag(text.trim_end_matches('\0')), show_rows)
            }
            b'E' => (self.rows, self.result) = (None, field('C')),
            b'Z' => return Some(std::mem::take(&mut self.result)),
            _ => {}
        }
        None
    }
}

fn number(bytes: &[u8]) -> u32 {
    u32::from_be_bytes(*bytes.first_chunk().unwrap())
}

fn cells(mut row: &[u8]) -> Vec<String> {
    let mut cells = Vec::new();
    while let Some(length) = row.split_off(..4).map(number) {
        let cell = if length == u32::MAX { b"NULL" } else { row.split_off(..length as usize).unwrap() };
        cells.push(String::from_utf8_lossy(cell).into_owned());
    }
    cells
}

fn show_tag(tag: &str) -> String {
    match tag.rsplit(' ').next().unwrap() {
        "COMMIT" => "committed",
        "ROLLBACK" => "rolled back",
        count if count.parse::<u32>().is_ok() => count,
        _ => "ok",
    }
    .to_owned()
}
