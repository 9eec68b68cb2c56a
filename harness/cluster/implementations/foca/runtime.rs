//! foca does no I/O of its own. This gives it a socket and timers.

use crate::{identity::Id, view::View};
use foca::{Notification, Timer};
use std::collections::VecDeque;
use std::net::UdpSocket;
use std::time::{Duration, Instant};

pub enum Task {
    Join,
    Foca(Timer<Id>),
}

pub struct Runtime {
    pub view: View,
    socket: UdpSocket,
    /// Sorted by deadline: foca needs its timers in order, also when they are late.
    tasks: VecDeque<(Instant, Task)>,
}

impl Runtime {
    pub fn new(socket: UdpSocket) -> Self {
        Self {
            view: View::default(),
            socket,
            tasks: VecDeque::new(),
        }
    }

    pub fn schedule(&mut self, task: Task, delay: Duration) {
        let deadline = Instant::now() + delay;
        let index = self.tasks.partition_point(|(other, _)| *other <= deadline);
        self.tasks.insert(index, (deadline, task));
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

impl foca::Runtime<Id> for Runtime {
    fn notify(&mut self, notification: Notification<Id>) {
        self.view.notify(notification);
    }

    fn send_to(&mut self, to: Id, data: &[u8]) {
        // foca has no way to learn of a failed send, so it counts as a lost packet.
        if let Err(error) = self.socket.send_to(data, to.address) {
            eprintln!("cannot send to {}: {error}", to.address);
        }
    }

    fn submit_after(&mut self, timer: Timer<Id>, delay: Duration) {
        self.schedule(Task::Foca(timer), delay);
    }
}
