//! Explains an anomaly in prose: it names the transactions T1, T2 and so on, and describes the dependencies between
//! them.

use super::evidence::{
    AnomalyFinding, AnomalyProof, Dependency, DependencyReason, ExpectedInternalRead,
    VersionOrderCaseAnalysis,
};
use super::forced_orders::{ForcedOrder, split_off_forced_orders};
use super::headline::headline;
use super::history::{KeyDataType, MicroOp, ReadResult, TransactionHistory};
use crate::english::{
    capitalized, describe_part_of_total, format_key_value, format_value_or_nil, join_as_prose_list,
};
use crate::explanation::{ProofOperation, ViolationExplanation};
use crate::history::Outcome;

/// The maximum number of list elements that an explanation prints. A longer list is cut to its last elements.
const MAX_LIST_ELEMENTS_SHOWN: usize = 8;

/// Explains a finding from `history`. The sentences of each branch of a case analysis are indented by two spaces.
pub fn explain_finding(history: &TransactionHistory, finding: &AnomalyFinding) -> ViolationExplanation {
    let mut narrator = AnomalyNarrator {
        history,
        mentioned_txns: finding.proof.transactions(),
        sentences: Vec::new(),
        supposition_nesting_depth: 0,
        proved_write_orders: Vec::new(),
    };
    narrator.explain(&finding.proof);
    let headline = headline(history, finding);
    let part = |txn: &u32| {
        let transaction = history.get(*txn);
        let is_completed = matches!(transaction.outcome, Outcome::Ok | Outcome::Failed);
        let answered = transaction.ended.filter(|_| is_completed);
        ProofOperation {
            name: Some(narrator.transaction_name(*txn)),
            id: u64::from(*txn),
            lane: transaction.process,
            label: history.describe_transaction(*txn),
            invoked: transaction.began.map_or(0, |began| began.at),
            answered: answered.map(|ended| ended.at),
            source: false,
        }
    };
    let proof = narrator.mentioned_txns.iter().map(part).collect();
    let counted = format!(
        "The proof uses {}",
        describe_part_of_total(narrator.mentioned_txns.len() as u64, u64::from(history.len()), "transaction")
    );
    ViolationExplanation { headline, counted, proof, between: None, because: narrator.sentences }
}

struct AnomalyNarrator<'a> {
    history: &'a TransactionHistory,
    mentioned_txns: Vec<u32>,
    sentences: Vec<String>,
    /// How many "Suppose that" cases enclose the next sentence. Each indents it by two spaces.
    supposition_nesting_depth: usize,
    /// The (earlier, later) writers whose order the sentences so far have proved.
    proved_write_orders: Vec<(u32, u32)>,
}

