//! The lab's metadata: its description, commands, tolerated faults, guarantees and layout.

use super::settings::RetryPolicy;
use super::{Invariant, Settings, WORKFLOW_SERVICE_NODE};
use sim::lab::relation::Relation;
use sim::prelude::*;

pub(super) const ABOUT: LabDescription = LabDescription {
    id: "jobs",
    title: "Durable execution",
    subtitle: "workflows that outlive their workers",
    family: "resilience",
    source: "Burckhardt and others, “Durable Functions: Semantics for Stateful Serverless”, OOPSLA 2021; Temporal documentation: \
             Workflow and Activity Definition, Detecting Activity failures, Retry Policies",
    summary: "An AI agent's workflow calls an LLM, makes a payment and sends emails. As in Temporal, a service \
         records each completed activity so that another worker can replay the workflow after a crash, but an \
         activity whose result is lost runs again. Unlike Temporal, this service dead-letters a workflow whose \
         first task keeps timing out.",
    revision: 4,
    lesson: "agent-ran-twice",
    model: "log",
    version: "",
};

pub(super) const USER_COMMANDS: &[CommandSpec] = &[
    CommandSpec::request("order", "order c1", "The client places an order, which starts a new workflow."),
    CommandSpec::request(
        "ledger",
        "ledger c1 [page1]",
        "The client reads a page of the payment ledger; by default, the page with its latest order.",
    ),
    CommandSpec::operator(
        "blank",
        "blank n1",
        "Submits a poison order with a blank address, which crashes any worker that runs it. At most 16 can \
         be open at once.",
    ),
    CommandSpec::operator(
        "deploy",
        "deploy n1",
        "Deploys another version of the workflow code, which new workflows then use. Two versions alternate, \
         so a second deploy is a rollback.",
    ),
];

/// Returns the kinds of fault that the lab claims to tolerate, which are also the ones injected at random. They are the standard
/// set, plus code deployments and poison orders (which crash their workers).
pub(super) fn fault_model(_: &Settings) -> ToleratedFaults {
    ToleratedFaults::standard().with(&[
        FaultClass::Verb { text: "blank n1", stream: 0xde81_e8ac_ee6b_4113 },
        FaultClass::Verb { text: "deploy n1", stream: 0x6655_e91d_a69c_df77 },
    ])
}

/// Returns the guarantees that the lab claims under these settings. It always claims linearizability, that no order is paid for
/// twice, and that replays match their histories. With unlimited retries, each email is also sent at least once.
///
/// Given long enough timeouts and enough workers, every workflow also ends, and no email is duplicated unless there is a fault.
pub(super) fn claimed_guarantees(settings: &Settings) -> Vec<GuaranteeClaim> {
    use Invariant::*;
    let faults = &fault_model(settings);
    let always = |guarantee| GuaranteeClaim::always(guarantee, faults);
    let of = |invariant: Invariant| always(invariant.name());
    let mut claims = vec![always("linearizable"), of(AtMostOncePayment)];
    // A limit on retries can abandon a job between its payment and its mails.
    claims.extend((settings.retries == RetryPolicy::Unlimited).then(|| of(AtLeastOnceEmail)));
    claims.push(of(DeterministicReplay));
    if settings.can_guarantee_completion() {
        claims.extend([Termination, PoisonIsolation, NoNeedlessDuplicates].map(of));
        // A client that has just given up waits for its think time before it sends a new request.
        let bound = settings.max_client_recovery_time() + settings.think_time * 2;
        claims.push(GuaranteeClaim::liveness(bound, false, faults));
    }
    claims
}

/// The inequalities between settings that the claim of `guarantee` needs.
pub(super) fn relations(settings: &Settings, guarantee: &str) -> Vec<Relation> {
    if [
        "progress",
        Invariant::Termination.name(),
        Invariant::PoisonIsolation.name(),
        Invariant::NoNeedlessDuplicates.name(),
    ]
    .contains(&guarantee)
    {
        settings.progress_relations().to_vec()
    } else {
        Vec::new()
    }
}

/// Returns each node's kind and icon, and the links to draw: clients to the workflow service, and workers to the workflow service
/// and to the payment and email services.
pub(super) fn actor_roles(settings: &Settings) -> Roster {
    let workers = node_ids(2, settings.workers);
    let [pay, mail] = [true, false].map(|pays| settings.external_service_node(pays));
    Roster::default()
        .with_kind("workflow service", ActorIcon::Controller, &[WORKFLOW_SERVICE_NODE])
        .with_kind("worker", ActorIcon::Worker, &workers)
        .with_kind("payment service", ActorIcon::Bank, &[pay])
        .with_kind("email service", ActorIcon::Server, &[mail])
        .with_connections(&client_ids(settings.clients), &[WORKFLOW_SERVICE_NODE])
        .with_connections(&workers, &[WORKFLOW_SERVICE_NODE, pay, mail])
}

/// Returns how the actors are arranged on the canvas: one column each for the clients, the workflow service, the workers and the
/// external services.
pub(super) fn canvas_layout(settings: &Settings) -> ClusterLayout {
    let (clients, workers) = (client_ids(settings.clients), settings.worker_ids().collect());
    let external = [true, false].map(|pays| settings.external_service_node(pays)).into();
    ClusterLayout::Columns(vec![clients, vec![WORKFLOW_SERVICE_NODE], workers, external])
}

#[cfg(test)]
mod tests {
    use super::*;
    use sim::Parameters;

    #[test]
    fn timing_guarantees_are_claimed_only_with_adequate_settings() {
        let claimed = |set: &[&str]| {
            let mut parameters = Parameters::defaults(Settings::PARAMETERS);
            set.iter().for_each(|set| parameters.assign(set).unwrap());
            let claims = claimed_guarantees(&Settings::read(&parameters));
            claims.iter().map(|claim| claim.guarantee).collect::<Vec<_>>()
        };
        assert_eq!(claimed(&[]).len(), 8);
        assert!(claimed(&["load=off"]).contains(&"progress"));
        for set in [
            "visibility_timeout=20ms",
            "call_timeout=10ms",
            "worker_slots=1",
            "client_deadline=1s",
            "restart_time=10s",
        ] {
            let left =
                ["linearizable", "at-most-once-payment", "at-least-once-email", "deterministic-replay"];
            assert_eq!(claimed(&[set]), left, "{set}");
        }
    }
}
