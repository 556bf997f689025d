//! `cargo web`: builds, serves, tests and photographs the program for the browser, and packs it with the desktop program.
//!
//! - [`build`] compiles, binds, optimises ([`toolchain`], [`optimise`]) and writes the page ([`dist`]).
//! - [`server`] serves it on this machine.
//! - [`browser`] drives it in Chromium with real mouse, touch and key events; [`scenarios`] say what must hold.
//! - [`package`] makes what is installed.
//!
//! Exit: 0 done, 1 it failed, 2 it could not be tried (no compiler, no browser, no page, a bad argument).

mod browser;
mod build;
mod dist;
mod error;
mod optimise;
mod order;
mod package;
mod scenarios;
mod shot;
mod toolchain;
mod workspace;

use std::path::PathBuf;
use std::process::ExitCode;

use clap::{Args, Parser, Subcommand};
use server::Server;

use crate::build::Kind;
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// The program for the browser: build, serve, test.
#[derive(Parser)]
#[command(bin_name = "cargo web")]
struct Arguments {
    #[command(subcommand)]
    command: Action,
}

#[derive(Subcommand)]
enum Action {
    /// Build the page into web/dist; prints its sizes, fails if it is too large
    Build(BuildArguments),
    /// Serve the page on localhost
    Serve {
        /// The port
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Serve what is in web/dist as it is
        #[arg(long)]
        no_build: bool,
        #[command(flatten)]
        build: BuildArguments,
    },
    /// Build the page and drive it in Chromium
    Test {
        /// Only scenarios whose name contains one of these
        only: Vec<String>,
        /// Test what is in web/dist as it is
        #[arg(long)]
        no_build: bool,
        /// Name the scenarios and do nothing
        #[arg(long)]
        list: bool,
        /// Keep a picture of the page at the end of every scenario in this folder
        #[arg(long)]
        pictures: Option<PathBuf>,
        #[command(flatten)]
        build: BuildArguments,
    },
    /// Take a picture of the page in web/dist
    Shot(shot::Arguments),
    /// Pack the program with its page, for Debian and for any Linux
    Package(package::Arguments),
}

#[derive(Args)]
struct BuildArguments {
    /// Build fast and large: no optimising, no limit on the size
    #[arg(long)]
    quick: bool,
    /// The default, said aloud
    #[arg(long, hide = true, conflicts_with = "quick")]
    release: bool,
    /// Where the page will lie: chats show a link's picture only where its whole address is known
    #[arg(long, value_name = "https://…/", value_parser = url)]
    url: Option<String>,
}

/// The address of a folder.
fn url(text: &str) -> std::result::Result<String, String> {
    let known = text.starts_with("https://") || text.starts_with("http://");
    if !known || text.contains(['"', '<', '>', '#', '?', ' ']) {
        return Err(format!("{text:?} is no address of a page, as https://example.org/potholes/ is"));
    }
    Ok(format!("{}/", text.trim_end_matches('/')))
}

impl BuildArguments {
    fn url(&self) -> &str {
        self.url.as_deref().unwrap_or_default()
    }

    fn kind(&self) -> Kind {
        if self.quick { Kind::Quick } else { Kind::Release }
    }
}

fn main() -> ExitCode {
    match run(Arguments::parse().command) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("cargo web: {error}");
            ExitCode::from(error.exit_code())
        }
    }
}

fn run(action: Action) -> Result<()> {
    let workspace = Workspace::here();
    match action {
        Action::Build(arguments) => build::build(&workspace, arguments.kind(), arguments.url()),
        Action::Serve { port, no_build, build } => {
            if !no_build {
                build::build(&workspace, build.kind(), build.url())?;
            }
            let server = serve(&workspace, port)?;
            println!("{}   (Ctrl-C ends it)", server.url());
            server.wait();
            Ok(())
        }
        Action::Test { list: true, .. } => {
            print!("{}", scenarios::list());
            Ok(())
        }
        Action::Test { only, no_build, pictures, build, .. } => {
            // Asked first: finding out after some minutes of building would be unkind.
            let chromium = browser::find().ok_or(Error::NoBrowser)?;
            if !no_build {
                build::build(&workspace, build.kind(), build.url())?;
            }
            scenarios::run(&workspace, &chromium, &only, pictures.as_deref())
        }
        Action::Shot(arguments) => shot::take(&workspace, &arguments),
        Action::Package(arguments) => package::make(&workspace, &arguments),
    }
}

/// Serves `web/dist`.
fn serve(workspace: &Workspace, port: u16) -> Result<Server> {
    if !workspace.dist.join("index.html").is_file() {
        return Err(Error::NotBuilt(workspace.dist.clone()));
    }
    Server::start(&workspace.dist, port)
        .map_err(|error| Error::Request(format!("cannot serve on port {port} of localhost: {error}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGES: [&str; 2] = [include_str!("../../../README.md"), include_str!("../../../ARCHITECTURE.md")];

    #[test]
    fn the_pages_name_the_port() {
        let Action::Serve { port, .. } = Arguments::parse_from(["cargo web", "serve"]).command else {
            panic!("it serves")
        };
        for page in PAGES {
            let named: Vec<&str> = page.split("http://localhost:").skip(1).collect();
            assert!(
                !named.is_empty() && named.iter().all(|rest| rest.starts_with(&port.to_string())),
                "{port}: {named:?}"
            );
        }
    }

    #[test]
    fn the_pages_name_commands_that_there_are() {
        let mut count = 0;
        for rest in PAGES.iter().flat_map(|page| page.split("cargo web ").skip(1)) {
            let line = rest.split(['`', '#', '\n']).next().unwrap_or_default();
            let words = std::iter::once("cargo web").chain(line.split_whitespace());
            if let Err(wrong) = Arguments::try_parse_from(words) {
                panic!("cargo web {line}: {wrong}");
            }
            count += 1;
        }
        assert!(count >= 6, "{count}");
    }

    #[test]
    fn the_address_of_a_page_is_one() {
        assert_eq!(url("https://example.org/potholes"), Ok("https://example.org/potholes/".to_owned()));
        for wrong in ["example.org", "https://x/\"><p", "https://x/#a"] {
            assert!(url(wrong).is_err(), "{wrong}");
        }
    }
}
