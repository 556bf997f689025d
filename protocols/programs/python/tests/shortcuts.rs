//! Compares the native shortcuts of library functions with the functions' Python bodies.

use python::{Machine, Program, Value};

use crate::support::{NODE_LIMITS, Recorder, on_small_stack};

#[test]
fn shortcuts_keep_results_serial_numbers_and_draws_and_cost_no_more() {
    on_small_stack(|| {
        let source = concat!(include_str!("language/records.py"), include_str!("data/shortcuts.py"));
        let mut machine = Machine::new(&Program::compile(source, &[]).unwrap(), NODE_LIMITS);
        machine.run_top_level(&mut Recorder::default(), "node").unwrap();
        machine.begin_event(NODE_LIMITS);
        let [run_case, show, cases] =
            ["run_case", "show", "CASES"].map(|name| machine.global("node", name).unwrap());
        let (mut cheaper, mut dearer) = (0, Vec::new());
        for index in 0.. {
            let [(output, native, has_more), (expected, body, _)] = [false, true].map(|is_deep| {
                let (mut machine, mut host) = (machine.clone(), Recorder::default());
                let args = [show, cases, Value::Int(index), Value::Bool(is_deep)];
                let has_more = machine.call(&mut host, run_case, &args).unwrap();
                (host.output, machine.usage(), has_more)
            });
            assert_eq!(output, expected, "case {index}");
            cheaper += u32::from(native.steps < body.steps);
            if native.steps > body.steps || native.allocated_bytes > body.allocated_bytes {
                dearer.push((index, native, body));
            }
            if has_more == Value::Bool(false) {
                break;
            }
        }
        assert_eq!(dearer, []);
        assert!(cheaper >= 30, "only {cheaper} cases took a shortcut");
    });
}
