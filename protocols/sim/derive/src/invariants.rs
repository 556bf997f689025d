//! `#[derive(Invariants)]`: generates each invariant's ID and description, in the order in which the kernel indexes
//! them.
//!
//! A coverage goal that a single fact reaches can give that fact as its last argument:
//! `#[sometimes(when = Fact::GaveUp { .. })]`.
//! The monitor then calls the generated `report_coverage` for every fact.

use crate::syntax_helpers::{attribute_tokens, enum_variants, find_attribute, required_doc, to_kebab_case};
use proc_macro2::TokenStream;
use quote::quote;
use syn::parse::{Parse, ParseStream, Parser};
use syn::{DeriveInput, Ident, LitStr, Token};

/// The parsed arguments of an `#[always(..)]` or `#[sometimes(..)]` attribute on an invariant: an optional ID, followed by options
/// such as `after_healing` (check only after all faults have healed).
struct InvariantArgs {
    name: Option<LitStr>,
    checked_only_after_faults_heal: bool,
    requires_guarantee_claim: bool,
    /// The pattern after `when =` in a `#[sometimes(..)]` attribute. The coverage goal counts as reached when an actor reports a
    /// fact that matches it.
    goal_fact_pattern: Option<TokenStream>,
}

impl Parse for InvariantArgs {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let mut args = InvariantArgs {
            name: input.parse()?,
            checked_only_after_faults_heal: false,
            requires_guarantee_claim: false,
            goal_fact_pattern: None,
        };
        while !input.is_empty() {
            if input.parse::<Option<Token![,]>>()?.is_some() {
                continue;
            }
            let word: Ident = input.parse()?;
            match &*word.to_string() {
                "after_healing" => args.checked_only_after_faults_heal = true,
                "only_claimed" => args.requires_guarantee_claim = true,
                "when" => {
                    input.parse::<Token![=]>()?;
                    args.goal_fact_pattern = Some(input.parse()?);
                }
                _ => {
                    return Err(syn::Error::new(word.span(), "expected after_healing, only_claimed or when"));
                }
            }
        }
        Ok(args)
    }
}

pub fn derive_invariants(input: &DeriveInput) -> syn::Result<TokenStream> {
    let this = &input.ident;
    let (mut all, mut names, mut after_healing, mut only_claimed) = (vec![], vec![], vec![], vec![]);
    let mut goals = Vec::new();
    for variant in enum_variants(input)? {
        let (mode, attribute) =
            match (find_attribute(&variant.attrs, "always"), find_attribute(&variant.attrs, "sometimes")) {
                (Some(always), None) => (quote!(Always), always),
                (None, Some(sometimes)) => (quote!(Sometimes), sometimes),
                _ => {
                    let wrong = "add #[always] for a guarantee, or #[sometimes] for a coverage goal";
                    return Err(syn::Error::new(variant.ident.span(), wrong));
                }
            };
        let InvariantArgs {
            name,
            checked_only_after_faults_heal: mended,
            requires_guarantee_claim: claimed,
            goal_fact_pattern,
        } = InvariantArgs::parse.parse2(attribute_tokens(attribute))?;
        let (doc, ident) = (required_doc(&variant.attrs, &variant.ident)?, &variant.ident);
        let name = name.unwrap_or_else(|| LitStr::new(&to_kebab_case(ident), ident.span()));
        all.push(quote! {
            ::sim::lab::Invariant { name: #name, mode: ::sim::lab::InvariantMode::#mode, doc: #doc }
        });
        if mended {
            after_healing.push(name.clone());
        }
        if claimed {
            only_claimed.push(name.clone());
        }
        names.push(quote!(Self::#ident => #name));
        goals.extend(goal_fact_pattern.map(|pattern| (ident.clone(), pattern)));
    }
    let report_coverage = generate_report_coverage_method(&goals);
    Ok(quote! {
        impl #this {
            /// All invariants, in declaration order.
            pub const ALL: &'static [::sim::lab::Invariant] = &[#(#all),*];
            /// The IDs of the invariants that must hold only after all faults have healed.
            pub const AFTER_HEALING: &'static [&'static str] = &[#(#after_healing),*];
            /// The IDs of the invariants that are checked only if the lab's claims name them.
            pub const ONLY_CLAIMED: &'static [&'static str] = &[#(#only_claimed),*];

            /// The invariant's ID.
            pub const fn name(self) -> &'static str {
                match self { #(#names),* }
            }

            #report_coverage
        }

        impl ::sim::protocol::Place for #this {
            fn place(self) -> usize {
                self as usize
            }
        }
    })
}

/// Generates `report_coverage`, which marks a coverage goal as reached when a fact matches its `when` pattern. `goals` pairs each
/// goal's variant with its pattern, which must begin with the name of the fact type. Returns `None` if `goals` is empty.
fn generate_report_coverage_method(goals: &[(Ident, TokenStream)]) -> Option<TokenStream> {
    let fact_type = goals.first()?.1.clone().into_iter().next()?;
    let checks = goals.iter().map(
        |(goal, pattern)| quote!(report.goal_reached_if(::core::matches!(fact, #pattern), Self::#goal);),
    );
    Some(quote! {
        /// Reports each coverage goal whose `when` pattern matches the fact. The lab's monitor calls this for every fact.
        pub fn report_coverage(fact: &#fact_type, report: &mut ::sim::protocol::MonitorReport) {
            #(#checks)*
        }
    })
}
