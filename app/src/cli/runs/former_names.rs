//! `potholes former-names`.

use ::run::report::JSON_SCHEMA_VERSION;
use console::{CliError, Console, Table};
use serde_json::{Value, json};
use sim::names::{EVERY_LAB, FormerName, former_names};

use super::run_spec;
use crate::cli::EXIT_OK;

/// Prints the former names and wordings of one lab or of all, as a table or JSON, and returns the exit code.
pub(crate) fn list(lab: Option<&str>, json: bool, out: &mut Console<'_>) -> Result<u8, CliError> {
    let mut labs = match lab {
        Some(id) => vec![run_spec::find_lab(id)?.names().lab()],
        None => catalog::labs().iter().map(|lab| lab.about().id).collect(),
    };
    labs.push(EVERY_LAB);
    let rows = labs.into_iter().flat_map(|lab| former_names(lab).map(move |name| (lab, name)));

    if json {
        let to_json = |(lab, name): (&str, &FormerName)| json!({ "lab": lab, "kind": name.kind_word, "former": name.former, "current": name.current });
        out.print_json(
            &json!({ "schema": JSON_SCHEMA_VERSION, "names": rows.map(to_json).collect::<Value>() }),
        )?;
        return Ok(EXIT_OK);
    }

    let mut table = Table::unindented();
    for (lab, name) in rows {
        table.add_row([lab, name.kind_word, &format!("{} → {}", name.former, name.current)]);
    }
    out.print_line(&table.format_lines().join("\n"))?;
    Ok(EXIT_OK)
}
