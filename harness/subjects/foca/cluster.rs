//! Members and their network on virtual time: one queue of events, handled in order.

use crate::contract::{is_random_case, violation, Result};
use crate::identity::Id;
use crate::member::{Glue, Host, Member, Task};
use crate::network::{Datagram, Network, HEADER_BYTES};
use crate::settings::{Settings, CLUSTER_SIZE_MIN};
use foca::Timer;
use serde_json::{json, Value};
use std::collections::{BTreeMap, VecDeque};
use std::{net::SocketAddr, time::Duration};

/// Without it, a member's periodic timers would stay in phase for ever.
const TIMER_LATENESS_NS: u64 = 100_000;
const WATCH_NS: u64 = 5_000_000;
/// Small datagrams that fit into Linux's default receive buffer.
const SOCKET_DATAGRAMS_MAX: usize = 256;
/// In the random case, a member that sends more in one window is in a packet storm. The rest is dropped.
const STORM_DATAGRAMS: usize = 20_000;
const STORM_WINDOW_NS: u64 = 5_000_000_000;
/// A date in 2026, so that identities take as many bytes as real ones.
const FIRST_START_MS: u64 = 1_780_000_000_000;

enum Event {
    /// With the start time of the process that set it.
    Timer(SocketAddr, u64, Task),
    Arrival(Datagram),
    Inbox(SocketAddr),
}

#[derive(Default)]
struct Node {
    member: Option<Member>,
    started_ms: u64,
    /// What waits for the process while it is paused.
    paused: Option<(Vec<Task>, Vec<Vec<u8>>)>,
    /// What waits for a slow receiver, with its time of arrival.
    inbox: VecDeque<(u64, Vec<u8>)>,
    packets: usize,
    bytes: usize,
}

/// Everything outside the members.
pub struct World {
    pub network: Network,
    now_ns: u64,
    /// The time that the harness calls 0.
    origin_ns: u64,
    /// By time, then in the order of scheduling.
    queue: BTreeMap<(u64, u64), Event>,
    scheduled: u64,
    has_emitted: bool,
    /// The number of the window, and the datagrams sent in it.
    recent_sends: BTreeMap<SocketAddr, (u64, usize)>,
}

impl World {
    fn schedule(&mut self, at_ns: u64, event: Event) {
        self.scheduled += 1;
        self.queue.insert((at_ns, self.scheduled), event);
    }
}

/// The world as one process sees it.
struct Process<'a> {
    world: &'a mut World,
    address: SocketAddr,
    started_ms: u64,
    is_silent: bool,
    /// Including those that failed.
    sends: usize,
    packets: usize,
    bytes: usize,
}

impl Process<'_> {
    fn exceeds_storm_limit(&mut self) -> bool {
        let window = self.world.now_ns / STORM_WINDOW_NS;
        let recent = self.world.recent_sends.entry(self.address).or_default();
        let sends = if recent.0 == window { recent.1 + 1 } else { 1 };
        *recent = (window, sends);
        if sends == STORM_DATAGRAMS {
            let message = format!("packet storm: a member sent {sends} datagrams within 5 s");
            self.emit(violation(&message));
        }
        sends > STORM_DATAGRAMS
    }
}

