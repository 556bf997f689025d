//! Programs are untrusted: any misbehaviour must end in an error message, and affect only the program's own node.

use sim::command::chaos::ChaosLevel;
use sim::lab::code::ProgramSource;
use sim::{Lab as _, Time};
use tests::run_helpers::{FinishedRun, build_run_setup, run_to_end};
use yours::LAB;

fn run(code: &str, commands: &[&str]) -> FinishedRun {
    let mut setup = build_run_setup(&LAB, 1, ChaosLevel::None, Time::millis(3_000), &[], commands);
    setup.parameters.set_code(Some(ProgramSource::new(code)));
    run_to_end(&LAB, setup)
}

/// The description of the first violation in a run of this program, or an empty string.
fn mistake(code: &str) -> String {
    let played = run(code, &[]);
    played.trace.violations.first().map(|violation| violation.sentence.to_string()).unwrap_or_default()
}

fn on_start(body: &str) -> String {
    format!("fn start(disk) {{\n{body}\n}}\nfn request(r) {{ reply(r); }}")
}

/// The most that stopping one of these programs on three nodes may allocate: in total, and at any one time.
const MAX_ALLOCATED_BYTES: u64 = 450 << 20;
const MAX_LIVE_BYTES: u64 = 64 << 20;

#[test]
fn hostile_programs_end_in_a_sentence() {
    for (body, words) in [
        ("loop {}", "more than 500000 steps"),
        ("loop { try { loop {} } catch {} }", "steps"),
        ("this.f(0); } fn f(n) { this.f(n + 1);", "deep"),
        ("let f; f = || f.call(); f.call();", "deep"),
        ("let s = \"ab\"; loop { s += s; }", "too large"),
        ("let a = [1]; loop { a += a; }", "too large"),
        ("let a = []; a.pad(2000, 0); for i in 0..2000 { a[i] = a; } this.a = a;", "too large"),
        ("let a = #{}; for i in 0..99999 { a[`${i}`] = a; }", "too large"),
        ("let a = []; loop { a = [a]; }", "line 2 of its program: a value is too large"),
        ("let a = []; loop { a = [take(a)]; }", "nested at most 100 levels deep"),
        ("let a = []; a.pad(9223372036854775807, [1]);", "too large"),
        ("let s = \"\"; s.pad(10, \"\");", "not empty"),
        ("let s = \"\"; s.pad(60000, 'x'); s.replace(\"\", s);", "too large"),
        ("blob(4294967297);", "too large"),
        ("let f = Fn(\"x\"); for i in 0..40 { f = f.curry(f); }", "too large"),
        ("let k = \"\"; k.pad(60000, 'x'); for i in 0..900 { this[k + i] = 0; }", "too large"),
        ("let a = []; a.pad(1500, 1); a.map(|x| { let n = 0; for i in 0..3000 { n += 1; } n });", "steps"),
        ("let a = [3, 2, 1]; a.sort(|x, y| { loop {} });", "steps"),
        ("let a = []; a.pad(200, 1); a.sort(|x, y| random(3) - 1); throw \"sorted\";", "sorted"),
        ("let a = [1]; a.for_each(|| a.len());", "Data race on the variable “a”. A closure uses"),
        ("let a = []; a.pad(100000, 1); loop { let b = a; b[0] = 2; }", "steps"),
        ("let a = []; a.pad(100000, 1); loop { a.insert(0, 1); a.pop(); }", "steps"),
        ("let s = \"\"; s.pad(60000, 'x'); let c = s.chars(); loop { c.to_string(); }", "steps"),
        (
            "let s = \"\"; s.pad(60000, 'x'); let c = s.chars(); f(c, c, c, c, c, c, c, c, c, c);",
            "no function",
        ),
        ("let a = []; a.pad(100000, 1); loop { f(a); } } fn f(a) { a[0] = 2;", "copy a large array"),
        ("parse_json(\"{\\\"a\\\": loop {}}\");", "parse_json"),
        ("for x in range(0, 9223372036854775807, 1) {}", "steps"),
        (
            "let s = \"\"; s.pad(60000, 'x'); for i in 0..900 { send(\"n1\", #{ type: \"x\", s: s }); }",
            "may send at most 4 MB",
        ),
        ("let s = \"\"; s.pad(60000, 'x'); for i in 0..900 { write(`${i}`, s); }", "the disk is full"),
        ("for i in 0..5000 { send(\"n1\", #{ type: \"x\" }); }", "more than 1000"),
        ("for i in 0..999 { set_timer(`t${i}`, 1); }", "at most 100 timers"),
        ("this.f = |x| x + 1;", "can only hold numbers, booleans, strings, arrays and maps"),
        ("send(\"n7\", #{ type: \"x\" });", "nodes are n1 to n3"),
        ("send(\"n2\", 7);", "A correct call looks like send(\"n2\", #{ type: \"hello\" })"),
        ("send(\"n2\", #{ value: 7 });", "needs a “type” field"),
        ("reply(#{}, #{});", "must be a request"),
        ("let x = count;", "the variable “count” is not defined"),
        ("this.count += 1;", "this.count ?? 0"),
        ("nonsense();", "there is no function “nonsense”"),
        ("let x = 1 / 0;", "zero"),
        ("let x = 9223372036854775807 + 1;", "overflow"),
        ("throw \"enough\";", "enough"),
        ("eval(\"1\");", "eval"),
        ("sleep(1);", "cannot sleep"),
        ("Fn(\"sleep\").call(1);", "cannot sleep"),
        ("random(0);", "at least 1"),
        ("set_timer(\"x\", -1);", "0 to 3600000"),
    ] {
        let mut said = String::new();
        let allocated = allocation_counter::measure(|| said = mistake(&on_start(body)));
        assert!(said.contains(words), "{body}: {said}");
        assert!(allocated.bytes_total <= MAX_ALLOCATED_BYTES, "{body}: {allocated:?}");
        assert!(allocated.bytes_max <= MAX_LIVE_BYTES, "{body}: {allocated:?}");
    }
}

