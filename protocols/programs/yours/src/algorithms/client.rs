//! The requests of an algorithm's clients. Users and the workload's `Client` write them in the same words, such as `write x 3`.

use super::Configured;
use super::errors::WorkloadError;
use super::history::{self, History};
use crate::actors::budgets::InvariantBudget;
use crate::languages::python::WorkloadScript;
use crate::languages::value_conversion::summarize_json_for_trace;
use crate::settings::Settings;
use serde_json::{Map, Value as Json, json};
use sim::client::{check_target_node, excerpt, strip_target_node_argument};
use sim::prelude::*;
use workload::{RequestOutcome, WorkloadRequest};

const ENVELOPE_FIELDS: [&str; 3] = ["type", "msg_id", "in_reply_to"];
/// The trace keeps every request, so a workload must not fill it with long ones.
const MAX_REQUEST_BYTES: usize = 4_000;

/// A valid request.
pub(crate) struct ParsedRequest {
    pub verb: &'static str,
    pub request: WorkloadRequest,
    /// The node that a final `to n2` names.
    pub target: Option<ActorId>,
    pub is_admin: bool,
}

impl Configured {
    pub fn parse_request(&self, verb: &str, words: &[Arc<str>]) -> Result<ParsedRequest, String> {
        let header = &self.algorithm.header;
        let form = (header.requests.iter().find(|form| form.spec.name == verb))
            .ok_or_else(|| format!("“{}” is not a client request in this lab", excerpt(verb)))?;
        let (verb, (words, target)) = (form.spec.name, strip_target_node_argument(words)?);
        check_target_node(target, 1..=self.node_count())?;
        let words: Vec<&str> = words.iter().map(|word| &**word).collect();
        let is_admin = form.is_admin;
        if let Some(history) = header.history.filter(|_| !is_admin) {
            return Ok(ParsedRequest {
                verb,
                request: history.parse_request(verb, &words)?,
                target,
                is_admin,
            });
        }
        let takes_rest = form.fields.last().is_some_and(|field| field.ends_with("..."));
        if words.len() < form.fields.len() || words.len() > form.fields.len() && !takes_rest {
            return Err(format!("wrong number of arguments. Each is one word, as in “{}”", form.spec.usage));
        }
        let input = Vec::from_iter(words.iter().copied().map(history::word_to_json));
        let mut body = json!({ "type": verb });
        for (index, field) in form.fields.iter().enumerate() {
            match field.strip_suffix("...") {
                Some(list) => body[list] = input[index..].to_vec().into(),
                None => body[*field] = input[index].clone(),
            }
        }
        let request = WorkloadRequest { function: verb, key: String::new(), input, body };
        Ok(ParsedRequest { verb, request, target, is_admin })
    }

    pub fn node_count(&self) -> u16 {
        u16::try_from(self.parameters.get_integer("nodes")).unwrap_or(1)
    }

    /// The node to which `client` sends a request that names none.
    pub fn contact(&self, client: ActorId) -> ActorId {
        let (count, index) = (self.node_count(), client.number() - 1);
        let header = &self.algorithm.header;
        let group = header.contact_group.and_then(|name| header.groups.resolve(count).named(name).cloned());
        let contacts = group
            .as_ref()
            .map_or(&header.contacts, |group| &group.members)
            .iter()
            .filter(|node| node.number() <= count);
        contacts.cycle().nth(index.into()).copied().unwrap_or(ActorId::node(index % count.max(1) + 1))
    }

    /// The history to which requests of this type belong, if any.
    fn history_of(&self, verb: &str) -> Option<History> {
        let header = &self.algorithm.header;
        header.history.filter(|_| !header.requests.iter().any(|form| form.is_admin && form.spec.name == verb))
    }

    /// Whether `result` is the empty list of a key that has never been written, which the checkers know as nil.
    pub fn is_unwritten_list(&self, verb: &str, result: &Json) -> bool {
        result.as_array().is_some_and(Vec::is_empty) && self.history_of(verb) == Some(History::Lists)
    }

    /// Interprets the response to a request, unless that is the job of a Maelstrom workload. Its payload becomes one value.
    pub fn interpret_response(
        &self,
        verb: &str,
        body: &Map<String, Json>,
    ) -> Option<Result<RequestOutcome, String>> {
        let is_of_list = match self.history_of(verb) {
            Some(History::Maelstrom(_)) => return None,
            history => history.is_some(),
        };
        if body.get("type").is_some_and(|kind| kind == "error") {
            let code =
                body.get("code").and_then(|code| u32::try_from(code.as_u64()?).ok()).unwrap_or_default();
            let text = body.get("text").and_then(Json::as_str).unwrap_or_default().to_owned();
            let is_definite = workload::error_code(code).definite || is_of_list && verb == "get";
            return Some(Ok(if is_definite {
                RequestOutcome::Failed(code, text)
            } else {
                RequestOutcome::Unknown(code, text)
            }));
        }
        if is_of_list {
            return Some(history::read_list_response(verb, body));
        }
        let payload: Vec<_> =
            body.iter().filter(|(name, _)| !ENVELOPE_FIELDS.contains(&name.as_str())).collect();
        let labels =
            payload.iter().map(|(name, value)| format!("{name} {}", summarize_json_for_trace(value)));
        Some(Ok(RequestOutcome::Ok(match payload[..] {
            [] => Vec::new(),
            [(_, value)] => vec![value.clone()],
            _ => vec![join_with(labels, ", ").into()],
        })))
    }
}

/// One client's instance of the workload's `Client`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Generator {
    script: Option<WorkloadScript>,
    budget: Option<InvariantBudget>,
    /// The client's latest request and the node that it went to.
    pub last_request: Option<(Json, ActorId)>,
}

impl Generator {
    /// Returns the words of the client's next request, if it has one, and the steps to charge to a search. `response` answered its latest request.
    pub fn next_words(
        &mut self,
        (settings, configured): (&Settings, &Configured),
        client: ActorId,
        response: Option<&Map<String, Json>>,
        (now, random): (Time, KeyedRng),
    ) -> Result<(Vec<Arc<str>>, u64), WorkloadError> {
        let script = match &mut self.script {
            Some(script) => script,
            empty => empty.insert(configured.algorithm.script()?),
        };
        let last = self.last_request.as_ref().map(|(body, node)| json!([node.to_string(), body, response]));
        let arguments = json!([client.to_string(), last]);
        let (result, steps) = script.call(WorkloadScript::NEXT, &arguments, configured, now, Some(random))?;
        if !self.budget.get_or_insert_with(|| InvariantBudget::new(settings)).spend(steps, now) {
            return Err(WorkloadError::of_class("it has used all the steps that this run allows".to_owned()));
        }
        let text = match &result {
            Json::String(text) if text.len() > MAX_REQUEST_BYTES => {
                return Err(WorkloadError::of_class(format!(
                    "its request is longer than {MAX_REQUEST_BYTES} bytes"
                )));
            }
            Json::String(text) => text.as_str(),
            Json::Null | Json::Bool(false) => "",
            _ => {
                return Err(WorkloadError::of_class(
                    "next() must return a string, or None to wait".to_owned(),
                ));
            }
        };
        // Searches on the built-in algorithms have never counted these few steps, and must stay the same.
        let charged = if configured.algorithm.own_text.is_some() { steps } else { 0 };
        Ok((text.split_whitespace().map(Arc::from).collect(), charged))
    }
}
