//! The client, which sends jobs to members. It picks a member from the list of live members in the last response.

use super::{Context, Fact, Message, Settings, Swim, Timer};
use sim::client::{parse_node, random_actor_among};
use sim::prelude::*;

/// A client's request to run a job, which stands for application work and takes one disk write. It may be addressed to a specific
/// member.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct JobRequest {
    pub target_member: Option<ActorId>,
}

/// The state of a client that sends requests to the members. It remembers which members the last response listed as alive.
#[derive(Clone, Debug, Serialize)]
pub struct JobClient {
    pub live_members: Arc<[ActorId]>,
}

impl JobClient {
    pub fn new(settings: &Settings) -> Self {
        Self { live_members: settings.member_ids().collect() }
    }

    /// Picks a random member, other than `except`, from those that this client believes to be alive. If there is none, picks from
    /// all members.
    fn pick_live_member(&self, except: Option<ActorId>, context: &mut Context<'_>) -> ActorId {
        let others: Vec<_> = self.live_members.iter().copied().filter(|id| Some(*id) != except).collect();
        // An isolated member lists only itself. It may have crashed since, and the others may be back.
        let others = if others.is_empty() { context.settings().member_ids().collect() } else { others };
        random_actor_among(&others, context.new_rng())
    }
}

type PendingJob = OutstandingRequest<JobRequest>;

impl Requests for JobClient {
    type Protocol = Swim;
    type Request = JobRequest;

    sim::default_pacing!(Timer, Settings);

    /// Parses a command's arguments: `at n3`, `n3` or nothing.
    fn read(_: &str, args: &[Arc<str>]) -> Result<JobRequest, String> {
        let args: Vec<&str> = args.iter().map(|word| &**word).filter(|word| *word != "at").collect();
        match args[..] {
            [] => Ok(JobRequest { target_member: None }),
            [at] => Ok(JobRequest { target_member: Some(parse_node(at)?) }),
            _ => Err("expected a command such as “work c1 at n3”".to_owned()),
        }
    }

    fn choose(_: &mut Client<Self>, _: &mut Context<'_>) -> Option<JobRequest> {
        Some(JobRequest { target_member: None })
    }

    fn begin(&mut self, request: &JobRequest, context: &mut Context<'_>) -> (OperationId, ActorId) {
        let named = request.target_member.filter(|node| node.number() <= context.settings().nodes);
        let node = named.unwrap_or_else(|| self.pick_live_member(None, context));
        (context.invoke_operation("work", "", [node.into()], "work".to_owned()), node)
    }

    fn send(&mut self, open: &mut PendingJob, is_retry: bool, context: &mut Context<'_>) -> Option<Span> {
        if is_retry {
            open.node = self.pick_live_member(Some(open.node), context);
        }
        let node = open.node;
        context.report_fact(if is_retry { Fact::Retried { node } } else { Fact::RequestSent { node } });
        context.rule("job", || match is_retry {
            true => format!("retries its job at {node} after a timeout"),
            false => format!("sends its job to {node}"),
        });
        context.send(node, Message::Work { number: open.number });
        Some(context.settings().timeout)
    }

    fn gave_up(&mut self, _: &PendingJob, context: &mut Context<'_>) {
        context.report_fact(Fact::GaveUp);
    }

    fn on_message(client: &mut Client<Self>, from: ActorId, message: Message, context: &mut Context<'_>) {
        let Message::Done { number, alive } = message else { return };
        let Some(open) = client.take_request_for_response(number, context) else { return };
        client.memory.live_members = alive;
        context.report_fact(Fact::ResponseReceived { node: from });
        client.complete_request(open.id, OperationOutcome::Ok, None, from, context);
    }
}

/// Returns the user command that would repeat `operation`.
pub(super) fn to_user_command(operation: &OperationRecord) -> Option<String> {
    Some(format!("work {} at {}", operation.client, operation.input.first()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_commands_are_parsed_or_rejected() {
        let request = |words: &str| {
            JobClient::read("work", &words.split_whitespace().map(Into::into).collect::<Vec<_>>())
        };
        let n3 = Some(ActorId::node(3));
        assert_eq!(
            (request("at n3"), request("")),
            (Ok(JobRequest { target_member: n3 }), Ok(JobRequest { target_member: None }))
        );
        for words in ["at c1", "n1 n2", "everybody"] {
            assert!(request(words).is_err(), "{words}");
        }
    }
}
