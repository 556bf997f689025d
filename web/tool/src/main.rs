//! `cargo web`: builds, serves, tests and screenshots the web app, and packages it with the desktop app.
//!
//! - [`build`] compiles, binds, optimises and splits the module ([`toolchain`], [`optimise`], [`split`]), and writes the page ([`dist`])
//!   and the [`manual`].
//! - [`server`] serves it locally.
//! - [`browser`] drives it in a browser with real mouse, touch and key events, and [`scenarios`] holds the tests.
//! - [`mod@bench`] compares its speed with a native build's.
//! - [`package`] builds the installable packages.
//!
//! The exit code is 0 on success, 1 on failure, and 2 if the task could not be attempted (no compiler, browser or build, or a bad
//! argument).

mod bench;
mod browser;
mod build;
mod deferred_text;
mod dist;
mod error;
mod function_order;
mod manual;
mod optimise;
mod package;
mod scenarios;
mod screenshot;
mod sources;
mod split;
mod toolchain;
mod workspace;

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Args, Parser, Subcommand};
use server::Server;

use crate::browser::engine::Engine;
use crate::build::BuildProfile;
use crate::error::{Error, Result};
use crate::workspace::Workspace;

/// Build, serve, test and package the Potholes web app.
#[derive(Parser)]
#[command(bin_name = "cargo web")]
struct Arguments {
    #[command(subcommand)]
    command: WebCommand,
}

#[derive(Subcommand)]
enum WebCommand {
    /// Build the web app and the manual into web/dist, and print the app's size. Fails if the bundle is too large
    Build(BuildArguments),
    /// Serve the web app on localhost
    Serve {
        /// The port to listen on
        #[arg(long, default_value_t = 8080)]
        port: u16,
        /// Serve the existing build in web/dist without rebuilding
        #[arg(long)]
        no_build: bool,
        #[command(flatten)]
        build: BuildArguments,
    },
    /// Build the web app and run the browser tests in Chromium
    Test {
        /// Run only the scenarios whose names contain one of these strings
        only: Vec<String>,
        /// Test the existing build in web/dist without rebuilding
        #[arg(long)]
        no_build: bool,
        /// List the scenarios without running them
        #[arg(long)]
        list: bool,
        /// Save a screenshot to this folder at the end of each scenario
        #[arg(long)]
        pictures: Option<PathBuf>,
        #[command(flatten)]
        build: BuildArguments,
    },
    /// Build the web app and follow one learner's path through it in Chromium, Firefox and WebKitGTK
    Journey {
        /// The browsers to use
        #[arg(default_values = ["chromium", "firefox", "webkit"])]
        browsers: Vec<Engine>,
        /// Test the existing build in web/dist without rebuilding
        #[arg(long)]
        no_build: bool,
        /// Save screenshots to this folder
        #[arg(long)]
        pictures: Option<PathBuf>,
        #[command(flatten)]
        build: BuildArguments,
    },
    /// Compare the CPU time of a Python Raft in Chromium and in a native build
    Bench(bench::BenchArguments),
    /// Take a screenshot of the web app in web/dist
    Shot(screenshot::ScreenshotArguments),
    /// Package the desktop app and the web app as a Python wheel, an archive and, on Linux, a Debian package
    Package(package::PackageArguments),
}

#[derive(Args)]
struct BuildArguments {
    /// Build quickly, without optimisation or a size limit
    #[arg(long)]
    quick: bool,
    /// Build with optimisation (the default)
    #[arg(long, hide = true, conflicts_with = "quick")]
    release: bool,
    /// The URL where the web app will be hosted. Chat apps need it to show a preview image for links
    #[arg(long, value_name = "https://…/", value_parser = parse_base_url)]
    url: Option<String>,
    /// Also write a static page for each lesson. This builds the desktop app, which draws their pictures
    #[arg(long)]
    lessons: bool,
    /// Assemble the web app from this compiled potholes_web.wasm instead of running the compiler
    #[arg(long, value_name = "FILE")]
    module: Option<PathBuf>,
}

