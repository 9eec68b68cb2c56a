//! Translates between swimbench's protocol settings and `foca::Config`.

use crate::contract::{from_ms, to_ms, Result, FEATURES};
use crate::fields;
use foca::Config;
use serde::Deserialize;
use serde_json::{json, Map, Value};
use std::num::{NonZeroU32, NonZeroUsize};

/// foca's presets take an expected cluster size. Its example agent passes this one.
pub const CLUSTER_SIZE_MIN: u32 = 10;

/// Only changed settings are given, so that each release and checkout keeps its own defaults.
#[derive(Clone, Deserialize)]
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
    /// By foca's own names. These override the others.
    #[serde(default)]
    pub own: Map<String, Value>,
}

#[derive(Clone, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Preset {
    Lan,
    Wan,
}

impl Settings {
    pub fn config(&self, cluster_size: u32) -> Result<Config> {
        let mut config = self.with_all_tasks(cluster_size)?;
        for (_, task) in fields::tasks(&mut config) {
            task.take_if(|task| task.frequency.is_zero());
        }
        Ok(config)
    }

    /// A periodic task that is disabled has a frequency of 0.
    pub fn with_all_tasks(&self, cluster_size: u32) -> Result<Config> {
        let size = NonZeroU32::new(cluster_size).ok_or("a cluster needs a member")?;
        let mut config = match self.preset {
            Preset::Lan => Config::new_lan(size),
            Preset::Wan => Config::new_wan(size),
        };
        let suspicion = self
            .suspicion_ms
            .map(|ms| from_ms(ms * growth(cluster_size)));
        set(
            &mut config.probe_period,
            self.probe_interval_ms.map(from_ms),
        );
        set(&mut config.probe_rtt, self.probe_timeout_ms.map(from_ms));
        set(&mut config.num_indirect_probes, self.relay_count);
        set(&mut config.suspect_to_down_after, suspicion);
        set(&mut config.remove_down_after, self.reap_ms.map(from_ms));
        set(&mut config.max_packet_size, self.datagram_bytes_max);
        if let Some(announce) = &mut config.periodic_announce {
            set(&mut announce.frequency, self.anti_entropy_ms.map(from_ms));
        }
        if let Some(gossip) = &mut config.periodic_gossip {
            set(&mut gossip.frequency, self.gossip_interval_ms.map(from_ms));
            set(&mut gossip.num_members, self.gossip_fanout);
        }
        let mut own = self.own.clone();
        // A feature that is named after a field sets it, unless the user has.
        for (name, _) in fields::all(&mut config) {
            if let Some(value) = FEATURES.get().and_then(|features| features.get(&name)) {
                own.entry(name).or_insert(value.clone());
            }
        }
        fields::assign(&mut config, &own)?;
        Ok(config)
    }
}

/// The factor by which foca's presets lengthen the suspicion timeout.
fn growth(cluster_size: u32) -> f64 {
    f64::from(cluster_size).log10().max(1.0)
}

fn set<T>(field: &mut T, value: Option<impl Into<T>>) {
    if let Some(value) = value {
        *field = value.into();
    }
}

/// The settings in effect, for the `ready` event. `suspicionMs` is the timeout before it grows with the cluster.
pub fn describe(config: &Config, cluster_size: u32) -> Value {
    let gossip = config.periodic_gossip.as_ref();
    let announce = config.periodic_announce.as_ref();
    json!({
        "probeIntervalMs": to_ms(config.probe_period),
        "probeTimeoutMs": to_ms(config.probe_rtt),
        "relayCount": config.num_indirect_probes,
        "suspicionMs": (to_ms(config.suspect_to_down_after) / growth(cluster_size)).round(),
        "gossipIntervalMs": gossip.map_or(0.0, |task| to_ms(task.frequency)),
        "gossipFanout": gossip.map_or(0, |task| task.num_members.get()),
        "antiEntropyMs": announce.map_or(0.0, |task| to_ms(task.frequency)),
        "datagramBytesMax": config.max_packet_size,
    })
}
