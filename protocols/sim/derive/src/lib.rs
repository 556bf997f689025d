//! Macros that generate a lab's trait implementations and tables from its plain types. Use them through `sim`, which re-exports
//! them.
//!
//! Every lab needs [`macro@protocol`] and [`Message`]. Most also use [`Settings`], [`Potholes`], [`Timer`], [`Fact`] and
//! [`Invariants`]. Doc comments on the input become the descriptions that users see. Errors point at the offending field or
//! variant.
//!
#![doc = include_str!("example.md")]

mod actors;
mod display;
mod facts;
mod invariants;
mod measures;
mod messages;
mod protocol;
mod settings;
mod sources;
mod syntax_helpers;
mod timers;

use proc_macro::TokenStream;
use syn::{DeriveInput, parse_macro_input};

fn expand_derive(
    input: TokenStream,
    generate: impl FnOnce(&DeriveInput) -> syn::Result<proc_macro2::TokenStream>,
) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    generate(&input).unwrap_or_else(|error| error.to_compile_error()).into()
}

/// Derives a lab's parameter list from a struct's fields, and a `read` function that fills them in.
///
/// A field's name is the setting's ID, and its doc comment is the description that users see.
///
/// | attribute on a field | meaning |
/// |-|-|
/// | `#[count(3, 1..=7, "nodes")]` | an integer, with its default, range and optional unit |
/// | `#[span(100ms, 1ms..=10s)]` | a `Span`, with its default and range |
/// | `#[switch(on)]` | a `bool` that is `on` or `off` by default |
/// | `#[choice]` | an enum that derives `Choice` |
/// | `#[common]`, `#[common(10ms)]` | the setting of the same name in `sim::kit::common`, optionally with another default |
/// | `#[potholes]` | a struct that derives `Potholes` |
/// | `#[derived]` | not a setting; `read` gives the field its `Default` value |
/// | `#[live]` | the setting can change during a run |
/// | `#[unclamped]` | on `x_max`: it may be below `x_min`, to which it is otherwise raised |
/// | `#[once(&[(2, ParameterValue::Count(0))])]` | the default was 0 before revision 2 of the lab |
#[proc_macro_derive(
    Settings,
    attributes(common, count, span, switch, choice, live, once, unclamped, derived, potholes)
)]
pub fn settings(input: TokenStream) -> TokenStream {
    expand_derive(input, settings::derive_settings)
}

/// Derives a lab's list of potholes (deliberate bugs) from a struct with one `bool` field per bug. Each field becomes an on/off
/// parameter, and its `#[breaks(..)]` attribute gives the bug's title and the guarantees that it breaks.
#[proc_macro_derive(Potholes, attributes(breaks))]
pub fn potholes(input: TokenStream) -> TokenStream {
    expand_derive(input, settings::derive_pothole_switches)
}

/// Lets an enum be the type of a multiple-choice setting. It derives the list of choice names from the variants, and a parser for
/// those names.
///
/// The first choice is the default. `#[named("id")]` replaces a variant's kebab-case name, and `#[hidden]` leaves a variant out.
#[proc_macro_derive(Choice, attributes(named, hidden))]
pub fn choice(input: TokenStream) -> TokenStream {
    expand_derive(input, syntax_helpers::derive_choice_setting)
}

/// Derives `sim::Fact` for an enum of the events that nodes and clients report. Each variant gets a name, a list of values and a
/// sentence that describes it. A `#[transparent]` variant delegates to the fact that it wraps.
///
/// | attribute on a variant | meaning |
/// |-|-|
/// | `#[says("{me} stores {value}")]` | the sentence (required), as arguments of `format!` with the fields and `me` in scope |
/// | `#[named("id")]` | the fact's name; by default, the variant's name in kebab case |
/// | `#[values(term, index)]` | the values that lessons can match; by default, all the fields |
/// | `#[role(LEADER)]` | the `Role` that the actor has from now on |
/// | `#[matters]`, `#[minor]` | stepping by significant events stops here, or does not; by default, it stops at a new role |
#[proc_macro_derive(Fact, attributes(says, values, role, named, matters, minor, transparent))]
pub fn fact(input: TokenStream) -> TokenStream {
    expand_derive(input, facts::derive_fact)
}

/// Derives `sim::Message` for an enum of network messages. Each variant gets a kind (an ID based on its name), a display label
/// from `#[says(..)]`, and a longer description from `#[detail(..)]`.
///
/// | attribute on a variant | meaning |
/// |-|-|
/// | `#[says("write {value}")]` | the label, as arguments of `format!` with the fields in scope; by default, the kind |
/// | `#[detail("write {value} in term {term}")]` | the description; by default, the label |
/// | `#[named("id")]` | the kind; by default, the variant's name in kebab case |
/// | `#[asks]` | a request, which is drawn filled |
/// | `#[routine]` | background traffic, which is drawn fainter |
/// | `#[bytes(20)]` | the size on the wire; by default, the enum's own `#[bytes(..)]`, or else 100 |
#[proc_macro_derive(Message, attributes(says, detail, asks, routine, named, bytes))]
pub fn message(input: TokenStream) -> TokenStream {
    expand_derive(input, messages::derive_message)
}

