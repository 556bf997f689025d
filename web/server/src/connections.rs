//! Limits on the number of concurrent connections and on how long each may take.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Condvar, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

/// The limits on how many connections a server handles at once and how long it waits for their requests.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ConnectionLimits {
    /// Connections served at once, each on a thread. Others wait in the listener's queue.
    pub(crate) max_connections: usize,
    /// Time for a whole request to arrive, including its body.
    pub(crate) request_timeout: Duration,
    /// While the server is full, a connection whose request has taken this long is closed to admit a new one.
    pub(crate) request_timeout_when_full: Duration,
}

impl ConnectionLimits {
    pub(crate) const DEFAULT: ConnectionLimits = ConnectionLimits {
        max_connections: 128,
        request_timeout: Duration::from_secs(10),
        request_timeout_when_full: Duration::from_secs(1),
    };
}

/// How often a full server checks for a connection to close and for the stop signal.
const SLOT_POLL_INTERVAL: Duration = Duration::from_millis(20);
/// The longest that one read or write may block.
const IO_STALL_TIMEOUT: Duration = Duration::from_secs(10);
/// The lowest download rate that the server tolerates, in bytes per second. It determines the deadline for sending a response.
const MIN_DOWNLOAD_BYTES_PER_SECOND: u64 = 16 * 1024;

struct OpenConnection {
    stream: Arc<TcpStream>,
    /// When the connection was accepted, or `None` once its request has arrived.
    awaiting_request_since: Option<Instant>,
}

/// The connections that are being served, oldest first.
pub(crate) struct ConnectionPool {
    limits: ConnectionLimits,
    open_connections: Mutex<Vec<OpenConnection>>,
    slot_freed: Condvar,
}

impl ConnectionPool {
    pub(crate) fn new(limits: ConnectionLimits) -> Arc<ConnectionPool> {
        Arc::new(ConnectionPool { limits, open_connections: Mutex::default(), slot_freed: Condvar::new() })
    }

    fn lock_open_connections(&self) -> MutexGuard<'_, Vec<OpenConnection>> {
        self.open_connections.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Waits until there is room for the connection. Returns `None` if the server stops first.
    pub(crate) fn wait_for_connection_slot(
        self: &Arc<Self>,
        stream: TcpStream,
        stop_requested: &AtomicBool,
    ) -> Option<ConnectionSlot> {
        let mut open = self.lock_open_connections();
        while open.len() >= self.limits.max_connections {
            if stop_requested.load(Ordering::SeqCst) {
                return None;
            }
            let is_slow = |since: Instant| since.elapsed() >= self.limits.request_timeout_when_full;
            if let Some(slow) = open.iter().find(|other| other.awaiting_request_since.is_some_and(is_slow)) {
                // This unblocks its thread's read. An error means that it is already closed.
                let _ = slow.stream.shutdown(Shutdown::Both);
            }
            open = self
                .slot_freed
                .wait_timeout(open, SLOT_POLL_INTERVAL)
                .unwrap_or_else(PoisonError::into_inner)
                .0;
        }
        let stream = Arc::new(stream);
        open.push(OpenConnection {
            stream: Arc::clone(&stream),
            awaiting_request_since: Some(Instant::now()),
        });
        Some(ConnectionSlot { stream, pool: Arc::clone(self) })
    }
}

/// A connection's slot in the server. Dropping it admits another connection.
pub(crate) struct ConnectionSlot {
    stream: Arc<TcpStream>,
    pool: Arc<ConnectionPool>,
}

impl ConnectionSlot {
    /// Returns a reader for this connection that fails once the request timeout, counted from now, has passed.
    pub(crate) fn request_reader(&self) -> DeadlineStream<'_> {
        DeadlineStream { stream: &self.stream, deadline: Instant::now() + self.pool.limits.request_timeout }
    }

    /// Records that the whole request has arrived. From then on, a server at its connection limit will not close this connection
    /// to admit a new one.
    pub(crate) fn mark_request_received(&self) {
        if let Some(own) =
            self.pool.lock_open_connections().iter_mut().find(|open| Arc::ptr_eq(&open.stream, &self.stream))
        {
            own.awaiting_request_since = None;
        }
    }

    /// Returns a writer for this connection, with a deadline that allows for sending `body_bytes` bytes at
    /// [`MIN_DOWNLOAD_BYTES_PER_SECOND`].
    pub(crate) fn response_writer(&self, body_bytes: usize) -> DeadlineStream<'_> {
        let allowed =
            IO_STALL_TIMEOUT + Duration::from_secs(body_bytes as u64 / MIN_DOWNLOAD_BYTES_PER_SECOND);
        DeadlineStream { stream: &self.stream, deadline: Instant::now() + allowed }
    }
}

impl Drop for ConnectionSlot {
    fn drop(&mut self) {
        self.pool.lock_open_connections().retain(|open| !Arc::ptr_eq(&open.stream, &self.stream));
        self.pool.slot_freed.notify_one();
    }
}

/// A stream with one deadline for all its reads or writes. A socket's own timeout starts again with every byte.
pub(crate) struct DeadlineStream<'a> {
    stream: &'a TcpStream,
    deadline: Instant,
}

impl DeadlineStream<'_> {
    fn next_io_timeout(&self) -> io::Result<Duration> {
        let left = self.deadline.saturating_duration_since(Instant::now());
        if left.is_zero() { Err(ErrorKind::TimedOut.into()) } else { Ok(left.min(IO_STALL_TIMEOUT)) }
    }
}

impl Read for DeadlineStream<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.stream.set_read_timeout(Some(self.next_io_timeout()?))?;
        self.stream.read(buffer)
    }
}

impl Write for DeadlineStream<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.stream.set_write_timeout(Some(self.next_io_timeout()?))?;
        self.stream.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.stream.flush()
    }
}
