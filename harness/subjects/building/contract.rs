//! The member contract for Rust programs: options in, JSON lines out, commands on stdin.

use serde::{de::DeserializeOwned, Deserialize};
use serde_json::{json, Value};
use std::net::SocketAddr;
use std::sync::{mpsc, OnceLock};
use std::time::{Duration, UNIX_EPOCH};
use std::{env, io, thread};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// The program's only argument, as JSON.
#[derive(Deserialize)]
pub struct Options<Settings> {
    pub bind: SocketAddr,
    pub advertise: SocketAddr,
    pub seeds: Vec<SocketAddr>,
    pub settings: Settings,
}

pub fn options<Settings: DeserializeOwned>() -> Result<Options<Settings>> {
    let text = env::args().nth(1).ok_or("expected options as JSON")?;
    Ok(serde_json::from_str(&text)?)
}

/// Prints from another thread, so that a slow reader never delays the protocol.
pub fn emit(event: Value) {
    static QUEUE: OnceLock<mpsc::Sender<Value>> = OnceLock::new();
    let queue = QUEUE.get_or_init(|| {
        let (sender, events) = mpsc::channel();
        thread::spawn(move || events.iter().for_each(|event| println!("{event}")));
        sender
    });
    queue.send(event).expect("stdout is closed");
}

pub enum Stop {
    Leave,
    Shutdown,
}

/// Blocks until a command, or the end of stdin, stops the member.
pub fn wait_for_stop() -> Stop {
    for line in io::stdin().lines().map_while(io::Result::ok) {
        let request: Value = serde_json::from_str(&line).unwrap_or_default();
        match request["command"].as_str() {
            Some("leave") => return Stop::Leave,
            Some("shutdown") => break,
            _ => {}
        }
    }
    Stop::Shutdown
}

pub fn member_event(peer: SocketAddr, id: &str, state: &str) -> Value {
    json!({ "event": "member", "peer": peer, "id": id, "state": state })
}

/// A number that is higher after each restart.
pub fn start_time_ms() -> Result<u64> {
    Ok(UNIX_EPOCH.elapsed()?.as_millis().try_into()?)
}

pub fn from_ms(ms: f64) -> Duration {
    Duration::from_secs_f64(ms / 1000.0)
}

pub fn to_ms(duration: Duration) -> f64 {
    duration.as_micros() as f64 / 1000.0
}
