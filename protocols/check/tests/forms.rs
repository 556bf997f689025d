//! Writes the same random history in every supported format and encoding. Each must get the same verdict, or a note
//! that explains the difference.

use check::check::{HistoryCheck, HistoryCheckOptions};
use check::read::{HistoryReadOptions, read_history_from_bytes};

use crate::common::Random;

/// One event on a register.
#[derive(Clone, Debug)]
struct Event {
    process: u64,
    kind: &'static str,
    f: &'static str,
    /// The argument or result, or `None` if the event omits it.
    value: Option<Vec<i64>>,
}

/// Checks a file, and returns each guarantee's verdict and the reader's notes.
fn judged(name: &str, bytes: &[u8], guarantees: &[&str]) -> Result<(Vec<Option<bool>>, String), String> {
    let imported = read_history_from_bytes(name, bytes, &HistoryReadOptions::default())
        .map_err(|wrong| wrong.to_string())?;
    let notes = imported.notes.join("\n");
    let guarantees = guarantees.iter().map(|name| name.parse().unwrap()).collect();
    let request = HistoryCheckOptions { guarantees, ..HistoryCheckOptions::default() };
    let mut checking = HistoryCheck::new(imported, &request).map_err(|wrong| wrong.to_string())?;
    while !checking.advance(10_000) {}
    Ok((checking.guarantee_results().iter().map(|claim| claim.holds).collect(), notes))
}

/// Generates a history of a register that occasionally returns its previous value.
fn register(random: &mut Random) -> Vec<Event> {
    let event = |process, kind, f, value| Event { process, kind, f, value };
    let mut events = vec![event(0, "invoke", "write", Some(vec![0])), event(0, "ok", "write", Some(vec![0]))];
    let (mut held, mut before, mut next) = (0, 0, 1);
    let mut open: Vec<Option<(&'static str, Vec<i64>)>> = vec![None; 3];
    let mut numbers = [0, 1, 2];
    for _ in 0..8 + random.below(14) {
        let at = random.below(3) as usize;
        let Some((f, given)) = open[at].take() else {
            let (f, given) = match random.below(5) {
                0 | 1 => ("write", vec![next]),
                2 => ("cas", vec![held, next]),
                _ => ("read", vec![]),
            };
            next += i64::from(f != "read");
            events.push(event(numbers[at], "invoke", f, Some(given.clone())));
            open[at] = Some((f, given));
            continue;
        };
        let works = f != "cas" || given[0] == held;
        let kind = if !works || random.percent(8) {
            "fail"
        } else if random.percent(8) {
            "info"
        } else {
            "ok"
        };
        let seen =
            if f == "read" { vec![if random.percent(12) { before } else { held }] } else { given.clone() };
        events.push(event(numbers[at], kind, f, (kind == "ok").then_some(seen)));
        if f != "read" && kind != "fail" {
            (before, held) = (held, *given.last().unwrap());
        }
        if kind == "info" {
            numbers[at] += 3;
        }
    }
    events
}

/// Makes random formatting choices when writing a file.
struct Formatter<'r>(&'r mut Random);

impl Formatter<'_> {
    fn any<T: Copy>(&mut self, of: &[T]) -> T {
        of[self.0.below(of.len() as u64) as usize]
    }

    /// Shuffles the parts.
    fn shuffled(&mut self, mut parts: Vec<String>) -> Vec<String> {
        for at in (1..parts.len()).rev() {
            parts.swap(at, self.0.below(at as u64 + 1) as usize);
        }
        parts
    }

    /// Encodes the text with a random encoding and line ending.
    fn saved(&mut self, text: &str) -> Vec<u8> {
        let text = text.replace('\n', self.any(&["\n", "\n", "\r\n", "\r"]));
        let text = if self.0.percent(30) { text.trim_end().to_owned() } else { text };
        let marked = format!("\u{feff}{text}");
        match self.0.below(6) {
            0 => marked.into_bytes(),
            1 => marked.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            2 => marked.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            _ => text.into_bytes(),
        }
    }

    /// Writes events, given as field names and values, as EDN or JSON.
    fn maps(&mut self, events: Vec<Vec<(&str, String)>>, json: bool) -> String {
        let (has_index, has_time) = (self.0.percent(50), self.0.percent(50));
        let mut maps = Vec::new();
        for (at, mut fields) in events.into_iter().enumerate() {
            fields.extend(has_index.then(|| ("index", at.to_string())));
            fields.extend(has_time.then(|| ("time", (at * 1000).to_string())));
            if self.0.percent(20) {
                fields.push(("node", "\"n1\"".to_owned()));
            }
            let fields = fields.into_iter().map(|(name, value)| {
                let gap = self.any(&[" ", "", "  "]);
                if json { format!("\"{name}\":{gap}{value}") } else { format!(":{name} {value}") }
            });
            let fields = fields.collect();
            let parted = if json { ", " } else { self.any(&[", ", " ", " ,\t"]) };
            maps.push(format!("{{{}}}", self.shuffled(fields).join(parted)));
        }
        let parted = if json { ",\n" } else { "\n" };
        match self.0.below(4) {
            0 => format!("[{}]\n", maps.join(parted)),
            // A trailing comma, as left by a program that writes one after every event.
            1 => format!("[{}{parted}]\n", maps.join(parted)),
            2 if !json => format!("; a run\n{}\n", maps.join("\n#jepsen.history.Op")),
            _ => maps.join(self.any(&["\n", "\n\n"])) + "\n",
        }
    }
}

