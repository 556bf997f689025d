//! `#[sim::protocol]`: completes an `impl Protocol` block with the items that the lab did not write.

mod items;
mod options;

use items::{GuaranteesAttribute, ProtocolItemGenerator};
use options::ProtocolOptions;
use proc_macro2::TokenStream;
use quote::{ToTokens, quote};
use syn::{Error, ImplItem, ItemImpl};

pub fn expand_protocol(options: TokenStream, block: TokenStream) -> syn::Result<TokenStream> {
    let mut options: ProtocolOptions = syn::parse2(options)?;
    let mut block: ItemImpl = syn::parse2(block)?;
    if block.trait_.is_none() {
        return Err(Error::new_spanned(&block.self_ty, "expected `impl Protocol for YourLab`"));
    }
    let guarantees = block.attrs.iter().position(|attribute| attribute.path().is_ident("guarantees"));
    let guarantees =
        guarantees.map(|at| block.attrs.remove(at).parse_args::<GuaranteesAttribute>()).transpose()?;

    let mut written = Vec::new();
    for item in &block.items {
        match item {
            ImplItem::Const(item) => written.push(item.ident.to_string()),
            ImplItem::Fn(item) => written.push(item.sig.ident.to_string()),
            ImplItem::Type(item) => {
                // The other items that depend on these two types must follow the lab's choice.
                let ty = item.ty.to_token_stream();
                if item.ident == "Timer" {
                    options.set("timer", ty);
                } else if item.ident == "Settings" && ty.to_string() != "()" {
                    options.set("settings", ty);
                }
                written.push(item.ident.to_string());
            }
            _ => {}
        }
    }
    let is_written = |name: &str| written.iter().any(|written| written == name);
    if !["INFO", "ABOUT"].into_iter().any(is_written) && options.get("about").or(options.get("id")).is_none()
    {
        let message = "give the lab an ID for commands and links: #[sim::protocol(id = \"my-lab\")]";
        return Err(Error::new_spanned(&block.self_ty, message));
    }
    let generated = ProtocolItemGenerator::new(&options, &written).generate(guarantees.as_ref());
    block.items.extend(generated.into_iter().map(ImplItem::Verbatim));
    // If this were inlined, each calling crate would compile the kernel for the lab again.
    block.items.push(ImplItem::Verbatim(quote! {
        #[inline(never)]
        fn new_world(setup: ::sim::lab::RunSetup) -> ::std::boxed::Box<dyn ::sim::Simulation> {
            ::std::boxed::Box::new(::sim::World::<Self>::new(setup))
        }
    }));

    let this = &block.self_ty;
    Ok(quote! {
        /// The lab, as the window, the command line and the tests use it.
        #[allow(private_interfaces)]
        pub static LAB: ::sim::ProtocolLab<#this> = ::sim::ProtocolLab::new();

        #[allow(dead_code)]
        type Context<'a> = ::sim::Context<'a, #this>;
        #[allow(dead_code)]
        type Event = ::sim::Event<#this>;

        #block
    })
}