impl Host for Process<'_> {
    fn send(&mut self, to: SocketAddr, data: &[u8]) {
        if is_random_case() && self.exceeds_storm_limit() {
            return;
        }
        let (world, from) = (&mut *self.world, self.address);
        self.sends += 1;
        if self.is_silent || world.network.is_interface_down(from) {
            return;
        }
        self.packets += 1;
        self.bytes += data.len() + HEADER_BYTES;
        let data = data.to_vec();
        let mut datagram = Datagram { from, to, data };
        if let Some((at_ns, copies)) = world.network.carry(&mut datagram, world.now_ns) {
            for copy in vec![datagram; copies] {
                world.schedule(at_ns, Event::Arrival(copy));
            }
        }
    }

    fn schedule(&mut self, task: Task, delay: Duration) {
        let delay_ns = u64::try_from(delay.as_nanos()).unwrap_or(u64::MAX);
        // In a cluster that has run for long, the members' state syncs are spread over the whole interval.
        let is_first_sync = self.is_silent && matches!(task, Task::Foca(Timer::PeriodicAnnounce(_)));
        let at_ns = if is_first_sync && !is_random_case() {
            let offset_ns = self.world.network.random.next() % delay_ns.max(1);
            offset_ns.saturating_add(self.world.origin_ns + TIMER_LATENESS_NS)
        } else {
            delay_ns.saturating_add(self.world.now_ns + TIMER_LATENESS_NS)
        };
        let timer = Event::Timer(self.address, self.started_ms, task);
        self.world.schedule(at_ns, timer);
    }

    fn emit(&mut self, mut event: Value) {
        if self.is_silent && event["event"] != "ready" {
            return;
        }
        event["agent"] = json!(self.address);
        event["timeNs"] = json!(self.world.now_ns.saturating_sub(self.world.origin_ns));
        self.world.has_emitted |= event["event"] != "error";
        crate::print(&event);
    }

    fn deliver(&mut self, payload: Vec<u8>) {
        self.emit(json!({ "event": "update", "payload": String::from_utf8_lossy(&payload) }));
    }
}

pub struct Cluster {
    pub world: World,
    nodes: BTreeMap<SocketAddr, Node>,
    settings: Settings,
    /// An update stays queued until it has been sent at least this often.
    transmissions_min: usize,
    /// Nothing is sent or reported while the initial members are set up.
    is_forming: bool,
}

impl Cluster {
    /// Members start at random times within one probe period, and know each other at once.
    pub fn form(addresses: &[SocketAddr], settings: Settings, seed: u64) -> Result<Self> {
        let config = settings.config(CLUSTER_SIZE_MIN)?;
        let transmissions_min = config.max_transmissions.get().into();
        let period_ns = config.probe_period.as_nanos().try_into()?;
        let world = World {
            network: Network::new(seed),
            now_ns: 0,
            origin_ns: period_ns,
            queue: BTreeMap::new(),
            scheduled: 0,
            has_emitted: false,
            recent_sends: BTreeMap::new(),
        };
        let nodes = BTreeMap::new();
        let mut cluster = Self {
            world,
            nodes,
            settings,
            transmissions_min,
            is_forming: true,
        };
        for &address in addresses {
            cluster.world.now_ns = 0;
            cluster.start(address, address, vec![])?;
            cluster.world.now_ns = cluster.world.network.random.next() % period_ns;
            let others = addresses.iter().filter(|&&other| other != address);
            let peers = others.map(|&other| Id::new(other, FIRST_START_MS));
            cluster.act(address, |slot, process| introduce(slot, peers, process))?;
        }
        cluster.advance(0, false)?;
        cluster.is_forming = false;
        Ok(cluster)
    }

    /// Returns the time reached.
    pub fn advance(&mut self, until_ns: u64, watch: bool) -> Result<u64> {
        let mut end_ns = until_ns.saturating_add(self.world.origin_ns);
        self.world.has_emitted = false;
        while let Some(next) = self
            .world
            .queue
            .first_entry()
            .filter(|next| next.key().0 <= end_ns)
        {
            self.world.now_ns = next.key().0;
            match next.remove() {
                Event::Timer(address, started_ms, task) => self.fire(address, started_ms, task)?,
                Event::Arrival(datagram) => self.arrive(datagram)?,
                Event::Inbox(address) => self.read_inbox(address)?,
            }
            if watch && self.world.has_emitted {
                end_ns = end_ns.min(self.world.now_ns + WATCH_NS);
            }
        }
        self.world.now_ns = self.world.now_ns.max(end_ns);
        Ok(self.world.now_ns - self.world.origin_ns)
    }