/// An event's value in EDN. JSON is the same except for nil.
fn value(event: &Event) -> String {
    match event.value.as_deref() {
        None | Some([]) => "nil".to_owned(),
        Some([one]) => one.to_string(),
        Some(several) => format!("{several:?}"),
    }
}

fn as_maps(events: &[Event], formatter: &mut Formatter<'_>, json: bool, nameless: bool) -> String {
    let word = |text: &str| if json { format!("\"{text}\"") } else { format!(":{text}") };
    let fields = |event: &Event| {
        let mut fields = vec![("type", word(event.kind))];
        if !nameless {
            fields.push(("process", event.process.to_string()));
        }
        // A completion may omit the fields of its invocation.
        if event.kind == "invoke" || nameless || formatter.0.percent(80) {
            fields.push(("f", word(event.f)));
        }
        if event.kind != "ok" || event.f == "read" || nameless || formatter.0.percent(80) {
            let value = value(event);
            fields.push(("value", if json { value.replace("nil", "null") } else { value }));
        }
        fields
    };
    let fields = events.iter().map(fields).collect();
    formatter.maps(fields, json)
}

fn as_log(events: &[Event], formatter: &mut Formatter<'_>) -> String {
    let before = formatter.any(&["", "2024-02-10 18:10:58,541{GMT}\tINFO\t[jepsen worker 3] jepsen.util: "]);
    let parted = formatter.any(&["\t", "    ", " "]);
    let line = |event: &Event| {
        let Event { process, kind, f, .. } = event;
        format!("{before}{process}{parted}:{kind}{parted}:{f}{parted}{}\n", value(event))
    };
    events.iter().map(line).collect()
}

/// Writes Porcupine's test data format or marshalled Go operations. Returns `None` if the history has a failure, a
/// timeout or a compare-and-set.
fn as_porcupine(events: &[Event], formatter: &mut Formatter<'_>, marshalled: bool) -> Option<String> {
    if events.iter().any(|event| event.f == "cas" || matches!(event.kind, "fail" | "info")) {
        return None;
    }
    if !marshalled {
        let event = |event: &Event| {
            let f = if event.f == "read" { ":get" } else { ":put" };
            let value = if event.f == "read" && event.kind == "invoke" {
                "nil".to_owned()
            } else {
                format!("\"{}\"", value(event))
            };
            vec![
                ("process", event.process.to_string()),
                ("type", format!(":{}", event.kind)),
                ("f", f.to_owned()),
                ("key", "\"x\"".to_owned()),
                ("value", value),
            ]
        };
        let maps = events.iter().map(event).map(|fields| {
            fields.into_iter().map(|(name, value)| format!(":{name} {value}")).collect::<Vec<_>>().join(", ")
        });
        return Some(maps.map(|map| format!("{{{map}}}\n")).collect());
    }
    let mut lines = Vec::new();
    for (at, event) in events.iter().enumerate().filter(|(_, event)| event.kind == "invoke") {
        let end = events.iter().enumerate().skip(at + 1).find(|(_, other)| other.process == event.process);
        let (op, given) = if event.f == "read" { (0, String::new()) } else { (1, value(event)) };
        let (back, brought) = match end {
            Some((back, end)) if event.f == "read" => (format!(", \"Return\": {back}"), value(end)),
            Some((back, _)) => (format!(", \"Return\": {back}"), String::new()),
            None => (", \"Return\": null".to_owned(), String::new()),
        };
        let point = formatter.any(&["", ".0"]);
        lines.push(format!(
            "{{\"ClientId\": {}, \"Input\": {{\"Op\": {op}, \"Key\": \"x\", \"Value\": \"{given}\"}}, \"Call\": {at}{point}, \
             \"Output\": {{\"Value\": \"{brought}\"}}{back}}}",
            event.process
        ));
    }
    Some(if formatter.0.percent(50) { format!("[{}]", lines.join(",\n")) } else { lines.join("\n") + "\n" })
}

