//! `#[derive(Settings)]` and `#[derive(Potholes)]`: generate a lab's parameters from the fields that hold their
//! values.

use crate::syntax_helpers::{
    attribute_args, attribute_tokens, concat_lists, find_attribute, named_fields, required_doc,
};
use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::parse::{Parse, ParseStream, Parser};
use syn::punctuated::Punctuated;
use syn::{DeriveInput, Expr, Field, Ident, Lit, LitStr, Token, Type};

/// An integer or duration literal: `4`, `150ms`, `60s`.
#[derive(Clone, Copy)]
enum CountOrDurationLiteral {
    Count(i64),
    DurationNanos(u64),
}

impl Parse for CountOrDurationLiteral {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let minus = input.parse::<Option<Token![-]>>()?.is_some();
        let lit: Lit = input.parse()?;
        let wrong =
            || syn::Error::new(lit.span(), "expected an integer, or a duration such as 20us, 150ms or 3s");
        let Lit::Int(number) = &lit else { return Err(wrong()) };
        let digits: u64 = number.base10_parse()?;
        let nanos = match number.suffix() {
            "" => {
                let count = i64::try_from(digits).map_err(|_| wrong())?;
                return Ok(CountOrDurationLiteral::Count(if minus { -count } else { count }));
            }
            "ns" => 1,
            "us" => 1_000,
            "ms" => 1_000_000,
            "s" => 1_000_000_000,
            _ => return Err(wrong()),
        };
        digits.checked_mul(nanos).map(CountOrDurationLiteral::DurationNanos).ok_or_else(wrong)
    }
}