#[test]
fn work_is_charged_before_it_is_done() {
    let keys: String = (0..2_000).map(|key| format!("k{key}: 0, ")).collect();
    let abandons_a_literal = on_start(&format!("loop {{ #{{ a: {{ continue; }}, {keys} }}; }}"));
    let quotes_a_long_name = on_start(&format!("loop {{ try {{ {}; }} catch (e) {{}} }}", "x".repeat(8_000)));
    let has_no_handler = format!(
        "const X = {{ for i in 0..9000 {{ let a = 1; || a; }} 1 }};\n{}",
        on_start("for i in 0..900 { send(me(), #{ type: \"x\" }); }")
    );
    for code in [abandons_a_literal, quotes_a_long_name, has_no_handler] {
        let allocated = allocation_counter::measure(|| drop(run(&code, &[])));
        assert!(allocated.bytes_total <= 200 << 20, "{code:.60}: {allocated:?}");
    }
}

#[test]
fn a_helper_reads_a_long_log_without_paying_for_copies() {
    let body = "this.log = []; this.log.pad(2000, #{ term: 1 }); for i in 0..2000 { term_at(this.log, i); } throw \"done\"; }\n\
                fn term_at(log, i) { log[i].term";
    assert!(mistake(&on_start(body)).ends_with("done"));
}

/// The browser gives a page 1 MB of stack.
#[test]
fn the_deepest_programs_fit_a_small_stack() {
    let nested = format!("{}this.f(){}", "1 + (".repeat(8), ")".repeat(8));
    let programs = [
        format!("this.f(); }} fn f() {{ {nested}"),
        "this.f(); } fn f() { [1].map(|x| [1].filter(|y| #{}.f()))".to_owned(),
        "this.f(); } fn f() { this.a = #{ b: #{ c: [#{}] } }; this.a.b.c[0].f();".to_owned(),
        "let f = Fn(\"call\"); for i in 0..90 { f = Fn(\"call\").curry(f); } f.call();".to_owned(),
        format!("{}1", "1 + ".repeat(7_000)),
        format!("this{}", ".a".repeat(14_000)),
        format!("{}true", "!".repeat(30_000)),
        format!("{} {{}}", "if false {} else ".repeat(1_800)),
    ];
    let check =
        move || programs.iter().for_each(|body| assert_ne!(mistake(&on_start(body)), "", "{body:.60}"));
    std::thread::Builder::new().stack_size(1 << 20).spawn(check).unwrap().join().unwrap();
}

#[test]
fn a_mistake_is_told_with_its_line() {
    let said = mistake("fn request(r) {\n    let x = 1;\n    this.count += x;\n}\n");
    assert!(said.contains("line 3"), "{said}");
    let said = mistake("fn request(r) {\n    this.help(r);\n}\nfn help(r) {\n    reply(r, y);\n}\n");
    assert!(said.contains("line 5"), "{said}");
}

#[test]
fn what_cannot_be_read_is_told_with_its_line() {
    for (code, line, words) in [
        ("fn request(r) {\n    reply(r;\n}", 2, ""),
        ("fn request(r) {}\nlet count = 0;", 2, "const count"),
        ("fn request(r) {}\nfn timer() {}", 2, "timer(name)"),
        ("fn start() {}", 1, "fn request(r)"),
        ("const N = loop {};\nfn request(r) {}", 1, "steps"),
        ("send(\"n1\", #{ type: \"x\" });\nfn request(r) {}", 1, "only works inside a function"),
    ] {
        let wrong = LAB.read_code(code).unwrap_err();
        assert_eq!(wrong.line, line, "{code}: {wrong}");
        assert!(wrong.text.contains(words), "{code}: {wrong}");
    }
    assert_eq!(LAB.read_code("const N = 3;\nfn request(r) { this.n = N; reply(r, #{ n: N }); }"), Ok(()));
}