    pub fn start(
        &mut self,
        address: SocketAddr,
        advertise: SocketAddr,
        seeds: Vec<SocketAddr>,
    ) -> Result<()> {
        let node = self.nodes.entry(address).or_default();
        node.started_ms = (node.started_ms + 1).max(FIRST_START_MS + self.world.now_ns / 1_000_000);
        let id = Id::new(advertise, node.started_ms);
        let (settings, seed) = (self.settings.clone(), self.world.network.random.next());
        self.act(address, |slot, process| {
            *slot = Some(Member::start(id, settings, seeds, seed, process)?);
            Ok(())
        })
    }

    pub fn run(&mut self, address: SocketAddr, task: Task) -> Result<()> {
        let started_ms = self.node(address)?.started_ms;
        self.fire(address, started_ms, task)
    }

    /// Members share a heap, so none has allocations of its own.
    pub fn report(&mut self) -> Result<()> {
        let running = self.nodes.iter().filter(|(_, node)| node.paused.is_none());
        for address in Vec::from_iter(running.map(|(&address, _)| address)) {
            self.step(address, true, |member, process| {
                process.emit(json!({ "event": "counters", "gauges": member.gauges() }));
                Ok(())
            })?;
        }
        Ok(())
    }

    pub fn kill(&mut self, address: SocketAddr) -> Result<()> {
        let node = self.node(address)?;
        (node.member, node.paused) = (None, None);
        Ok(())
    }

    pub fn leave(&mut self, address: SocketAddr) -> Result<()> {
        self.node(address)?.paused = None;
        self.act(address, |slot, process| {
            slot.take().ok_or("it is not running")?.leave(process)?;
            process.emit(json!({ "event": "left" }));
            Ok(())
        })
    }

    pub fn pause(&mut self, address: SocketAddr) -> Result<()> {
        self.node(address)?.paused.get_or_insert_default();
        Ok(())
    }

    /// Like the member program, it runs all overdue timers before it reads its socket.
    pub fn resume(&mut self, address: SocketAddr) -> Result<()> {
        let node = self.node(address)?;
        let (started_ms, (tasks, datagrams)) =
            (node.started_ms, node.paused.take().unwrap_or_default());
        tasks
            .into_iter()
            .try_for_each(|task| self.fire(address, started_ms, task))?;
        datagrams
            .into_iter()
            .try_for_each(|data| self.receive(address, data))
    }

    pub fn restore(&mut self, id: u64) {
        let world = &mut self.world;
        for datagram in world.network.restore(id) {
            world.schedule(world.now_ns, Event::Arrival(datagram));
        }
        for (&address, _) in self.nodes.iter().filter(|(_, node)| !node.inbox.is_empty()) {
            world.schedule(world.now_ns, Event::Inbox(address));
        }
    }

    pub fn traffic(&self) -> Value {
        let sent = self.nodes.iter().map(|(address, node)| {
            let udp = json!({ "packets": node.packets, "bytes": node.bytes });
            json!({ "member": address, "udp": udp, "tcp": { "packets": 0, "bytes": 0 } })
        });
        sent.collect()
    }

    fn fire(&mut self, address: SocketAddr, started_ms: u64, task: Task) -> Result<()> {
        let node = self.node(address)?;
        match &mut node.paused {
            _ if node.started_ms != started_ms => {}
            Some((tasks, _)) => tasks.push(task),
            None => {
                let only_sends = matches!(task, Task::Foca(Timer::PeriodicGossip(_)));
                self.step(address, only_sends, |member, process| {
                    member.run(task, process)
                })?;
            }
        }
        Ok(())
    }

