//! `#[derive(Measures)]`: generates one metric per field of a struct.

use crate::syntax_helpers::{attribute_args, named_fields, required_doc};
use proc_macro2::TokenStream;
use quote::quote;
use syn::DeriveInput;

pub fn derive_measures(input: &DeriveInput) -> syn::Result<TokenStream> {
    let this = &input.ident;
    let (mut all, mut names) = (Vec::new(), Vec::new());
    for (name, field) in named_fields(input)? {
        let (id, doc) = (name.to_string(), required_doc(&field.attrs, name)?);
        let unit = attribute_args(&field.attrs, "unit").unwrap_or_else(|| quote!(""));
        all.push(quote!(::sim::lab::MeasureSpec { id: #id, unit: #unit, doc: #doc }));
        names.push(name);
    }
    Ok(quote! {
        impl #this {
            /// The ID, unit and description of each metric, in field order.
            pub const ALL: &'static [::sim::lab::MeasureSpec] = &[#(#all),*];
        }

        impl ::core::convert::From<#this> for ::std::vec::Vec<f64> {
            fn from(measured: #this) -> Self {
                ::std::vec![#(measured.#names),*]
            }
        }
    })
}
