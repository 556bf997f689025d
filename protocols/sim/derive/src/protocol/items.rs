//! Generates the associated types, constants and methods of `Protocol` from the options of `#[sim::protocol]`.

use super::options::{LAB_METADATA_OPTIONS, LIST_VALUED_OPTIONS, ProtocolOptions};
use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::parse::{Parse, ParseStream};
use syn::punctuated::Punctuated;
use syn::{Error, Expr, Ident, LitStr, Token, parenthesized};

/// The parsed arguments of an attribute such as `#[guarantees("linearizable", despite(Delay, Partition))]`: the guarantees that a
/// lab claims, and optionally the faults that they tolerate.
pub struct GuaranteesAttribute {
    guarantee_ids: Vec<LitStr>,
    tolerated_faults: Option<Vec<Expr>>,
}

impl Parse for GuaranteesAttribute {
    fn parse(input: ParseStream<'_>) -> syn::Result<Self> {
        let mut guarantees = Self { guarantee_ids: Vec::new(), tolerated_faults: None };
        while !input.is_empty() {
            let span = input.span();
            if input.peek(LitStr) {
                guarantees.guarantee_ids.push(input.parse()?);
            } else if input.parse::<Ident>().is_ok_and(|word| word == "despite") {
                let list;
                parenthesized!(list in input);
                let faults = Punctuated::<Expr, Token![,]>::parse_terminated(&list)?;
                guarantees.tolerated_faults = Some(faults.into_iter().collect());
            } else {
                let message = "expected a guarantee such as \"linearizable\", or despite(Delay, Partition)";
                return Err(Error::new(span, message));
            }
            if !input.is_empty() {
                input.parse::<Token![,]>()?;
            }
        }
        Ok(guarantees)
    }
}

/// Collects the generated items of one `impl Protocol` block.
pub struct ProtocolItemGenerator<'a> {
    options: &'a ProtocolOptions,
    /// The names of the items written by hand in the lab's `impl Protocol` block. The macro does not generate these.
    handwritten_item_names: &'a [String],
    generated_items: Vec<TokenStream>,
}

impl<'a> ProtocolItemGenerator<'a> {
    pub fn new(options: &'a ProtocolOptions, handwritten_item_names: &'a [String]) -> Self {
        Self { options, handwritten_item_names, generated_items: Vec::new() }
    }

    pub fn generate(mut self, guarantees: Option<&GuaranteesAttribute>) -> Vec<TokenStream> {
        self.add_associated_types();
        self.add_lab_info();
        self.add_associated_constants();
        self.add_cluster_setup_methods();
        self.add_fault_model(guarantees);
        self.add_event_handlers();
        self.add_byzantine_methods();
        self.add_run_inspection_methods();
        self.generated_items
    }

    fn is_handwritten(&self, name: &str) -> bool {
        self.handwritten_item_names.iter().any(|handwritten_item_names| handwritten_item_names == name)
    }

    fn option_value_or(&self, name: &str, default: TokenStream) -> TokenStream {
        self.options.get(name).cloned().unwrap_or(default)
    }