/// Derives `Timer` for an enum, packing each value into a `u64`. The variant's index goes in the high bits, and its numeric
/// field, if it has one, in the low bits. With `#[kind_below(4)]` on the enum, the index takes the low 4 bits instead.
///
/// `#[shown]` on a variant draws the remaining time as an arc around the node. `#[named("id")]` replaces its kebab-case name.
///
/// `#[load]` marks a timer that generates background load. A timer named `think` needs no mark.
#[proc_macro_derive(Timer, attributes(named, shown, load, kind_below))]
pub fn timer(input: TokenStream) -> TokenStream {
    expand_derive(input, timers::derive_timer)
}

/// Derives the list of a lab's guarantees (`always`) and coverage goals (`sometimes`) from an enum.
///
/// | attribute on a variant | meaning |
/// |-|-|
/// | `#[always]` | a guarantee, whose violations the lab's monitor reports |
/// | `#[always("id")]` | the same, with an ID other than the variant's name in kebab case |
/// | `#[always(after_healing)]` | a guarantee that must hold only after all faults have healed |
/// | `#[always(only_claimed)]` | a guarantee that is checked only if the lab claims it |
/// | `#[sometimes]` | a coverage goal: a situation that some run of a sweep should reach |
/// | `#[sometimes(when = Fact::GaveUp { .. })]` | a goal that this fact reaches, if the monitor passes it to `report_coverage` |
#[proc_macro_derive(Invariants, attributes(always, sometimes))]
pub fn invariants(input: TokenStream) -> TokenStream {
    expand_derive(input, invariants::derive_invariants)
}

/// Derives the list of a run's metrics from a struct's fields.
///
/// Each field is an `f64` with a doc comment and an optional `#[unit("ms")]`.
#[proc_macro_derive(Measures, attributes(unit))]
pub fn measures(input: TokenStream) -> TokenStream {
    expand_derive(input, measures::derive_measures)
}

/// Derives event dispatch for the enum of a lab's nodes and clients, in which each variant wraps one actor's state.
///
/// It generates `handle(&mut self, event, context)`, which calls the state's own `handle`, and one accessor per variant:
/// `Server(Box<Server>)` gets `fn server(&self) -> Option<&Server>`, which suits `Cluster::running`. The enum must be in the
/// same module as the [`macro@protocol`] block, whose `Event` and `Context` aliases it uses.
///
/// `#[nodes(..)]` on the enum lists steps that run, in the order given, before a node (but not a client) handles an event:
///
/// - `work` keeps the node busy for the duration of the `processing_time` setting.
/// - `stop_on_disk_failure` aborts the node if the event is `DiskFailed`.
#[proc_macro_derive(Actor, attributes(nodes))]
pub fn actor(input: TokenStream) -> TokenStream {
    expand_derive(input, actors::derive_actor)
}

#[doc = include_str!("protocol/README.md")]
#[proc_macro_attribute]
pub fn protocol(options: TokenStream, block: TokenStream) -> TokenStream {
    protocol::expand_protocol(options.into(), block.into())
        .unwrap_or_else(|error| error.to_compile_error())
        .into()
}

/// Embeds the source code of the calling crate's labs, as the value of a `static` of type `&[sim::rules::LabSource]`.
///
/// A lab is a folder below `src` that has a `card.md`. The list is empty in WebAssembly, because the web app downloads source
/// code on demand.
#[proc_macro]
pub fn lab_sources(_: TokenStream) -> TokenStream {
    let expanded = sources::expand_lab_source_files().unwrap_or_else(|error| {
        let message = format!("cannot read this crate's source files: {error}");
        quote::quote!(compile_error!(#message))
    });
    expanded.into()
}

/// Derives `Display` from a `#[display("{node}.{number}")]` attribute on a struct, or on each variant of an enum. The attribute
/// takes the arguments of `format!`, with the fields in scope. A single unnamed field is called `it`.
#[proc_macro_derive(Display, attributes(display))]
pub fn display(input: TokenStream) -> TokenStream {
    expand_derive(input, display::derive_display)
}

/// Derives `ToValue`, so that a type can be a field of a fact. The value is the type's `Display` text, unless an attribute such
/// as `#[value(self.0)]` gives another.
#[proc_macro_derive(ToValue, attributes(value))]
pub fn to_value(input: TokenStream) -> TokenStream {
    expand_derive(input, display::derive_to_value)
}
