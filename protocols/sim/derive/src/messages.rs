//! `#[derive(Message)]`: generates each message's kind, display labels and size.

use crate::syntax_helpers::{
    attribute_args, enum_variants, match_arms_from_attribute, variant_id_tokens, variant_pattern_and_bindings,
};
use proc_macro2::TokenStream;
use quote::quote;
use syn::DeriveInput;

pub fn derive_message(input: &DeriveInput) -> syn::Result<TokenStream> {
    let variants = enum_variants(input)?;
    let this = &input.ident;
    let (mut kinds, mut labels, mut details) = (Vec::new(), Vec::new(), Vec::new());
    for variant in &variants {
        let (pattern, _) = variant_pattern_and_bindings(variant);
        let name = variant_id_tokens(variant);
        kinds.push(quote!(#pattern => { #name }));
        labels.push(match attribute_args(&variant.attrs, "says") {
            Some(says) => quote!(#pattern => ::std::format!(#says)),
            None => quote!(#pattern => ::std::string::ToString::to_string(#name)),
        });
        if let Some(detail) = attribute_args(&variant.attrs, "detail") {
            details.push(quote!(#pattern => ::std::format!(#detail)));
        }
    }
    let (asks, routine) = (
        match_arms_from_attribute(&variants, "asks", &quote!(true)),
        match_arms_from_attribute(&variants, "routine", &quote!(true)),
    );
    let bytes = match_arms_from_attribute(&variants, "bytes", &quote!(100));
    let usual = attribute_args(&input.attrs, "bytes").unwrap_or_else(|| quote!(100));
    Ok(quote! {
        #[allow(unused_variables, unreachable_patterns, reason = "a label does not have to mention every field")]
        impl ::sim::Message for #this {
            fn kind(&self) -> &'static str {
                match self { #(#kinds)* }
            }

            fn asks(&self) -> bool {
                match self { #(#asks)* _ => false }
            }

            fn label(&self) -> ::std::string::String {
                match self { #(#labels,)* }
            }

            fn detail(&self) -> ::std::string::String {
                match self { #(#details,)* _ => ::sim::Message::label(self) }
            }

            fn bytes(&self) -> u32 {
                match self { #(#bytes)* _ => #usual }
            }

            fn routine(&self) -> bool {
                match self { #(#routine)* _ => false }
            }
        }
    })
}
