//! Application updates as foca's custom broadcasts. foca passes on each one that the handler accepts as new.

use crate::contract::{is_random_case, printed_payload, UPDATE_ID_BYTES};
use crate::identity::Id;
use std::{cell::RefCell, collections::HashSet, io, iter, mem, rc::Rc};

/// A member remembers between one and two times this many ids.
const IDS_PER_GENERATION: usize = 1 << 17;

type UpdateId = [u8; UPDATE_ID_BYTES];

/// An exercise broadcast starts with its key, one of eight bytes that no text has. It replaces the last with that key.
const FIRST_KEY: u8 = 0xf8;

/// After its key, it repeats its seed and its size, so that a receiver can verify it.
pub fn exercise_item(seed: u32, size: usize) -> Vec<u8> {
    let (key, text) = (
        FIRST_KEY | (seed >> 8) as u8,
        format!("{seed:08x}{size:07}"),
    );
    iter::once(key)
        .chain(text.bytes().cycle())
        .take(size)
        .collect()
}

fn is_intact(item: &[u8]) -> bool {
    let seed = |digits| u32::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok();
    item.len() < 9 || seed(&item[1..9]).is_some_and(|seed| item == exercise_item(seed, item.len()))
}

/// Shared with the member, because foca owns the handler.
#[derive(Default)]
pub struct Received {
    /// New updates that the member has not reported yet.
    pub updates: Vec<Vec<u8>>,
    /// Broadcasts in a damaged datagram are discarded. Each would spread as a new one, and be damaged in turn.
    pub is_damaged: bool,
    pub has_unknown_item: bool,
}

#[derive(Default)]
pub struct Handler {
    pub received: Rc<RefCell<Received>>,
    ids: HashSet<UpdateId>,
    older_ids: HashSet<UpdateId>,
}

impl Handler {
    fn accept(&mut self, item: &[u8]) -> io::Result<Option<Update>> {
        let payload = &item[..item.len() - usize::from(cfg!(feature = "unframed-broadcasts"))];
        let key = payload
            .first()
            .copied()
            .filter(|&key| key >= FIRST_KEY && is_random_case());
        let mut received = self.received.borrow_mut();
        if received.is_damaged {
            return Ok(None);
        }
        let id: UpdateId = match key {
            None => *item.first_chunk().ok_or(io::ErrorKind::InvalidData)?,
            Some(_) if is_intact(payload) => std::array::from_fn(|at| *item.get(at).unwrap_or(&0)),
            Some(_) => {
                received.has_unknown_item = true;
                return Ok(None);
            }
        };
        if self.older_ids.contains(&id) || !self.ids.insert(id) {
            return Ok(None);
        }
        if self.ids.len() == IDS_PER_GENERATION {
            self.older_ids = mem::take(&mut self.ids);
        }
        if key.is_none() {
            received.updates.push(printed_payload(payload));
        }
        Ok(Some(Update(
            key,
            #[cfg(feature = "unframed-broadcasts")]
            item.to_vec(),
        )))
    }
}

/// The key of an exercise broadcast, and the bytes where foca does not keep them itself.
pub struct Update(Option<u8>, #[cfg(feature = "unframed-broadcasts")] Vec<u8>);

impl foca::Invalidates for Update {
    fn invalidates(&self, other: &Self) -> bool {
        self.0.is_some() && self.0 == other.0
    }
}

#[cfg(not(feature = "unframed-broadcasts"))]
impl foca::BroadcastHandler<Id> for Handler {
    type Key = Update;
    type Error = io::Error;

    fn receive_item(&mut self, data: &[u8], _sender: Option<&Id>) -> io::Result<Option<Update>> {
        self.accept(data)
    }
}

/// Before 0.17, the handler must find the end of each broadcast, so a line feed ends it.
#[cfg(feature = "unframed-broadcasts")]
impl foca::BroadcastHandler<Id> for Handler {
    type Broadcast = Update;
    type Error = io::Error;

    fn receive_item(
        &mut self,
        mut data: impl bytes::Buf,
        #[cfg(not(feature = "no-broadcast-sender"))] _sender: Option<&Id>,
    ) -> io::Result<Option<Update>> {
        let end = data.chunk().iter().position(|&byte| byte == b'\n');
        let item = &data.chunk()[..=end.ok_or(io::ErrorKind::InvalidData)?];
        let update = self.accept(item)?;
        data.advance(item.len());
        Ok(update)
    }
}

#[cfg(feature = "unframed-broadcasts")]
impl AsRef<[u8]> for Update {
    fn as_ref(&self) -> &[u8] {
        &self.1
    }
}
