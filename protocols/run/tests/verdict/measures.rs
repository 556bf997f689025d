//! Checks the labs' measures on runs whose answer is obvious.

use crate::verdict::incomplete_commands::scripted;
use run::execute_run;

#[test]
fn measures_have_the_obvious_value() {
    let mut wrong = Vec::new();
    for row in include_str!("measures.txt").lines().filter(|row| !row.is_empty() && !row.starts_with('#')) {
        let [setup, script, expected] = Vec::from_iter(row.split('|').map(str::trim))[..] else {
            panic!("{row}")
        };
        let measures = execute_run(&scripted(setup, script, 5_000)).measures.0;
        for (id, wanted) in expected.split(' ').map(|pair| pair.split_once('=').unwrap()) {
            let value = measures.iter().find(|(name, _)| *name == id).expect(id).1;
            let (min, max) = wanted.split_once("..").unwrap_or((wanted, wanted));
            let is_right = match wanted {
                "none" => !value.is_finite(),
                _ => (min.parse::<f64>().unwrap()..=max.parse().unwrap()).contains(&value),
            };
            wrong.extend((!is_right).then(|| format!("{row}: {id} is {value}")));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn a_run_in_which_nothing_has_finished_has_no_percentages_or_latencies() {
    for lab in testkit::every_nth_unless_deep(catalog::LABS, 3) {
        let values = execute_run(&scripted(lab.about().id, "", 1)).measures.0;
        for (measure, (id, value)) in lab.measures().iter().zip(values) {
            // Utilisation is a share of time, which does pass.
            let needs_data = matches!(measure.unit, "%" | "ms") && id != "utilisation";
            assert!(!needs_data || value.is_nan(), "{}: {id} is {value}", lab.about().id);
        }
    }
}