#[test]
fn a_register_history_gets_the_same_verdict_in_every_format() {
    const ASKED: [&str; 2] = ["linearizable", "monotonic-reads"];
    let mut random = Random(7);
    let mut seen = std::collections::BTreeMap::new();
    for _ in 0..testkit::pick_by_test_depth(40, 250) {
        let events = register(&mut random);
        let mut formatter = Formatter(&mut random);
        let plain: String = events
            .iter()
            .map(|event| {
                format!(
                    "{{:process {}, :type :{}, :f :{}, :value {}}}\n",
                    event.process,
                    event.kind,
                    event.f,
                    value(event)
                )
            })
            .collect();
        let (expected, _) = judged("", plain.as_bytes(), &ASKED).unwrap();
        let mut forms = vec![
            ("edn", Some(as_maps(&events, &mut formatter, false, false))),
            ("json", Some(as_maps(&events, &mut formatter, true, false))),
            ("nameless", Some(as_maps(&events, &mut formatter, false, true))),
            ("log", Some(as_log(&events, &mut formatter))),
            ("porcupine", as_porcupine(&events, &mut formatter, false)),
            ("operations", as_porcupine(&events, &mut formatter, true)),
        ];
        for (form, text) in forms.drain(..).filter_map(|(form, text)| Some((form, text?))) {
            let bytes = formatter.saved(&text);
            let found = judged("", &bytes, &ASKED);
            let is_same = matches!(&found, Ok((claims, _)) if *claims == expected);
            let is_told =
                form == "nameless" && matches!(&found, Ok((_, notes)) if notes.contains("have no process"));
            assert!(is_same || is_told, "{form}: {found:?}, not {expected:?}\n{plain}\n{text}");
            *seen.entry((form, expected[0])).or_insert(0) += 1;
        }
    }
    // Every format was tried with both valid and invalid histories.
    assert!(
        seen.iter().all(|((_, holds), count)| holds.is_none() || *count >= 3) && seen.len() >= 12,
        "{seen:?}"
    );
}

/// One step of a transaction: (is write, key, value).
type Step = (bool, u64, i64);

/// Generates transactions with their sessions, in execution order. The first one writes all keys.
fn transactions(random: &mut Random) -> Vec<(u64, Vec<Step>)> {
    let mut store = [vec![101], vec![102], vec![103]];
    let mut all = vec![(0, (0..3).map(|key| (true, key, 101 + key as i64)).collect())];
    let mut next = 200;
    for _ in 0..3 + random.below(7) {
        let mut steps = Vec::new();
        let mut written = Vec::new();
        for key in 0..3 {
            let held = &mut store[key as usize];
            if random.percent(50) {
                let back = if random.percent(12) { 1 + random.below(held.len() as u64) } else { 1 };
                steps.push((false, key, held[held.len() - back as usize]));
            }
            if random.percent(40) {
                written.push((key, next));
                steps.push((true, key, next));
                next += 1;
            }
        }
        written.into_iter().for_each(|(key, value)| store[key as usize].push(value));
        if !steps.is_empty() {
            all.push((random.below(3), steps));
        }
    }
    all
}

