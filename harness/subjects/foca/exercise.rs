//! What a member does only in the random case: calls to foca's API, and checks of what its documentation promises.

use crate::contract::{feature, from_ms, Random, Result};
use crate::member::{Glue, Host, Member, Task};
use crate::{broadcasts::exercise_item, identity::Id, view::Status};
use foca::Error;
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hasher};

const UPKEEP_MS: f64 = 500.0;
const BACKLOG_MAX: usize = 16;
const DATAGRAMS_PER_UPKEEP_MAX: usize = 300;
/// Damage can invent an identity that outranks a real one for ever. The storm that follows is no fault of foca.
const MISLED_DATAGRAMS_PER_UPKEEP_MAX: usize = 50;

#[derive(Default)]
pub struct Upkeep {
    defunct_ms: f64,
    /// Since the last upkeep.
    has_changed_identity: bool,
}

/// Appends a checksum. foca gets damaged datagrams too, but only intact ones are held to its promises.
pub fn seal(data: &[u8]) -> Vec<u8> {
    let mut hasher = DefaultHasher::new();
    hasher.write(data);
    [data, &hasher.finish().to_le_bytes()[..4]].concat()
}

impl Member {
    pub fn exercise(&mut self, seed: u32, host: &mut impl Host) -> Result<()> {
        let mut random = Random(seed.into());
        let (id, mut config) = (*self.foca.identity(), self.config()?);
        let peer = random.pick(self.view.up.iter().copied());
        let (foca, view) = (&mut self.foca, &mut self.view);
        if view.status == Status::Defunct {
            return Ok(());
        }
        match seed % 256 % 10 {
            0 => peer.map_or(Ok(()), |peer| foca.announce(peer, Glue(view, host)))?,
            1 => foca.gossip(Glue(view, host))?,
            2 => foca.broadcast(Glue(view, host))?,
            3 | 4 => {
                let limit = view.packet_bytes_max;
                let sizes = [
                    random.below(20),
                    random.below(100),
                    random.below(limit),
                    (limit + 4).saturating_sub(random.below(80)),
                ];
                let size = sizes[random.below(sizes.len())];
                let outcome = self.add_broadcast(exercise_item(seed, size));
                // foca may refuse one that is empty or cannot fit.
                if size > 0 && size + 64 < limit {
                    outcome?
                }
            }
            5 if !self.upkeep.has_changed_identity => self.change_identity(host)?,
            6 => self.apply_own_knowledge(random, host)?,
            7 => {
                config.num_indirect_probes =
                    config.num_indirect_probes.saturating_add(random.below(2));
                config.max_transmissions = config
                    .max_transmissions
                    .saturating_add(random.below(4) as u8);
                foca.set_config(config)?
            }
            8 => {
                *[&mut config.probe_period, &mut config.probe_rtt][random.below(2)] += from_ms(1.0);
                let is_refused = matches!(foca.set_config(config), Err(Error::InvalidConfig));
                view.require(
                    is_refused,
                    "set_config accepted a change of the probe timing",
                    host,
                )
            }
            _ => {
                let is_refused = matches!(foca.reuse_down_identity(), Err(Error::NotUndead));
                view.require(
                    is_refused,
                    "reuse_down_identity accepted an identity that is not down",
                    host,
                );
                let is_refused = matches!(
                    foca.change_identity(id, Glue(view, host)),
                    Err(Error::SameIdentity)
                );
                view.require(
                    is_refused,
                    "change_identity accepted the current identity",
                    host,
                )
            }
        }
        Ok(())
    }

    fn change_identity(&mut self, host: &mut impl Host) -> Result<()> {
        let id = self.foca.identity().next();
        self.upkeep.has_changed_identity = true;
        self.view.changed_identity(id, host);
        Ok(self.foca.change_identity(id, Glue(&mut self.view, host))?)
    }