#[test]
fn constants_are_known_in_every_function() {
    let said = mistake("const N = 3;\nfn request(r) { this.tell(r); }\nfn tell(r) { throw `N is ${N}`; }");
    assert!(said.contains("N is 3"), "{said}");
}

/// The errors that stop the nodes when `start` calls the constant `F`, defined as `constant`, and throws the result.
fn thrown_by(constant: &str) -> Vec<String> {
    let code = format!(
        "const F = {{ {constant} }};\n\
         fn start(disk) {{ me(); let f = F; throw `got ${{f.call()}}`; }}\n\
         fn request(r) {{}}\n\
         fn bump() {{ this += 1; }}"
    );
    stops(&code, &[])
}

/// Why nodes stopped in a run of this program, in order.
fn stops(code: &str, commands: &[&str]) -> Vec<String> {
    let played = run(code, commands);
    let aborts = played.trace.facts.iter().filter(|fact| fact.name == "aborted");
    aborts.map(|fact| fact.sentence.to_string()).collect()
}

#[test]
fn nodes_tell_each_other_nothing_through_a_constant() {
    for constant in [
        "let x = 0; || { x += 1; x }",
        "let x = 0; || { x = x + 1; x }",
        "let x = 0; || { x.bump(); x }",
        "let x = []; || { x.push(0); x.len() }",
        "let x = [0]; || { x[0] += 1; x[0] }",
        "let x = [0]; || { x.for_each(|| this += 1); x[0] }",
        "let x = #{}; || { x[me()] = 1; x.len() }",
        "let x = 0; || { x[0] = !x[0]; x }",
        "let x = #{ n: 0 }; || { x.n += 1; x.n }",
        "let x = \"\"; || { x += \"a\"; x }",
        "let x = 0; const G = #{ all: [|| { x += 1; x }] }; || G.all[0].call()",
        "let x = 0; let f; f = || { let again = f; x += 1; x }; f",
    ] {
        let said = thrown_by(constant);
        let reasons: Vec<_> = said.iter().map(|said| said.split_once(' ').unwrap().1).collect();
        assert_eq!(reasons, [reasons[0]; 3], "{constant}");
    }
    assert!(thrown_by("let x = 0; || { x += 1; x }")[0].ends_with("got 1"));
}

#[test]
fn a_closure_in_a_constant_reads_what_it_captured() {
    for constant in [
        "let x = 7; || x",
        "let x = [7, 8]; || x.get(0)",
        "const X = [3, 4]; || X[0] + X[1]",
        "let x = [3]; || { let y = x; y.push(4); y[0] + y[1] }",
        "let x = 3; let one = || x; let other = || x + 1; || one.call() + other.call()",
    ] {
        let said = thrown_by(constant);
        assert!(said.len() == 3 && said.iter().all(|said| said.ends_with("got 7")), "{constant}: {said:?}");
    }
}

#[test]
fn a_start_that_goes_wrong_everywhere_stops_every_node() {
    let said = stops(&on_start("loop {}"), &[]);
    assert!(said.len() == 3 && said.iter().all(|said| said.contains("500000 steps")), "{said:?}");
}

#[test]
fn a_start_that_goes_wrong_on_one_node_stops_no_other() {
    let said = stops(&on_start("if me() == \"n1\" { throw \"only here\"; }"), &[]);
    assert!(said.len() == 1 && said[0].starts_with("n1"), "{said:?}");
}

#[test]
fn a_start_that_goes_wrong_from_one_disk_is_no_reason_to_stop_with_another() {
    let code = on_start("if \"kept\" in disk { throw \"it is back\"; } write(\"kept\", 1); flush();");
    let said = stops(
        &code,
        &["1s crash n1", "1.5s restart n1", "2s crash n2", "2.2s disk n2 wipe", "2.5s restart n2"],
    );
    assert!(said.len() == 1 && said[0].starts_with("n1"), "{said:?}");
}

/// Errors are translated for display only: the hashed fact and the value that `catch` binds keep their stable text.
#[test]
fn the_stable_text_of_an_error_is_kept_for_facts_and_catch() {
    let stable = "a message says what it is: #{ type: \"hello\" }";
    let played = run(&on_start("send(\"n2\", #{});"), &[]);
    let fact = played.trace.facts.iter().find(|fact| fact.name == "fails").unwrap();
    assert!(fact.values.iter().any(|value| value.to_string() == stable), "{:?}", fact.values);
    assert!(fact.sentence.contains("needs a “type” field"), "{}", fact.sentence);
    let caught = mistake(&on_start("try { send(\"n2\", #{}); } catch (e) { throw `caught ${e}`; }"));
    assert!(caught.ends_with(stable), "{caught}");
}

#[test]
fn the_advice_for_a_data_race_works() {
    let body = "let a = [1]; let copy = a; a.for_each(|| copy.len()); throw \"done\";";
    assert!(mistake(&on_start(body)).ends_with("done"));
}
