//! `potholes manual`: converts the `--help` text into manual pages.

use std::path::Path;

use clap::{Command, CommandFactory};
use clap_mangen::Man;
use clap_mangen::roff::{Roff, roman};
use console::CliError;

use super::EXIT_OK;
use args::Cli;

/// Writes a man page for each command (`potholes.1`, `potholes-run.1` and so on) to `folder`, and returns the exit code.
pub(crate) fn write_man_pages(folder: &Path) -> Result<u8, CliError> {
    std::fs::create_dir_all(folder).map_err(|error| CliError::from_file_io(folder, error))?;
    let mut all = Cli::command().disable_help_subcommand(true);
    all.build();
    write_man_pages_recursively(&all, folder)?;
    Ok(EXIT_OK)
}

fn write_man_pages_recursively(command: &Command, folder: &Path) -> Result<(), CliError> {
    for subcommand in command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set()) {
        write_man_pages_recursively(subcommand, folder)?;
    }
    let man =
        Man::new(command.clone()).source(concat!("potholes ", env!("CARGO_PKG_VERSION"))).manual("Potholes");
    let file = folder.join(man.get_filename());
    let text = render_man_page(&man, command)?;
    std::fs::write(&file, text).map_err(|error| CliError::from_file_io(&file, error))
}

fn render_man_page(man: &Man, command: &Command) -> Result<Vec<u8>, CliError> {
    let mut text = Vec::new();
    man.render_title(&mut text)?;
    man.render_name_section(&mut text)?;
    man.render_synopsis_section(&mut text)?;
    man.render_description_section(&mut text)?;
    man.render_options_section(&mut text)?;
    if command.has_subcommands() {
        man.render_subcommands_section(&mut text)?;
    }
    if let Some(notes) = command.get_after_help() {
        // These are mostly tables, so keep their line breaks.
        let mut roff = Roff::new();
        roff.control("SH", ["NOTES"]).control("nf", []);
        for line in notes.to_string().lines() {
            roff.text([roman(line)]);
        }
        roff.control("fi", []).to_writer(&mut text)?;
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tables_keep_their_lines() {
        let command = Command::new("x").after_help("FIRST  a\n       b\n");
        let text = String::from_utf8(render_man_page(&Man::new(command.clone()), &command).unwrap()).unwrap();
        assert!(text.contains(".nf\nFIRST  a\n       b\n.fi"), "{text}");
    }
}