impl AnomalyNarrator<'_> {
    fn transaction_name(&self, txn: u32) -> String {
        let number =
            self.mentioned_txns.iter().position(|other| *other == txn).unwrap_or(self.mentioned_txns.len());
        format!("T{}", number + 1)
    }

    fn push_sentence(&mut self, text: String) {
        self.sentences.push(format!("{:indent$}{text}", "", indent = 2 * self.supposition_nesting_depth));
    }

    fn is_list_history(&self) -> bool {
        self.history.data_type() == KeyDataType::Lists
    }

    /// Formats a version for use in a sentence: `x=3` for a register, or `3 in key x` for a list element.
    fn describe_version(&self, version: u32) -> String {
        let key = self.history.key_name(self.history.key_of_version(version));
        let value = self.history.version_value(version);
        if self.is_list_history() {
            format!("{value} in key {key}")
        } else {
            format_key_value(key, format_value_or_nil(value))
        }
    }

    /// Describes the write of `version` as a verb phrase: `wrote x=3` for a register, or `appended 3 to key x` for a list.
    fn describe_write_as_verb(&self, version: u32) -> String {
        let key = self.history.key_name(self.history.key_of_version(version));
        let value = self.history.version_value(version);
        if self.is_list_history() {
            format!("appended {value} to key {key}")
        } else {
            format!("wrote {}", format_key_value(key, value))
        }
    }

    /// Describes the write of `version` as a noun phrase: `write of x=3` for a register, or `append of 3 to key x` for a list.
    fn describe_write_as_noun(&self, version: u32) -> String {
        let key = self.history.key_name(self.history.key_of_version(version));
        let value = self.history.version_value(version);
        if self.is_list_history() {
            format!("append of {value} to key {key}")
        } else {
            format!("write of {}", format_key_value(key, value))
        }
    }

    fn format_list(&self, elements: &[u32]) -> String {
        let skipped = elements.len().saturating_sub(MAX_LIST_ELEMENTS_SHOWN);
        let shown: Vec<String> = elements[skipped..]
            .iter()
            .map(|version| self.history.version_value(*version).to_string())
            .collect();
        let dots = if skipped > 0 { ".. " } else { "" };
        format!("[{dots}{}]", shown.join(" "))
    }

    /// Describes a transaction's read of `version`: `read x=3`, or `read key x as [1 2 3]`.
    fn describe_read(&self, txn: u32, version: u32) -> String {
        let key_number = self.history.key_of_version(version);
        let key = self.history.key_name(key_number);
        if !self.is_list_history() {
            let value = self.history.version_value(version);
            return match value {
                crate::Value::Nil => format!("found no value for key {key}"),
                value => format!("read {}", format_key_value(key, value)),
            };
        }
        let is_initial = version == self.history.initial_version(key_number);
        let lists = self.lists_read_by(txn, key_number);
        let own =
            |element: &u32| self.history.micro_ops(txn).any(|mop| mop.written_version() == Some(*element));
        let ends = |list: &&[u32]| {
            let others = list.iter().rev().find(|element| !own(element));
            if is_initial { others.is_none() } else { others == Some(&version) }
        };
        match lists.iter().copied().find(ends).or(lists.first().copied()) {
            Some(list) => format!("read key {key} as {}", self.format_list(list)),
            None => format!("read key {key}"),
        }
    }

    fn lists_read_by(&self, txn: u32, key: u32) -> Vec<&[u32]> {
        let of_key = self.history.micro_ops(txn).filter(|mop| mop.key() == key);
        of_key
            .filter_map(|mop| match mop {
                MicroOp::Read { seen: ReadResult::List(list), .. } => Some(self.history.list_elements(list)),
                _ => None,
            })
            .collect()
    }

    fn explain(&mut self, proof: &AnomalyProof) {
        match proof {
            AnomalyProof::Cycle(links) => {
                self.explain_cycle(links);
            }
            AnomalyProof::Cases(cases) => {
                let (forced, rest) = split_off_forced_orders(self.history, cases);
                for order in &forced {
                    self.explain_forced_order(order);
                }
                self.explain_version_order_cases(rest);
            }
            AnomalyProof::Exhausted { transactions } => {
                let names: Vec<String> = transactions.iter().map(|txn| self.transaction_name(*txn)).collect();
                self.push_sentence(format!(
                    "Every possible order of the conflicting writes by {} leads to a dependency cycle.",
                    join_as_prose_list(&names)
                ));
            }
            AnomalyProof::Versions { versions, transactions } => {
                self.explain_version_cycle(versions, transactions)
            }
            plain => self.explain_non_cycle_anomaly(plain),
        }
    }

    fn explain_forced_order(&mut self, order: &ForcedOrder<'_>) {
        for link in &order.path {
            self.explain_dependency(link);
        }
        let (earlier, later) = (self.transaction_name(order.earlier), self.transaction_name(order.later));
        let conclusion = match order.read {
            Some((reader, seen)) => format!(
                " Since {} {} from {later}, {earlier}'s writes are older than {later}'s.",
                self.transaction_name(reader),
                self.describe_read(reader, seen)
            ),
            None => format!(" {earlier}'s writes are therefore older than {later}'s."),
        };
        if let Some(last) = self.sentences.last_mut() {
            last.push_str(&conclusion);
        }
        self.proved_write_orders.push((order.earlier, order.later));
    }

    fn explain_cycle(&mut self, links: &[Dependency]) {
        for link in links {
            self.explain_dependency(link);
        }
        let names: Vec<String> =
            links.iter().chain(links.first()).map(|link| self.transaction_name(link.from)).collect();
        let uses = |because: fn(&DependencyReason) -> bool| links.iter().any(|link| because(&link.because));
        let order = if uses(|because| matches!(because, DependencyReason::RealTimeOrder)) {
            "No order that respects real time can satisfy all of these dependencies."
        } else if uses(|because| matches!(because, DependencyReason::SessionOrder)) {
            "No order that respects session order can satisfy all of these dependencies."
        } else {
            "No order of the transactions can satisfy all of these dependencies."
        };
        self.push_sentence(format!("This is a dependency cycle: {}. {order}", names.join(" before ")));
    }

    fn explain_dependency(&mut self, link: &Dependency) {
        let (from, to) = (self.transaction_name(link.from), self.transaction_name(link.to));
        let text = match &link.because {
            DependencyReason::SessionOrder => {
                let process = self.history.process_display_name(self.history.process_of(link.from));
                format!("{} ran {from} before {to} (session order).", capitalized(&process))
            }
            DependencyReason::RealTimeOrder => {
                format!("{from} completed before {to} began (real-time order).")
            }
            DependencyReason::Saw { version } => {
                format!(
                    "{from} {wrote_value} and {to} {read_value}, so {from} must precede {to} (write-read dependency).",
                    wrote_value = self.describe_write_as_verb(*version),
                    read_value = self.describe_read(link.to, *version)
                )
            }
            DependencyReason::Overwrote { earlier, later } => format!(
                "{from} {wrote_older} before {to} {wrote_newer}, so {from} must precede {to} (write-write dependency).",
                wrote_older = self.describe_write_as_verb(*earlier),
                wrote_newer = self.describe_write_as_verb(*later)
            ),
            DependencyReason::Missed { seen, written } => format!(
                "{from} {read_value} and missed {to}'s {newer_write}, so {from} must precede {to} (anti-dependency).",
                read_value = self.describe_read(link.from, *seen),
                newer_write = self.describe_write_as_noun(*written)
            ),
            DependencyReason::Must { reader, seen, other, via } => {
                for step in via {
                    self.explain_dependency(step);
                }
                format!(
                    "{reader} therefore follows {from}, which {wrote_value}. But {reader} {read_value}, the version written by {to}, \
                     so that version is newer and {from} must precede {to}.",
                    wrote_value = self.describe_write_as_verb(*other),
                    read_value = self.describe_read(*reader, *seen),
                    reader = self.transaction_name(*reader)
                )
            }
            DependencyReason::AssumedWriteOrder
                if self.proved_write_orders.contains(&(link.from, link.to)) =>
            {
                format!("{from} precedes {to}, as shown above (write-write dependency).")
            }
            DependencyReason::AssumedWriteOrder => format!("{from} precedes {to} by assumption."),
        };
        self.push_sentence(text);
    }

    fn explain_version_order_cases(&mut self, cases: &VersionOrderCaseAnalysis) {
        match cases {
            VersionOrderCaseAnalysis::Circle(links) => self.explain_cycle(links),
            VersionOrderCaseAnalysis::Either { key, first, second, if_first, if_second } => {
                let key = self.history.key_name(*key).to_string();
                for (a, b, cases) in [(*first, *second, if_first), (*second, *first, if_second)] {
                    let text = format!(
                        "Suppose that {} wrote key {key} before {} did.",
                        self.transaction_name(a),
                        self.transaction_name(b)
                    );
                    self.push_sentence(text);
                    self.supposition_nesting_depth += 1;
                    self.explain_version_order_cases(cases);
                    self.supposition_nesting_depth -= 1;
                }
            }
        }
    }

    fn explain_version_cycle(&mut self, versions: &[u32], transactions: &[(u32, u32)]) {
        for (at, version) in versions.iter().enumerate() {
            let next = versions[(at + 1) % versions.len()];
            let Some((first, second)) = transactions.get(at).copied() else { continue };
            let (older, newer) = (self.describe_version(*version), self.describe_version(next));
            let text = if first == second {
                format!(
                    "{} read {older} before writing {newer}, so {older} is the older version.",
                    self.transaction_name(first)
                )
            } else {
                format!(
                    "{} read or wrote {older} before {} read or wrote {newer}, so {older} is the older version.",
                    self.transaction_name(first),
                    self.transaction_name(second)
                )
            };
            self.push_sentence(text);
        }
        self.push_sentence("These constraints form a cycle, so the versions cannot be ordered.".into());
    }

    fn explain_non_cycle_anomaly(&mut self, proof: &AnomalyProof) {
        let text = match proof {
            AnomalyProof::Aborted { reader, writer, version } => format!(
                "{writer} {wrote_value} and aborted, but {reader} read that value.",
                writer = self.transaction_name(*writer),
                wrote_value = self.describe_write_as_verb(*version),
                reader = self.transaction_name(*reader)
            ),
            AnomalyProof::Intermediate { reader, writer, version } => format!(
                "{writer} {wrote_value} and later wrote to the same key again, but {reader} read {intermediate}.",
                writer = self.transaction_name(*writer),
                wrote_value = self.describe_write_as_verb(*version),
                reader = self.transaction_name(*reader),
                intermediate = if self.is_list_history() {
                    "the list in that intermediate state"
                } else {
                    "the intermediate value"
                }
            ),
            AnomalyProof::DirtyUpdate { reader, failed, version, by, later } => format!(
                "{writer} {wrote_value} and aborted, but {next_writer} {wrote_newer} on top of that write, as {reader}'s read shows.",
                writer = self.transaction_name(*failed),
                wrote_value = self.describe_write_as_verb(*version),
                next_writer = self.transaction_name(*by),
                wrote_newer = self.describe_write_as_verb(*later),
                reader = self.transaction_name(*reader)
            ),
            AnomalyProof::Incompatible { key, first, second, at } => {
                let longest = |txn: u32| {
                    let lists = self.lists_read_by(txn, *key);
                    lists
                        .into_iter()
                        .max_by_key(|list| list.len())
                        .map_or(String::new(), |list| self.format_list(list))
                };
                format!(
                    "{} read key {} as {}, but {} read it as {}. The lists differ at element {}, which is impossible \
                     if the list only grows.",
                    self.transaction_name(*first),
                    self.history.key_name(*key),
                    longest(*first),
                    self.transaction_name(*second),
                    longest(*second),
                    at + 1
                )
            }
            AnomalyProof::OutOfOrder { reader, writer, earlier, later } => format!(
                "{writer} {appended_first} and then appended {second}, but in {reader}'s read the second element is not preceded by the first.",
                writer = self.transaction_name(*writer),
                appended_first = self.describe_write_as_verb(*earlier),
                second = self.history.version_value(*later),
                reader = self.transaction_name(*reader)
            ),
            AnomalyProof::Future { transaction, version } => format!(
                "{} read {} before writing that value itself.",
                self.transaction_name(*transaction),
                self.describe_version(*version)
            ),
            AnomalyProof::Duplicate { reader, version } => {
                format!(
                    "{}'s read shows {} twice, but that element was appended only once.",
                    self.transaction_name(*reader),
                    self.describe_version(*version)
                )
            }
            AnomalyProof::Internal { transaction, step, expected } => {
                let expected = match expected {
                    ExpectedInternalRead::Version(version) => self.describe_version(*version),
                    ExpectedInternalRead::List(list) => self.format_list(list),
                    ExpectedInternalRead::Ending(list) => {
                        format!("a list that ends in {}", self.format_list(list))
                    }
                };
                format!(
                    "Given {}'s earlier reads and writes, its step {} should have returned {expected}.",
                    self.transaction_name(*transaction),
                    step + 1
                )
            }
            AnomalyProof::NotRepeated { transaction, first, second } => format!(
                "{} read {} and then {}, without writing the key in between.",
                self.transaction_name(*transaction),
                self.describe_version(*first),
                self.describe_version(*second)
            ),
            AnomalyProof::LostUpdate { first, second, version } => format!(
                "{first} and {second} both {read_value} and then wrote to that key. Whichever wrote second missed the other's update.",
                first = self.transaction_name(*first),
                second = self.transaction_name(*second),
                read_value = self.describe_read(*first, *version)
            ),
            AnomalyProof::Unwritten { reader, version } => {
                format!(
                    "{} read {}, but no transaction wrote that value.",
                    self.transaction_name(*reader),
                    self.describe_version(*version)
                )
            }
            AnomalyProof::Cycle(_)
            | AnomalyProof::Cases(_)
            | AnomalyProof::Exhausted { .. }
            | AnomalyProof::Versions { .. } => return,
        };
        self.push_sentence(text);
    }
}
