//! A foca cluster member that follows swimbench's contract.

mod contract;
mod identity;
mod runtime;
mod settings;
mod view;

use contract::{emit, Result, Stop};
use foca::{Foca, PostcardCodec};
use identity::Id;
use rand::{rngs::StdRng, SeedableRng};
use runtime::{Runtime, Task};
use serde_json::json;
use settings::{Settings, CLUSTER_SIZE_MIN};
use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;
use std::net::UdpSocket;
use std::sync::mpsc::{self, Receiver};
use std::time::Duration;
use std::{io, thread};

const JOIN_RETRY: Duration = Duration::from_secs(1);
const QUEUED_INPUTS_MAX: usize = 128;

enum Input {
    Due(Task),
    Datagram(io::Result<Vec<u8>>),
    Stop(Stop),
}

fn main() -> Result<()> {
    let options = contract::options::<Settings>()?;
    let socket = UdpSocket::bind(options.bind)?;
    let inputs = read_inputs(socket.try_clone()?);
    let id = Id::new(options.advertise, contract::start_time_ms()?);
    let mut cluster_size = CLUSTER_SIZE_MIN;
    let config = options.settings.config(cluster_size);
    let settings = settings::describe(&config);
    emit(json!({ "event": "ready", "id": id.to_string(), "settings": settings }));

    let rng = StdRng::seed_from_u64(RandomState::new().hash_one(id));
    let mut foca = Foca::new(id, config, rng, PostcardCodec);
    let mut runtime = Runtime::new(socket);
    if options.seeds.is_empty() {
        runtime.view.joined();
    }
    runtime.schedule(Task::Join, Duration::ZERO);

    loop {
        let outcome = match next_input(&mut runtime, &inputs) {
            // Announcing again after the first join would hide whether foca heals partitions.
            Input::Due(Task::Join) if runtime.view.has_joined => Ok(()),
            Input::Due(Task::Join) => {
                runtime.schedule(Task::Join, JOIN_RETRY);
                // foca accepts an announce for any identity at its address.
                let mut seeds = options.seeds.iter().map(|&seed| Id::new(seed, 0));
                seeds.try_for_each(|seed| foca.announce(seed, &mut runtime))
            }
            Input::Due(Task::Foca(timer)) => foca.handle_timer(timer, &mut runtime),
            Input::Datagram(data) => foca.handle_data(&data?, &mut runtime),
            Input::Stop(Stop::Leave) => return Ok(foca.leave_cluster(&mut runtime)?),
            Input::Stop(Stop::Shutdown) => return Ok(()),
        };
        if let Err(error) = outcome {
            eprintln!("foca: {error}");
        }
        runtime.view.refresh(foca.iter_members());

        let members = u32::try_from(foca.num_members() + 1)?;
        if members > cluster_size {
            cluster_size = members;
            foca.set_config(options.settings.config(cluster_size))?;
        }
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

/// Merges datagrams and the stop command into one queue.
fn read_inputs(socket: UdpSocket) -> Receiver<Input> {
    let (datagrams, inputs) = mpsc::sync_channel(QUEUED_INPUTS_MAX);
    let commands = datagrams.clone();
    thread::spawn(move || commands.send(Input::Stop(contract::wait_for_stop())));
    thread::spawn(move || {
        let mut buffer = vec![0; u16::MAX.into()];
        let mut receive = || socket.recv(&mut buffer).map(|size| buffer[..size].to_vec());
        while datagrams.send(Input::Datagram(receive())).is_ok() {}
    });
    inputs
}
