//! Validates exported files against the rules of the tools that read them.

use super::{played, troubled};
use run::Playback;
use run::explain::causal_cone::CausalCone;
use run::format::export::{
    ExportError, ExportFormat, ExportSelection, ExportSource, TimeRange, mermaid, perfetto, shiviz,
};
use serde_json::Value;
use sim::trace::EventKind;
use sim::{ActorId, EventId, Time};
use std::collections::BTreeMap;

fn source(playback: &Playback) -> ExportSource<'_> {
    ExportSource::new(playback.trace(), "Raft & <others>; seed #7")
}

fn parts(playback: &Playback) -> Vec<ExportSelection> {
    let trace = playback.trace();
    let middle = EventId(trace.events.len() as u64 / 2);
    let whole = ExportSelection::whole_trace(trace);
    vec![
        whole.clone(),
        ExportSelection::time_range(Time::millis(900), Time::millis(1_800)),
        ExportSelection {
            actors: vec![ActorId::node(1), ActorId::node(3), ActorId::client(1)],
            ..whole.clone()
        },
        ExportSelection { cone: Some(CausalCone::of_event(trace, middle)), ..whole },
    ]
}

// --- ShiViz ---

/// One event as ShiViz reads it.
struct Logged {
    host: String,
    clock: BTreeMap<String, u64>,
}

/// Reimplements the validation in ShiViz's parser and model (js/model: parser.js, vectorTimestamp.js, modelGraph.js).
fn validate_shiviz(file: &str) -> Result<Vec<Logged>, String> {
    let mut lines = file.lines();
    if lines.next() != Some(r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})") || lines.next() != Some("") {
        return Err("the first two lines are the expression and the delimiter".to_owned());
    }
    let lines: Vec<&str> = lines.collect();
    let mut events = Vec::new();
    for pair in lines.chunks(2) {
        let [_, second] = pair else { return Err("an event has two lines".to_owned()) };
        let (host, clock) = second.split_once(' ').ok_or("a host, then its clock")?;
        let mut clock: BTreeMap<String, u64> =
            serde_json::from_str(clock).map_err(|error| format!("{clock}: {error}"))?;
        if !clock.contains_key(host) {
            return Err(format!("local host {host} is missing"));
        }
        clock.retain(|_, time| *time != 0);
        events.push(Logged { host: host.to_owned(), clock });
    }
    let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
    let mut own: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    for event in &events {
        *counts.entry(&event.host).or_default() += 1;
        own.entry(&event.host).or_default().push(event.clock[&event.host]);
    }
    for (host, mut times) in own {
        times.sort_unstable();
        if times.iter().zip(1..).any(|(time, count)| *time != count) {
            return Err(format!("clock values of {host} must start at 1 and increase by 1"));
        }
    }
    for event in &events {
        for (host, time) in &event.clock {
            match counts.get(host.as_str()) {
                None => return Err(format!("unrecognized host {host}")),
                Some(count) if time > count => return Err(format!("invalid clock value {time} for {host}")),
                Some(_) => {}
            }
        }
    }
    Ok(events)
}

#[test]
fn shiviz_logs_are_valid() {
    let playback = troubled();
    for part in parts(&playback) {
        let file = shiviz::export_shiviz(&source(&playback), &part).unwrap();
        let events = validate_shiviz(&file).unwrap();
        assert!(events.len() > 20, "{}", events.len());
    }
    // The validator rejects files that break the rules.
    let file =
        shiviz::export_shiviz(&source(&playback), &ExportSelection::whole_trace(playback.trace())).unwrap();
    assert!(validate_shiviz(&file.replacen("\"n1\":1}", "\"n1\":2}", 1)).is_err());
    assert!(validate_shiviz(&file.replacen("{\"n1\":", "{\"n77\":", 1)).is_err());
    assert!(validate_shiviz(file.trim_start_matches('(')).is_err());
}