impl CountOrDurationLiteral {
    fn parameter_value_tokens(self) -> TokenStream {
        match self {
            CountOrDurationLiteral::Count(count) => quote!(::sim::ParameterValue::Count(#count)),
            CountOrDurationLiteral::DurationNanos(nanos) => {
                quote!(::sim::ParameterValue::Span(::sim::Span(#nanos)))
            }
        }
    }

    fn bare_literal_tokens(self) -> TokenStream {
        match self {
            CountOrDurationLiteral::Count(count) => quote!(#count),
            CountOrDurationLiteral::DurationNanos(nanos) => quote!(::sim::Span(#nanos)),
        }
    }
}

/// The default, range and optional unit of a parameter, such as `4, 1..=8, "nodes"`.
struct RangeAttributeArgs {
    default: CountOrDurationLiteral,
    min: CountOrDurationLiteral,
    max: CountOrDurationLiteral,
    unit: Option<LitStr>,
}

impl Parse for RangeAttributeArgs {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let default = input.parse()?;
        input.parse::<Token![,]>()?;
        let min = input.parse()?;
        input.parse::<Token![..=]>()?;
        let max = input.parse()?;
        let unit = if input.parse::<Option<Token![,]>>()?.is_some() { Some(input.parse()?) } else { None };
        Ok(RangeAttributeArgs { default, min, max, unit })
    }
}

/// Generates two expressions for a field of a settings struct: the definition of its `Parameter`, and the code that reads its
/// value. Returns `None` for a field marked `#[derived]`, which is computed from other settings and so has no parameter.
fn generate_field_parameter_exprs(
    name: &Ident,
    field: &Field,
    all_fields: &[(&Ident, &Field)],
) -> syn::Result<Option<(TokenStream, TokenStream)>> {
    let (id, kind, attributes) = (name.to_string(), &field.ty, &field.attrs);
    let doc = || required_doc(attributes, name);
    let (mut definition, mut read);
    if let Some(args) = attribute_args(attributes, "common") {
        let known = Ident::new(&id.to_uppercase(), name.span());
        definition = quote!(::sim::kit::common::#known);
        if !args.is_empty() {
            let value = CountOrDurationLiteral::parse.parse2(args)?.parameter_value_tokens();
            definition = quote!(#definition.with_default(#value));
        }
        read = quote!(::sim::kit::Setting::read(parameters, #id));
    } else if let Some(args) = attribute_args(attributes, "count") {
        let (RangeAttributeArgs { default, min, max, unit }, doc) =
            (RangeAttributeArgs::parse.parse2(args)?, doc()?);
        let (default, min, max) =
            (default.bare_literal_tokens(), min.bare_literal_tokens(), max.bare_literal_tokens());
        let unit = unit.map_or_else(|| quote!(""), |unit| quote!(#unit));
        definition = quote!(::sim::Parameter::integer(#id, #default, #min, #max, #unit, #doc));
        read = quote!(::sim::kit::Setting::read(parameters, #id));
    } else if let Some(args) = attribute_args(attributes, "span") {
        let (RangeAttributeArgs { default, min, max, .. }, doc) =
            (RangeAttributeArgs::parse.parse2(args)?, doc()?);
        let (default, min, max) =
            (default.bare_literal_tokens(), min.bare_literal_tokens(), max.bare_literal_tokens());
        definition = quote!(::sim::Parameter::span(#id, #default, #min, #max, #doc));
        read = quote!(::sim::kit::Setting::read(parameters, #id));
    } else if let Some(args) = attribute_args(attributes, "switch") {
        let word: Ident = syn::parse2(args)?;
        let on = match &*word.to_string() {
            "on" => true,
            "off" => false,
            _ => return Err(syn::Error::new(word.span(), "expected on or off")),
        };
        let doc = doc()?;
        definition = quote!(::sim::Parameter::switch(#id, #on, #doc));
        read = quote!(::sim::kit::Setting::read(parameters, #id));
    } else if find_attribute(attributes, "choice").is_some() {
        let doc = doc()?;
        definition = quote!(::sim::Parameter::choice(#id, <#kind>::WORDS, #doc));
        read = quote!(<#kind>::read(parameters, #id));
    } else {
        let wrong = "declare the setting's type with #[count(5, 1..=9, \"nodes\")], #[span(150ms, 0s..=10s)], \
             #[switch(on)], #[choice] or #[common(10ms)], or mark it as #[derived] from other settings";
        return if find_attribute(attributes, "derived").is_some() {
            Ok(None)
        } else {
            Err(syn::Error::new(name.span(), wrong))
        };
    }
    if find_attribute(attributes, "live").is_some() {
        definition = quote!(#definition.changeable_during_run());
    }
    if let Some(earlier) = attribute_args(attributes, "once") {
        definition = quote!(#definition.with_earlier_defaults(#earlier));
    }
    // Clamp `x_max` so that it is never below `x_min`.
    if let Some(min) = id.strip_suffix("_max").map(|stem| format!("{stem}_min"))
        && all_fields.iter().any(|(name, _)| **name == min)
        && find_attribute(attributes, "unclamped").is_none()
    {
        read = quote!(::core::cmp::Ord::max(#read, ::sim::kit::Setting::read(parameters, #min)));
    }
    Ok(Some((definition, read)))
}

/// Generates the `LabSettings` impl for a settings struct. Fields with conventional names, such as `latency_min` and
/// `latency_max`, override the trait's defaults.
fn generate_lab_settings_impl(
    type_name: &Ident,
    all_fields: &[(&Ident, &Field)],
    potholes_type: Option<&TokenStream>,
) -> TokenStream {
    let has = |wanted: &str, ty: &str| {
        let is_type = |field: &Field| matches!(&field.ty, Type::Path(it) if it.path.segments.last().is_some_and(|last| last.ident == ty));
        all_fields.iter().any(|(name, field)| *name == wanted && is_type(field))
    };
    let range = |method: TokenStream, stem: &str| {
        let (min, max) = (format_ident!("{stem}_min"), format_ident!("{stem}_max"));
        let has_both = has(&min.to_string(), "Span") && has(&max.to_string(), "Span");
        has_both.then(|| quote!(fn #method(&self) -> (::sim::Span, ::sim::Span) { (self.#min, self.#max) }))
    };
    let (latency, sync_latency) = (range(quote!(latency), "latency"), range(quote!(sync_latency), "sync"));
    let potholes = potholes_type.map(|it| quote!(const POTHOLES: &'static [::sim::lab::Pothole] = #it::ALL;));
    let no_load_settings = has("load", "bool").then(|| {
        quote!(
            const NO_LOAD_SETTINGS: &'static [&'static str] = &["load=off"];
        )
    });
    quote! {
        impl ::sim::kit::LabSettings for #type_name {
            #potholes
            #no_load_settings
            #latency
            #sync_latency

            fn of(parameters: &::sim::Parameters) -> Self {
                Self::read(parameters)
            }
        }
    }
}

pub fn derive_settings(input: &DeriveInput) -> syn::Result<TokenStream> {
    let (type_name, all_fields) = (&input.ident, named_fields(input)?);
    let (mut definition, mut read, mut potholes) = (Vec::new(), Vec::new(), None);
    for (name, field) in &all_fields {
        if find_attribute(&field.attrs, "potholes").is_some() {
            let kind = &field.ty;
            potholes = Some(quote!(<#kind>));
            read.push(quote!(#name: <#kind>::read(parameters)));
            continue;
        }
        match generate_field_parameter_exprs(name, field, &all_fields)? {
            Some((parameter, value)) => {
                definition.push(parameter);
                read.push(quote!(#name: #value));
            }
            None => read.push(quote!(#name: ::core::default::Default::default())),
        }
    }
    let parameters = potholes.iter().fold(quote!(&[#(#definition),*]), |list, next| {
        concat_lists(quote!(::sim::Parameter), list, quote!(#next::PARAMETERS))
    });
    let lab_settings = generate_lab_settings_impl(type_name, &all_fields, potholes.as_ref());
    Ok(quote! {
        #lab_settings

        impl #type_name {
            /// All parameters, with the potholes last.
            pub const PARAMETERS: &'static [::sim::Parameter] = #parameters;

            /// Reads the settings from the current parameter values.
            pub fn read(parameters: &::sim::Parameters) -> Self {
                Self { #(#read),* }
            }
        }
    })
}

/// Parses the `#[breaks(..)]` attribute of a field that turns on an injected bug, such as `#[breaks("Forget votes",
/// Invariant::OneVote)]`. Returns the bug's title, and an expression for the name of each guarantee that it breaks.
fn parse_broken_guarantees_attribute(field: &Field, name: &Ident) -> syn::Result<(LitStr, Vec<TokenStream>)> {
    let Some(attribute) = find_attribute(&field.attrs, "breaks") else {
        let wrong = "add the pothole's title and what it breaks: #[breaks(\"Forget votes\", Invariant::OneVote, \
             \"linearizable\")]";
        return Err(syn::Error::new(name.span(), wrong));
    };
    let parse = |input: ParseStream<'_>| {
        let title = input.parse()?;
        input.parse::<Token![,]>()?;
        Ok((title, Punctuated::<Expr, Token![,]>::parse_terminated(input)?))
    };
    let (title, broken) = parse.parse2(attribute_tokens(attribute))?;
    let name = |broken: &Expr| match broken {
        Expr::Lit(_) => quote!(#broken),
        _ => quote!(#broken.name()),
    };
    Ok((title, broken.iter().map(name).collect()))
}

pub fn derive_pothole_switches(input: &DeriveInput) -> syn::Result<TokenStream> {
    let type_name = &input.ident;
    let (mut names, mut parameters, mut potholes) = (Vec::new(), Vec::new(), Vec::new());
    for (name, field) in named_fields(input)? {
        let (id, doc) = (name.to_string(), required_doc(&field.attrs, name)?);
        let (title, broken) = parse_broken_guarantees_attribute(field, name)?;
        let set = format!("{id}=on");
        parameters.push(quote!(::sim::Parameter::pothole(#id, #doc)));
        potholes.push(quote! {
            ::sim::lab::Pothole { id: #id, set: #set, title: #title, breaks: &[#(#broken),*] }
        });
        names.push((name, id));
    }
    let read = names.iter().map(|(name, id)| quote!(#name: parameters.is_pothole_on(#id)));
    Ok(quote! {
        impl #type_name {
            /// One switch per pothole.
            pub const PARAMETERS: &'static [::sim::Parameter] = &[#(#parameters),*];
            /// Each pothole's title and the guarantees that it breaks.
            pub const ALL: &'static [::sim::lab::Pothole] = &[#(#potholes),*];

            /// Reads which potholes are switched on.
            pub fn read(parameters: &::sim::Parameters) -> Self {
                Self { #(#read),* }
            }
        }
    })
}
