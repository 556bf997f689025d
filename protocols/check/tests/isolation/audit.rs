//! Audits evidence: checks each step against the history, and that the whole demonstrates the reported anomaly.

use std::collections::BTreeSet;

use check::Outcome;
use check::isolation::{
    Anomaly, AnomalyFinding, AnomalyProof, CycleShape, Dependency, DependencyReason, ExpectedInternalRead,
    ExtraOrderingEdges, KeyDataType, MicroOp, ReadResult, TransactionHistory, VersionOrderCaseAnalysis,
};

type Audit = Result<(), String>;

fn ensure(holds: bool, what: impl FnOnce() -> String) -> Audit {
    if holds { Ok(()) } else { Err(what()) }
}

/// Checks a finding against the history.
pub fn finding(history: &TransactionHistory, finding: &AnomalyFinding) -> Audit {
    let auditor = Auditor { history };
    match &finding.proof {
        AnomalyProof::Cycle(links) => {
            auditor.circle(links, &[])?;
            auditor.shape(finding.anomaly, links)
        }
        AnomalyProof::Cases(cases) => {
            ensure(matches!(finding.anomaly, Anomaly::NoOrder(_)), || "cases of what?".into())?;
            auditor.cases(cases, &mut Vec::new())
        }
        AnomalyProof::Exhausted { transactions } => {
            ensure(transactions.len() > 1, || "nothing to exhaust".into())
        }
        plain => auditor.plain(finding.anomaly, plain),
    }
}

struct Auditor<'a> {
    history: &'a TransactionHistory,
}

