//! In foca, down is final for an identity. A member needs a new one after a restart or a false positive.

use crate::contract::feature;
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

    pub fn next(self) -> Self {
        let renewals = self.renewals + 1;
        Self { renewals, ..self }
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

macro_rules! implement_identity {
    ($trait:path) => {
        impl $trait for Id {
            fn renew(&self) -> Option<Self> {
                feature("renew").unwrap_or(true).then(|| self.next())
            }

            #[cfg(feature = "same-prefix")]
            fn has_same_prefix(&self, other: &Self) -> bool {
                self.address == other.address
            }

            #[cfg(not(feature = "no-addr"))]
            type Addr = SocketAddr;

            #[cfg(any(feature = "generic-addr", not(feature = "no-addr")))]
            fn addr(&self) -> SocketAddr {
                self.address
            }

            #[cfg(not(feature = "no-addr-conflict"))]
            fn win_addr_conflict(&self, other: &Self) -> bool {
                (self.started_ms, self.renewals) > (other.started_ms, other.renewals)
            }
        }
    };
}

#[cfg(not(feature = "generic-addr"))]
implement_identity!(foca::Identity);
#[cfg(feature = "generic-addr")]
implement_identity!(foca::Identity<SocketAddr>);
