//! In foca, down is final for an identity. A member needs a new one after a restart or a false positive.

use serde::{Deserialize, Serialize};
use std::{fmt, net::SocketAddr};

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Id {
    pub address: SocketAddr,
    started_ms: u64,
    renewals: u64,
}

impl Id {
    pub fn new(address: SocketAddr, started_ms: u64) -> Self {
        Self {
            address,
            started_ms,
            renewals: 0,
        }
    }
}

impl fmt::Display for Id {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(
            out,
            "{}/{}.{}",
            self.address, self.started_ms, self.renewals
        )
    }
}

impl foca::Identity for Id {
    fn renew(&self) -> Option<Self> {
        Some(Self {
            renewals: self.renewals + 1,
            ..*self
        })
    }

    #[cfg(feature = "before-0-17")]
    fn has_same_prefix(&self, other: &Self) -> bool {
        self.address == other.address
    }

    #[cfg(not(feature = "before-0-17"))]
    type Addr = SocketAddr;

    #[cfg(not(feature = "before-0-17"))]
    fn addr(&self) -> SocketAddr {
        self.address
    }

    #[cfg(not(feature = "before-0-17"))]
    fn win_addr_conflict(&self, other: &Self) -> bool {
        (self.started_ms, self.renewals) > (other.started_ms, other.renewals)
    }
}
