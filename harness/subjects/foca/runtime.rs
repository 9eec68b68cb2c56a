//! foca does no I/O of its own. This gives it a socket and timers.

use crate::contract;
use crate::member::{Host, Task};
use serde_json::Value;
use std::collections::VecDeque;
use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

pub struct Runtime {
    socket: UdpSocket,
    /// Sorted by deadline: foca needs its timers in order, also when they are late.
    tasks: VecDeque<(Instant, Task)>,
}

impl Runtime {
    pub fn new(socket: UdpSocket) -> Self {
        Self {
            socket,
            tasks: VecDeque::new(),
        }
    }

    pub fn until_next_task(&self) -> Duration {
        match self.tasks.front() {
            Some((deadline, _)) => deadline.saturating_duration_since(Instant::now()),
            None => Duration::MAX,
        }
    }

    pub fn take_due_task(&mut self) -> Option<Task> {
        if !self.until_next_task().is_zero() {
            return None;
        }
        self.tasks.pop_front().map(|(_, task)| task)
    }
}

impl Host for Runtime {
    fn send(&mut self, to: SocketAddr, data: &[u8]) {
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
        let deadline = Instant::now() + delay;
        let index = self.tasks.partition_point(|(other, _)| *other <= deadline);
        self.tasks.insert(index, (deadline, task));
    }

    fn emit(&mut self, event: Value) {
        contract::emit(event);
    }

    fn deliver(&mut self, payload: Vec<u8>) {
        contract::emit_update(payload);
    }
}
