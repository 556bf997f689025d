//! `#[derive(Actor)]`: generates event dispatch and accessors for the enum of a lab's nodes and clients.

use crate::syntax_helpers::{enum_variants, find_attribute, to_kebab_case};
use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::punctuated::Punctuated;
use syn::{DeriveInput, Error, GenericArgument, Ident, PathArguments, Token, Type};

/// The `T` of a `Box<T>`, or else the type itself.
fn unboxed_type(ty: &Type) -> &Type {
    if let Type::Path(path) = ty
        && let Some(last) = path.path.segments.last().filter(|last| last.ident == "Box")
        && let PathArguments::AngleBracketed(arguments) = &last.arguments
        && let Some(GenericArgument::Type(inner)) = arguments.args.first()
    {
        return inner;
    }
    ty
}

/// Generates the code that runs before a node handles each event: one statement for each step listed in `#[nodes(..)]`, such as
/// `work`, in the order given.
fn generate_event_handler_prologue(input: &DeriveInput) -> syn::Result<Vec<TokenStream>> {
    let Some(attribute) = find_attribute(&input.attrs, "nodes") else { return Ok(Vec::new()) };
    let code = |step: &Ident| match &*step.to_string() {
        "work" => Ok(quote!(context.simulate_processing_time(context.settings().processing_time);)),
        "stop_on_disk_failure" => Ok(quote! {
            if let ::sim::Event::DiskFailed { full } = event {
                return ::sim::kit::abort_on_disk_failure(full, context);
            }
        }),
        _ => Err(Error::new(step.span(), "expected work or stop_on_disk_failure")),
    };
    attribute.parse_args_with(Punctuated::<Ident, Token![,]>::parse_terminated)?.iter().map(code).collect()
}

pub fn derive_actor(input: &DeriveInput) -> syn::Result<TokenStream> {
    let (this, steps) = (&input.ident, generate_event_handler_prologue(input)?);
    let (mut names, mut accessors) = (Vec::new(), Vec::new());
    for variant in enum_variants(input)? {
        let name = &variant.ident;
        let ty = match variant.fields.iter().collect::<Vec<_>>()[..] {
            [field] if field.ident.is_none() => unboxed_type(&field.ty),
            _ => {
                let message =
                    format!("each variant must wrap one actor's state, as in `{name}(Box<{name}>)`");
                return Err(Error::new(name.span(), message));
            }
        };
        let accessor = format_ident!("{}", to_kebab_case(name).replace('-', "_"));
        let doc = format!("Returns the actor's state if it is a [`Self::{name}`].");
        accessors.push(quote! {
            #[doc = #doc]
            pub fn #accessor(&self) -> ::core::option::Option<&#ty> {
                match self {
                    Self::#name(state) => ::core::option::Option::Some(state),
                    _ => ::core::option::Option::None,
                }
            }
        });
        names.push(name);
    }
    let steps = (!steps.is_empty()).then(|| quote!(if context.me().is_node() { #(#steps)* }));
    Ok(quote! {
        #[allow(dead_code, unreachable_patterns)]
        impl #this {
            #(#accessors)*

            fn handle(&mut self, event: Event, context: &mut Context<'_>) {
                #steps
                match self {
                    #(Self::#names(state) => state.handle(event, context),)*
                }
            }
        }
    })
}
