//! Runs every Rhai example in the reference.

use run::{Playback, Run};
use sim::{ProgramSource, RunPosition, Time};

use super::*;

/// What n1 logs in the first second of a program, or the error that stops a node.
fn output(program: &str) -> Result<Vec<String>, String> {
    let lab = catalog::lab("yours").unwrap();
    let handler = if program.contains("fn request") { "" } else { "\nfn request(r) {}" };
    let program = format!("{program}{handler}");
    lab.read_code(&program).map_err(|error| error.to_string())?;
    let mut run = Run::new(lab);
    run.parameters.set_code(Some(ProgramSource::new(&program)));
    let mut playback = Playback::new(run);
    playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
    let facts = &playback.trace().facts;
    if let Some(error) = facts.iter().find(|fact| fact.name == "fails") {
        return Err(error.sentence.to_string());
    }
    let logged = facts.iter().filter(|fact| fact.name == "logs" && fact.actor == sim::ActorId::node(1));
    Ok(logged.map(|fact| fact.sentence.split(['“', '”']).nth(1).unwrap().to_owned()).collect())
}

/// Wraps statements in a handler.
fn in_start(statements: &str) -> String {
    format!("fn start(disk) {{\n{statements}\n}}")
}

fn code_blocks(blocks: &[Block]) -> impl Iterator<Item = &str> {
    blocks.iter().filter_map(|block| if let Block::Code(code) = block { Some(code.as_str()) } else { None })
}

/// The code in all table columns that have one of these headers.
fn column(blocks: &[Block], headers: &[&str]) -> Vec<String> {
    let mut cells = Vec::new();
    for block in blocks {
        let Block::Table(rows) = block else { continue };
        assert!(rows.iter().all(|row| row.len() == rows[0].len()), "{rows:?}");
        let Some(index) = rows[0].iter().position(|header| headers.contains(&plain_text(header).as_str()))
        else {
            continue;
        };
        cells.extend(rows[1..].iter().map(|row| plain_text(&row[index])));
    }
    cells
}

#[test]
fn code_blocks_log_what_their_comments_say() {
    let blocks = markdown::parse(REFERENCES[1].2.text());
    assert!(code_blocks(&blocks).count() >= 6);
    for code in code_blocks(&blocks) {
        let expected = code.lines().filter_map(|line| Some(line.split_once("; // ")?.1.to_owned()));
        let program = if code.contains("fn ") { code.to_owned() } else { in_start(code) };
        assert_eq!(output(&program), Ok(expected.collect()), "{code}");
    }
}

#[test]
fn the_rhai_in_every_table_runs() {
    let blocks = markdown::parse(REFERENCES[1].2.text());
    let variables = code_blocks(&blocks).find(|code| code.starts_with("let x =")).unwrap();
    let cells = column(&blocks, &["Rhai", "Function", "Request"]);
    assert!(cells.len() > 60);
    for cell in cells {
        let code = cell.replace('…', "");
        let program = match code.as_str() {
            _ if code.starts_with("fn ") => code,
            _ if code.starts_with("reply") || code.starts_with("fail") => {
                format!("fn request(r) {{ {code} }}")
            }
            _ if code.ends_with([';', '}']) || code.starts_with("//") => {
                in_start(&format!("{variables}\n{code}"))
            }
            // A cell may list several expressions.
            _ => in_start(&format!("{variables}\nlet results = [{code}];")),
        };
        let program = format!("{program}\nfn timer(name) {{}}\nfn message(m) {{}}");
        assert_eq!(output(&program).err(), None, "{cell}");
    }
}

#[test]
fn the_traps_are_real() {
    for statements in ["let d = #{}; d[7] = 1;", "let half = 0.5;", "if [] {}", "let s = 'ab';", "sleep(1);"]
    {
        assert!(output(&in_start(statements)).is_err(), "{statements}");
    }
    assert!(output("fn bump() { this.term = 1; } fn start(disk) { bump(); }").is_err());
}

#[test]
fn the_reference_covers_the_labs_api() {
    let text = REFERENCES[1].2.text();
    for (usage, _) in catalog::lab("yours").unwrap().code_words() {
        let calls = sim::lab::code::identifier_like_words(usage)
            .map(|name| format!("{name}("))
            .filter(|call| usage.contains(call));
        for call in calls {
            assert!(text.contains(&call), "web/manual/rhai.md does not mention {call})");
        }
    }
}

#[test]
fn list_items_are_paragraphs_and_links_are_plain_words() {
    let blocks = markdown::parse("- `r[0]` is [a\n  link](x.md#y).\n- two\n1. three\n");
    let paragraphs = blocks.iter().map(|block| match block {
        Block::Paragraph(spans) => plain_text(spans),
        other => panic!("{other:?}"),
    });
    assert_eq!(Vec::from_iter(paragraphs), ["• r[0] is a link.", "• two", "1. three"]);

    let blocks = markdown::parse(REFERENCES[0].2.text());
    assert!(column(&blocks, &["function"]).contains(&"send(dest, body)".to_owned()));
}
