//! `potholes labs` and `potholes lab`.

use ::run::{Run, api};
use lessons::condition::{Seen, seen};
use sim::{Lab, Parameters};

use super::out::Out;
use super::{Bad, HELD, ask};

/// Lists the labs.
pub(crate) fn all(json: bool, out: &mut Out<'_, '_>) -> Result<u8, Bad> {
    if json {
        out.document(&api::labs(catalog::LABS))?;
        return Ok(HELD);
    }
    for lab in catalog::LABS {
        let about = lab.about();
        out.line(&format!("{:<12} {}, {} ({})", about.id, about.title, about.subtitle, about.family))?;
    }
    Ok(HELD)
}

/// The names that sample runs show, with today's defaults and with those of each earlier revision. A name that only an old
/// default brings about is still valid in conditions.
fn names_of(lab: &'static dyn Lab) -> Seen {
    let mut defaults: Vec<Parameters> = (1..=lab.about().revision.max(1))
        .map(|revision| Parameters::defaults_at(lab.parameters(), revision))
        .collect();
    defaults.dedup();
    let mut all = Seen::default();
    for parameters in defaults {
        let mut run = Run::new(lab);
        run.parameters = parameters;
        let Seen { facts, messages, fields } = seen(&run);
        all.facts.extend(facts);
        all.messages.extend(messages);
        all.fields.extend(fields);
    }
    all
}

/// Says everything about a lab.
pub(crate) fn one(id: &str, json: bool, out: &mut Out<'_, '_>) -> Result<u8, Bad> {
    let lab = ask::lab(id)?;
    let Seen { facts, messages, fields } = names_of(lab);
    let names = [("facts", facts), ("messages", messages), ("fields", fields)];
    if json {
        let mut document = api::lab(lab);
        for (what, names) in &names {
            document[what] = names.iter().copied().collect();
        }
        out.document(&document)?;
        return Ok(HELD);
    }
    out.line(&told(lab))?;
    out.line("\nWhat conditions of lessons and assignments may ask for")?;
    for ((_, names), question) in names.iter().zip(["fact(…)", "sent(n1, n2, …)", "field(n1, …)"]) {
        let names: Vec<&str> = names.iter().copied().collect();
        out.line(&format!("  {question:<24} {}", names.join(", ")))?;
    }
    Ok(HELD)
}

/// The same for a person.
fn told(lab: &dyn Lab) -> String {
    let about = lab.about();
    let mut text = format!("{}, {}\n{}\n{}\n", about.title, about.subtitle, about.summary, about.source);
    text.push_str("\nParameters\n");
    for parameter in lab.parameters().iter().filter(|parameter| !parameter.pothole) {
        let default = parameter.write(parameter.default);
        let range = format!("{} {}", parameter.range(), parameter.unit);
        let range = range.trim_end();
        text.push_str(&format!("  {:<24} {default} ({range}) {}\n", parameter.id, parameter.doc));
    }
    text.push_str("\nPotholes\n");
    for pothole in lab.potholes() {
        text.push_str(&format!(
            "  {:<32} {}; breaks {}\n",
            pothole.set,
            pothole.title,
            pothole.breaks.join(", ")
        ));
    }
    text.push_str("\nPromises\n");
    let defaults = sim::Parameters::defaults(lab.parameters());
    for claim in lab.claims(&defaults) {
        let stands: Vec<String> = claim.stands.iter().map(api::fault).collect();
        text.push_str(&format!("  {:<24} against {}\n", claim.guarantee, stands.join(", ")));
    }
    text.push_str("\nCommands of its own\n");
    for verb in lab.verbs() {
        text.push_str(&format!("  {:<34} {}\n", verb.usage, verb.doc));
    }
    if !lab.lies().is_empty() {
        text.push_str(&format!("  {:<34} A node lies: {}.\n", "lie n1 WORD", lab.lies().join(", ")));
    }
    text.push_str("\nInvariants\n");
    for invariant in lab.invariants() {
        let mode = format!("{:?}", invariant.mode).to_lowercase();
        text.push_str(&format!("  {mode:<10} {}\n", invariant.name));
    }
    text.push_str("\nMeasures\n");
    for measure in lab.measures() {
        text.push_str(&format!("  {:<24} {} {}\n", measure.id, measure.doc, measure.unit));
    }
    text.trim_end().to_owned()
}
