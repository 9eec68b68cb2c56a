//! What a member does only in the random case: calls to chitchat's API, and checks of what its documentation promises.

use crate::contract::{emit, feature, violation, Random};
use chitchat::{Chitchat, ChitchatHandle, ChitchatId, ListenerHandle, NodeState};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::sync::{Arc, Mutex};
use std::time::Instant;

/// These are written and deleted in any order. Some are prefixes of others.
const KEYS: [&str; 8] = ["k", "k/", "k/a", "k/ab", "k/b", "k/é", "key", ""];
/// Each key with this prefix is written once, and they are deleted in order. The key `OLDEST` numbers the first one left.
const ITEM: &str = "item/";
const OLDEST: &str = "oldest";
const ITEMS_MAX: u64 = 8;
const LISTENERS_MAX: usize = 8;

/// Reports each violation once.
fn require(holds: bool, otherwise: &'static str) {
    static REPORTED: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    if !holds && REPORTED.lock().unwrap().insert(otherwise) {
        emit(violation(otherwise));
    }
}

/// It starts with its seed, so that a reader can verify it. Half of all values hardly compress.
fn value(seed: u32) -> String {
    let mut random = Random(u64::from(!seed));
    let bound = [1, 30, 30, 300, 300, 3000, 3000, 40_000][random.below(8)];
    let alphabet = [1, 128][(seed >> 8) as usize % 2];
    let text = (0..random.below(bound)).map(|_| (127 - random.below(alphabet) as u8) as char);
    let text = String::from_iter(text);
    if text.is_empty() {
        text
    } else {
        format!("{seed:08x}{text}")
    }
}

fn is_written(text: &str) -> bool {
    let seed = text
        .get(..8)
        .and_then(|digits| u32::from_str_radix(digits, 16).ok());
    text.is_empty() || seed.is_some_and(|seed| text == value(seed))
}

pub fn initial_state() -> Vec<(String, String)> {
    let (mut state, mut bytes) = (vec![], 0);
    let mut random = Random(std::process::id().into());
    while bytes < feature("initialStateBytes").unwrap_or(0) {
        let (key, text) = (
            format!("initial/{}", state.len()),
            value(random.next() as u32),
        );
        if text.len() > feature("initialValueBytesMax").unwrap_or(usize::MAX) {
            continue;
        }
        bytes += key.len() + text.len();
        state.push((key, text));
    }
    state
}

#[derive(Default)]
pub struct Exercise {
    /// Each with its prefix and the number of its calls.
    listeners: VecDeque<(&'static str, Arc<AtomicUsize>, ListenerHandle)>,
    last_gossip: Option<Instant>,
    oldest_item: u64,
    next_item: u64,
}

impl Exercise {
    pub async fn call(&mut self, seed: u32, server: &ChitchatHandle) {
        let mut random = Random(seed.into());
        let shared = server.chitchat();
        let node = &mut *shared.lock().await;
        let key = KEYS[random.below(KEYS.len())];
        match seed % 256 % 12 {
            0 | 1 => self.set(node.self_node_state(), key, value(seed), false),
            2 => self.set(node.self_node_state(), key, value(seed), true),
            // A run may use no other call, so these also write.
            3 | 4 if !node.self_node_state().contains_key(key) => {
                self.set(node.self_node_state(), key, value(seed), false)
            }
            3 => {
                let own = node.self_node_state();
                own.delete(key);
                require(own.get(key).is_none(), "a key is visible after delete");
            }
            4 => {
                let own = node.self_node_state();
                own.delete_after_ttl(key);
                require(
                    own.contains_key(key),
                    "delete_after_ttl hides a key at once",
                );
            }
            5..=7 => self.replace_items(node.self_node_state(), seed, random),
            8 => self.subscribe(node, key),
            // A burst would shrink the peers' mean heartbeat gap, until they declare this member dead.
            9 if self
                .last_gossip
                .is_some_and(|at| at.elapsed().as_millis() < 100) => {}
            9 => {
                self.last_gossip = Some(Instant::now());
                let peers = node
                    .node_states()
                    .keys()
                    .filter(|&id| id != node.self_chitchat_id());
                // It fails only if the server has ended, which ends the member.
                random
                    .pick(peers)
                    .map(|id| server.gossip(id.gossip_advertise_addr));
            }
            10 => require(
                serde_json::to_vec(&node.state_snapshot().node_states).is_ok(),
                "a snapshot cannot be serialized",
            ),
            _ => {
                drop(node.live_nodes_watch_stream());
                let live = BTreeSet::from_iter(node.live_nodes());
                require(
                    live.contains(node.self_chitchat_id()),
                    "live_nodes lacks the node itself",
                );
                require(
                    node.dead_nodes().all(|id| !live.contains(id)),
                    "a node is both live and dead",
                );
                for state in node.node_states().values() {
                    let matching = state.key_values().filter(|one| one.0.starts_with(key));
                    let agrees = matching
                        .map(|one| one.0)
                        .eq(state.iter_prefix(key).map(|one| one.0));
                    require(agrees, "iter_prefix contradicts key_values");
                }
            }
        }
    }

