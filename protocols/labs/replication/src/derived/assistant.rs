//! The AI assistant. It finds the document that matches a question by vector search, quotes it, and caches the answer.

use super::document::{DocumentId, VersionedRow, toy_title_embedding};
use super::lab::UPGRADE_EMBEDDING_MODEL_COMMAND;
use super::store::{DiskRecord, DurableState};
use super::{Context, Event, Fact, Message, SearchIndex, ServiceKind, Timer};
use sim::command::GoalOutcome;
use sim::prelude::*;

/// The goal of an `upgrade` command: the assistant switches to the next model.
struct Upgrade;

/// The search vectors (embeddings) in which the AI assistant looks for the document that matches a question. They all
/// come from one version of the embedding model, the function that turns text into a vector.
#[derive(Clone, Debug, Serialize)]
pub struct EmbeddingIndex {
    /// The version of the embedding model (the function that turns text into a search vector) that produced this
    /// index's vectors. It starts at 1, and each `upgrade` command builds an index with the next version.
    pub model: u64,
    /// Each document's search vector (embedding), simplified to one number. A document matches a question if their
    /// numbers are equal.
    pub of: SortedMap<DocumentId, u8>,
}

/// An answer that the AI assistant keeps so that it need not generate it again. It is reused only if the tenant, the
/// question, the version of the embedding model and the version of the quoted document are all the same.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct CachedAnswer {
    /// The index of the tenant that asked.
    pub customer: u8,
    /// The version of the embedding model (the text-to-vector function) that computed `query_embedding`.
    pub model: u64,
    /// The search vector (embedding) of the answered question, simplified to one number. Questions with equal numbers
    /// count as the same question.
    query_embedding: u8,
    /// The document that the answer quotes.
    pub source: DocumentId,
    /// The text and version of the quoted document when the answer was cached. A different version makes the answer
    /// outdated.
    pub said: VersionedRow,
}

/// The document that the AI assistant quotes as its answer to a question.
struct QuotedDocument {
    id: DocumentId,
    row: VersionedRow,
}

/// The AI assistant node. It answers a question by quoting the document whose search vector equals the question's.
#[derive(Clone, Debug, Serialize)]
pub struct RetrievalAugmentedAssistant {
    /// The assistant's own copy of every document, from which it quotes.
    pub index: SearchIndex,
    /// The vector index that the assistant currently searches to find the document that matches a question.
    pub vectors: EmbeddingIndex,
    /// The replacement for `vectors` that is being built with the next version of the embedding model, which turns text
    /// into search vectors. `None` unless an upgrade is in progress.
    pub next: Option<EmbeddingIndex>,
    /// The answers that the assistant has cached for reuse, at most one per tenant and query embedding.
    pub given: Vec<CachedAnswer>,
}

