//! Checks each number and claim of an outcome against the two histories, by code that shares nothing with the outcome's.

use run::report::RunExecution;
use run::story::outcome::{Consistency, NearMiss, NearMissSearch, Outcome, Outcomes, ServiceState};
use run::{Run, RunReport};
use sim::environment::random::{KeyedRng, RandomPurpose};
use sim::rules::RuleCard;
use sim::trace::timeline_data::{OperationOutcome, OperationRecord, TimelineActorState};
use sim::{ActorId, Command, Lab, Time};
use std::collections::BTreeSet;

use super::stories::parse;

const MILLISECOND: u64 = 1_000_000;

/// A finished run, with the same run but for its commands.
struct Case {
    run: Run,
    execution: RunExecution,
    control: RunExecution,
}

/// A request as its client knew it at one moment.
#[derive(Clone, Copy)]
struct Seen<'a> {
    record: &'a OperationRecord,
    fate: Fate,
    wait: u64,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Fate {
    Served,
    Refused,
    NoResult,
    Open,
}

/// The claims of one outcome, with the requests of its period.
struct Audit<'a> {
    case: &'a Case,
    outcome: &'a Outcome,
    own: Vec<Seen<'a>>,
    twin: Vec<Seen<'a>>,
    harmed: Vec<Seen<'a>>,
}

fn finish(run: &Run) -> RunExecution {
    let mut execution = RunExecution::new(run);
    execution.poll_run_ended(u64::MAX);
    while !execution.poll_checkers_done(1_000_000) {}
    execution
}

/// The IDs of the guarantees that a run violates, whether or not its settings offer them.
fn violated(report: &RunReport) -> BTreeSet<String> {
    let claims = report.claims.iter().filter(|claim| claim.holds == Some(false));
    let invariants = report.invariants.iter().filter(|invariant| invariant.holds == Some(false));
    let claims = claims.map(|claim| claim.guarantee.to_string());
    claims.chain(invariants.map(|invariant| invariant.name.to_string())).collect()
}

/// The requests that were open at some time from `from` to `until`, as they stood at `until`.
fn seen(execution: &RunExecution, from: Time, until: Time) -> Vec<Seen<'_>> {
    let all = execution.trace().timeline.operations.iter();
    let open = all.filter(|record| record.invoked <= until && record.completed.is_none_or(|at| at > from));
    Vec::from_iter(open.map(|record| {
        let end = record.completed.filter(|at| *at <= until);
        let fate = match (end, record.outcome, record.answered_by) {
            (None, ..) => Fate::Open,
            (_, OperationOutcome::Ok, _) => Fate::Served,
            (_, OperationOutcome::Failed, Some(_)) if record.function == "cas" => Fate::Served,
            (_, OperationOutcome::Failed, Some(_)) => Fate::Refused,
            _ => Fate::NoResult,
        };
        Seen { record, fate, wait: end.unwrap_or(until).0 - record.invoked.0 }
    }))
}

