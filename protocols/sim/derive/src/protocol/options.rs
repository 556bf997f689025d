//! Parses the options of `#[sim::protocol(..)]`, and fills in those that the standard layout implies.

use proc_macro2::{Span, TokenStream};
use quote::ToTokens;
use std::collections::BTreeMap;
use syn::parse::{Parse, ParseStream};
use syn::punctuated::Punctuated;
use syn::{Error, Expr, Ident, LitStr, Token, parenthesized};

/// The default value of each `#[sim::protocol(..)]` option that has one. It is the path of the corresponding item in a lab with
/// the standard module layout.
const DEFAULT_ITEM_PATH_BY_OPTION: &[(&str, &str)] = &[
    ("about", "lab::ABOUT"),
    ("arrangement", "lab::canvas_layout"),
    ("by_hand", "client::to_user_command"),
    ("card", "\"card.md\""),
    ("cast", "lab::actor_roles"),
    ("claims", "lab::claimed_guarantees"),
    ("fact", "Fact"),
    ("faults", "lab::fault_model"),
    ("figures", "figures"),
    ("glossary", "glossary::of_lab!(lab::ABOUT.id)"),
    ("invariants", "invariants::Invariant"),
    ("measure", "measure::measure"),
    ("measures", "measure::Measures"),
    ("monitor", "monitor::Monitor"),
    ("names", "names::DISPLAY_NAMES"),
    ("plots", "measure::PLOTS"),
    ("scan", "scan::find_violations"),
    ("setting_warnings", "notes::setting_warnings"),
    ("settings", "Settings"),
    ("strips", "view::state_panels"),
    ("timer", "Timer"),
    ("verbs", "lab::USER_COMMANDS"),
    ("view", "view::describe_actor"),
    ("whiteboard", "whiteboard::draw"),
];

/// The `#[sim::protocol(..)]` options that set the field of the same name in the lab's `LabDescription`.
pub const LAB_METADATA_OPTIONS: &[&str] =
    &["id", "title", "subtitle", "family", "source", "summary", "revision", "lesson", "model", "version"];

/// The options that set a field of `LabInfo` to a list of strings.
pub const LIST_VALUED_OPTIONS: &[&str] = &["lies", "quick", "no_load_settings", "roles"];

/// The `#[sim::protocol(..)]` options that have no default value, other than those in [`LAB_METADATA_OPTIONS`] and
/// [`LIST_VALUED_OPTIONS`].
const MISC_OPTIONS_WITHOUT_DEFAULT: &[&str] = &[
    "bend",
    "clients",
    "code_words",
    "lies_beyond",
    "lies_drawn",
    "mesh",
    "nodes",
    "overlooked",
    "parse_verb",
    "relations",
    "sites",
    "spares",
    "withholds",
];

/// The parsed options of a `#[sim::protocol(..)]` attribute, as a map from name to value. The shorthand `standard_layout` is
/// expanded into the options that it stands for.
pub struct ProtocolOptions(BTreeMap<String, TokenStream>);

impl ProtocolOptions {
    pub fn get(&self, name: &str) -> Option<&TokenStream> {
        self.0.get(name)
    }

    /// Sets an option, replacing its value if it has one.
    pub fn set(&mut self, name: &str, value: TokenStream) {
        self.0.insert(name.to_owned(), value);
    }
}

impl Parse for ProtocolOptions {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let (mut values, mut layout, mut omitted) = (BTreeMap::new(), None, Vec::new());
        while !input.is_empty() {
            let name: Ident = input.parse()?;
            if name == "standard_layout" {
                layout = Some(name.span());
            } else if name == "without" {
                let list;
                parenthesized!(list in input);
                omitted.extend(Punctuated::<Ident, Token![,]>::parse_terminated(&list)?);
            } else if values.insert(name.to_string(), parse_option_value(&name, input)?).is_some() {
                return Err(Error::new(name.span(), format!("`{name}` is given twice")));
            }
            if !input.is_empty() {
                input.parse::<Token![,]>()?;
            }
        }
        for name in &omitted {
            if layout.is_none() || default_item_path_for_option(name).is_none() {
                let message = format!(
                    "`without` removes parts of `standard_layout`: {}",
                    option_names_with_defaults().join(", ")
                );
                return Err(Error::new(name.span(), message));
            }
        }
        if let Some(span) = layout {
            for (name, path) in DEFAULT_ITEM_PATH_BY_OPTION {
                if !values.contains_key(*name) && !omitted.iter().any(|omitted| omitted == name) {
                    values.insert((*name).to_owned(), tokenize_with_span(path, span)?);
                }
            }
        }
        Ok(Self(values))
    }
}

/// Parses the `= value` after the option `name`. If it is omitted, returns the option's default in the standard layout, or an
/// error if the option has no default.
fn parse_option_value(name: &Ident, input: ParseStream<'_>) -> syn::Result<TokenStream> {
    let mut known = [
        &option_names_with_defaults(),
        LAB_METADATA_OPTIONS,
        LIST_VALUED_OPTIONS,
        MISC_OPTIONS_WITHOUT_DEFAULT,
    ]
    .concat();
    if !known.iter().any(|known| name == known) {
        known.sort_unstable();
        let known = known.join(", ");
        let message =
            format!("unknown option `{name}`; expected standard_layout, without(..) or one of: {known}");
        return Err(Error::new(name.span(), message));
    }
    if input.parse::<Option<Token![=]>>()?.is_some() {
        return Ok(input.parse::<Expr>()?.into_token_stream());
    }
    match default_item_path_for_option(name) {
        Some(path) => tokenize_with_span(path, name.span()),
        None => Err(Error::new(name.span(), format!("this option needs a value: `{name} = ...`"))),
    }
}

fn option_names_with_defaults() -> Vec<&'static str> {
    DEFAULT_ITEM_PATH_BY_OPTION.iter().map(|(name, _)| *name).collect()
}

fn default_item_path_for_option(name: &Ident) -> Option<&'static str> {
    DEFAULT_ITEM_PATH_BY_OPTION.iter().find(|(part, _)| name == part).map(|(_, path)| *path)
}

/// Tokenises `code` so that an error in it, such as a missing module, points at the option that asked for it.
fn tokenize_with_span(code: &str, span: Span) -> syn::Result<TokenStream> {
    LitStr::new(code, span).parse()
}
