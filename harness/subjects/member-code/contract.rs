//! The member contract for Rust programs: options in, JSON lines out, commands on stdin.

use serde::{de::DeserializeOwned, Deserialize};
use serde_json::{json, Map, Value};
use std::alloc::{GlobalAlloc, Layout, System};
use std::io::Write;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::sync::{mpsc, OnceLock};
use std::time::{Duration, UNIX_EPOCH};
use std::{env, io, iter, panic, process, thread};

pub type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

/// This much of a payload identifies an update.
pub const UPDATE_ID_BYTES: usize = 16;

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
    if let Ok(features) = env::var("SWIMBENCH_FEATURES") {
        FEATURES.set(serde_json::from_str(&features)?).ok();
        exit_on_panic();
    }
    Ok(serde_json::from_str(&text)?)
}

/// The settings drawn for this run. It is set only in the random case.
pub static FEATURES: OnceLock<Map<String, Value>> = OnceLock::new();

pub fn is_random_case() -> bool {
    FEATURES.get().is_some()
}

pub fn feature<T: DeserializeOwned>(name: &str) -> Option<T> {
    T::deserialize(FEATURES.get()?.get(name)?).ok()
}

/// Otherwise a panic ends only its own thread or task.
fn exit_on_panic() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        print(info);
        process::exit(101)
    }));
}

pub fn violation(message: &str) -> Value {
    json!({ "event": "violation", "message": message })
}

enum Line {
    Event(Value),
    /// A JSON map would add its allocations to those counted for each delivery.
    Update(Vec<u8>),
}

pub fn emit(event: Value) {
    queue(Line::Event(event))
}

/// Takes the result of `printed_payload`.
pub fn emit_update(payload: Vec<u8>) {
    queue(Line::Update(payload))
}

static QUEUED_LINES: AtomicU64 = AtomicU64::new(0);

/// Prints from another thread, so that a slow reader never delays the protocol.
fn queue(line: Line) {
    static QUEUE: OnceLock<mpsc::Sender<Line>> = OnceLock::new();
    let queue = QUEUE.get_or_init(|| {
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || -> io::Result<()> {
            for line in lines {
                print(line)?;
                QUEUED_LINES.fetch_sub(1, Relaxed);
            }
            Ok(())
        });
        sender
    });
    QUEUED_LINES.fetch_add(1, Relaxed);
    queue.send(line).expect("stdout is closed");
}

