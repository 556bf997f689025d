//! `#[derive(Fact)]`: generates each fact's name, values and user-facing sentence.

use crate::syntax_helpers::{
    attribute_args, enum_variants, find_attribute, variant_id_tokens, variant_pattern_and_bindings,
};
use proc_macro2::{Span, TokenStream};
use quote::quote;
use syn::punctuated::Punctuated;
use syn::{DeriveInput, Expr, Ident, Token, Variant, parse::Parser};

/// Returns the expressions for the values that a fact variant records. They are the arguments of its `#[values(..)]` attribute
/// or, if it has none, all its fields in order.
fn field_value_expressions(variant: &Variant, fields: &[Ident]) -> syn::Result<Vec<TokenStream>> {
    let Some(args) = attribute_args(&variant.attrs, "values") else {
        return Ok(fields.iter().map(|field| quote!(#field)).collect());
    };
    let args = Punctuated::<Expr, Token![,]>::parse_terminated.parse2(args)?;
    Ok(args.iter().map(|value| quote!(#value)).collect())
}

pub fn derive_fact(input: &DeriveInput) -> syn::Result<TokenStream> {
    let variants = enum_variants(input)?;
    let this = &input.ident;
    let me = Ident::new("me", Span::call_site());
    let (mut names, mut all_values, mut sentences) = (Vec::new(), Vec::new(), Vec::new());
    let (mut roles, mut matters) = (Vec::new(), Vec::new());
    for variant in &variants {
        let (pattern, fields) = variant_pattern_and_bindings(variant);
        if let Some(attribute) = find_attribute(&variant.attrs, "transparent") {
            let [inner] = &fields[..] else {
                return Err(syn::Error::new_spanned(
                    attribute,
                    "a transparent fact must have exactly one field, which is another fact",
                ));
            };
            names.push(quote!(#pattern => ::sim::Fact::name(#inner)));
            all_values.push(quote!(#pattern => ::sim::Fact::values(#inner)));
            sentences.push(quote!(#pattern => ::sim::Fact::sentence(#inner, #me)));
            roles.push(quote!(#pattern => ::sim::Fact::role(#inner)));
            matters.push(quote!(#pattern => ::sim::Fact::matters(#inner)));
            continue;
        }
        let name = variant_id_tokens(variant);
        names.push(quote!(#pattern => #name));
        let values = field_value_expressions(variant, &fields)?;
        all_values.push(quote! {
            #pattern => [#(::sim::trace::timeline_data::ToValue::to_value(&(#values))),*].into_iter().collect()
        });
        let Some(says) = attribute_args(&variant.attrs, "says") else {
            let wrong = "add the sentence that describes this fact: #[says(\"{me} becomes the leader\")]";
            return Err(syn::Error::new(variant.ident.span(), wrong));
        };
        sentences.push(quote!(#pattern => ::std::format!(#says)));
        let role = attribute_args(&variant.attrs, "role");
        // A fact that changes a role is significant, unless it is marked `minor` or gives its own condition.
        let minor = role.is_none() || find_attribute(&variant.attrs, "minor").is_some();
        match attribute_args(&variant.attrs, "matters") {
            Some(when) if !when.is_empty() => matters.push(quote!(#pattern => #when)),
            None if minor => {}
            _ => matters.push(quote!(#pattern => true)),
        }
        roles.extend(role.map(|role| quote!(#pattern => ::core::convert::Into::into(#role))));
    }
    Ok(quote! {
        #[allow(unused_variables, unreachable_patterns, reason = "a sentence does not have to mention every value")]
        impl ::sim::Fact for #this {
            fn name(&self) -> &'static str {
                match self { #(#names,)* }
            }

            fn values(&self) -> ::sim::protocol::FactValues {
                match self { #(#all_values,)* }
            }

            fn role(&self) -> ::core::option::Option<::sim::trace::timeline_data::Role> {
                match self { #(#roles,)* _ => ::core::option::Option::None }
            }

            fn sentence(&self, #me: ::sim::ActorId) -> ::std::string::String {
                match self { #(#sentences,)* }
            }

            fn matters(&self) -> bool {
                match self { #(#matters,)* _ => false }
            }
        }
    })
}
