//! foca does no I/O of its own. This gives it a socket and timers.

use crate::acks::{self, AckTimer};
use crate::contract::{self, COUNTS_ALLOCATIONS};
use crate::member::{Host, Task};
use crate::{identity::Id, view};
use foca::Timer;
use serde_json::Value;
use std::collections::VecDeque;
use std::net::{SocketAddr, UdpSocket};
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

/// More than any phase of `compare --cost` causes, so that holding a report allocates nothing.
const HELD_REPORTS_MAX: usize = 4096;

enum Report {
    Peer(Id, &'static str),
    Update(Vec<u8>),
}

pub struct Runtime {
    socket: UdpSocket,
    /// Sorted by deadline: foca needs its timers in order, also when they are late.
    tasks: VecDeque<(Instant, Task)>,
    /// The reports that wait for the end of a phase. None between phases.
    held: Option<Vec<Report>>,
    /// In lock step, the time of a clock that moves only on command.
    stopped_at: Option<Instant>,
    /// That clock moves on until this many more probes have begun.
    probes_due: u32,
    /// None unless swimbench has asked for RTTs.
    pub acks: Option<AckTimer>,
}

impl Runtime {
    pub fn new(socket: UdpSocket) -> Self {
        Self {
            socket,
            tasks: VecDeque::new(),
            held: None,
            stopped_at: contract::is_lock_step().then(Instant::now),
            probes_due: 0,
            acks: acks::are_wanted().then(AckTimer::default),
        }
    }

    pub fn hold(&mut self) {
        self.held
            .get_or_insert_with(|| Vec::with_capacity(HELD_REPORTS_MAX));
        COUNTS_ALLOCATIONS.store(true, Relaxed);
    }

    pub fn release(&mut self) {
        COUNTS_ALLOCATIONS.store(false, Relaxed);
        for report in self.held.take().unwrap_or_default() {
            self.print_or_hold(report);
        }
    }

    /// Makes the timers due at which foca forgets members that are down.
    pub fn expire(&mut self) {
        let now = self.now();
        for (deadline, task) in &mut self.tasks {
            if matches!(task, Task::Foca(Timer::RemoveDown(_))) {
                *deadline = now;
            }
        }
        self.tasks
            .make_contiguous()
            .sort_by_key(|(deadline, _)| *deadline);
    }

    pub fn gossip_now(&mut self) {
        let is_gossip = |task: &Task| matches!(task, Task::Foca(Timer::PeriodicGossip(_)));
        let index = self.tasks.iter().position(|(_, task)| is_gossip(task));
        if let Some((_, task)) = index.and_then(|index| self.tasks.remove(index)) {
            self.tasks.push_front((self.now(), task));
        }
    }

    pub fn advance(&mut self, probes: u32) {
        self.probes_due += probes;
    }

    fn now(&self) -> Instant {
        self.stopped_at.unwrap_or_else(Instant::now)
    }

    fn print_or_hold(&mut self, report: Report) {
        match (&mut self.held, report) {
            (Some(held), report) => held.push(report),
            (None, Report::Peer(peer, state)) => contract::emit(view::event(peer, state)),
            (None, Report::Update(payload)) => contract::emit_update(payload),
        }
    }

    pub fn until_next_task(&self) -> Duration {
        match self.tasks.front() {
            Some((deadline, _)) if self.stopped_at.is_none() => {
                deadline.saturating_duration_since(Instant::now())
            }
            _ => Duration::MAX,
        }
    }

    pub fn take_due_task(&mut self) -> Option<Task> {
        if self.tasks.front()?.0 > self.now() && self.probes_due == 0 {
            return None;
        }
        let (deadline, task) = self.tasks.pop_front()?;
        self.stopped_at = self.stopped_at.map(|time| time.max(deadline));
        if matches!(task, Task::Foca(Timer::ProbeRandomMember(_))) {
            self.probes_due = self.probes_due.saturating_sub(1);
        }
        Some(task)
    }
}

impl Host for Runtime {
    fn send(&mut self, to: SocketAddr, data: &[u8]) {
        if let Some(acks) = &mut self.acks {
            acks.sending(to, data);
        }
        // foca has no way to learn of a failed send, so it counts as a lost packet.
        match self.socket.send_to(data, to) {
            // In the random case, damaged packets name addresses of every kind.
            Err(error) if !contract::is_random_case() => {
                let line = format!("cannot send to {to}: {error}\n");
                eprint!("{line}");
            }
            _ => {}
        }
    }

    fn schedule(&mut self, task: Task, delay: Duration) {
        let deadline = self.now() + delay;
        let index = self.tasks.partition_point(|(other, _)| *other <= deadline);
        self.tasks.insert(index, (deadline, task));
    }

    fn emit(&mut self, mut event: Value) {
        if self.acks.is_some() && event["event"] == "ready" {
            event["acks"] = true.into();
        }
        contract::emit(event);
    }

    fn deliver(&mut self, payload: Vec<u8>) {
        self.print_or_hold(Report::Update(payload));
    }

    fn report(&mut self, peer: Id, state: &'static str) {
        self.print_or_hold(Report::Peer(peer, state));
    }

    fn is_holding(&self) -> bool {
        self.held.is_some()
    }
}