#[test]
fn vector_clocks_agree_with_happens_before() {
    let playback = troubled();
    let trace = playback.trace();
    let file = shiviz::export_shiviz(&source(&playback), &ExportSelection::whole_trace(trace)).unwrap();
    let logged = validate_shiviz(&file).unwrap();
    let written = trace
        .events
        .iter()
        .zip(0..)
        .filter(|(record, _)| record.actor.is_some() || matches!(record.kind, EventKind::Command(_)));
    let written: Vec<_> = written.collect();
    assert_eq!(written.len(), logged.len());
    let hand = |at: usize| written[at].0.actor.is_none();
    for at in (0..written.len()).step_by(97).filter(|at| !hand(*at)) {
        let cone = CausalCone::of_event(trace, EventId(written[at].1));
        for other in (0..written.len()).step_by(13).filter(|other| *other != at && !hand(*other)) {
            let (a, b) = (&logged[other], &logged[at]);
            let before = b.clock.get(&a.host).is_some_and(|known| *known >= a.clock[&a.host]);
            assert_eq!(before, cone.causal_past().contains(EventId(written[other].1)), "{other} before {at}");
        }
    }
}

// --- Perfetto ---

/// Checks what Perfetto's importer requires of Chrome's JSON: correctly typed fields, properly nested slices within a
/// thread, and flows whose ends lie inside slices. Returns the number of records per phase.
fn validate_perfetto(file: &str) -> Result<BTreeMap<String, usize>, String> {
    let document: Value = serde_json::from_str(file).map_err(|error| error.to_string())?;
    let records = document["traceEvents"].as_array().ok_or("an array of events")?;
    let mut counts: BTreeMap<String, usize> = BTreeMap::new();
    let mut slices: BTreeMap<(u64, u64), Vec<(u64, u64)>> = BTreeMap::new();
    let nanos = |value: &Value| value.as_f64().map(|micros| (micros * 1_000.0).round() as u64);
    let mut flows: BTreeMap<u64, Vec<(&str, u64)>> = BTreeMap::new();
    let mut open: BTreeMap<(u64, &str), u64> = BTreeMap::new();
    for record in records {
        let phase = record["ph"].as_str().ok_or("a phase")?;
        *counts.entry(phase.to_owned()).or_default() += 1;
        let process = record["pid"].as_u64().ok_or("an integer pid")?;
        record["name"].as_str().ok_or("a name")?;
        if phase == "M" {
            let args = &record["args"];
            let told = args["name"].is_string() || args["sort_index"].is_u64();
            told.then_some(()).ok_or("metadata needs its argument")?;
            continue;
        }
        let thread = record["tid"].as_u64().ok_or("an integer tid")?;
        let at = nanos(&record["ts"]).ok_or("a time")?;
        match phase {
            "X" => {
                let long = nanos(&record["dur"]).ok_or("a length")?;
                slices.entry((process, thread)).or_default().push((at, at + long));
            }
            "s" | "f" => {
                if phase == "f" && record["bp"] != "e" {
                    return Err("an end binds to its slice only with bp e".to_owned());
                }
                let inside = slices.get(&(process, thread)).into_iter().flatten();
                if !inside.clone().any(|(from, to)| *from <= at && at < *to) {
                    return Err(format!("a flow at {at} in no slice"));
                }
                flows.entry(record["id"].as_u64().ok_or("an id")?).or_default().push((phase, at));
            }
            "i" => {
                record["s"].as_str().filter(|scope| ["g", "p", "t"].contains(scope)).ok_or("a scope")?;
            }
            "b" => drop(
                open.insert((record["id"].as_u64().ok_or("an id")?, record["cat"].as_str().unwrap()), at),
            ),
            "e" => {
                let began =
                    open.remove(&(record["id"].as_u64().ok_or("an id")?, record["cat"].as_str().unwrap()));
                began.filter(|began| *began <= at).ok_or("ended before it began")?;
            }
            other => return Err(format!("unknown phase {other}")),
        }
    }
    for slices in slices.values_mut() {
        slices.sort_unstable();
        if slices.windows(2).any(|pair| pair[1].0 < pair[0].1 && pair[1].1 > pair[0].1) {
            return Err("slices of a thread overlap".to_owned());
        }
    }
    let whole = |ends: &Vec<(&str, u64)>| matches!(ends[..], [("s", from), ("f", to)] if from <= to);
    flows.values().all(whole).then_some(()).ok_or("a flow has a beginning and a later end")?;
    open.is_empty().then_some(counts).ok_or_else(|| "an operation without its end".to_owned())
}