fn print(line: Line) -> io::Result<()> {
    let mut out = io::stdout().lock();
    match line {
        Line::Event(event) => writeln!(out, "{event}"),
        Line::Update(payload) => {
            out.write_all(br#"{"event":"update","payload":"#)?;
            serde_json::to_writer(&mut out, &*String::from_utf8_lossy(&payload))?;
            out.write_all(b"}\n")
        }
    }
}

#[derive(Deserialize)]
#[serde(tag = "command", rename_all = "lowercase")]
pub enum Command {
    Publish { payload: String },
    Exercise { seed: u32 },
    Report,
    /// `compare --cost` sends these three to a member that reports the gauge `canHold`. This one begins a phase.
    Hold,
    /// Ends a phase.
    Release,
    /// Lets the time pass for which the library remembers members that have gone.
    Expire,
    /// These three are for a member that reports the gauge `canStep`. This one fires the timer of gossip.
    Gossip,
    /// Fires the timers up to the next probe.
    Cycle,
    /// Sends a probe, and fires its timeouts at once.
    #[serde(rename = "time-out")]
    TimeOut,
    Leave,
    Shutdown,
}

/// Blocks for each command. The first is a report, which shows that the member has counters, and the last a shutdown.
pub fn commands() -> impl Iterator<Item = Command> {
    let lines = io::stdin().lines().map_while(io::Result::ok);
    let commands = lines.filter_map(|line| serde_json::from_str(&line).ok());
    iter::once(Command::Report)
        .chain(commands)
        .chain([Command::Shutdown])
}

/// A whole payload lets swimbench see damage. Of a large one only the id is printed, to keep the output cheap.
pub fn printed_payload(payload: &[u8]) -> Vec<u8> {
    match payload.len() {
        0..=2048 => payload.to_vec(),
        _ => payload[..UPDATE_ID_BYTES].to_vec(),
    }
}

/// The system's allocator, with counters. A reallocation counts as an allocation of the new size.
pub struct CountingAllocator;

static ALLOCATIONS: AtomicU64 = AtomicU64::new(0);
static ALLOCATED_BYTES: AtomicU64 = AtomicU64::new(0);
static LIVE_BYTES: AtomicU64 = AtomicU64::new(0);
/// A member that holds its reports back clears it between the phases of `compare --cost`.
pub static COUNTS_ALLOCATIONS: AtomicBool = AtomicBool::new(true);

fn count(bytes: usize, pointer: *mut u8) -> *mut u8 {
    if COUNTS_ALLOCATIONS.load(Relaxed) {
        ALLOCATIONS.fetch_add(1, Relaxed);
        ALLOCATED_BYTES.fetch_add(bytes as u64, Relaxed);
    }
    LIVE_BYTES.fetch_add(bytes as u64, Relaxed);
    pointer
}

unsafe impl GlobalAlloc for CountingAllocator {
    unsafe fn alloc(&self, layout: Layout) -> *mut u8 {
        count(layout.size(), System.alloc(layout))
    }

    unsafe fn alloc_zeroed(&self, layout: Layout) -> *mut u8 {
        count(layout.size(), System.alloc_zeroed(layout))
    }

    unsafe fn realloc(&self, pointer: *mut u8, layout: Layout, size: usize) -> *mut u8 {
        LIVE_BYTES.fetch_sub(layout.size() as u64, Relaxed);
        count(size, System.realloc(pointer, layout, size))
    }

    unsafe fn dealloc(&self, pointer: *mut u8, layout: Layout) {
        LIVE_BYTES.fetch_sub(layout.size() as u64, Relaxed);
        System.dealloc(pointer, layout)
    }
}

pub fn is_cost_run() -> bool {
    env::var_os("SWIMBENCH_COST").is_some()
}

/// Whether the member's timers are to fire only on command.
#[allow(dead_code)]
pub fn is_lock_step() -> bool {
    env::var_os("SWIMBENCH_LOCK_STEP").is_some()
}

pub fn report_counters(mut gauges: Value) {
    if is_cost_run() {
        // Lines that wait to be printed would count as live memory.
        while QUEUED_LINES.load(Relaxed) > 0 {
            thread::sleep(Duration::from_millis(1));
        }
        gauges["liveBytes"] = LIVE_BYTES.load(Relaxed).into();
    }
    let (allocations, bytes) = (ALLOCATIONS.load(Relaxed), ALLOCATED_BYTES.load(Relaxed));
    let values = json!({ "allocations": allocations, "allocatedBytes": bytes });
    emit(json!({ "event": "counters", "values": values, "gauges": gauges }));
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

/// SplitMix64. The `rand` crate follows the library's version, and its methods differ between versions.
pub struct Random(pub u64);

impl Random {
    pub fn next(&mut self) -> u64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        mixed ^ (mixed >> 31)
    }

    pub fn below(&mut self, bound: usize) -> usize {
        (self.next() % bound.max(1) as u64) as usize
    }

    pub fn pick<T>(&mut self, items: impl IntoIterator<Item = T>) -> Option<T> {
        let items = Vec::from_iter(items);
        let index = self.below(items.len());
        items.into_iter().nth(index)
    }

    /// Uniform in [0, 1).
    #[allow(dead_code)]
    pub fn share(&mut self) -> f64 {
        (self.next() >> 11) as f64 / (1u64 << 53) as f64
    }
}
