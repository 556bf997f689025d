//! `#[derive(Display)]` and `#[derive(ToValue)]`: generate the text of a lab's small types, and their values in facts.

use crate::syntax_helpers::{attribute_args, variant_pattern_and_bindings};
use proc_macro2::{Span, TokenStream};
use quote::quote;
use syn::{Attribute, Data, DeriveInput, Error, Fields, Ident};

/// A pattern that binds a struct's fields by name, or the first field of a tuple struct as `it`.
fn field_binding_pattern(fields: &Fields) -> TokenStream {
    match fields {
        Fields::Unnamed(_) => quote!(Self(it, ..)),
        _ => {
            let names = fields.iter().map(|field| &field.ident);
            quote!(Self { #(#names),* })
        }
    }
}

pub fn derive_display(input: &DeriveInput) -> syn::Result<TokenStream> {
    let (this, formatter) = (&input.ident, Ident::new("formatter", Span::mixed_site()));
    let arm = |pattern: TokenStream, attributes: &[Attribute], name: &Ident| {
        let format = attribute_args(attributes, "display")
            .ok_or_else(|| Error::new(name.span(), "add a format string: #[display(\"{node}.{number}\")]"))?;
        Ok(quote!(#pattern => ::core::write!(#formatter, #format)))
    };
    let arms: syn::Result<Vec<_>> = match &input.data {
        Data::Struct(data) => {
            arm(field_binding_pattern(&data.fields), &input.attrs, this).map(|arm| vec![arm])
        }
        Data::Enum(data) => data
            .variants
            .iter()
            .map(|it| arm(variant_pattern_and_bindings(it).0, &it.attrs, &it.ident))
            .collect(),
        Data::Union(_) => Err(Error::new(this.span(), "this can only be derived for a struct or an enum")),
    };
    let arms = arms?;
    Ok(quote! {
        #[allow(unused_variables, reason = "the text does not have to mention every field")]
        impl ::core::fmt::Display for #this {
            fn fmt(&self, #formatter: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                match self { #(#arms,)* }
            }
        }
    })
}

pub fn derive_to_value(input: &DeriveInput) -> syn::Result<TokenStream> {
    let this = &input.ident;
    let value = match attribute_args(&input.attrs, "value") {
        Some(value) => quote!(::sim::trace::timeline_data::ToValue::to_value(&(#value))),
        None => quote!(::sim::trace::timeline_data::Value::from(&*::std::string::ToString::to_string(self))),
    };
    Ok(quote! {
        impl ::sim::trace::timeline_data::ToValue for #this {
            fn to_value(&self) -> ::sim::trace::timeline_data::Value {
                #value
            }
        }
    })
}