fn as_transactions(form: &str, all: &[(u64, Vec<Step>)], formatter: &mut Formatter<'_>) -> Vec<u8> {
    let by_session = || (0..3).map(|session| all.iter().filter(move |(own, _)| *own == session));
    let listed = |(_, steps): &(u64, Vec<Step>), each: &dyn Fn(&Step) -> String, parted: &str| {
        steps.iter().map(each).collect::<Vec<_>>().join(parted)
    };
    let text = match form {
        "edn" | "json" | "log" => {
            let json = form == "json";
            let step = |invoked: bool| {
                move |(writes, key, value): &Step| {
                    let name = if *writes { "w" } else { "r" };
                    let value = if invoked && !writes {
                        if json { "null" } else { "nil" }.to_owned()
                    } else {
                        value.to_string()
                    };
                    if json {
                        format!("[\"{name}\",{key},{value}]")
                    } else {
                        format!("[:{name} {key} {value}]")
                    }
                }
            };
            let mut events = Vec::new();
            let mut lines = String::new();
            for one in all {
                for kind in ["invoke", "ok"] {
                    let steps =
                        format!("[{}]", listed(one, &step(kind == "invoke"), if json { "," } else { " " }));
                    lines += &format!("{}\t:{kind}\t:txn\t{steps}\n", one.0);
                    let word = |text: &str| if json { format!("\"{text}\"") } else { format!(":{text}") };
                    events.push(vec![
                        ("type", word(kind)),
                        ("process", one.0.to_string()),
                        ("f", word("txn")),
                        ("value", steps),
                    ]);
                }
            }
            if form == "log" { lines } else { formatter.maps(events, json) }
        }
        "awdit" => {
            let step =
                |(writes, key, value): &Step| format!("{} {key} {value}\n", if *writes { "w" } else { "r" });
            let sessions = by_session()
                .map(|own| own.map(|one| listed(one, &step, "")).collect::<Vec<_>>().join("---\n"));
            sessions.collect::<Vec<_>>().join("===\n")
        }
        "plume" => {
            let lines = (1..).zip(all).map(|(number, one)| {
                let step = |(writes, key, value): &Step| {
                    format!("{}({key},{value},{},{number})\n", if *writes { "w" } else { "r" }, one.0)
                };
                listed(one, &step, "")
            });
            lines.collect()
        }
        "dbcop-text" => {
            let step =
                |(writes, key, value): &Step| format!("x{key}{}{value}", if *writes { ":=" } else { "==" });
            let sessions = by_session()
                .map(|own| own.map(|one| format!("[{}]\n", listed(one, &step, " "))).collect::<String>());
            sessions.collect::<Vec<_>>().join("---\n")
        }
        "dbcop" => {
            let point = formatter.any(&["", ".0"]);
            let step = |(writes, key, value): &Step| {
                let name = if *writes { "Write" } else { "Read" };
                format!("{{\"{name}\": {{\"variable\": {key}, \"version\": {value}{point}}}}}")
            };
            let transaction = |one: &(u64, Vec<Step>)| {
                format!("{{\"committed\": true, \"events\": [{}]}}", listed(one, &step, ", "))
            };
            let sessions =
                by_session().map(|own| format!("[{}]", own.map(transaction).collect::<Vec<_>>().join(", ")));
            format!("[{}]\n", sessions.collect::<Vec<_>>().join(",\n"))
        }
        _ => {
            // bincode: eight-byte numbers and one-byte Booleans.
            let mut bytes = Vec::new();
            let number = |bytes: &mut Vec<u8>, number: u64| bytes.extend(number.to_le_bytes());
            [0, 3, 3, 9, 6, 0, 0, 0, 3].iter().for_each(|head| number(&mut bytes, *head));
            for own in by_session() {
                let own: Vec<_> = own.collect();
                number(&mut bytes, own.len() as u64);
                for (_, steps) in own {
                    number(&mut bytes, steps.len() as u64);
                    for (writes, key, value) in steps {
                        bytes.push(u8::from(*writes));
                        number(&mut bytes, *key);
                        number(&mut bytes, *value as u64);
                        bytes.push(1);
                    }
                    bytes.push(1);
                }
            }
            return bytes;
        }
    };
    formatter.saved(&text)
}

#[test]
fn transactions_get_the_same_verdict_in_every_format() {
    // These two guarantees do not depend on a format's conventions.
    const ASKED: [&str; 2] = ["strong-session-serializable", "causal"];
    let mut random = Random(11);
    let mut broken = 0;
    for _ in 0..testkit::pick_by_test_depth(20, 150) {
        let all = transactions(&mut random);
        let mut expected = None;
        for form in ["edn", "json", "log", "awdit", "plume", "dbcop-text", "dbcop", "history.bincode"] {
            let bytes = as_transactions(form, &all, &mut Formatter(&mut random));
            let found = judged(form, &bytes, &ASKED).map(|(claims, _)| claims);
            let expected = expected.get_or_insert_with(|| found.clone().unwrap());
            assert_eq!(found.as_ref(), Ok(&*expected), "{form}\n{}", String::from_utf8_lossy(&bytes));
        }
        broken += u32::from(expected.is_some_and(|claims| claims[0] == Some(false)));
    }
    assert!(testkit::pick_by_test_depth(1..20, 20..130).contains(&broken), "{broken}");
}