impl RetrievalAugmentedAssistant {
    pub fn start(stored: &DurableState, context: &mut Context<'_>) -> Self {
        let vectors = EmbeddingIndex { model: stored.model.max(1), of: SortedMap::new() };
        let index = SearchIndex::start(ServiceKind::AiAssistant, context);
        context.settle_goals(|_: &Upgrade| {
            Some(GoalOutcome::Failed("the assistant lost its new vectors in a crash".to_owned()))
        });
        Self { index, vectors, next: None, given: Vec::new() }
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message: Message::Lookup { number, document } } => {
                if self.index.follower.admit_read(from, number, context) {
                    let quoted = self.answer_question_about(from, document, context);
                    context.send(from, Message::Found { number, source: quoted.id, row: quoted.row });
                }
            }
            Event::LabCommand { verb, .. } if &*verb == UPGRADE_EMBEDDING_MODEL_COMMAND => {
                self.start_reembedding(context)
            }
            Event::Timer(Timer::Embed) => self.reembed_next_document(context),
            event => {
                self.index.handle(event, context);
                // Embed new documents with the current embedding model now. An upgrade in progress reaches them later.
                let EmbeddingIndex { model, of } = &mut self.vectors;
                for document in self.index.document_ids() {
                    of.entry(document).or_insert_with(|| toy_title_embedding(*model, document.subject));
                }
            }
        }
    }

    fn start_reembedding(&mut self, context: &mut Context<'_>) {
        if let Some(next) = &self.next {
            let reason = format!("the upgrade to model {} is still in progress", next.model);
            return context.report_fact(Fact::Declined(reason.into()));
        }
        let model = self.vectors.model + 1;
        context.report_fact(Fact::Embeds { model });
        context.await_goal(Upgrade, format!("the assistant has not switched to model {model}"));
        context.rule("upgrade", || format!("starts building a second vector index with model {model}"));
        self.next = Some(EmbeddingIndex { model, of: SortedMap::new() });
        context.set_timer(Timer::Embed, context.settings().embedding_time);
    }

    /// Computes one more document's search vector with the upgraded embedding model (the text-to-vector function). When
    /// no document is left, switches questions and documents to the new version together, because vectors from
    /// different versions are not comparable.
    fn reembed_next_document(&mut self, context: &mut Context<'_>) {
        let Some(next) = &mut self.next else { return };
        if let Some(document) = self.index.document_ids().find(|document| !next.of.contains_key(document)) {
            next.of.insert(document, toy_title_embedding(next.model, document.subject));
            return context.set_timer(Timer::Embed, context.settings().embedding_time);
        }
        let Some(next) = self.next.take() else { return };
        context.report_fact(Fact::Switches { model: next.model });
        context.settle_goals(|_: &Upgrade| Some(GoalOutcome::Reached));
        context.rule("upgrade", || {
            format!("switches to model {}, because every document has been re-embedded", next.model)
        });
        context.write(DiskRecord::Model(next.model));
        context.sync();
        self.vectors = next;
    }

    /// Answers `client`'s question about `requested_document`, from the answer cache or by vector search. If no document matches,
    /// returns the requested ID with an empty row.
    fn answer_question_about(
        &mut self,
        client: ActorId,
        requested_document: DocumentId,
        context: &mut Context<'_>,
    ) -> QuotedDocument {
        let (potholes, customer) = (context.settings().potholes, requested_document.customer);
        let model = self.next.as_ref().filter(|_| potholes.mixed_models).unwrap_or(&self.vectors).model;
        let query_embedding = toy_title_embedding(model, requested_document.subject);
        let is_reusable = |cached: &&CachedAnswer| {
            (cached.query_embedding, cached.model) == (query_embedding, model)
                && (cached.customer == customer || potholes.shared_answer_cache)
                && self.index.row_or_default(cached.source).version == cached.said.version
        };
        if let Some(CachedAnswer { source, said, .. }) = self.given.iter().find(is_reusable).cloned() {
            context.report_fact(Fact::Reuses { client, document: source });
            context.rule("answer", || {
                let (tenant, version) = (requested_document.tenant_name(), said.version);
                let lapse = if source.customer == customer {
                    ""
                } else {
                    ", although that is another tenant's document"
                };
                let answer = format!("a cached answer based on version {version} of {source}");
                format!("answers {client} of the tenant “{tenant}” with {answer}{lapse}")
            });
            context.concerns(&(client, requested_document, source));
            return QuotedDocument { id: source, row: said };
        }
        context.simulate_processing_time(context.settings().generation_time);
        let mismatch = || {
            let old = self.vectors.model;
            (old != model).then(|| {
                format!("it embeds the question with model {model} but searches vectors from model {old}")
            })
        };
        let mut tenant_vectors = self.vectors.of.iter().filter(|(document, _)| document.customer == customer);
        let Some((&source, _)) = tenant_vectors.find(|(_, direction)| **direction == query_embedding) else {
            context.rule("answer", || {
                let reason =
                    mismatch().unwrap_or_else(|| format!("it has never received {requested_document}"));
                format!("finds no document that matches {client}'s question, because {reason}")
            });
            context.concerns(&(client, requested_document));
            return QuotedDocument { id: requested_document, row: VersionedRow::default() };
        };
        let row = self.index.row_or_default(source);
        context.rule("answer", || match mismatch() {
            Some(reason) => {
                format!("quotes {source} for a question about {requested_document}, because {reason}")
            }
            None => format!("quotes version {} of {source} to {client}, and caches that answer", row.version),
        });
        context.concerns(&(client, requested_document, source));
        self.given.retain(|cached| (cached.customer, cached.query_embedding) != (customer, query_embedding));
        self.given.push(CachedAnswer { customer, model, query_embedding, source, said: row.clone() });
        QuotedDocument { id: source, row }
    }
}
