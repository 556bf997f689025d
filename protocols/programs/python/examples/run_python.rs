//! Runs one Python file: `cargo run -p potholes-python --example run_python FILE [MAX_STEPS]`.

use std::io::Write;
use std::process::ExitCode;

use python::{Error, Host, Limits, Location, Machine, Program, Value};

struct Terminal {
    random_state: u64,
}

impl Host for Terminal {
    fn print(&mut self, text: &str, _: Location) -> Result<(), Error> {
        std::io::stdout()
            .write_all(text.as_bytes())
            .map_err(|error| Error::exception("OSError", error.to_string()))
    }

    /// Knuth's linear congruential generator.
    fn random(&mut self) -> u64 {
        self.random_state = self.random_state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        self.random_state
    }

    fn call(&mut self, _: &mut Machine, name: &str, _: &[Value], _: Location) -> Result<Value, Error> {
        Err(Error::unsupported(format!("there is no host function “{name}”")))
    }
}

fn run() -> Result<(), Box<dyn std::error::Error>> {
    let mut args = std::env::args().skip(1);
    let path = args.next().ok_or("usage: run_python FILE [MAX_STEPS]")?;
    let max_steps = args.next().map_or(Ok(1_000_000_000), |steps| steps.parse())?;
    let source = std::fs::read_to_string(&path).map_err(|error| format!("{path}: {error}"))?;
    let limits = Limits { max_steps, max_allocated_bytes: 1 << 30, max_live_bytes: 1 << 30 };
    let mut machine = Machine::new(&Program::compile(&source, &[])?, limits);
    match machine.run_top_level(&mut Terminal { random_state: 1 }, "__main__") {
        Err(error) if error.type_name == "SystemExit" && matches!(&*error.message, "" | "0" | "None") => {
            Ok(())
        }
        outcome => Ok(outcome?),
    }
}

fn main() -> ExitCode {
    run().inspect_err(|error| eprintln!("{error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}
