//! Programs that dodge a workload's real difficulty. A teacher is warned if one of them passes an assignment.

use crate::programs::BuiltInLanguage;
use crate::settings::Settings;
use crate::settings::WorkloadKind::*;
use sim::lab::code::TrivialProgram;

const SINGLE_COPY_SET: &str = include_str!("../programs/single-copy.rhai");

/// Returns the trivial programs for these settings, starting with the one that does nothing.
pub(crate) fn programs(settings: &Settings) -> Vec<TrivialProgram> {
    let (workload, is_cluster) = (settings.workload, settings.nodes > 1);
    let more_load = "Turn on “load” and make the run longer with “for:”";
    let blank = match settings.language {
        BuiltInLanguage::Rhai => "fn request(r) {\n    // Respond with reply(r, #{ … }).\n}\n",
        BuiltInLanguage::Python => {
            "class Node:\n    def request(self, r: dict) -> None:\n        pass  # Respond with reply(r, {…}).\n"
        }
    };
    let mut programs = vec![
        TrivialProgram::new("never responds", blank, more_load),
        TrivialProgram::new("refuses every request", "fn request(r) { fail(r, 11, \"busy\"); }", more_load),
    ];
    let single_copy = match workload {
        LinKv | Kafka | TxnListAppend | TxnRwRegister | Lock => Some(workload.built_in_source().to_owned()),
        Broadcast | GSet => Some(SINGLE_COPY_SET.to_owned()),
        PnCounter | GCounter => Some(SINGLE_COPY_SET.replace("value: []", "value: 0")),
        Echo | UniqueIds | Election => None,
    };
    if let Some(source) = single_copy.filter(|_| is_cluster) {
        let advice = "If the task is to replicate, use at least 3 nodes and add majority_progress=on or survive_node_loss=on \
                      to the “lab:” line";
        programs.push(TrivialProgram::new("keeps the only copy on n1", &source, advice));
    }
    if workload == Election && is_cluster {
        let source = "fn request(r) { reply(r, #{ leader: \"n1\", term: 1 }); }";
        let advice = "Use at least 3 nodes and the default timing, so that a lost leader must be replaced";
        programs.push(TrivialProgram::new("always names n1 as the leader", source, advice));
    }
    if workload == LinKv {
        let (source, advice) =
            (include_str!("../programs/proxy.rhai"), "Add services=off to the “lab:” line");
        programs.push(TrivialProgram::new("forwards every request to the lin-kv service", source, advice));
    }
    programs
}