impl Auditor<'_> {
    fn is_ok(&self, at: u32) -> bool {
        self.history.outcome_of(at) == Outcome::Ok
    }

    fn writes(&self, at: u32, version: u32) -> bool {
        self.history.micro_ops(at).any(|mop| mop.written_version() == Some(version))
    }

    fn last_write(&self, at: u32, key: u32) -> Option<u32> {
        self.history
            .micro_ops(at)
            .filter(|mop| mop.key() == key)
            .filter_map(MicroOp::written_version)
            .next_back()
    }

    /// A committed transaction's read results for a key. A register's result is a one-element list.
    fn sights(&self, at: u32, key: u32) -> Vec<Vec<u32>> {
        if !self.is_ok(at) {
            return Vec::new();
        }
        let of_key = self.history.micro_ops(at).filter(|mop| mop.key() == key);
        of_key
            .filter_map(|mop| match mop {
                MicroOp::Read { seen: ReadResult::Version(version), .. } => Some(vec![version]),
                MicroOp::Read { seen: ReadResult::List(list), .. } => {
                    Some(self.history.list_elements(list).to_vec())
                }
                _ => None,
            })
            .collect()
    }

    fn all_sights(&self, key: u32) -> Vec<Vec<u32>> {
        (0..self.history.len()).flat_map(|at| self.sights(at, key)).collect()
    }

    fn is_list(&self) -> bool {
        self.history.data_type() == KeyDataType::Lists
    }

    /// A transaction's read results for a key, without its own trailing appends.
    fn sights_of_others(&self, at: u32, key: u32) -> Vec<Vec<u32>> {
        let mut sights = self.sights(at, key);
        for sight in &mut sights {
            while self.is_list() && sight.last().is_some_and(|last| self.writes(at, *last)) {
                sight.pop();
            }
        }
        sights
    }

    fn saw(&self, at: u32, version: u32) -> bool {
        let sights = self.sights_of_others(at, self.history.key_of_version(version));
        sights.iter().any(|sight| sight.last() == Some(&version))
    }

    /// Whether this is the initial version of its key.
    fn is_initial(&self, version: u32) -> bool {
        self.history.initial_version(self.history.key_of_version(version)) == version
    }

    fn circle(&self, links: &[Dependency], supposed: &[(u32, u32)]) -> Audit {
        ensure(links.len() >= 2, || format!("{} links", links.len()))?;
        for (place, link) in links.iter().enumerate() {
            let next = &links[(place + 1) % links.len()];
            ensure(link.to == next.from, || format!("{link:?} does not lead to {next:?}"))?;
            self.link(link, supposed)?;
        }
        let froms: BTreeSet<u32> = links.iter().map(|link| link.from).collect();
        ensure(froms.len() == links.len(), || "the circle meets itself".into())
    }

    fn link(&self, link: &Dependency, supposed: &[(u32, u32)]) -> Audit {
        let (from, to) = (link.from, link.to);
        let failed = |at| self.history.outcome_of(at) == Outcome::Failed;
        ensure(!failed(from) && !failed(to), || format!("{link:?} is about one that failed"))?;
        let fits = match &link.because {
            DependencyReason::SessionOrder => {
                self.is_ok(from) && from < to && self.history.process_of(from) == self.history.process_of(to)
            }
            DependencyReason::RealTimeOrder => {
                let (earlier, later) = (self.history.get(from), self.history.get(to));
                let is_over = matches!(earlier.outcome, Outcome::Ok | Outcome::Failed);
                let ended = earlier.ended.filter(|_| is_over).zip(later.began);
                ended.is_some_and(|(ended, began)| ended.at < began.at)
            }
            DependencyReason::Saw { version } => self.writes(from, *version) && self.saw(to, *version),
            DependencyReason::Overwrote { earlier, later } => {
                self.writes(from, *earlier) && self.writes(to, *later) && self.follows(*earlier, *later)
            }
            DependencyReason::Missed { seen, written } => {
                self.writes(to, *written) && self.missed(from, to, *seen, *written, supposed)
            }
            DependencyReason::Must { reader, seen, other, via } => {
                let mut at = from;
                for step in via {
                    let is_cause =
                        matches!(step.because, DependencyReason::Saw { .. } | DependencyReason::SessionOrder);
                    ensure(is_cause && step.from == at, || format!("{step:?} is no cause"))?;
                    self.link(step, supposed)?;
                    at = step.to;
                }
                at == *reader
                    && !via.is_empty()
                    && self.history.key_of_version(*seen) == self.history.key_of_version(*other)
                    && self.writes(from, *other)
                    && self.writes(to, *seen)
                    && self.saw(*reader, *seen)
            }
            DependencyReason::AssumedWriteOrder => supposed.contains(&(from, to)),
        };
        ensure(fits, || format!("{link:?} is not so (supposed {supposed:?})"))
    }

    /// Whether the reads put `earlier` before `later`: some read contains `earlier`, and it precedes `later` wherever
    /// that appears.
    fn follows(&self, earlier: u32, later: u32) -> bool {
        let key = self.history.key_of_version(later);
        let lists = self.all_sights(key);
        let place = |list: &[u32], version| list.iter().position(|other| *other == version);
        self.history.key_of_version(earlier) == key
            && lists.iter().any(|list| place(list, earlier).is_some())
            && lists.iter().all(|list| match (place(list, earlier), place(list, later)) {
                (Some(early), Some(late)) => early < late,
                (None, Some(_)) => false,
                _ => true,
            })
    }

    fn missed(&self, from: u32, to: u32, seen: u32, written: u32, supposed: &[(u32, u32)]) -> bool {
        let key = self.history.key_of_version(written);
        if self.history.key_of_version(seen) != key {
            return false;
        }
        let sights = self.sights_of_others(from, key);
        if self.is_list() {
            let end = if self.is_initial(seen) { None } else { Some(&seen) };
            let lists = self.all_sights(key);
            // Its read must be consistent with every other list, and must not contain the missed element.
            return sights.iter().filter(|sight| sight.last() == end).any(|sight| {
                !sight.contains(&written)
                    && lists.iter().all(|list| {
                        let shared = list.iter().zip(sight).take_while(|(a, b)| a == b).count();
                        shared == list.len().min(sight.len())
                    })
            });
        }
        let saw = sights.iter().any(|sight| sight[..] == [seen]);
        let replaces = self.is_first(seen)
            || self.saw(to, seen)
            || supposed.iter().any(|(first, second)| *second == to && self.writes(*first, seen));
        saw && self.last_write(to, key) == Some(written) && replaces
    }

    /// Whether a register version is the initial one, or has no surviving writer.
    fn is_first(&self, version: u32) -> bool {
        let unwritten = (0..self.history.len())
            .all(|at| !self.writes(at, version) || self.history.outcome_of(at) == Outcome::Failed);
        self.is_initial(version) || unwritten
    }

    /// Checks that a cycle has the shape and uses the orders that the anomaly claims.
    fn shape(&self, anomaly: Anomaly, links: &[Dependency]) -> Audit {
        let count = |is: fn(&DependencyReason) -> bool| links.iter().filter(|link| is(&link.because)).count();
        let missed = |link: &Dependency| matches!(link.because, DependencyReason::Missed { .. });
        let misses = links.iter().filter(|link| missed(link)).count();
        let musts = count(|because| matches!(because, DependencyReason::Must { .. }));
        let saw = count(|because| matches!(because, DependencyReason::Saw { .. }));
        let overwrote = count(|because| matches!(because, DependencyReason::Overwrote { .. }));
        let by_process = count(|because| matches!(because, DependencyReason::SessionOrder));
        let by_time = count(|because| matches!(because, DependencyReason::RealTimeOrder));
        let adjacent =
            (0..links.len()).any(|place| missed(&links[place]) && missed(&links[(place + 1) % links.len()]));
        let fits_order = |order: ExtraOrderingEdges| match order {
            ExtraOrderingEdges::DataDependenciesOnly => by_process + by_time == 0,
            ExtraOrderingEdges::SessionOrder => by_process > 0 && by_time == 0,
            ExtraOrderingEdges::RealTime => by_time > 0,
        };
        let fits = match anomaly {
            Anomaly::Graph(shape, order) => {
                let is_shape = match shape {
                    CycleShape::G0 => saw == 0 && misses == 0 && overwrote > 0,
                    CycleShape::G1c => misses == 0 && saw + overwrote > 0,
                    CycleShape::GSingleItem => misses == 1,
                    CycleShape::GNonadjacentItem => misses > 1 && !adjacent,
                    CycleShape::G2Item => misses > 1 && adjacent,
                    _ => false,
                };
                is_shape && fits_order(order) && musts == 0
            }
            Anomaly::GUpdate => {
                let readers = links.iter().filter(|link| {
                    self.history.micro_ops(link.from).all(|mop| mop.written_version().is_none())
                });
                misses > 0 && readers.count() <= 1 && fits_order(ExtraOrderingEdges::DataDependenciesOnly)
            }
            Anomaly::Vanished(order) | Anomaly::Fractured(order) | Anomaly::NotCausal(order) => {
                let processes = order != ExtraOrderingEdges::DataDependenciesOnly || by_process == 0;
                (musts > 0 && misses == 0 || misses == 1 && musts == 0) && by_time == 0 && processes
            }
            Anomaly::NoOrder(_) => true,
            _ => false,
        };
        ensure(fits, || format!("this is no {anomaly}"))
    }

    fn cases(&self, cases: &VersionOrderCaseAnalysis, supposed: &mut Vec<(u32, u32)>) -> Audit {
        match cases {
            VersionOrderCaseAnalysis::Circle(links) => self.circle(links, supposed),
            VersionOrderCaseAnalysis::Either { key, first, second, if_first, if_second } => {
                for at in [first, second] {
                    ensure(self.last_write(*at, *key).is_some(), || format!("{at} did not write"))?;
                }
                for (pair, cases) in [((*first, *second), if_first), ((*second, *first), if_second)] {
                    supposed.push(pair);
                    self.cases(cases, supposed)?;
                    supposed.pop();
                }
                Ok(())
            }
        }
    }

    fn plain(&self, anomaly: Anomaly, proof: &AnomalyProof) -> Audit {
        let any_sight = |at: u32, version: u32| {
            self.sights(at, self.history.key_of_version(version)).iter().any(|sight| sight.contains(&version))
        };
        let failed = |at: u32| self.history.outcome_of(at) == Outcome::Failed;
        let fits = match (anomaly, proof) {
            (Anomaly::G1a, AnomalyProof::Aborted { reader, writer, version }) => {
                failed(*writer) && self.writes(*writer, *version) && any_sight(*reader, *version)
            }
            (Anomaly::G1b, AnomalyProof::Intermediate { reader, writer, version }) => {
                let key = self.history.key_of_version(*version);
                reader != writer
                    && any_sight(*reader, *version)
                    && self.writes(*writer, *version)
                    && self.last_write(*writer, key) != Some(*version)
            }
            (Anomaly::DirtyUpdate, AnomalyProof::DirtyUpdate { reader, failed: bad, version, by, later }) => {
                let key = self.history.key_of_version(*version);
                let place = |sight: &[u32], version| sight.iter().position(|other| *other == version);
                failed(*bad)
                    && !failed(*by)
                    && self.writes(*bad, *version)
                    && self.writes(*by, *later)
                    && self.sights(*reader, key).iter().any(|sight| {
                        matches!((place(sight, *version), place(sight, *later)), (Some(a), Some(b)) if a < b)
                    })
            }
            (Anomaly::IncompatibleOrder, AnomalyProof::Incompatible { key, first, second, at }) => {
                let at = *at as usize;
                self.sights(*first, *key).iter().any(|a| {
                    self.sights(*second, *key)
                        .iter()
                        .any(|b| a.len() > at && b.len() > at && a[at] != b[at] && a[..at] == b[..at])
                })
            }
            (Anomaly::IncompatibleOrder, AnomalyProof::OutOfOrder { reader, writer, earlier, later }) => {
                let key = self.history.key_of_version(*earlier);
                let own: Vec<u32> =
                    self.history.micro_ops(*writer).filter_map(MicroOp::written_version).collect();
                let place = |list: &[u32], version| list.iter().position(|other| *other == version);
                let sights = self.sights(*reader, key);
                place(&own, *earlier) < place(&own, *later)
                    && place(&own, *earlier).is_some()
                    && sights.iter().any(|sight| {
                        place(sight, *later).is_some_and(|late| !sight[..late].contains(earlier))
                    })
            }
            (Anomaly::FutureRead, AnomalyProof::Future { transaction, version }) => {
                let steps: Vec<MicroOp> = self.history.micro_ops(*transaction).collect();
                let wrote = steps.iter().position(|mop| mop.written_version() == Some(*version));
                let saw = steps.iter().position(|mop| match mop {
                    MicroOp::Read { seen: ReadResult::Version(seen), .. } => seen == version,
                    MicroOp::Read { seen: ReadResult::List(list), .. } => {
                        self.history.list_elements(*list).contains(version)
                    }
                    _ => false,
                });
                matches!((saw, wrote), (Some(saw), Some(wrote)) if saw < wrote)
            }
            (Anomaly::DuplicateElements, AnomalyProof::Duplicate { reader, version }) => {
                let sights = self.sights(*reader, self.history.key_of_version(*version));
                sights.iter().any(|sight| sight.iter().filter(|other| *other == version).count() > 1)
            }
            (Anomaly::Internal, AnomalyProof::Internal { transaction, step, expected }) => {
                let mop = self.history.micro_ops(*transaction).nth(*step as usize);
                let sight = match mop {
                    Some(MicroOp::Read { seen: ReadResult::Version(version), .. }) => vec![version],
                    Some(MicroOp::Read { seen: ReadResult::List(list), .. }) => {
                        self.history.list_elements(list).to_vec()
                    }
                    _ => return Err("no read there".into()),
                };
                match expected {
                    ExpectedInternalRead::Version(version) => sight[..] != [*version],
                    ExpectedInternalRead::List(list) => sight != *list,
                    ExpectedInternalRead::Ending(end) => !sight.ends_with(end),
                }
            }
            (Anomaly::NonRepeatableRead, AnomalyProof::NotRepeated { transaction, first, second }) => {
                first != second && any_sight(*transaction, *first) && any_sight(*transaction, *second)
            }
            (Anomaly::LostUpdate, AnomalyProof::LostUpdate { first, second, version }) => {
                let key = self.history.key_of_version(*version);
                let end = if self.is_list() && self.is_initial(*version) { None } else { Some(version) };
                let did = |at: u32| {
                    let saw = self.sights(at, key).iter().any(|sight| sight.last() == end);
                    saw && self.last_write(at, key).is_some()
                };
                first != second && did(*first) && did(*second)
            }
            (Anomaly::UnwrittenRead, AnomalyProof::Unwritten { reader, version }) => {
                any_sight(*reader, *version) && (0..self.history.len()).all(|at| !self.writes(at, *version))
            }
            _ => false,
        };
        ensure(fits, || format!("{proof:?} does not show {anomaly}"))
    }
}
