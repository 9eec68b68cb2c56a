//! Reads and writes the fields of `foca::Config` by name, such as `probe_period` or `periodic_gossip.frequency`.

use crate::contract::{to_ms, Result};
use foca::{Config, PeriodicParams};
use serde_json::{json, Map, Value};
use std::num::{NonZeroU8, NonZeroUsize};
use std::time::Duration;

/// Room for a header and one update.
const DATAGRAM_BYTES_MIN: usize = 64;
/// The largest UDP payload, and more than any useful number of members.
const COUNT_MAX: usize = 65_507;
const YEAR_MS: f64 = 365.0 * 86_400_000.0;

pub trait Field {
    /// As `{"kind", "value"}`. Only the simulator lists the fields.
    #[allow(dead_code)]
    fn describe(&self) -> Value;
    /// The error says what is expected.
    fn assign(&mut self, value: &Value) -> Result<()>;
}

pub fn assign(config: &mut Config, values: &Map<String, Value>) -> Result<()> {
    let mut fields = all(config);
    for (name, value) in values {
        let found = fields.iter_mut().find(|(known, _)| known == name);
        let (_, field) = found.ok_or(format!("foca has no setting {name}"))?;
        let assigned = field.assign(value);
        assigned.map_err(|expected| format!("{name} must be {expected}, not {value}"))?;
    }
    let (timeout, period) = (config.probe_rtt, config.probe_period);
    // Otherwise foca discards every probe as incomplete, and detects nothing.
    if !values.is_empty() && timeout >= period {
        Err(format!(
            "probe_rtt ({timeout:?}) must be less than probe_period ({period:?})"
        ))?;
    }
    if values.contains_key("max_packet_size") && config.max_packet_size.get() < DATAGRAM_BYTES_MIN {
        Err(format!(
            "max_packet_size must be at least {DATAGRAM_BYTES_MIN}"
        ))?;
    }
    Ok(())
}

macro_rules! named {
    ($config:ident: $($field:ident),*) => { vec![$((stringify!($field), &mut $config.$field as _)),*] };
}

macro_rules! named_tasks {
    ($config:ident) => {{
        #[cfg(feature = "no-announce-to-down")]
        let tasks = named!($config: periodic_gossip, periodic_announce);
        #[cfg(not(feature = "no-announce-to-down"))]
        let tasks = named!($config: periodic_gossip, periodic_announce, periodic_announce_to_down_members);
        tasks
    }};
}

type Tasks<'a> = Vec<(&'static str, &'a mut Option<PeriodicParams>)>;

pub fn tasks(config: &mut Config) -> Tasks<'_> {
    named_tasks!(config)
}

pub fn all(config: &mut Config) -> Vec<(String, &mut dyn Field)> {
    let plain: Vec<(&str, &mut dyn Field)> = named!(config:
        probe_period, probe_rtt, num_indirect_probes, max_transmissions, suspect_to_down_after,
        remove_down_after, max_packet_size, notify_down_members);
    let tasks: Tasks = named_tasks!(config);
    let mut fields = Vec::from_iter(plain.into_iter().map(|(name, field)| (name.into(), field)));
    for (name, task) in tasks {
        if let Some(task) = task {
            fields.push((format!("{name}.frequency"), &mut task.frequency));
            fields.push((format!("{name}.num_members"), &mut task.num_members));
        }
    }
    fields
}

impl Field for Duration {
    fn describe(&self) -> Value {
        json!({ "kind": "duration", "value": to_ms(*self) })
    }

    fn assign(&mut self, value: &Value) -> Result<()> {
        let ms = value.as_f64().filter(|ms| (0.0..=YEAR_MS).contains(ms));
        *self = Duration::from_secs_f64(ms.ok_or("a duration of at most a year")? / 1000.0);
        Ok(())
    }
}

/// 0 stands for `None`.
impl Field for Option<Duration> {
    fn describe(&self) -> Value {
        self.unwrap_or_default().describe()
    }

    fn assign(&mut self, value: &Value) -> Result<()> {
        self.get_or_insert(Duration::ZERO).assign(value)?;
        self.take_if(|duration| duration.is_zero());
        Ok(())
    }
}

macro_rules! count_field {
    ($count:ty, $max:expr) => {
        impl Field for $count {
            fn describe(&self) -> Value {
                json!({ "kind": "count", "value": self })
            }

            fn assign(&mut self, value: &Value) -> Result<()> {
                let count = serde_json::from_value(value.clone()).ok();
                let valid = count.filter(|count: &Self| count.get() <= $max);
                *self = valid.ok_or(format!("from 1 to {}", $max))?;
                Ok(())
            }
        }
    };
}

count_field!(NonZeroU8, u8::MAX);
count_field!(NonZeroUsize, COUNT_MAX);

impl Field for bool {
    fn describe(&self) -> Value {
        json!({ "kind": "switch", "value": self })
    }

    fn assign(&mut self, value: &Value) -> Result<()> {
        *self = value.as_bool().ok_or("true or false")?;
        Ok(())
    }
}
