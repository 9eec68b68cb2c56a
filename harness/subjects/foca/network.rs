//! What happens to a simulated datagram. The rules are those of the virtual switch, in harness/network/conditions.

use crate::contract::Random;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::SocketAddr;

pub const HEADER_BYTES: usize = 28;
const LATENCY_NS: u64 = 100_000;
const QUEUE_NS_MAX: u64 = 1_000_000_000;
const HELD_BACK_MS: f64 = 10.0;

#[derive(Clone)]
pub struct Datagram {
    pub from: SocketAddr,
    pub to: SocketAddr,
    pub data: Vec<u8>,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct Conditions {
    from: Option<HashSet<SocketAddr>>,
    to: Option<HashSet<SocketAddr>>,
    protocol: Option<String>,
    larger_than_bytes: Option<f64>,
    cut: bool,
    interface_down: bool,
    hold: bool,
    replay: bool,
    loss: f64,
    damage: f64,
    duplicates: f64,
    reordering: f64,
    delay_ms: f64,
    jitter_ms: f64,
    starved_ms: f64,
    bytes_per_second: Option<f64>,
}

impl Conditions {
    fn is_to(&self, member: &SocketAddr) -> bool {
        self.to.as_ref().is_none_or(|set| set.contains(member))
    }

    fn selects(&self, Datagram { from, to, data }: &Datagram) -> bool {
        let bytes = (data.len() + HEADER_BYTES) as f64;
        self.from.as_ref().is_none_or(|set| set.contains(from))
            && self.is_to(to)
            && self.protocol.as_ref().is_none_or(|name| name == "udp")
            && self.larger_than_bytes.is_none_or(|limit| bytes > limit)
    }
}

#[derive(Clone, Copy, Default, Serialize)]
pub struct Counts {
    cut: u64,
    lost: u64,
    held: u64,
    damaged: u64,
}

struct Fault {
    conditions: Conditions,
    counts: Counts,
    kept: Vec<Datagram>,
}

/// One direction between two members. Only links that have delayed a datagram are stored.
#[derive(Clone, Copy, Default)]
struct Link {
    free_ns: u64,
    last_arrival_ns: u64,
}

pub struct Network {
    pub random: Random,
    active: BTreeMap<u64, Fault>,
    ended: HashMap<u64, Counts>,
    links: HashMap<(SocketAddr, SocketAddr), Link>,
}

impl Network {
    pub fn new(seed: u64) -> Self {
        Self {
            random: Random(seed),
            active: BTreeMap::new(),
            ended: HashMap::new(),
            links: HashMap::new(),
        }
    }

    pub fn disturb(&mut self, id: u64, conditions: Conditions) {
        let (counts, kept) = Default::default();
        self.active.insert(
            id,
            Fault {
                conditions,
                counts,
                kept,
            },
        );
    }

    /// Returns the datagrams that the fault kept.
    pub fn restore(&mut self, id: u64) -> Vec<Datagram> {
        self.ended.insert(id, self.counts(id));
        self.active.remove(&id).map_or(vec![], |fault| fault.kept)
    }

    pub fn counts(&self, id: u64) -> Counts {
        let active = self.active.get(&id).map(|fault| &fault.counts);
        active.or(self.ended.get(&id)).copied().unwrap_or_default()
    }

    pub fn is_interface_down(&self, member: SocketAddr) -> bool {
        self.on_host(member).any(|one| one.interface_down)
    }

    /// How long each datagram waits before the member reads it.
    pub fn starved_ns(&self, member: SocketAddr) -> u64 {
        to_ns(self.on_host(member).map(|one| one.starved_ms).sum())
    }

    fn on_host(&self, member: SocketAddr) -> impl Iterator<Item = &Conditions> {
        let all = self.active.values().map(|fault| &fault.conditions);
        all.filter(move |one| one.is_to(&member))
    }