    /// Generates the associated item `keyword name rest`, such as `type Timer = Timer;`, unless the lab's `impl` block already
    /// has an item called `name`.
    fn add_item_unless_handwritten(&mut self, keyword: TokenStream, name: &str, rest: TokenStream) {
        if !self.is_handwritten(name) {
            let name = format_ident!("{name}");
            self.generated_items.push(quote!(#keyword #name #rest));
        }
    }

    fn add_method(&mut self, name: &str, signature: TokenStream, body: TokenStream) {
        self.add_item_unless_handwritten(
            quote!(#[allow(unused_variables)] fn),
            name,
            quote!(#signature { #body }),
        );
    }

    /// Generates a method called `name` that passes `arguments` to the function given in the `#[protocol(..)]` option of that
    /// name. Does nothing if the option is not set.
    fn add_forwarding_method(&mut self, name: &str, signature: TokenStream, arguments: TokenStream) {
        if let Some(function) = self.options.get(name) {
            self.add_method(name, signature, quote!(#function(#arguments)));
        }
    }

    fn add_associated_types(&mut self) {
        let types = [
            ("Settings", self.option_value_or("settings", quote!(()))),
            ("Message", quote!(Message)),
            ("Actor", quote!(Actor)),
            ("Durable", quote!(())),
            ("Write", quote!(())),
            ("Timer", self.option_value_or("timer", quote!(::sim::kit::TickTimer))),
            ("Fact", self.option_value_or("fact", quote!(::sim::kit::NoFacts))),
            ("Monitor", self.option_value_or("monitor", quote!(::sim::kit::NoMonitor))),
        ];
        for (name, ty) in types {
            self.add_item_unless_handwritten(quote!(type), name, quote!(= #ty;));
        }
    }

    /// Generates the expression for the lab's `LabDescription` (its title, summary and so on). The title defaults to the lab's
    /// ID.
    fn lab_metadata_expression(&self) -> TokenStream {
        if self.is_handwritten("ABOUT") {
            return quote!(Self::ABOUT);
        }
        let id = self.options.get("id");
        let about = self.option_value_or(
            "about",
            quote!(::sim::lab::LabDescription { title: #id, ..::sim::lab::LabDescription::EMPTY }),
        );
        let fields = LAB_METADATA_OPTIONS.iter().filter_map(|name| {
            let (field, value) = (format_ident!("{name}"), self.options.get(name)?);
            Some(quote!(about.#field = #value;))
        });
        quote!({
            #[allow(unused_mut)]
            let mut about = #about;
            #(#fields)*
            about
        })
    }

    fn add_lab_info(&mut self) {
        let (options, about) = (self.options, self.lab_metadata_expression());
        let timer = self.option_value_or("timer", quote!(::sim::kit::TickTimer));
        let mut fields = vec![quote!(info.timers = <#timer>::NAMES;)];
        fields.extend(options.get("settings").map(|settings| {
            quote! {
                info.parameters = <#settings>::PARAMETERS;
                info.potholes = <#settings as ::sim::kit::LabSettings>::POTHOLES;
                info.no_load_settings = <#settings as ::sim::kit::LabSettings>::NO_LOAD_SETTINGS;
            }
        }));
        fields.extend(options.get("invariants").map(|invariants| {
            quote! {
                info.invariants = <#invariants>::ALL;
                info.after_healing = <#invariants>::AFTER_HEALING;
                info.only_claimed = <#invariants>::ONLY_CLAIMED;
            }
        }));
        fields.extend(options.get("measures").map(|measures| quote!(info.measures = <#measures>::ALL;)));
        fields.extend(options.get("figures").map(|module| quote!(info.figures = #module::FIGURES;)));
        for name in LIST_VALUED_OPTIONS.iter().chain(&["verbs", "plots", "glossary", "code_words"]) {
            let field = format_ident!("{name}");
            fields.extend(options.get(name).map(|list| quote!(info.#field = &#list;)));
        }
        let info = quote!({
            let mut info = ::sim::LabInfo::from_description(#about);
            #(#fields)*
            info
        });
        self.add_item_unless_handwritten(quote!(const), "INFO", quote!(: ::sim::LabInfo = #info;));
    }

    fn add_associated_constants(&mut self) {
        if let Some(names) = self.options.get("names") {
            self.add_item_unless_handwritten(
                quote!(const),
                "NAMES",
                quote!(: &'static [::sim::names::Name] = #names;),
            );
        }
        if let Some(module) = self.options.get("figures") {
            let rest = quote!(: &'static [::sim::figure::CurveProvenance] = #module::CURVE_SOURCES;);
            self.add_item_unless_handwritten(quote!(const), "CURVE_SOURCES", rest);
        }
        if let Some(path) = self.options.get("card") {
            self.add_item_unless_handwritten(
                quote!(const),
                "CARD",
                quote!(: &'static str = ::sim::card!(#path);),
            );
        }
        if let Some(draw) = self.options.get("whiteboard") {
            let rest = quote!(: Option<::sim::protocol::DrawWhiteboardFn<Self>> = Some(#draw););
            self.add_item_unless_handwritten(quote!(const), "WHITEBOARD", rest);
        }
    }

    /// Generates the `Protocol` methods that describe the cluster before a run starts, such as `settings`, `population` and
    /// `network`.
    fn add_cluster_setup_methods(&mut self) {
        let (settings, parameters) =
            (quote!(settings: &Self::Settings), quote!(parameters: &::sim::Parameters));
        // An inherent `of` takes precedence over the one in `LabSettings`.
        let read = quote! {
            #[allow(unused_imports)]
            use ::sim::kit::LabSettings as _;
            <Self::Settings>::of(parameters)
        };
        self.add_method("settings", quote!((#parameters) -> Self::Settings), read);

        let (nodes, clients) = match self.options.get("settings") {
            Some(_) => (quote!(settings.nodes), quote!(settings.clients)),
            None => (quote!(3), quote!(1)),
        };
        let (nodes, clients) =
            (self.option_value_or("nodes", nodes), self.option_value_or("clients", clients));
        let spares = self.option_value_or("spares", quote!(0));
        let population =
            quote!(::sim::protocol::ActorCounts { nodes: #nodes, spares: #spares, clients: #clients });
        self.add_method("population", quote!((#settings) -> ::sim::protocol::ActorCounts), population);

        let mut network = quote!(::sim::environment::network::Network::with_uniform_latency(
            ::sim::kit::LabSettings::latency(settings)
        ));
        if let Some(mesh) = self.options.get("mesh") {
            network = quote!(::sim::environment::network::Network { mesh: #mesh, ..#network });
        }
        self.add_method("network", quote!((#settings) -> ::sim::environment::network::Network), network);
        let latency = quote!(::sim::kit::LabSettings::sync_latency(settings));
        self.add_method("sync_latency", quote!((#settings) -> (::sim::Span, ::sim::Span)), latency);

        self.add_forwarding_method(
            "setting_warnings",
            quote!((#parameters) -> Vec<String>),
            quote!(parameters),
        );
        self.add_forwarding_method(
            "relations",
            quote!((#parameters, guarantee: &str) -> Vec<::sim::lab::relation::Relation>),
            quote!(&Self::settings(parameters), guarantee),
        );
        self.add_forwarding_method(
            "sites",
            quote!((#settings) -> ::sim::environment::sites::Sites),
            quote!(settings),
        );
        self.add_forwarding_method(
            "cast",
            quote!((#settings) -> ::sim::lab::roster::Roster),
            quote!(settings),
        );
        self.add_forwarding_method(
            "arrangement",
            quote!((#settings) -> ::sim::lab::ClusterLayout),
            quote!(settings),
        );
    }

    /// Generates the methods `faults` (the fault classes that the lab tolerates) and `claims` (its guarantees). What a
    /// `#[guarantees(..)]` attribute lists takes precedence over the `faults` and `claims` options of `#[protocol(..)]`.
    fn add_fault_model(&mut self, guarantees: Option<&GuaranteesAttribute>) {
        let listed = guarantees.and_then(|guarantees| guarantees.tolerated_faults.as_ref());
        let faults = match (listed, self.options.get("faults")) {
            (Some(faults), _) => quote!(vec![#(::sim::lab::FaultClass::#faults),*]),
            (None, Some(faults)) => quote!(#faults(&Self::settings(parameters)).to_vec()),
            (None, None) => quote!(::sim::kit::ToleratedFaults::standard().to_vec()),
        };
        self.add_method(
            "faults",
            quote!((parameters: &::sim::Parameters) -> Vec<::sim::lab::FaultClass>),
            faults,
        );
        let claims = match (guarantees, self.options.get("claims")) {
            (Some(GuaranteesAttribute { guarantee_ids, .. }), _) => {
                quote!(
                    vec![#(::sim::lab::GuaranteeClaim::always(#guarantee_ids, &Self::faults(parameters))),*]
                )
            }
            (None, Some(claims)) => quote!(#claims(&Self::settings(parameters))),
            (None, None) => quote!(Vec::new()),
        };
        self.add_method(
            "claims",
            quote!((parameters: &::sim::Parameters) -> Vec<::sim::lab::GuaranteeClaim>),
            claims,
        );
    }

    /// Generates the `Protocol` methods for events, disk writes and user commands. `handle` dispatches an event, `apply_write`
    /// applies a disk write, and `check_verb` validates a user command. `by_hand` returns the user command that repeats a
    /// recorded operation.
    fn add_event_handlers(&mut self) {
        let signature = quote!((actor: &mut Self::Actor, event: Event, context: &mut Context<'_>));
        self.add_method("handle", signature, quote!(actor.handle(event, context);));
        if self.is_handwritten("Durable") {
            let signature = quote!((durable: &mut Self::Durable, write: &Self::Write));
            self.add_method("apply_write", signature, quote!(durable.apply(write);));
        }
        if let Some(parse) = self.options.get("parse_verb") {
            let signature = quote!((verb: &str, words: &[::std::sync::Arc<str>]) -> Result<(), String>);
            let body = quote! {
                #[allow(unused_imports)]
                use ::sim::client::Requests as _;
                #parse(verb, words).map(|_| ())
            };
            self.add_method("check_verb", signature, body);
        }
        self.add_forwarding_method(
            "by_hand",
            quote!((operation: &::sim::trace::timeline_data::OperationRecord) -> Option<String>),
            quote!(operation),
        );
    }

    /// Generates the `Protocol` methods that define how Byzantine nodes alter or withhold messages, such as `tamper` and
    /// `withholds`. Each is generated only if the `#[protocol(..)]` option of the same name is set.
    fn add_byzantine_methods(&mut self) {
        for name in ["lies_drawn", "lies_beyond"] {
            let signature = quote!((parameters: &::sim::Parameters) -> &'static [&'static str]);
            self.add_forwarding_method(name, signature, quote!(&Self::settings(parameters)));
        }
        let inputs = quote!(message: &Self::Message, how: &str, to: ::sim::ActorId, draw: u64);
        self.add_forwarding_method(
            "bend",
            quote!((#inputs) -> Option<Self::Message>),
            quote!(message, how, to, draw),
        );
        self.add_forwarding_method("withholds", quote!((#inputs) -> bool), quote!(message, how, to, draw));
        let signature = quote!((message: &Self::Message, how: &str) -> Option<::sim::ActorId>);
        self.add_forwarding_method("overlooked", signature, quote!(message, how));
    }

    /// Generates the `Protocol` methods that inspect a run without affecting it, such as `view`, `measure` and `scan`.
    fn add_run_inspection_methods(&mut self) {
        let options = self.options;
        let signature = quote! {
            (id: ::sim::ActorId, state: Option<&Self::Actor>, durable: &Self::Durable, view: &mut ::sim::view::ActorView)
        };
        let view = options.get("view").map(|fill| quote!(#fill(id, state, durable, view);));
        self.add_method("view", signature, view.unwrap_or_default());

        let measure =
            options.get("measure").map_or(quote!(Vec::new()), |measure| quote!(#measure(trace, end).into()));
        self.add_method("measure", quote!((trace: &::sim::Trace, end: ::sim::Time) -> Vec<f64>), measure);

        let cluster = quote!(cluster: &::sim::protocol::Cluster<'_, Self>);
        self.add_forwarding_method(
            "strips",
            quote!((#cluster) -> Vec<::sim::view::StatePanel>),
            quote!(cluster),
        );
        if let Some(scan) = options.get("scan") {
            let body = quote! {
                let violations = IntoIterator::into_iter(#scan(cluster));
                violations.map(|(invariant, text)| (::sim::protocol::Place::place(invariant), text)).collect()
            };
            self.add_method("scan", quote!((#cluster) -> Vec<(usize, String)>), body);
        }
    }
}
