//! A foca cluster member that follows swimbench's contract.

mod acks;
mod broadcasts;
mod contract;
mod exercise;
mod fields;
mod identity;
mod member;
mod runtime;
mod settings;
mod view;

use contract::{Command, CountingAllocator, Result};
use identity::Id;
use member::{Member, Task};
use runtime::Runtime;
use settings::Settings;
use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;
use std::net::UdpSocket;
use std::sync::mpsc::{self, Receiver};
use std::{io, thread};

const QUEUED_INPUTS_MAX: usize = 128;

#[global_allocator]
static ALLOCATOR: CountingAllocator = CountingAllocator;

enum Input {
    Due(Task),
    Datagram(io::Result<Vec<u8>>),
    Command(Command),
}

fn main() -> Result<()> {
    let options = contract::options::<Settings>()?;
    let socket = UdpSocket::bind(options.bind)?;
    let inputs = read_inputs(socket.try_clone()?);
    let id = Id::new(options.advertise, contract::start_time_ms()?);
    let seed = RandomState::new().hash_one(id);
    let mut runtime = Runtime::new(socket);
    if contract::is_cost_run() {
        runtime.release();
    }
    let mut member = Member::start(id, options.settings, options.seeds, seed, &mut runtime)?;

    loop {
        let outcome = match next_input(&mut runtime, &inputs) {
            Input::Due(task) => member.run(task, &mut runtime),
            Input::Datagram(data) => {
                let data = data?;
                if let Some(acks) = &mut runtime.acks {
                    acks.received(&data);
                }
                member.receive(&data, &mut runtime)
            }
            Input::Command(Command::Publish { payload }) => {
                member.run(Task::Publish(payload), &mut runtime)
            }
            Input::Command(Command::Exercise { seed }) => {
                member.run(Task::Exercise(seed), &mut runtime)
            }
            Input::Command(Command::Report) => {
                let mut gauges = member.gauges();
                if contract::is_cost_run() {
                    gauges["canHold"] = 1.into();
                }
                if contract::is_lock_step() {
                    gauges["canStep"] = 1.into();
                }
                contract::report_counters(gauges);
                continue;
            }
            Input::Command(Command::Hold) => Ok(runtime.hold()),
            Input::Command(Command::Release) => Ok(runtime.release()),
            Input::Command(Command::Expire) => Ok(runtime.expire()),
            Input::Command(Command::Gossip) => Ok(runtime.gossip_now()),
            Input::Command(Command::Cycle) => Ok(runtime.advance(1)),
            Input::Command(Command::TimeOut) => Ok(runtime.advance(2)),
            Input::Command(Command::Leave) => return member.leave(&mut runtime),
            Input::Command(Command::Shutdown) => return Ok(()),
        };
        if let Err(error) = outcome {
            // Half a line, from a member that is killed, would be read as another error.
            let line = format!("[ERROR] foca: {error}\n");
            eprint!("{line}");
        }
        member.refresh(&mut runtime)?;
    }
}

fn next_input(runtime: &mut Runtime, inputs: &Receiver<Input>) -> Input {
    loop {
        if let Some(task) = runtime.take_due_task() {
            return Input::Due(task);
        }
        if let Ok(input) = inputs.recv_timeout(runtime.until_next_task()) {
            return input;
        }
    }
}

/// Merges datagrams and commands into one queue.
fn read_inputs(socket: UdpSocket) -> Receiver<Input> {
    let (datagrams, inputs) = mpsc::sync_channel(QUEUED_INPUTS_MAX);
    let commands = datagrams.clone();
    thread::spawn(move || {
        contract::commands().try_for_each(|one| commands.send(Input::Command(one)))
    });
    thread::spawn(move || {
        let mut buffer = vec![0; u16::MAX.into()];
        let mut receive = || socket.recv(&mut buffer).map(|size| buffer[..size].to_vec());
        while datagrams.send(Input::Datagram(receive())).is_ok() {}
    });
    inputs
}