fn count(requests: &[Seen<'_>], fate: Fate) -> usize {
    requests.iter().filter(|request| request.fate == fate).count()
}

fn longest(requests: &[Seen<'_>]) -> u64 {
    requests.iter().map(|request| request.wait).max().unwrap_or(0)
}

fn clients(requests: &[Seen<'_>]) -> BTreeSet<ActorId> {
    requests.iter().map(|request| request.record.client).collect()
}

/// Matches `text` against a `template` in which each `{}` stands for some text. Returns those texts.
fn capture<'a, const N: usize>(template: &str, text: &'a str) -> Option<[&'a str; N]> {
    let mut literals = template.split("{}");
    let mut rest = text.strip_prefix(literals.next()?)?;
    let mut holes = Vec::new();
    for literal in literals {
        let (hole, after) = if literal.is_empty() { (rest, "") } else { rest.split_once(literal)? };
        holes.push(hole);
        rest = after;
    }
    holes.try_into().ok().filter(|_| rest.is_empty())
}

/// Whether `text`, such as "1.05 s" or "2.5s", is `nanos` to the precision that it has.
fn is_duration(text: &str, nanos: u64) -> bool {
    let digits = text.trim_end_matches(|letter: char| !letter.is_ascii_digit());
    let unit = if text.ends_with("ms") { 1e6 } else { 1e9 };
    let decimals = digits.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    let error = digits.parse::<f64>().unwrap() * unit - nanos as f64;
    error.abs() <= unit / 10f64.powi(decimals as i32)
}

fn leading_number(text: &str) -> usize {
    text.split(' ').next().unwrap().parse().unwrap()
}

impl Case {
    fn new(run: Run) -> Self {
        let mut control = run.clone();
        control.commands.retain(|timed| matches!(timed.command, Command::Restart(_)));
        Self { execution: finish(&run), control: finish(&control), run }
    }

    fn of(lab: &str, lines: &str) -> Self {
        Self::new(parse(&format!("potholes 1\nlab {lab}\n{}\n", lines.replace("; ", "\n"))))
    }

    /// A run of `lab` with one or two random faults.
    fn random(lab: &'static dyn Lab, seed: u64) -> Self {
        let mut run = Run::new(lab).with_seed(seed);
        run.end = Time::millis(6_000);
        lab.quick().iter().for_each(|set| run.parameters.assign(set).unwrap());

        let mut rng = KeyedRng::new(seed, RandomPurpose::Workload, lab.about().id.len() as u64, 0, 0);
        let nodes = u64::from(lab.population(&run.parameters).nodes);
        for _ in 0..rng.random_between(1, 3) {
            let at = rng.random_between(1_000, 3_500);
            let node = rng.random_between(1, nodes + 1);
            let other = node % nodes + 1;
            let length = rng.random_between(100, 2_500);
            let lines = match rng.random_below(6) {
                0 => format!("{at}ms crash n{node}"),
                1 => format!("{at}ms crash n{node}; {}ms restart n{node}", at + length),
                2 => format!("{at}ms partition n{node} for {length}ms"),
                3 => format!("{at}ms pause n{node} for {length}ms"),
                4 => format!("{at}ms pause c1 for {length}ms"),
                _ => format!("{at}ms link n{node}-n{other} delay 300ms for {length}ms"),
            };
            let commands = lines.split("; ").filter_map(|line| sim::command::parse_timed_command(line).ok());
            let valid = commands.filter(|timed| lab.check(&timed.command, &run.parameters).is_ok());
            run.commands.extend(Vec::from_iter(valid));
        }
        run.sort_commands();
        Self::new(run)
    }

    fn outcomes(&self) -> Outcomes {
        Outcomes::of_finished(&self.execution).expect("the run has a fault")
    }

    fn near_miss(&self, outcome: &Outcome) -> Option<NearMiss> {
        let card = RuleCard::parse(self.run.lab().card()).unwrap();
        NearMissSearch::new(&self.run, outcome, card).advance(u64::MAX).unwrap().found.clone()
    }

    /// Returns each claim that the histories contradict.
    fn audit(&self, outcomes: &Outcomes) -> Vec<String> {
        let mut wrong =
            Vec::from_iter(outcomes.episodes.iter().flat_map(|outcome| Audit::new(self, outcome).all()));

        let violations = violated(&self.execution.report());
        let last = outcomes.episodes.last().unwrap();
        let is_verdict_right = match &last.consistency {
            Consistency::Kept => violations.is_empty() && self.execution.report().exit_code() == 0,
            Consistency::Undecided => violations.is_empty(),
            Consistency::ViolatedEarlier => !violations.is_empty(),
            Consistency::Violated { guarantee, .. } => violations.contains(*guarantee),
        };
        wrong.extend((!is_verdict_right).then(|| format!("{:?}, with {violations:?}", last.consistency)));

        let since_fault = seen(&self.execution, last.impact.from, self.run.end);
        let limit = 2 * longest(&seen(&self.control, Time::ZERO, self.run.end)) + 50 * MILLISECOND;
        let has = |client: &ActorId, is_bad: &dyn Fn(&Seen<'_>) -> bool| {
            since_fault.iter().any(|request| request.record.client == *client && is_bad(request))
        };
        let service = &outcomes.service;
        let is_service_right = match service.state {
            ServiceState::Partial | ServiceState::Unavailable => {
                service.clients.iter().all(|client| has(client, &|request| request.fate != Fate::Served))
            }
            _ => since_fault.iter().all(|request| request.fate != Fate::Open || request.wait <= limit),
        };
        wrong.extend((!is_service_right).then(|| format!("{service:?}")));
        wrong
    }

    /// A near miss violates its guarantee, but not without the faults, and not without its change.
    fn audit_near_miss(&self, near_miss: &NearMiss) -> Result<(), &'static str> {
        let violates = |run: &Run| violated(&finish(run).report()).contains(near_miss.guarantee);
        let rerun = parse(&near_miss.run);
        let is_change = |command: &Command| matches!(command, Command::Set { .. });

        let mut without_faults = rerun.clone();
        without_faults.commands.retain(|timed| is_change(&timed.command));
        let mut without_change = rerun.clone();
        without_change.commands.retain(|timed| !is_change(&timed.command));
        without_change.parameters = self.run.parameters.clone();

        match () {
            () if without_change.commands != self.run.commands => Err("has other faults"),
            () if !violates(&rerun) => Err("does not replay"),
            () if violates(&without_faults) => Err("needs no fault"),
            () if violates(&without_change) => Err("needs no change"),
            () => Ok(()),
        }
    }
}

impl<'a> Audit<'a> {
    fn new(case: &'a Case, outcome: &'a Outcome) -> Self {
        let impact = &outcome.impact;
        let own = seen(&case.execution, impact.from, impact.until);
        let listed = impact.disruption.as_ref().map_or(&[][..], |disruption| &disruption.requests);
        let harmed = own.iter().copied().filter(|request| listed.contains(&request.record.id)).collect();
        Self { case, outcome, twin: seen(&case.control, impact.from, impact.until), own, harmed }
    }

    fn all(&self) -> Vec<String> {
        let outcome = self.outcome;
        let mut wrong = Vec::new();
        wrong.extend((!self.are_tallies_right()).then(|| format!("the tallies of {:?}", outcome.impact)));
        wrong.extend((!self.is_disruption_right()).then(|| format!("{:?}", outcome.impact.disruption)));

        // The headline's second sentence is the verdict, which is checked as a value.
        let headline = outcome.headline.split(". ").next();
        let details = outcome.details.iter().flat_map(|text| text.trim_end_matches('.').split(". "));
        let sentences = headline.into_iter().chain(details);
        wrong.extend(sentences.filter(|sentence| !self.is_true(sentence)).map(str::to_owned));

        let steps = outcome.steps.iter().filter(|step| !self.is_step_true(step));
        wrong.extend(steps.map(|step| format!("{} {}", step.at, step.text)));
        wrong
    }

    fn are_tallies_right(&self) -> bool {
        let impact = &self.outcome.impact;
        [(impact.requests, &self.own), (impact.twin_requests, &self.twin)].iter().all(|(tally, requests)| {
            let counts =
                [Fate::Served, Fate::Refused, Fate::NoResult, Fate::Open].map(|fate| count(requests, fate));
            counts == [tally.served, tally.refused, tally.without_result, tally.open]
                && tally.longest_wait.0 == longest(requests)
        })
    }

    /// Every listed request failed or was slow against the twin, and no request that was far slower than all of the twin's is missing.
    fn is_disruption_right(&self) -> bool {
        let impact = &self.outcome.impact;
        let whole_twin = seen(&self.case.control, Time::ZERO, self.case.run.end);
        let is_slow = |request: &Seen<'_>| {
            let alike = self.twin.iter().filter(|other| other.record.function == request.record.function);
            let is_same = |other: &&Seen<'_>| {
                (other.record.client, other.record.invoked) == (request.record.client, request.record.invoked)
            };
            let is_delayed =
                whole_twin.iter().filter(is_same).any(|same| request.wait > same.wait + 200 * MILLISECOND);
            is_delayed
                || request.wait > 50 * MILLISECOND
                    && request.wait > 2 * longest(&Vec::from_iter(alike.copied()))
        };
        let has_failed = |request: &Seen<'_>| matches!(request.fate, Fate::Refused | Fate::NoResult);
        let is_listed =
            |request: &Seen<'_>| self.harmed.iter().any(|other| other.record.id == request.record.id);

        let limit = 2 * longest(&whole_twin) + 50 * MILLISECOND;
        let is_complete =
            whole_twin.len() < 10 || self.own.iter().all(|own| own.wait <= limit || is_listed(own));
        let Some(disruption) = &impact.disruption else { return is_complete };

        let first = self.harmed.iter().map(|request| request.record.invoked.max(impact.from)).min();
        let last = self.harmed.iter().map(|request| request.record.invoked.0 + request.wait).max();
        is_complete
            && self.harmed.len() == disruption.requests.len()
            && self.harmed.iter().all(|request| is_slow(request) || has_failed(request))
            && clients(&self.harmed).iter().eq(&disruption.clients)
            && (first, last) == (Some(disruption.from), Some(disruption.until.0))
    }

    /// Whether `text`, such as "both clients" or "clients c1 and c3", means exactly the clients of `requests`.
    fn names(&self, text: &str, requests: &[Seen<'_>]) -> bool {
        let meant = clients(requests);
        let everyone = clients(&seen(&self.case.execution, Time::ZERO, self.outcome.impact.until));
        let text = text.to_lowercase();
        if let Some([some, all]) = capture("{} of {} clients", &text) {
            return (leading_number(some), leading_number(all)) == (meant.len(), everyone.len());
        }
        if text == "both clients" || text.starts_with("all ") {
            return meant == everyone
                && text.trim_start_matches("all ").replace("both", "2")
                    == format!("{} clients", meant.len());
        }
        let listed =
            text.split([' ', ',']).filter(|word| !matches!(*word, "" | "and" | "client" | "clients"));
        listed.eq(meant.iter().map(ToString::to_string))
    }

    fn harmed_with(&self, fates: &[Fate]) -> Vec<Seen<'a>> {
        self.harmed.iter().copied().filter(|request| fates.contains(&request.fate)).collect()
    }

    fn is_unchanged(&self) -> bool {
        let view = |requests: &[Seen<'_>]| {
            Vec::from_iter(requests.iter().map(|Seen { record, fate, wait }| {
                let result = (*fate != Fate::Open).then(|| record.output.clone());
                (record.client, record.invoked, record.label.clone(), *fate, *wait, result)
            }))
        };
        view(&self.own) == view(&self.twin)
    }

    /// A sentence that no check knows is false.
    fn is_true(&self, sentence: &str) -> bool {
        self.check_headline(sentence).or_else(|| self.check_detail(sentence)).unwrap_or(false)
    }

    fn check_headline(&self, sentence: &str) -> Option<bool> {
        let is_about =
            |who, wait, alike: Vec<Seen<'_>>| self.names(who, &alike) && is_duration(wait, longest(&alike));
        let counts = |who, number: &str, fate| {
            let alike = self.harmed_with(&[fate]);
            self.names(who, &alike) && leading_number(number.trim_start_matches("a total of ")) == alike.len()
        };

        if sentence == "No client waited much longer than usual" {
            return Some(
                self.twin.is_empty() || longest(&self.own) <= longest(&self.twin) * 5 / 4 + 100 * MILLISECOND,
            );
        }

        let waiting = capture("{} has been waiting for {}", sentence);
        if let Some([who, wait]) = waiting.or(capture("{} have been waiting, for up to {}", sentence)) {
            return Some(is_about(who, wait, self.harmed_with(&[Fate::Open])));
        }
        if let Some([who, wait]) =
            capture("{} waited up to {}", sentence).or(capture("{} waited {}", sentence))
        {
            let answered = [&[Fate::Served][..], &[Fate::Served, Fate::Refused]];
            return Some(answered.iter().any(|fates| is_about(who, wait, self.harmed_with(fates))));
        }

        if let Some([who, number]) = capture("{} got no result for {}", sentence) {
            return Some(counts(who, number, Fate::NoResult));
        }
        if let Some([who, number]) = capture("{} had {} refused", sentence) {
            return Some(counts(who, number, Fate::Refused));
        }
        if let Some(numbers) = capture::<2>("Clients were served {} instead of {}", sentence) {
            return Some(
                numbers.map(leading_number) == [&self.own, &self.twin].map(|all| count(all, Fate::Served)),
            );
        }
        if let Some([twin, own]) = capture("The longest wait rose from {} to {}", sentence) {
            return Some(is_duration(own, longest(&self.own)) && is_duration(twin, longest(&self.twin)));
        }
        match sentence {
            "No client noticed" | "The fault had no effect" => Some(self.is_unchanged()),
            "No client has sent a request since the fault" => Some(self.own.is_empty()),
            "No request has ended since the fault" => Some(count(&self.own, Fate::Open) == self.own.len()),
            _ => None,
        }
    }

    fn check_detail(&self, sentence: &str) -> Option<bool> {
        let impact = &self.outcome.impact;
        let both = |fate| [&self.own, &self.twin].map(|requests| count(requests, fate));
        let (start, end) =
            impact.disruption.as_ref().map_or((0, 0), |disruption| (disruption.from.0, disruption.until.0));
        let is_served_meanwhile = |request: &&Seen<'_>| {
            let sent = request.record.invoked.0;
            request.fate == Fate::Served && sent >= start && sent + request.wait <= end
        };
        let meanwhile = self.own.iter().filter(is_served_meanwhile);

        if let Some([length, from, until, who]) =
            capture("The trouble lasted {}, from {} to {}, and reached {}", sentence)
        {
            let times = [(length, end - start), (from, start), (until, end)];
            return Some(
                self.names(who, &self.harmed) && times.iter().all(|(text, nanos)| is_duration(text, *nanos)),
            );
        }
        if let Some([length, from, who]) =
            capture("The trouble has lasted {} so far, since {}, and has reached {}", sentence)
        {
            let is_ongoing = count(&self.harmed, Fate::Served) < self.harmed.len();
            return Some(
                is_ongoing
                    && self.names(who, &self.harmed)
                    && is_duration(from, start)
                    && is_duration(length, impact.until.0 - start),
            );
        }

        if let Some([named, others]) = capture("It hit {}, while {} others were served", sentence) {
            let keys = BTreeSet::from_iter(self.harmed.iter().map(|request| &*request.record.key));
            let served = BTreeSet::from_iter(meanwhile.map(|request| &*request.record.key));
            let is_named =
                keys.iter().all(|key| named.contains(key)) || named == format!("{} keys", keys.len());
            return Some(is_named && served.difference(&keys).count() == leading_number(others));
        }

        if let Some([own, twin, _]) = capture("The longest wait was {}, against {} without {}", sentence) {
            return Some(is_duration(own, longest(&self.own)) && is_duration(twin, longest(&self.twin)));
        }
        if let Some([_, client, label, wait]) = capture("Without {}, {}'s “{}” takes {}", sentence) {
            let is_it = |request: &&Seen<'_>| {
                request.record.client.to_string() == client && *request.record.label == *label
            };
            let is_in_both = |twin: &Seen<'_>| {
                self.harmed.iter().filter(is_it).any(|own| own.record.invoked == twin.record.invoked)
            };
            return Some(
                self.twin.iter().filter(is_it).any(|twin| is_in_both(twin) && is_duration(wait, twin.wait)),
            );
        }

        if let Some([from, until, own, twin, _]) =
            capture("From {} to {}, {} served, against {} without {}", sentence)
        {
            let is_period = is_duration(from, impact.from.0) && is_duration(until, impact.until.0);
            return Some(is_period && [own, twin].map(leading_number) == both(Fate::Served));
        }
        if let Some([twin, own]) = capture("Refusals rose from {} to {}", sentence) {
            return Some([own, twin].map(leading_number) == both(Fate::Refused));
        }

        if let Some([nodes]) = capture("Meanwhile, {} went on answering", sentence) {
            let answered = BTreeSet::from_iter(
                self.own.iter().filter_map(|request| Some(request.record.answered_by?.to_string())),
            );
            let mut listed = nodes.split([' ', ',']).filter(|word| !matches!(*word, "" | "and"));
            return Some(match nodes.strip_suffix(" different nodes") {
                Some(number) => leading_number(number) <= answered.len(),
                None => listed.all(|node| answered.contains(node)),
            });
        }
        if let Some([number]) = capture("The run also has {} from before", sentence) {
            let earlier = self.case.run.commands.iter().filter(|timed| timed.at.at < impact.from);
            return Some(
                leading_number(number)
                    == earlier.filter(|timed| !matches!(timed.command, Command::Restart(_))).count(),
            );
        }

        match &self.outcome.consistency {
            _ if sentence.starts_with("Every request goes exactly as it does without") => {
                Some(self.is_unchanged())
            }
            _ if sentence.ends_with("no running node holds them") => {
                let mut states =
                    self.case.execution.trace().timeline.lanes.iter().filter_map(|lane| lane.bands.last());
                Some(states.any(|band| !matches!(band.state, TimelineActorState::Role(_))))
            }
            _ if sentence.starts_with("The nodes sent only") => {
                let kinds = |execution: &RunExecution, period: std::ops::RangeInclusive<Time>| {
                    let timeline = &execution.trace().timeline;
                    let sent = timeline.arrows.iter().filter(|arrow| period.contains(&arrow.sent));
                    BTreeSet::from_iter(sent.map(|arrow| timeline.kinds[usize::from(arrow.kind)]))
                };
                let own = kinds(&self.case.execution, impact.from..=impact.until);
                Some(own.is_subset(&kinds(&self.case.control, Time::ZERO..=self.case.run.end)))
            }
            _ if sentence == "Reads were still served" => Some(meanwhile.count() > 0),
            Consistency::Violated { guarantee, .. }
                if sentence.starts_with("The same guarantee is also violated") =>
            {
                Some(violated(&self.case.control.report()).contains(*guarantee))
            }
            _ => None,
        }
    }

    /// The number of messages that a client sent while it waited for `request`.
    fn count_sent(&self, request: &Seen<'_>) -> usize {
        let period = request.record.invoked.0..request.record.invoked.0 + request.wait;
        let arrows = self.case.execution.trace().timeline.arrows.iter();
        arrows.filter(|arrow| arrow.from == request.record.client && period.contains(&arrow.sent.0)).count()
    }

    /// A step about a fault or a request matches one, and any other step is at the time of a real event.
    fn is_step_true(&self, step: &run::story::Step) -> bool {
        if let Some(fault) = step.faults.first() {
            let is_same = |command: &Command| *command == fault.command || command.to_string().contains('@');
            return self
                .case
                .run
                .commands
                .iter()
                .any(|timed| timed.at.at == step.at && is_same(&timed.command));
        }

        let fates = [
            ("{} gets its response to “{}”{} after {}s{}", &[Fate::Served][..]),
            ("{} gets a refusal of “{}”{} after {}s{}", &[Fate::Refused, Fate::Served]),
            ("{} gives up on “{}”{} after {}s{}", &[Fate::NoResult]),
            ("{} is still waiting for “{}”{} after {}s{}", &[Fate::Open]),
        ];
        let claim = fates.iter().find_map(|(template, fates)| Some((capture(template, &step.text)?, *fates)));
        let Some(([who, label, _, wait, rest], fates)) = claim else {
            return self.case.execution.trace().event(step.event).is_some_and(|record| record.at == step.at);
        };
        self.harmed_with(fates).iter().any(|request| {
            who.ends_with(&request.record.client.to_string())
                && *request.record.label == *label
                && is_duration(&format!("{wait}s"), request.wait)
                && capture(". That took {} attempts.", rest)
                    .is_none_or(|[number]| leading_number(number) <= self.count_sent(request))
        })
    }
}

