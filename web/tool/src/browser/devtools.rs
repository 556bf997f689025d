//! The DevTools protocol over a WebSocket: numbered commands, their responses and events, all in JSON.

use std::net::TcpStream;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tungstenite::{Message, WebSocket};

use crate::error::{Error, Result};

/// The timeout for a command's response. It is long because a busy page responds late.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(120);
/// The timeout for a single read from the socket.
const READ_TIMEOUT: Duration = Duration::from_millis(50);

/// An event that the browser has sent.
#[derive(Clone, Debug)]
pub struct DevToolsEvent {
    /// The session ID of the tab. Empty for events from the browser itself.
    pub session_id: String,
    /// The event's name, such as `Runtime.exceptionThrown`.
    pub method: String,
    /// The event's payload.
    pub parameters: Value,
}

/// A WebSocket connection to Chromium that sends commands and receives events over the Chrome DevTools Protocol.
pub struct DevToolsConnection {
    socket: WebSocket<TcpStream>,
    last_command_id: u64,
    buffered_events: Vec<DevToolsEvent>,
}

fn connection_lost_error(error: impl std::fmt::Display) -> Error {
    Error::BrowserTestFailed(format!("lost the connection to the browser: {error}"))
}

impl DevToolsConnection {
    /// Connects to `host:port/path`.
    ///
    /// # Errors
    /// Fails if the connection or the WebSocket handshake fails.
    pub fn connect(address: &str) -> Result<Self> {
        let host = address.split('/').next().unwrap_or_default();
        let stream = TcpStream::connect(host).map_err(connection_lost_error)?;
        stream.set_nodelay(true).map_err(connection_lost_error)?;
        let (mut socket, _) =
            tungstenite::client(format!("ws://{address}"), stream).map_err(connection_lost_error)?;
        socket.get_mut().set_read_timeout(Some(READ_TIMEOUT)).map_err(connection_lost_error)?;
        // Screenshots of large screens exceed the default message size limit.
        socket.set_config(|config| {
            config.max_message_size = Some(256 << 20);
            config.max_frame_size = Some(256 << 20);
        });
        Ok(Self { socket, last_command_id: 0, buffered_events: Vec::new() })
    }

    /// Sends the DevTools command `method`, waits for the response and returns its result. `session` is the session ID of the
    /// target tab, or `None` to address the browser itself.
    ///
    /// # Errors
    /// Fails if the browser rejects the command or does not respond in time.
    pub fn call(&mut self, session: Option<&str>, method: &str, parameters: Value) -> Result<Value> {
        self.last_command_id += 1;
        let number = self.last_command_id;
        let mut command = json!({ "id": number, "method": method, "params": parameters });
        if let Some(session) = session {
            command["sessionId"] = json!(session);
        }
        self.socket.send(Message::text(command.to_string())).map_err(connection_lost_error)?;
        let deadline = Instant::now() + RESPONSE_TIMEOUT;
        while Instant::now() < deadline {
            let Some(mut message) = self.try_read_message()? else { continue };
            if message["id"].as_u64() != Some(number) {
                self.buffer_event(message);
            } else if let Some(error) = message.get("error") {
                let what = error["message"].as_str().unwrap_or("no reason given");
                return Err(Error::BrowserTestFailed(format!("{method}: {what}")));
            } else {
                return Ok(message["result"].take());
            }
        }
        Err(Error::BrowserTestFailed(format!(
            "{method}: no response within {} s",
            RESPONSE_TIMEOUT.as_secs()
        )))
    }

    /// Takes the events received so far for one session.
    ///
    /// # Errors
    /// Fails if the connection is lost.
    pub fn take_events(&mut self, session: &str) -> Result<Vec<DevToolsEvent>> {
        while let Some(message) = self.try_read_message()? {
            self.buffer_event(message);
        }
        let (ours, others) = self.buffered_events.drain(..).partition(|event| event.session_id == session);
        self.buffered_events = others;
        Ok(ours)
    }

    /// Reads the next message, or returns `None` if none arrives within the read timeout.
    fn try_read_message(&mut self) -> Result<Option<Value>> {
        match self.socket.read() {
            Ok(Message::Text(text)) => {
                serde_json::from_str(text.as_str()).map(Some).map_err(connection_lost_error)
            }
            Ok(Message::Close(_)) => Err(connection_lost_error("the browser closed it")),
            Ok(_) => Ok(None),
            Err(tungstenite::Error::Io(error))
                if matches!(error.kind(), std::io::ErrorKind::WouldBlock | std::io::ErrorKind::TimedOut) =>
            {
                Ok(None)
            }
            Err(error) => Err(connection_lost_error(error)),
        }
    }

    fn buffer_event(&mut self, mut message: Value) {
        let Some(method) = message["method"].as_str().map(str::to_owned) else { return };
        let session_id = message["sessionId"].as_str().unwrap_or_default().to_owned();
        self.buffered_events.push(DevToolsEvent { session_id, method, parameters: message["params"].take() });
    }
}