    fn arrive(&mut self, Datagram { to, data, .. }: Datagram) -> Result<()> {
        let (now_ns, starved_ns) = (self.world.now_ns, self.world.network.starved_ns(to));
        let Some(Node { inbox, .. }) = self.nodes.get_mut(&to) else {
            return Ok(());
        };
        if inbox.is_empty() && starved_ns == 0 {
            return self.receive(to, data);
        }
        if inbox.is_empty() {
            self.world.schedule(now_ns + starved_ns, Event::Inbox(to));
        }
        inbox.push_back((now_ns, data));
        Ok(())
    }

    fn read_inbox(&mut self, address: SocketAddr) -> Result<()> {
        let (now_ns, starved_ns) = (self.world.now_ns, self.world.network.starved_ns(address));
        while let Some((arrival_ns, data)) = self.node(address)?.inbox.pop_front() {
            if arrival_ns + starved_ns > now_ns {
                self.node(address)?.inbox.push_front((arrival_ns, data));
                self.world
                    .schedule(arrival_ns + starved_ns, Event::Inbox(address));
                break;
            }
            self.receive(address, data)?;
        }
        Ok(())
    }

    fn receive(&mut self, address: SocketAddr, data: Vec<u8>) -> Result<()> {
        let is_down = self.world.network.is_interface_down(address);
        match &mut self.node(address)?.paused {
            _ if is_down => {}
            Some((_, socket)) if socket.len() < SOCKET_DATAGRAMS_MAX => socket.push(data),
            Some(_) => {}
            None => self.step(address, false, |member, process| {
                member.receive(&data, process)
            })?,
        }
        Ok(())
    }

    /// Gives a running member one input.
    fn step(
        &mut self,
        address: SocketAddr,
        only_sends: bool,
        input: impl FnOnce(&mut Member, &mut Process) -> Result<()>,
    ) -> Result<()> {
        let transmissions_min = self.transmissions_min;
        self.act(address, |slot, process| {
            let Some(member) = slot else { return Ok(()) };
            // The member program logs foca's errors and goes on.
            if let Err(error) = input(member, process) {
                let message = format!("[ERROR] foca: {error}");
                process.emit(
                    json!({ "event": "error", "code": "log", "message": message, "fatal": false }),
                );
            }
            // Reading the member list costs more than all the rest. foca queues an update for every change to it.
            let has_updates =
                member.foca.updates_backlog() > 0 || process.sends >= transmissions_min;
            if (has_updates && !only_sends) || is_random_case() {
                member.refresh(process)?;
            }
            Ok(())
        })
    }

    fn act(
        &mut self,
        address: SocketAddr,
        action: impl FnOnce(&mut Option<Member>, &mut Process) -> Result<()>,
    ) -> Result<()> {
        let node = self.nodes.get_mut(&address).ok_or("unknown member")?;
        let mut process = Process {
            world: &mut self.world,
            address,
            started_ms: node.started_ms,
            is_silent: self.is_forming,
            sends: 0,
            packets: 0,
            bytes: 0,
        };
        let outcome = action(&mut node.member, &mut process);
        node.packets += process.packets;
        node.bytes += process.bytes;
        outcome
    }

    fn node(&mut self, address: SocketAddr) -> Result<&mut Node> {
        Ok(self.nodes.get_mut(&address).ok_or("unknown member")?)
    }
}

/// Tells a member about its peers, and leaves it nothing to gossip about.
fn introduce(
    slot: &mut Option<Member>,
    peers: impl Iterator<Item = Id>,
    process: &mut Process,
) -> Result<()> {
    let member = slot.as_mut().ok_or("it is not running")?;
    let (foca, mut glue) = (&mut member.foca, Glue(&mut member.view, process));
    let alive = peers.map(foca::Member::alive);
    #[cfg(not(feature = "no-silent-apply"))]
    foca.apply_many(alive, false, &mut glue)?;
    #[cfg(feature = "no-silent-apply")]
    foca.apply_many(alive, &mut glue)?;
    while foca.updates_backlog() > 0 {
        foca.gossip(&mut glue)?;
    }
    member.refresh(process)
}