#[test]
fn the_histories_confirm_the_outcome_of_random_faults_in_every_lab() {
    let mut wrong = Vec::new();
    let mut disruptions = 0;
    for lab in catalog::labs() {
        for seed in testkit::pick_by_test_depth(1..2, 1..21) {
            let case = Case::random(*lab, seed);
            let Some(outcomes) = Outcomes::of_finished(&case.execution) else { continue };

            disruptions +=
                outcomes.episodes.iter().filter(|outcome| outcome.impact.disruption.is_some()).count();
            let claims = case.audit(&outcomes).into_iter();
            wrong.extend(claims.map(|claim| format!("{} seed {seed}: {claim}", lab.about().id)));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    assert!(disruptions > testkit::pick_by_test_depth(10, 300), "only {disruptions} faults were felt");
}

#[test]
fn a_near_miss_replays_and_needs_both_its_fault_and_its_change() {
    let random = catalog::labs().iter().flat_map(|lab| (1..6).map(|seed| Case::random(*lab, seed)));
    let cases = [Case::of("raft", "for 4s; at 2s partition @leader for 1s")].into_iter();

    let mut found = 0;
    for case in cases.chain(random.take(testkit::pick_by_test_depth(0, usize::MAX))) {
        let outcome = Outcomes::of_finished(&case.execution).and_then(|mut all| all.episodes.pop());
        let kept = outcome.filter(|outcome| outcome.consistency == Consistency::Kept);
        let Some(near_miss) = kept.and_then(|outcome| case.near_miss(&outcome)) else { continue };

        assert_eq!(case.audit_near_miss(&near_miss), Ok(()), "{near_miss:#?}");
        found += 1;
    }
    assert!(found >= testkit::pick_by_test_depth(1, 20), "only {found} near misses");
}

#[test]
fn a_fault_that_changes_nothing_gets_no_claim_of_harm() {
    for fault in ["link n1-n2 delay 0ms for 1s", "drop next 1 c1->c2", "partition n4 | n5 for 1ms"] {
        let case = Case::of("raft", &format!("for 3s; at 2s {fault}"));
        let outcomes = case.outcomes();
        let outcome = &outcomes.episodes[0];

        assert_eq!(case.audit(&outcomes), [""; 0]);
        assert!(
            outcome.impact.disruption.is_none() && outcome.consistency == Consistency::Kept,
            "{outcome:#?}"
        );
        assert_eq!(outcomes.service.state, ServiceState::Answering);
    }
}

#[test]
fn a_false_outcome_is_caught() {
    let case = Case::of("raft", "for 4s; at 2s partition @leader for 1500ms");
    let outcomes = case.outcomes();
    assert_eq!(case.audit(&outcomes), [""; 0]);

    let lies: [fn(&mut Outcome); 6] = [
        |outcome| outcome.impact.requests.served += 1,
        |outcome| outcome.impact.disruption = None,
        |outcome| {
            outcome.headline = "Both clients waited up to 3.00 s. No guarantee was violated.".to_owned()
        },
        |outcome| outcome.details.push("Every request goes exactly as it does without the fault.".to_owned()),
        |outcome| outcome.consistency = Consistency::ViolatedEarlier,
        |outcome| {
            outcome.steps.iter_mut().for_each(|step| step.text = step.text.replace("after ", "after 1"))
        },
    ];
    for (index, lie) in lies.iter().enumerate() {
        let mut false_outcomes = outcomes.clone();
        lie(&mut false_outcomes.episodes[0]);
        assert!(!case.audit(&false_outcomes).is_empty(), "lie {index}");
    }
}

#[test]
fn faults_that_are_far_apart_have_an_outcome_each() {
    let case = Case::of("raft", "for 9s; at 1s partition @leader for 1s; at 7s crash @leader");
    let starts = Vec::from_iter(case.outcomes().episodes.iter().map(|outcome| outcome.impact.from));
    assert_eq!(starts, [Time::millis(1_000), Time::millis(7_000)]);
}

#[test]
fn the_verdict_says_who_is_not_being_answered() {
    let service = |lab, lines| Case::of(lab, lines).outcomes().service;

    let no_quorum = service("raft", "for 4s; at 2s crash n1; at 2s crash n2; at 2s crash n3");
    assert_eq!(
        (no_quorum.state, no_quorum.summary.as_str()),
        (ServiceState::Unavailable, "c1 and c2 get no answer")
    );
    let cut_off = service("raft", "for 4s; at 2s partition c1 | n1 n2 n3 n4 n5");
    assert_eq!((cut_off.state, cut_off.summary.as_str()), (ServiceState::Partial, "c1 gets no answer"));
    assert_eq!(service("sharding", "for 3s; at 2s crash n2").summary, "3 of 12 shards unavailable");
    assert_eq!(service("raft", "for 5s; at 2s crash @leader").state, ServiceState::Recovered);
}
