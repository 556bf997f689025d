//! Helpers for reading names, attributes and doc comments from the input, and `#[derive(Choice)]`.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Attribute, Data, DeriveInput, Expr, ExprLit, Fields, Ident, Lit, Meta, Variant};

/// Converts a name to kebab case: `GiveUp` becomes `give-up`.
pub fn to_kebab_case(name: &Ident) -> String {
    let mut out = String::new();
    for (at, letter) in name.to_string().chars().enumerate() {
        if letter.is_uppercase() && at > 0 {
            out.push('-');
        }
        out.extend(letter.to_lowercase());
    }
    out
}

/// Finds the attribute with the given name.
pub fn find_attribute<'a>(attributes: &'a [Attribute], name: &str) -> Option<&'a Attribute> {
    attributes.iter().find(|attribute| attribute.path().is_ident(name))
}

/// The tokens inside an attribute's parentheses. Empty if it has none.
pub fn attribute_tokens(attribute: &Attribute) -> TokenStream {
    match &attribute.meta {
        Meta::List(list) => list.tokens.clone(),
        _ => TokenStream::new(),
    }
}

/// The arguments of the attribute with the given name, if it is present.
pub fn attribute_args(attributes: &[Attribute], name: &str) -> Option<TokenStream> {
    find_attribute(attributes, name).map(attribute_tokens)
}

/// The doc comment joined into one line, for display to users.
pub fn doc_text(attributes: &[Attribute]) -> String {
    let line = |attribute: &Attribute| match &attribute.meta {
        Meta::NameValue(pair) if pair.path.is_ident("doc") => match &pair.value {
            Expr::Lit(ExprLit { lit: Lit::Str(text), .. }) => Some(text.value().trim().to_owned()),
            _ => None,
        },
        _ => None,
    };
    attributes.iter().filter_map(line).collect::<Vec<_>>().join(" ").trim().to_owned()
}

/// The doc comment joined into one line, or an error at `error_location` if there is none.
pub fn required_doc(attributes: &[Attribute], error_location: &Ident) -> syn::Result<String> {
    let doc = doc_text(attributes);
    if doc.is_empty() {
        return Err(syn::Error::new(
            error_location.span(),
            "add a doc comment: it is the description that users see",
        ));
    }
    Ok(doc)
}

/// The variants of an enum.
pub fn enum_variants(input: &DeriveInput) -> syn::Result<Vec<&Variant>> {
    match &input.data {
        Data::Enum(data) => Ok(data.variants.iter().collect()),
        _ => Err(syn::Error::new(input.ident.span(), "this can only be derived for an enum")),
    }
}

/// The named fields of a struct.
pub fn named_fields(input: &DeriveInput) -> syn::Result<Vec<(&Ident, &syn::Field)>> {
    match &input.data {
        Data::Struct(data) => {
            Ok(data.fields.iter().filter_map(|field| Some((field.ident.as_ref()?, field))).collect())
        }
        _ => Err(syn::Error::new(input.ident.span(), "this can only be derived for a struct")),
    }
}

/// Returns a pattern that binds every field of `variant`, and the names that it binds. A single unnamed field is called `it`, and
/// several are called `it0`, `it1` and so on.
pub fn variant_pattern_and_bindings(variant: &Variant) -> (TokenStream, Vec<Ident>) {
    let name = &variant.ident;
    match &variant.fields {
        Fields::Named(fields) => {
            let names: Vec<Ident> = fields.named.iter().filter_map(|field| field.ident.clone()).collect();
            (quote!(Self::#name { #(#names),* }), names)
        }
        Fields::Unnamed(fields) => {
            let one = fields.unnamed.len() == 1;
            let name_of = |at| if one { "it".to_owned() } else { format!("it{at}") };
            let names: Vec<Ident> = (0..fields.unnamed.len())
                .map(|at| Ident::new(&name_of(at), proc_macro2::Span::call_site()))
                .collect();
            (quote!(Self::#name(#(#names),*)), names)
        }
        Fields::Unit => (quote!(Self::#name), Vec::new()),
    }
}

/// Returns an expression for the string that identifies an enum variant. It is the argument of the variant's `#[named(..)]`
/// attribute, or else its name in kebab case, such as `"give-up"`.
pub fn variant_id_tokens(variant: &Variant) -> TokenStream {
    attribute_args(&variant.attrs, "named").unwrap_or_else(|| {
        let name = to_kebab_case(&variant.ident);
        quote!(#name)
    })
}

/// Generates a match arm for each variant that has the attribute called `attribute`. The arm binds the variant's fields and
/// evaluates the attribute's argument, or `default_value` if the attribute has no argument.
pub fn match_arms_from_attribute(
    variants: &[&Variant],
    attribute: &str,
    default_value: &TokenStream,
) -> Vec<TokenStream> {
    let arm = |variant: &&Variant| {
        let args = attribute_args(&variant.attrs, attribute)?;
        let (pattern, _) = variant_pattern_and_bindings(variant);
        let args = if args.is_empty() { default_value.clone() } else { args };
        Some(quote!(#pattern => { #args }))
    };
    variants.iter().filter_map(arm).collect()
}

pub fn derive_choice_setting(input: &DeriveInput) -> syn::Result<TokenStream> {
    let variants = enum_variants(input)?;
    let shown: Vec<_> =
        variants.iter().filter(|variant| find_attribute(&variant.attrs, "hidden").is_none()).collect();
    let names = shown.iter().map(|variant| variant_id_tokens(variant));
    let all = shown.iter().map(|variant| &variant.ident);
    let this = &input.ident;
    Ok(quote! {
        impl #this {
            /// The names of the choices. The first is the default.
            pub const WORDS: &'static [&'static str] = &[#(#names),*];
            const ALL: &'static [Self] = &[#(Self::#all),*];

            /// Reads the choice that the parameter `id` is set to.
            pub fn read(parameters: &::sim::Parameters, id: &str) -> Self {
                let word = parameters.get_choice(id);
                let at = Self::WORDS.iter().position(|one| *one == word).unwrap_or_default();
                Self::ALL[at]
            }
        }
    })
}

/// Generates a constant expression for the static slice that joins two such slices of `item`.
pub fn concat_lists(item: TokenStream, first: TokenStream, second: TokenStream) -> TokenStream {
    quote::quote! {{
        const FIRST: &[#item] = #first;
        const SECOND: &[#item] = #second;
        const ALL: [#item; FIRST.len() + SECOND.len()] = ::sim::kit::concat(FIRST, SECOND);
        &ALL
    }}
}
