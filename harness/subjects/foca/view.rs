//! Reports what foca tells its application.

use crate::{contract::member_event, identity::Id, member::Host};
use foca::{Member, Notification, State};
use serde_json::{json, Value};
use std::collections::BTreeSet;

/// The sets are ordered, so that a simulation repeats its events exactly.
#[derive(Default)]
pub struct View {
    pub has_joined: bool,
    up: BTreeSet<Id>,
    suspects: BTreeSet<Id>,
}

impl View {
    pub fn joined(&mut self, host: &mut impl Host) {
        if !self.has_joined {
            self.has_joined = true;
            host.emit(json!({ "event": "joined" }));
        }
    }

    /// Notifications own their identities before foca 0.18 and borrow them since. `to_owned` fits both.
    pub fn notify(&mut self, notification: Notification<Id>, host: &mut impl Host) {
        match notification {
            Notification::MemberUp(id) => {
                self.up.insert(id.to_owned());
                host.emit(event(id.to_owned(), "alive"));
            }
            Notification::MemberDown(id) => {
                self.up.remove(&id.to_owned());
                host.emit(event(id.to_owned(), "dead"));
            }
            #[cfg(feature = "renamed")]
            Notification::Renamed(old, new) => self.rename(old, new, host),
            #[cfg(not(feature = "no-rename"))]
            Notification::Rename(old, new) => self.rename(old.to_owned(), new.to_owned(), host),
            Notification::Rejoin(id) => {
                host.emit(json!({ "event": "identity", "id": id.to_string() }))
            }
            Notification::Active => self.joined(host),
            _ => {}
        }
    }

    /// The new identity inherits the old one's liveness. If that changes, another notification follows.
    #[cfg(any(feature = "renamed", not(feature = "no-rename")))]
    fn rename(&mut self, old: Id, new: Id, host: &mut impl Host) {
        if self.up.remove(&old) {
            self.up.insert(new);
            let mut renamed = event(new, "alive");
            renamed["replaces"] = old.to_string().into();
            host.emit(renamed);
        }
    }

    /// Suspicions and refutations have no notification, so they are read from the member list.
    pub fn refresh<'a>(
        &mut self,
        members: impl Iterator<Item = &'a Member<Id>>,
        host: &mut impl Host,
    ) {
        let suspects: BTreeSet<Id> = members
            .filter(|member| member.state() == State::Suspect)
            .map(|member| *member.id())
            .collect();
        for &id in suspects.difference(&self.suspects) {
            host.emit(event(id, "suspect"));
        }
        for &id in self.suspects.difference(&suspects) {
            if self.up.contains(&id) {
                host.emit(event(id, "alive"));
            }
        }
        self.suspects = suspects;
    }
}

fn event(id: Id, state: &str) -> Value {
    member_event(id.address, &id.to_string(), state)
}
