//! A chitchat cluster member that follows swimbench's contract. It reports changes in the set of live nodes.

mod contract;
mod exercise;
mod log;

use chitchat::{spawn_chitchat, ChitchatConfig, ChitchatHandle, ChitchatId, FailureDetectorConfig};
use chitchat::{transport::UdpTransport, KeyChangeEvent, NodeState};
use contract::{emit, emit_update, from_ms, member_event, printed_payload, to_ms};
use contract::{feature, is_random_case, Command, CountingAllocator, Options, Result};
use exercise::Exercise;
use serde::Deserialize;
use serde_json::json;
use std::{collections::BTreeSet, thread, time::Duration};
use tokio::sync::mpsc;

/// Each update overwrites this key in its publisher's state.
const UPDATE_KEY: &str = "update";
/// Lengthens node ids in the random case. Events leave it out.
const PADDING: char = '~';

#[global_allocator]
static ALLOCATOR: CountingAllocator = CountingAllocator;

/// An omitted setting keeps the default of the release or checkout.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Settings {
    name: String,
    gossip_interval_ms: f64,
    phi_threshold: Option<f64>,
    reap_ms: Option<f64>,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let mut config = configure(contract::options()?)?;
    let has_seeds = !config.seed_nodes.is_empty();
    let detector = &config.failure_detector_config;
    let mut ready = json!({
        "event": "ready",
        "id": label(&config.chitchat_id),
        "updates": "latest",
        "settings": {
            "gossipIntervalMs": to_ms(config.gossip_interval),
            "suspicionMs": (to_ms(config.gossip_interval) * detector.phi_threshold).round(),
            "reapMs": to_ms(detector.dead_node_grace_period),
        },
    });
    if is_random_case() {
        ready["exercise"] = json!(true);
        // About two heartbeats arrive in a round. This keeps the timeout near `suspicionMs`, which a busy machine needs.
        config.failure_detector_config.phi_threshold *= 2.0;
        tracing::subscriber::set_global_default(log::Stderr)?;
    }
    let server = spawn_chitchat(config, exercise::initial_state(), &UdpTransport).await?;
    emit(ready);

    let report_update =
        |change: KeyChangeEvent| emit_update(printed_payload(change.value.as_bytes()));
    let _listener = server
        .with_chitchat(|node| node.subscribe_event(UPDATE_KEY, report_update))
        .await;
    tokio::select! {
        result = report_live_nodes(&server, has_seeds) => result?,
        // A socket error or a panic ends the gossip task, which would otherwise go unnoticed.
        result = server.termination_watcher() => result?,
        _ = obey_commands(&server) => {}
    }
    Ok(server.shutdown().await?)
}

/// Returns when the member is to stop. chitchat has no leave message, so a leave is a shutdown.
async fn obey_commands(server: &ChitchatHandle) {
    let (sender, mut commands) = mpsc::channel(128);
    thread::spawn(move || contract::commands().try_for_each(|one| sender.blocking_send(one)));
    let mut exercise = Exercise::default();
    while let Some(command) = commands.recv().await {
        match command {
            Command::Publish { payload } => {
                let node = server.chitchat();
                node.lock().await.self_node_state().set(UPDATE_KEY, payload);
            }
            Command::Exercise { seed } => exercise.call(seed, server).await,
            Command::Report => contract::report_counters(json!({})),
            Command::Hold | Command::Release | Command::Expire => {}
            Command::Gossip | Command::Cycle | Command::TimeOut => {}
            Command::Leave | Command::Shutdown => return,
        }
    }
}

fn configure(options: Options<Settings>) -> Result<ChitchatConfig> {
    let settings = options.settings;
    let mut detector = FailureDetectorConfig::default();
    if let Some(threshold) = settings.phi_threshold {
        detector.phi_threshold = threshold;
    }
    if let Some(ms) = settings.reap_ms {
        detector.dead_node_grace_period = from_ms(ms);
    }
    if is_random_case() {
        // chitchat.ts derives its deadlines from these.
        detector.initial_interval = from_ms(settings.gossip_interval_ms);
        detector.max_interval = 4 * detector.initial_interval;
    }
    detector.sampling_window_size =
        feature("sampling_window_size").unwrap_or(detector.sampling_window_size);
    if let (Some(ms), None) = (feature("dead_node_grace_period"), settings.reap_ms) {
        detector.dead_node_grace_period = from_ms(ms);
    }
    let name = settings.name
        + &PADDING
            .to_string()
            .repeat(feature("nodeIdPadding").unwrap_or(0));
    let is_on = |name| feature(name) == Some(true);
    Ok(ChitchatConfig {
        chitchat_id: ChitchatId::new(name, contract::start_time_ms()?, options.advertise),
        cluster_id: "swimbench".into(),
        gossip_interval: from_ms(settings.gossip_interval_ms),
        listen_addr: options.bind,
        seed_nodes: options.seeds.iter().map(ToString::to_string).collect(),
        failure_detector_config: detector,
        // Applies to deleted keys, which only the random case has.
        marked_for_deletion_grace_period: feature("marked_for_deletion_grace_period")
            .map_or(Duration::from_secs(900), from_ms),
        catchup_callback: is_on("catchup_callback").then(|| Box::new(|| ()) as _),
        extra_liveness_predicate: is_on("extra_liveness_predicate")
            .then(|| Box::new(|state: &NodeState| !state.contains_key("draining")) as _),
        #[cfg(not(feature = "before-0-12"))]
        protocol_version: match feature("protocol_version") {
            Some(0) => chitchat::ProtocolVersion::V0,
            _ => chitchat::ProtocolVersion::V1,
        },
    })
}

/// `dead_nodes` is not used, because it also lists newcomers that have not yet sent enough heartbeats.
async fn report_live_nodes(server: &ChitchatHandle, has_seeds: bool) -> Result<()> {
    let mut watcher = server.with_chitchat(|node| node.live_nodes_watcher()).await;
    let mut previous = BTreeSet::new();
    let mut has_joined = false;
    let mut verifier = exercise::Verifier::default();
    loop {
        let mut live: BTreeSet<_> = watcher.borrow_and_update().keys().cloned().collect();
        if is_random_case() {
            server.with_chitchat(|node| verifier.verify(node)).await;
        }
        live.remove(server.chitchat_id());
        live.difference(&previous)
            .for_each(|id| report(id, "alive"));
        previous.difference(&live).for_each(|id| report(id, "dead"));
        if !has_joined && (!has_seeds || !live.is_empty()) {
            has_joined = true;
            emit(json!({ "event": "joined" }));
        }
        previous = live;
        watcher.changed().await?;
    }
}

fn report(id: &ChitchatId, state: &str) {
    emit(member_event(id.gossip_advertise_addr, &label(id), state));
}

fn label(id: &ChitchatId) -> String {
    let name = match is_random_case() {
        true => id.node_id.trim_end_matches(PADDING),
        false => &id.node_id,
    };
    format!("{name}/{}", id.generation_id)
}