    /// Applies what the member knows now, or what was true of the same identities at their start.
    fn apply_own_knowledge(&mut self, mut random: Random, host: &mut impl Host) -> Result<()> {
        let before = Vec::from_iter(self.foca.iter_members().cloned());
        #[cfg(feature = "no-membership-state")]
        let mut updates = before.clone();
        #[cfg(not(feature = "no-membership-state"))]
        let mut updates = Vec::from_iter(self.foca.iter_membership_state().cloned());
        for update in updates.iter_mut().filter(|_| random.below(3) == 0) {
            *update = foca::Member::alive(*update.id());
        }
        let glue = Glue(&mut self.view, host);
        #[cfg(feature = "no-silent-apply")]
        self.foca.apply_many(updates.into_iter(), glue)?;
        #[cfg(not(feature = "no-silent-apply"))]
        self.foca
            .apply_many(updates.into_iter(), random.below(2) == 0, glue)?;
        let is_same = self.foca.num_members() == before.len()
            && self.foca.iter_members().all(|one| before.contains(one));
        self.view.require(
            is_same,
            "apply_many changed the members, given nothing new",
            host,
        );
        Ok(())
    }

    /// Does what foca leaves to its application, so that the cluster recovers from any fault.
    pub fn keep_up(&mut self, host: &mut impl Host) -> Result<()> {
        host.schedule(Task::Upkeep, from_ms(UPKEEP_MS));
        self.upkeep.has_changed_identity = false;
        self.view.sends_left = self
            .view
            .sends_left
            .and(Some(MISLED_DATAGRAMS_PER_UPKEEP_MAX));
        if self.view.status == Status::Defunct {
            self.upkeep.defunct_ms += UPKEEP_MS;
            match feature::<f64>("remove_down_after") {
                Some(ms) if self.upkeep.defunct_ms <= ms + UPKEEP_MS => return Ok(()),
                Some(_) => self.foca.reuse_down_identity()?,
                None => self.change_identity(host)?,
            }
            (self.view.status, self.upkeep.defunct_ms) = (Status::Idle, 0.0);
        }
        let mut absent = self.view.known.clone();
        if self.view.status == Status::Active {
            // Before 0.17, foca has no task that contacts members that are down.
            let is_ours = cfg!(feature = "no-announce-to-down")
                && feature("periodic_announce_to_down_members.frequency") != Some(0);
            absent
                .retain(|&address| is_ours && self.view.up.iter().all(|id| id.address != address));
        }
        absent.remove(&self.foca.identity().address);
        for address in absent {
            self.foca
                .announce(Id::new(address, 0), Glue(&mut self.view, host))?;
        }
        // Probes and gossip alone would take minutes to send a burst.
        let fanout = self
            .config()?
            .num_indirect_probes
            .get()
            .min(self.foca.num_members());
        for _ in 0..DATAGRAMS_PER_UPKEEP_MAX.checked_div(fanout).unwrap_or(0) {
            if self.foca.custom_broadcast_backlog() > BACKLOG_MAX {
                self.foca.broadcast(Glue(&mut self.view, host))?;
            }
        }
        Ok(())
    }

    pub fn receive_sealed(&mut self, sealed: &[u8], host: &mut impl Host) -> Result<()> {
        let data = &sealed[..sealed.len().saturating_sub(4)];
        let is_damaged = seal(data) != sealed;
        if is_damaged {
            self.view
                .sends_left
                .get_or_insert(MISLED_DATAGRAMS_PER_UPKEEP_MAX);
        }
        self.received.borrow_mut().is_damaged = is_damaged;
        let outcome = self.handle_data(data, host);
        let is_known = !self.received.take().has_unknown_item;
        self.view
            .require(is_known, "a broadcast arrived that nobody sent", host);
        let Err(error) = outcome else { return Ok(()) };
        let is_unreadable = matches!(
            error.downcast_ref(),
            Some(Error::Decode(_) | Error::MalformedPacket | Error::CustomBroadcast(_))
        );
        self.view.require(
            is_damaged || !is_unreadable,
            "handle_data cannot read an intact datagram from a peer",
            host,
        );
        Err(error)
    }

    pub fn verify_members(&mut self, host: &mut impl Host) {
        let (foca, view) = (&self.foca, &mut self.view);
        let listed = BTreeSet::from_iter(foca.iter_members().map(|member| *member.id()));
        let addresses = BTreeSet::from_iter(listed.iter().map(|id| id.address));
        let is_unique = cfg!(feature = "no-addr-conflict") || addresses.len() == listed.len();
        view.require(
            listed == view.up,
            "the notifications contradict iter_members",
            host,
        );
        view.require(
            listed.len() == foca.num_members(),
            "num_members contradicts iter_members",
            host,
        );
        view.require(
            !listed.contains(foca.identity()),
            "iter_members lists the member itself",
            host,
        );
        view.require(
            is_unique,
            "iter_members lists two identities with one address",
            host,
        );
    }
}