    fn set(&self, own: &mut NodeState, key: &str, text: String, has_ttl: bool) {
        let (version, is_new) = (own.max_version(), own.get(key) != Some(&text));
        self.listeners
            .iter()
            .for_each(|one| one.1.store(0, Relaxed));
        match has_ttl {
            true => own.set_with_ttl(key, &text),
            false => own.set(key, &text),
        }
        require(
            own.get(key) == Some(&text),
            "get does not return the value just set",
        );
        require(
            !is_new || own.max_version() > version,
            "a new value did not raise the version",
        );
        for (prefix, calls, _) in self.listeners.iter().filter(|_| is_new) {
            let is_right = calls.load(Relaxed) == usize::from(key.starts_with(prefix));
            require(
                is_right,
                "a listener was not called exactly for the keys with its prefix",
            );
        }
    }

    fn replace_items(&mut self, own: &mut NodeState, seed: u32, mut random: Random) {
        own.set(format!("{ITEM}{}", self.next_item), value(seed));
        self.next_item += 1;
        while self.next_item - self.oldest_item > random.next() % ITEMS_MAX {
            own.delete(&format!("{ITEM}{}", self.oldest_item));
            self.oldest_item += 1;
            own.set(OLDEST, self.oldest_item);
        }
    }

    fn subscribe(&mut self, node: &mut Chitchat, prefix: &'static str) {
        let calls = Arc::new(AtomicUsize::new(0));
        let counter = calls.clone();
        let handle = node.subscribe_event(prefix, move |_| {
            counter.fetch_add(1, Relaxed);
            require(
                Arc::strong_count(&counter) > 1,
                "a listener was called after its handle was dropped",
            );
        });
        self.listeners.push_front((prefix, calls, handle));
        self.listeners.truncate(LISTENERS_MAX);
    }
}

/// Checks the copies of the peers' states. These checks hold only while no packet is damaged.
#[derive(Default)]
pub struct Verifier {
    /// The last version that was garbage collected, and the highest one.
    versions: BTreeMap<ChitchatId, (u64, u64)>,
}

impl Verifier {
    pub fn verify(&mut self, node: &Chitchat) {
        for (id, state) in node.node_states() {
            let now = (state.last_gc_version(), state.max_version());
            let before = self.versions.insert(id.clone(), now).unwrap_or_default();
            // A node that was forgotten starts again.
            let may_go_back =
                feature::<f64>("dead_node_grace_period").is_some() || now.0 > before.0;
            require(
                now >= before || may_go_back,
                "the version of a node's state went back",
            );
            for (key, entry) in state
                .key_values_including_deleted()
                .filter(|_| now != before)
            {
                require(
                    entry.version <= now.1,
                    "a key is newer than its node's max_version",
                );
                let is_ours = key != OLDEST && key != crate::UPDATE_KEY;
                let is_fresh = entry.version > before.1 || now.0 != before.0;
                require(
                    !is_ours || !is_fresh || is_written(&entry.value),
                    "a key has a value that nobody wrote",
                );
            }
            let oldest: u64 = state
                .get(OLDEST)
                .and_then(|text| text.parse().ok())
                .unwrap_or(0);
            let mut items = state
                .iter_prefix(ITEM)
                .flat_map(|(key, _)| key[ITEM.len()..].parse::<u64>());
            require(
                items.all(|item| item >= oldest),
                "a deleted key is visible beside a later write of its node",
            );
        }
    }
}
