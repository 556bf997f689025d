//! `#[derive(Timer)]`: generates each timer's name and its packed `u64` for the kernel. That number is part of a
//! run's hash.

use crate::syntax_helpers::{
    attribute_args, enum_variants, find_attribute, variant_id_tokens, variant_pattern_and_bindings,
};
use proc_macro2::TokenStream;
use quote::quote;
use syn::{DeriveInput, LitInt};

/// The position of the lowest bit of the variant index in a timer that is packed into a `u64`. The variant's numeric field
/// occupies the bits below.
const TIMER_KIND_BIT_OFFSET: u32 = 56;

pub fn derive_timer(input: &DeriveInput) -> syn::Result<TokenStream> {
    let variants = enum_variants(input)?;
    let this = &input.ident;
    let numbered = variants.iter().any(|variant| !variant.fields.is_empty());
    // Rotating left by this many bits moves the kind from the top of the word to the bottom.
    let rotation_bits: u32 = match attribute_args(&input.attrs, "kind_below") {
        Some(bits) => syn::parse2::<LitInt>(bits)?.base10_parse()?,
        None => 0,
    };
    let shift = match rotation_bits {
        0 if numbered => TIMER_KIND_BIT_OFFSET,
        0 => 0,
        _ => u64::BITS - rotation_bits,
    };
    let (mut packed, mut unpacked, mut shown) = (Vec::new(), Vec::new(), Vec::new());
    for (at, variant) in (0u64..).zip(&variants) {
        let (pattern, fields) = variant_pattern_and_bindings(variant);
        let kind = at << shift;
        let ident = &variant.ident;
        match &fields[..] {
            [] => {
                packed.push(quote!(#pattern => #kind));
                unpacked.push(quote!(#at => Self::#ident));
            }
            [number] => {
                packed.push(quote!(#pattern => #kind | ::core::primitive::u64::from(#number)));
                unpacked.push(quote!(#at => Self::#ident(number.try_into().unwrap_or_default())));
            }
            _ => return Err(syn::Error::new(ident.span(), "a timer can carry at most one number")),
        }
        if find_attribute(&variant.attrs, "shown").is_some() {
            shown.push(quote!(Self::#ident { .. }));
        }
    }
    let Some(first) = unpacked.first().cloned() else {
        return Err(syn::Error::new(this.span(), "declare at least one timer"));
    };
    let first: TokenStream = first.into_iter().skip(3).collect();
    let names: Vec<_> = variants.iter().map(|variant| variant_id_tokens(variant)).collect();
    let shown = if shown.is_empty() { quote!(false) } else { quote!(::core::matches!(self, #(#shown)|*)) };
    let load = variants.iter().filter(|variant| find_attribute(&variant.attrs, "load").is_some());
    let load = load.map(|variant| &variant.ident);
    Ok(quote! {
        impl #this {
            /// The timers' names, as used by the `fire` command.
            pub const NAMES: &'static [&'static str] = &[#(#names),*];
        }

        impl ::sim::protocol::Timer for #this {
            fn pack(self) -> u64 {
                let packed: u64 = match self { #(#packed),* };
                packed.rotate_left(#rotation_bits)
            }

            fn unpack(packed: u64) -> Self {
                let packed = packed.rotate_right(#rotation_bits);
                let (kind, number) = if #shift == 0 { (packed, 0) } else { (packed >> #shift, packed & ((1 << #shift) - 1)) };
                let _ = number;
                match kind { #(#unpacked,)* _ => #first }
            }

            fn name(self) -> &'static str {
                let kind = ::sim::protocol::Timer::pack(self).rotate_right(#rotation_bits) >> #shift;
                ::core::primitive::usize::try_from(kind).ok().and_then(|at| Self::NAMES.get(at)).copied().unwrap_or_default()
            }

            fn shown(self) -> bool {
                #shown
            }

            fn is_load(self) -> bool {
                ::sim::protocol::Timer::name(self) == "think" #(|| ::core::matches!(self, Self::#load { .. }))*
            }

            fn all_names() -> &'static [&'static str] {
                Self::NAMES
            }
        }
    })
}