/// Validates a base URL and gives it a trailing slash.
fn parse_base_url(text: &str) -> std::result::Result<String, String> {
    let known = text.starts_with("https://") || text.starts_with("http://");
    if !known || text.contains(['"', '<', '>', '#', '?', ' ']) {
        return Err(format!(
            "{text:?} is not a valid base URL. Expected something like https://example.org/potholes/"
        ));
    }
    Ok(format!("{}/", text.trim_end_matches('/')))
}

impl BuildArguments {
    fn run(&self, workspace: &Workspace) -> Result<()> {
        build::build_web_app(workspace, self.profile(), self.base_url(), self.module.as_deref())?;
        if self.lessons {
            build::write_lesson_pages(workspace, "dev", &workspace.dist_dir, self.base_url(), &[])?;
        }
        Ok(())
    }

    fn base_url(&self) -> &str {
        self.url.as_deref().unwrap_or_default()
    }

    fn profile(&self) -> BuildProfile {
        if self.quick { BuildProfile::Development } else { BuildProfile::Release }
    }
}

fn main() -> ExitCode {
    match run_subcommand(Arguments::parse().command) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("cargo web: {error}");
            ExitCode::from(error.exit_code())
        }
    }
}

fn run_subcommand(action: WebCommand) -> Result<()> {
    let workspace = Workspace::current();
    match action {
        WebCommand::Build(arguments) => arguments.run(&workspace),
        WebCommand::Serve { port, no_build, build } => {
            if !no_build {
                build.run(&workspace)?;
            }
            let server = serve_dist(&workspace.dist_dir, port)?;
            println!("{}   (press Ctrl-C to stop)", server.url());
            server.serve_forever();
            Ok(())
        }
        WebCommand::Test { list: true, .. } => {
            print!("{}", scenarios::format_scenario_list());
            Ok(())
        }
        WebCommand::Test { only, no_build, pictures, build, .. } => {
            // Check for the browser first, rather than failing after minutes of building.
            let chromium = browser::find_chromium().ok_or(Error::NoBrowser)?;
            if !no_build {
                build.run(&workspace)?;
            }
            scenarios::run_scenarios(&workspace, &chromium, &only, pictures.as_deref())
        }
        WebCommand::Journey { browsers, no_build, pictures, build } => {
            let browsers = browsers.into_iter().map(Engine::find).collect::<Result<Vec<_>>>()?;
            if !no_build {
                build.run(&workspace)?;
            }
            scenarios::journey::run_journeys(&workspace, &browsers, pictures.as_deref())
        }
        WebCommand::Bench(arguments) => bench::run_benchmark(&workspace, &arguments),
        WebCommand::Shot(arguments) => screenshot::take_screenshot(&workspace, &arguments),
        WebCommand::Package(arguments) => package::build_packages(&workspace, &arguments),
    }
}

fn require_built_app(folder: &Path) -> Result<()> {
    if folder.join("index.html").is_file() { Ok(()) } else { Err(Error::WebAppNotBuilt(folder.to_owned())) }
}

/// Starts a localhost server for the built web app in `folder`. A `port` of 0 picks a free port.
fn serve_dist(folder: &Path, port: u16) -> Result<Server> {
    require_built_app(folder)?;
    Server::start_on_localhost(folder, port).map_err(|error| {
        Error::InvalidInvocation(format!("cannot serve on port {port} of localhost: {error}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGES: [&str; 2] = [include_str!("../../../README.md"), include_str!("../../README.md")];
    const MANUAL_PAGES: [&str; 2] =
        [include_str!("../../manual/index.md"), include_str!("../../manual/lectures.md")];

    #[test]
    fn the_pages_name_the_port() {
        let WebCommand::Serve { port, .. } = Arguments::parse_from(["cargo web", "serve"]).command else {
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
        for rest in PAGES.iter().chain(&MANUAL_PAGES).flat_map(|page| page.split("cargo web ").skip(1)) {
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
        assert_eq!(
            parse_base_url("https://example.org/potholes"),
            Ok("https://example.org/potholes/".to_owned())
        );
        for wrong in ["example.org", "https://x/\"><p", "https://x/#a"] {
            assert!(parse_base_url(wrong).is_err(), "{wrong}");
        }
    }
}
