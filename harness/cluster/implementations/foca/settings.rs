//! Translates between swimbench's protocol settings and `foca::Config`.

use crate::contract::{from_ms, to_ms};
use foca::{Config, PeriodicParams};
use serde::Deserialize;
use serde_json::{json, Value};
use std::num::{NonZeroU32, NonZeroUsize};

/// foca's presets take an expected cluster size. Its example agent passes this one.
pub const CLUSTER_SIZE_MIN: u32 = 10;

/// Only changed settings are given, so that each release and checkout keeps its own defaults.
#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Settings {
    preset: Preset,
    probe_interval_ms: Option<f64>,
    probe_timeout_ms: Option<f64>,
    relay_count: Option<NonZeroUsize>,
    suspicion_ms: Option<f64>,
    gossip_interval_ms: Option<f64>,
    gossip_fanout: Option<NonZeroUsize>,
    anti_entropy_ms: Option<f64>,
    reap_ms: Option<f64>,
    datagram_bytes_max: Option<NonZeroUsize>,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Preset {
    Lan,
    Wan,
}

impl Settings {
    pub fn config(&self, cluster_size: u32) -> Config {
        let size = NonZeroU32::new(cluster_size).expect("a cluster has a member");
        let mut config = match self.preset {
            Preset::Lan => Config::new_lan(size),
            Preset::Wan => Config::new_wan(size),
        };
        let growth = f64::from(cluster_size).log10().max(1.0);
        let suspicion = self.suspicion_ms.map(|ms| from_ms(ms * growth));
        set(
            &mut config.probe_period,
            self.probe_interval_ms.map(from_ms),
        );
        set(&mut config.probe_rtt, self.probe_timeout_ms.map(from_ms));
        set(&mut config.num_indirect_probes, self.relay_count);
        set(&mut config.suspect_to_down_after, suspicion);
        set(&mut config.remove_down_after, self.reap_ms.map(from_ms));
        set(&mut config.max_packet_size, self.datagram_bytes_max);
        set_period(&mut config.periodic_announce, self.anti_entropy_ms);
        set_period(&mut config.periodic_gossip, self.gossip_interval_ms);
        if let Some(gossip) = &mut config.periodic_gossip {
            set(&mut gossip.num_members, self.gossip_fanout);
        }
        config
    }
}

fn set<T>(field: &mut T, value: Option<impl Into<T>>) {
    if let Some(value) = value {
        *field = value.into();
    }
}

/// A period of 0 disables the task.
fn set_period(task: &mut Option<PeriodicParams>, period_ms: Option<f64>) {
    if period_ms == Some(0.0) {
        *task = None;
    } else if let Some(task) = task {
        set(&mut task.frequency, period_ms.map(from_ms));
    }
}

/// The settings in effect, for the `ready` event.
pub fn describe(config: &Config) -> Value {
    let gossip = config.periodic_gossip.as_ref();
    let announce = config.periodic_announce.as_ref();
    json!({
        "probeIntervalMs": to_ms(config.probe_period),
        "probeTimeoutMs": to_ms(config.probe_rtt),
        "relayCount": config.num_indirect_probes,
        "suspicionMs": to_ms(config.suspect_to_down_after),
        "gossipIntervalMs": gossip.map_or(0.0, |task| to_ms(task.frequency)),
        "gossipFanout": gossip.map_or(0, |task| task.num_members.get()),
        "antiEntropyMs": announce.map_or(0.0, |task| to_ms(task.frequency)),
        "datagramBytesMax": config.max_packet_size,
    })
}
