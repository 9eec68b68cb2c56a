//! foca does not time its probes. Where swimbench cannot capture packets, this times them at the socket.

use crate::{contract, identity::Id};
use foca::{Codec, Message, PostcardCodec};
use serde_json::json;
use std::{env, net::SocketAddr, time::Instant};

/// The random case wraps datagrams, and is never timed.
pub fn are_wanted() -> bool {
    env::var_os("SWIMBENCH_REPORT_RTT").is_some() && !contract::is_random_case()
}

/// foca has one probe under way at a time, and relays the probes of others as another kind of message.
#[derive(Default)]
pub struct AckTimer {
    ping: Option<(SocketAddr, u8, Instant)>,
}

impl AckTimer {
    pub fn sending(&mut self, to: SocketAddr, data: &[u8]) {
        if let Some((_, Message::Ping(number))) = header_of(data) {
            self.ping = Some((to, number, Instant::now()));
        }
    }

    pub fn received(&mut self, data: &[u8]) {
        let now = Instant::now();
        if let (Some((peer, number, sent)), Some((from, Message::Ack(answered)))) =
            (self.ping, header_of(data))
        {
            if (from, answered) == (peer, number) {
                self.ping = None;
                let rtt_ns = (now - sent).as_nanos() as u64;
                contract::emit(json!({ "event": "ack", "peer": peer, "rttNs": rtt_ns }));
            }
        }
    }
}

fn header_of(mut data: &[u8]) -> Option<(SocketAddr, Message<Id>)> {
    let header = Codec::<Id>::decode_header(&mut PostcardCodec, &mut data).ok()?;
    Some((header.src.address, header.message))
}
