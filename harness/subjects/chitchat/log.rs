//! Prints the warnings and errors that chitchat reports through `tracing`.

use std::fmt::Debug;
use tracing::{field::Field, span, Event, Level, Metadata, Subscriber};

pub struct Stderr;

impl Subscriber for Stderr {
    fn enabled(&self, metadata: &Metadata) -> bool {
        metadata.is_event() && *metadata.level() <= Level::WARN
    }

    /// Other fields are left out, so that a line's text does not vary.
    fn event(&self, event: &Event) {
        let mut parts = vec![];
        event.record(&mut |field: &Field, value: &dyn Debug| {
            if matches!(field.name(), "message" | "err" | "error") {
                parts.extend(format!("{value:?}").lines().next().map(String::from));
            }
        });
        eprintln!(
            "[{}] chitchat: {}",
            event.metadata().level(),
            parts.join(": ").replace(crate::PADDING, "")
        );
    }

    fn new_span(&self, _: &span::Attributes) -> span::Id {
        span::Id::from_u64(1)
    }
    fn record(&self, _: &span::Id, _: &span::Record) {}
    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}
    fn enter(&self, _: &span::Id) {}
    fn exit(&self, _: &span::Id) {}
}
