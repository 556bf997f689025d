//! `renamed!`: generates a hidden, deprecated alias for each public item that has been renamed since a release.

use proc_macro2::TokenStream;
use quote::quote;
use syn::parse::{Parse, ParseStream};
use syn::{FnArg, GenericParam, Generics, Ident, Pat, Signature, Token, Type};

/// The output of the `renamed!` macro: deprecated aliases that keep the old names of renamed items working. There is one for each
/// `old item => new name;` line of the input, including the lines in `impl` blocks.
pub struct DeprecatedAliases(pub TokenStream);

impl Parse for DeprecatedAliases {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let mut output = TokenStream::new();
        while !input.is_empty() {
            let is_impl = input.peek(Token![impl]);
            output.extend(if is_impl {
                parse_impl_aliases(input)?
            } else {
                parse_deprecated_alias(input, &quote!())?
            });
        }
        Ok(Self(output))
    }
}

fn parse_impl_aliases(input: ParseStream<'_>) -> syn::Result<TokenStream> {
    input.parse::<Token![impl]>()?;
    let (generics, self_type): (Generics, Type) = (input.parse()?, input.parse()?);
    let where_clause: Option<syn::WhereClause> = input.parse()?;
    let body;
    syn::braced!(body in input);
    let mut members = TokenStream::new();
    while !body.is_empty() {
        members.extend(parse_deprecated_alias(&body, &quote!(Self::))?);
    }
    Ok(quote!(impl #generics #self_type #where_clause { #members }))
}

/// Parses one `OLD => new;` line of `renamed!`, and returns the code for its deprecated alias. `path_prefix` is the path to the new
/// name: `Self::` in an `impl` block, and otherwise empty.
fn parse_deprecated_alias(input: ParseStream<'_>, path_prefix: &TokenStream) -> syn::Result<TokenStream> {
    let attributes = input.call(syn::Attribute::parse_outer)?;
    let old: DeprecatedItem = input.parse()?;
    input.parse::<Token![=>]>()?;
    let new: Ident = input.parse()?;
    input.parse::<Token![;]>()?;
    let item = match old {
        DeprecatedItem::Function(signature) => forwarding_function(&signature, &quote!(#path_prefix #new))?,
        DeprecatedItem::Constant(name, value_type) => {
            quote!(pub const #name: #value_type = #path_prefix #new;)
        }
        DeprecatedItem::Struct(name) => quote!(pub type #name = #new;),
        DeprecatedItem::Reexport(name) => quote!(pub use self::#new as #name;),
        DeprecatedItem::UnitVariant(name) => quote!(pub const #name: Self = Self::#new;),
    };
    let note = format!("renamed to `{new}`");
    Ok(quote! {
        #(#attributes)*
        #[doc(hidden)]
        #[deprecated(note = #note)]
        #[allow(deprecated, non_upper_case_globals, clippy::all)]
        #item
    })
}

/// The declaration of a renamed item under its old name, with any type or signature. It is the part before `=>` in a line of the
/// `renamed!` macro, which generates deprecated aliases.
enum DeprecatedItem {
    Function(Box<Signature>),
    Constant(Ident, Box<Type>),
    Struct(Ident),
    Reexport(Ident),
    UnitVariant(Ident),
}

impl Parse for DeprecatedItem {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        if input.peek(Token![fn]) || input.peek2(Token![fn]) {
            return Ok(Self::Function(input.parse()?));
        }
        if input.parse::<Option<Token![const]>>()?.is_some() {
            let name = input.parse()?;
            input.parse::<Token![:]>()?;
            return Ok(Self::Constant(name, input.parse()?));
        }
        if input.parse::<Option<Token![struct]>>()?.is_some() {
            return Ok(Self::Struct(input.parse()?));
        }
        if input.parse::<Option<Token![use]>>()?.is_some() {
            return Ok(Self::Reexport(input.parse()?));
        }
        Ok(Self::UnitVariant(input.parse()?))
    }
}

/// A function with this signature that passes its arguments and generic parameters to `target`.
fn forwarding_function(signature: &Signature, target: &TokenStream) -> syn::Result<TokenStream> {
    let argument = |input: &FnArg| match input {
        FnArg::Receiver(receiver) => Ok(quote::ToTokens::to_token_stream(&receiver.self_token)),
        FnArg::Typed(typed) => match &*typed.pat {
            Pat::Ident(name) => Ok(quote!(#name)),
            pattern => Err(syn::Error::new_spanned(pattern, "give this parameter a plain name")),
        },
    };
    let arguments = signature.inputs.iter().map(argument).collect::<syn::Result<Vec<_>>>()?;
    let generics = signature.generics.params.iter().filter_map(|parameter| match parameter {
        GenericParam::Type(parameter) => Some(&parameter.ident),
        GenericParam::Const(parameter) => Some(&parameter.ident),
        _ => None,
    });
    // An inline function is compiled only where it is called, so unused aliases cost no build time.
    Ok(quote!(#[inline] pub #signature { #target::<#(#generics),*>(#(#arguments),*) }))
}