    /// When the datagram arrives, and in how many copies. `None` if it is dropped or held.
    pub fn carry(&mut self, datagram: &mut Datagram, now_ns: u64) -> Option<(u64, usize)> {
        let all = self.active.values_mut();
        let mut faults = Vec::from_iter(all.filter(|fault| fault.conditions.selects(datagram)));
        let cuts = |fault: &Fault| fault.conditions.cut || fault.conditions.interface_down;
        if faults.iter().any(|fault| cuts(fault)) {
            faults
                .iter_mut()
                .for_each(|fault| fault.counts.cut += u64::from(cuts(fault)));
            return None;
        }
        let each = || faults.iter().map(|fault| &fault.conditions);
        let random = &mut self.random;
        if each().any(|one| random.share() < one.loss) {
            let lossy = faults
                .iter_mut()
                .filter(|fault| fault.conditions.loss > 0.0);
            lossy.for_each(|fault| fault.counts.lost += 1);
            return None;
        }
        let copies = 1 + usize::from(each().any(|one| random.share() < one.duplicates));
        let is_held_back = each().any(|one| random.share() < one.reordering);
        let spread = 2.0 * random.share() - 1.0;
        let delay_ms: f64 = each()
            .map(|one| one.delay_ms + spread * one.jitter_ms)
            .sum();
        let delay_ms = delay_ms.max(0.0) + if is_held_back { HELD_BACK_MS } else { 0.0 };
        // A datagram that is delayed for its protocol or size does not hold up those behind it.
        let is_singled_out = each().any(|one| {
            (one.protocol.is_some() || one.larger_than_bytes.is_some())
                && (one.delay_ms + one.jitter_ms > 0.0 || one.bytes_per_second.is_some())
        });

        let ends = (datagram.from, datagram.to);
        let mut link = self.links.get(&ends).copied().unwrap_or_default();
        let mut leaves_ns = now_ns;
        if let Some(rate) = each()
            .filter_map(|one| one.bytes_per_second)
            .reduce(f64::min)
        {
            let bytes = (datagram.data.len() + HEADER_BYTES) as f64;
            leaves_ns = now_ns.max(link.free_ns) + to_ns(1000.0 * bytes / rate);
            if leaves_ns - now_ns > QUEUE_NS_MAX {
                return None;
            }
            link.free_ns = leaves_ns;
        }
        let mut arrival_ns = leaves_ns + to_ns(delay_ms);
        if !is_held_back && !is_singled_out {
            arrival_ns = arrival_ns.max(link.last_arrival_ns);
            link.last_arrival_ns = arrival_ns;
        }
        if arrival_ns > now_ns {
            self.links.insert(ends, link);
        }

        let mut is_held = false;
        for fault in faults {
            if fault.conditions.damage > 0.0 && random.share() < fault.conditions.damage {
                fault.counts.damaged += 1;
                damage(&mut datagram.data, random);
            }
            if fault.conditions.replay || (fault.conditions.hold && !is_held) {
                is_held |= fault.conditions.hold;
                fault.counts.held += 1;
                fault.kept.push(datagram.clone());
            }
        }
        (!is_held).then_some((arrival_ns + LATENCY_NS, copies))
    }
}

/// Applies one mutation, and each further one with a probability of a quarter.
fn damage(data: &mut Vec<u8>, random: &mut Random) {
    while !data.is_empty() {
        let at = random.below(data.len());
        let range = at..data.len().min(at + 1 + random.below(16));
        match random.below(7) {
            0 => data.truncate(at),
            1 => data[at] ^= 1 << random.below(8),
            2 => data[at] = data[at].wrapping_add([1, 2, 3, 253, 254, 255][random.below(6)]),
            3 => data[at] = [0, 1, 0x7f, 0x80, 0xff][random.below(5)],
            4 => data[range].fill([0, 0xff][random.below(2)]),
            5 => drop(data.drain(range)),
            _ => drop(data.splice(at..at, data[range].to_vec())),
        }
        if random.below(4) > 0 {
            break;
        }
    }
}

fn to_ns(ms: f64) -> u64 {
    (ms * 1e6) as u64
}