#[test]
fn perfetto_traces_are_valid() {
    let playback = troubled();
    for part in parts(&playback) {
        let file = perfetto::export_perfetto(&source(&playback), &part).unwrap();
        let counts = validate_perfetto(&file).unwrap();
        assert!(counts["X"] > 20 && counts["s"] > 5 && counts["s"] == counts["f"], "{counts:?}");
    }
    let file = perfetto::export_perfetto(&source(&playback), &ExportSelection::whole_trace(playback.trace()))
        .unwrap();
    let counts = validate_perfetto(&file).unwrap();
    assert!(counts["b"] > 3 && counts["i"] > 5, "{counts:?}");
    assert!(validate_perfetto(&file.replacen("\"bp\":\"e\",", "", 1)).is_err());
    assert!(validate_perfetto(&file.replacen("\"ph\":\"s\"", "\"ph\":\"q\"", 1)).is_err());
}

// --- Mermaid ---

fn validate_mermaid(file: &str) -> usize {
    let mut lines = file.lines().skip_while(|line| line.starts_with("%%"));
    assert_eq!(lines.next(), Some("sequenceDiagram"));
    let (mut known, mut messages) = (Vec::new(), 0);
    for line in lines.map(str::trim) {
        if let Some(name) = line.strip_prefix("participant ") {
            known.push(name);
            continue;
        }
        let (head, text) = line.split_once(": ").unwrap();
        assert!(
            !text.replace("#35;", "").replace("#59;", "").replace("#110;", "").contains([';', '#']),
            "{line}"
        );
        assert!(!text.split(' ').any(|word| word.eq_ignore_ascii_case("end")), "{line}");
        if let Some(over) = head.strip_prefix("Note over ") {
            assert!(over.split(',').all(|name| known.contains(&name)), "{line}");
            continue;
        }
        let line_kind = ["-->>", "->>", "-x", "-)"].into_iter().find(|kind| head.contains(kind)).unwrap();
        let (from, to) = head.split_once(line_kind).unwrap();
        assert!(known.contains(&from) && known.contains(&to), "{line}");
        messages += 1;
    }
    messages
}

#[test]
fn mermaid_diagrams_are_valid() {
    let playback = troubled();
    for part in parts(&playback) {
        let file = mermaid::export_mermaid(&source(&playback), &part).unwrap();
        assert!(validate_mermaid(&file) > 5);
        assert!(file.len() as u64 <= mermaid::MAX_DIAGRAM_BYTES);
    }
    let whole =
        mermaid::export_mermaid(&source(&playback), &ExportSelection::whole_trace(playback.trace())).unwrap();
    assert!(whole.contains("-x") && whole.contains("Note over n1,c2: crash n1"), "{whole}");
}

// --- errors ---

#[test]
fn oversized_and_empty_exports_are_rejected() {
    let playback = played("raft", 1, 60_000, &[]);
    let part = ExportSelection::whole_trace(playback.trace());
    let refused = mermaid::export_mermaid(&source(&playback), &part).unwrap_err();
    assert!(
        matches!(refused, ExportError::TooMuch { .. }) && refused.to_string().contains("shorter time range"),
        "{refused}"
    );
    let nothing = ExportSelection::time_range(Time::millis(1), Time::millis(1));
    let refused = perfetto::export_perfetto(&source(&playback), &nothing).unwrap_err();
    assert!(matches!(refused, ExportError::Nothing(..)), "{refused}");
    assert!(shiviz::export_shiviz(&source(&playback), &nothing).is_err());
    assert!(mermaid::export_mermaid(&source(&playback), &nothing).is_err());
}

#[test]
fn file_extensions_and_time_ranges_are_parsed() {
    for format in ExportFormat::ALL {
        assert_eq!(ExportFormat::from_file_name(&format!("a/b{}", format.file_extension())), Ok(format));
    }
    assert_eq!(ExportFormat::from_file_name("A.SVG"), Ok(ExportFormat::Svg));
    assert!(ExportFormat::from_file_name("x.json").unwrap_err().to_string().contains(".perfetto.json"));
    assert!(ExportFormat::from_file_name("é".repeat(100).as_str()).is_err());
    let window = |text: &str| text.parse::<TimeRange>();
    assert_eq!(
        window("1s..2.5s"),
        Ok(TimeRange { from: Time::millis(1_000), to: Some(Time::millis(2_500)) })
    );
    assert_eq!(window("..3s").unwrap().from, Time::ZERO);
    assert_eq!(window("10s..").unwrap().to, None);
    for wrong in ["", "1s", "2s..1s", "a..b", "1s...2s"] {
        assert!(window(wrong).is_err(), "{wrong}");
    }
}
