//! `potholes serve`: serves the web app to a class on the local network, and collects submissions.
//!
//! The web app is the one that `cargo web build` produces and that packages include. The server is the one behind `cargo web
//! serve`, but here it accepts connections from other machines. It serves only the web app and the lessons or assignment that it
//! opens.

use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::mpsc;
use std::time::Duration;

use ::lessons::CourseFileKind;
use ::lessons::format::text_decoding::decode_text_file;
use ::lessons::library::folder::{COURSE_FILE_NAME, is_sibling_markdown_name};
use console::{CliError, Console};
use drawing::widgets::qr::{self, QUIET_ZONE_MODULES};
use gradebook::submissions::SubmissionCollector;
use server::{GeneratedResponse, PageRequest, ResponseGenerator, Server, StaticFiles, Website};
use state::learning::user_lessons::UserLessonContent;
use state::links::link_params::percent_encode;
use window::files::{local_lessons, web_app};

use super::link_previews;
use crate::cli::EXIT_OK;
use crate::cli::runs::run_spec;
use args::ServeArgs;

/// How often the server checks for Ctrl-C.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The HTML tag that tells the web app that this server accepts assignment submissions, followed by the closing `</head>` tag.
const ACCEPTS_SUBMISSIONS_META_TAG: &str = "<meta name=\"potholes-collects\" content=\"\">\n</head>";

/// Runs `potholes serve`: serves the web app over HTTP until Ctrl-C, and returns the exit code.
pub(crate) fn run_serve_command(args: &ServeArgs, out: &mut Console<'_>) -> Result<u8, CliError> {
    let files = find_web_app(args.folder.as_deref())?;
    let LandingPageContent { url_fragment, extra_file_contents_by_name } = args
        .open
        .as_deref()
        .map(|file_or_link| load_landing_content(file_or_link, out))
        .transpose()?
        .unwrap_or_default();
    let (outcome_sender, outcomes) = mpsc::channel();
    let collector =
        args.collect.as_deref().map(|folder| SubmissionCollector::new(folder, outcome_sender)).transpose()?;
    let site = Website {
        maker: build_response_generator(files.clone(), extra_file_contents_by_name, collector.is_some()),
        taker: collector.map(|collector| -> Box<server::SubmissionHandler> {
            Box::new(move |request| collector.accept_submission(request))
        }),
        files,
    };
    let on = args.host.unwrap_or(Ipv4Addr::UNSPECIFIED);
    let server = Server::start_on_address(site, on, args.port)
        .map_err(|error| CliError::Other(format!("cannot serve on port {}: {error}", args.port)))?;
    let addresses = args.host.map_or_else(local_ipv4_addresses, |host| vec![host]);
    let url = |address: &Ipv4Addr| format!("http://{address}:{}/{url_fragment}", server.port());
    if out.is_stderr_terminal()
        && let Some(code) = addresses.first().and_then(|first| render_qr_code(&url(first)))
    {
        out.print_verbatim(&code)?;
    }
    for address in &addresses {
        out.print_line(&url(address))?;
    }
    if addresses.is_empty() {
        out.print_line(&url(&Ipv4Addr::LOCALHOST))?;
    }
    out.print_line(match &addresses[..] {
        [] => "This machine is not on a network, so only its own browser can open this address. Press Ctrl-C to stop.",
        [one] if one.is_loopback() => "Only a browser on this machine can open this address. Press Ctrl-C to stop.",
        [_] => "Anyone on this network can open this address, even without internet access. Press Ctrl-C to stop.",
        _ => "Anyone on these networks can open the matching address, even without internet access. Press \
             Ctrl-C to stop.",
    })?;
    let interrupted = out.interrupt_flag();
    while !interrupted.load(Ordering::Relaxed) && !out.is_stdout_closed() {
        print_submission_outcomes(&outcomes, out)?;
        std::thread::sleep(POLL_INTERVAL);
    }
    drop(server);
    print_submission_outcomes(&outcomes, out)?;
    Ok(EXIT_OK)
}

/// Tells the teacher which submissions were saved since the last call, and which were not.
fn print_submission_outcomes(
    outcomes: &mpsc::Receiver<Result<String, String>>,
    out: &mut Console<'_>,
) -> Result<(), CliError> {
    for outcome in outcomes.try_iter() {
        match outcome {
            Ok(saved) => out.print_line(&saved)?,
            Err(failure) => out.print_error(&format!("potholes: {failure}")),
        }
    }
    Ok(())
}

/// What `potholes serve` shows when its URL is opened: the URL fragment that selects a run, lesson or assignment, and the `(name,
/// contents)` of each extra file that must be served for it.
#[derive(Default)]
struct LandingPageContent {
    url_fragment: String,
    extra_file_contents_by_name: Vec<(String, String)>,
}

fn load_landing_content(file_or_link: &str, out: &mut Console<'_>) -> Result<LandingPageContent, CliError> {
    let path = Path::new(file_or_link);
    let own =
        if path.exists() { local_lessons::load_lesson_content(path).map_err(CliError::Other)? } else { None };
    let Some(own) = own else {
        let link = match crate::cli::address::Address::parse(file_or_link)? {
            Some(address) => address
                .check_is_local()
                .map(|()| ::run::format::link::url_payload(file_or_link).to_owned())?,
            None => run_spec::load_run_returning_link(file_or_link)?.1,
        };
        return Ok(LandingPageContent {
            url_fragment: format!("#{link}"),
            extra_file_contents_by_name: Vec::new(),
        });
    };
    Ok(match own {
        UserLessonContent::Assignment(assignment) => {
            super::handout::ensure_fit_for_students(path, &assignment, out)?;
            let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            LandingPageContent {
                url_fragment: format!("#assignment={}", percent_encode(&name)),
                extra_file_contents_by_name: vec![(name, assignment.text)],
            }
        }
        UserLessonContent::Lessons(folder) => {
            let mut extra_files: Vec<(String, String)> =
                folder.files.into_iter().map(|file| (file.name, file.text)).collect();
            let mut first = extra_files.first().map(|(name, _)| name.clone()).unwrap_or_default();
            if !folder.title.is_empty() {
                let names = extra_files.iter().map(|(name, _)| format!("- {name}\n"));
                let list = format!("# {}\n\n{}", folder.title, names.collect::<String>());
                extra_files.push((COURSE_FILE_NAME.to_owned(), list));
                first = COURSE_FILE_NAME.to_owned();
            }
            LandingPageContent {
                url_fragment: format!("#lesson={}", percent_encode(&first)),
                extra_file_contents_by_name: extra_files,
            }
        }
    })
}

/// Returns the handler for generated responses: link previews, lesson files and the page that accepts submissions.
fn build_response_generator(
    files: StaticFiles,
    extra_files: Vec<(String, String)>,
    accepts_submissions: bool,
) -> Box<ResponseGenerator> {
    let cards = link_previews::preview_handler(files.clone());
    let extra_files: Vec<(String, GeneratedResponse)> = extra_files
        .into_iter()
        .map(|(name, text)| {
            (format!("/{}", percent_encode(&name)), GeneratedResponse { name, bytes: text.into_bytes() })
        })
        .collect();
    Box::new(move |request: PageRequest<'_>| {
        if let Some((_, made)) = extra_files.iter().find(|(path, _)| path == request.path) {
            return Some(made.clone());
        }
        if let Some(copy) = students_copy_of_hosted_file(&files, request.path) {
            return Some(copy);
        }
        let made = cards(request);
        if !accepts_submissions || !matches!(request.path, "/" | "/index.html") {
            return made;
        }
        let page = made.map_or_else(|| files.read("index.html"), |made| Some(made.bytes));
        let page = String::from_utf8(page?).ok()?.replacen("</head>", ACCEPTS_SUBMISSIONS_META_TAG, 1);
        Some(GeneratedResponse { name: "index.html".to_owned(), bytes: page.into_bytes() })
    })
}

/// If `url_path` names a lesson or an assignment in the web app's folder, returns what students may have of it.
fn students_copy_of_hosted_file(files: &StaticFiles, url_path: &str) -> Option<GeneratedResponse> {
    // Some file systems ignore case and final dots.
    let is_markdown = |name: &&str| is_sibling_markdown_name(name.to_lowercase().trim_end_matches('.'));
    let name = url_path.strip_prefix('/').filter(is_markdown)?;
    let text = decode_text_file(&files.read(name)?).ok()?;

    // The error itself may quote the solution.
    let copy = CourseFileKind::detect(name, &text)?.students_text(name, &text);
    let copy = copy.unwrap_or_else(|_| format!("{name} has an error. Run `potholes lesson check` on it.\n"));
    Some(GeneratedResponse { name: name.to_owned(), bytes: copy.into_bytes() })
}

fn find_web_app(requested_folder: Option<&Path>) -> Result<StaticFiles, CliError> {
    if let Some(folder) = requested_folder {
        let files = StaticFiles::in_folder(folder);
        let none = || {
            CliError::Other(format!(
                "{}: this folder does not contain the web app (index.html is missing)",
                folder.display()
            ))
        };
        return files.has_index_html().then_some(files).ok_or_else(none);
    }
    web_app::candidate_folders()
        .map_err(|error| CliError::Other(error.to_string()))?
        .into_iter()
        .map(StaticFiles::in_folder)
        .find(StaticFiles::has_index_html)
        .ok_or_else(|| {
            CliError::Other(
            "the web app is not installed. It is included in the wheel, the Debian package and the archive. \
             You can also build it with `cargo web build` in the source folder and pass --folder web/dist"
                .to_owned(),
        )
        })
}

/// This machine's network addresses. Typical home and school networks come first, and virtual machines' networks last.
fn local_ipv4_addresses() -> Vec<Ipv4Addr> {
    let found = if_addrs::get_if_addrs().unwrap_or_default();
    let inner = ["docker", "br-", "veth", "virbr", "vmnet", "vboxnet"];
    let mut addresses: Vec<(bool, bool, Ipv4Addr)> = found
        .iter()
        .filter(|interface| !interface.is_loopback())
        .filter_map(|interface| match interface.ip() {
            IpAddr::V4(address) if !address.is_link_local() => {
                let is_inner = inner.iter().any(|name| interface.name.starts_with(name));
                Some((is_inner, !address.is_private(), address))
            }
            _ => None,
        })
        .collect();
    addresses.sort();
    addresses.dedup();
    addresses.into_iter().map(|(.., address)| address).collect()
}

/// Renders a URL as a QR code for a terminal, dark on light in any colour scheme. Each character shows two squares of the code,
/// one above the other. Returns `None` if the URL cannot be encoded.
fn render_qr_code(url: &str) -> Option<String> {
    let code = qr::encode_qr(url)?;
    let mut lines = Vec::new();
    let dark = |x: i32, y: i32| code.get_module(x, y);
    for y in (-QUIET_ZONE_MODULES..code.size() + QUIET_ZONE_MODULES).step_by(2) {
        let row = (-QUIET_ZONE_MODULES..code.size() + QUIET_ZONE_MODULES).map(|x| {
            match (dark(x, y), dark(x, y + 1)) {
                (true, true) => '█',
                (true, false) => '▀',
                (false, true) => '▄',
                (false, false) => ' ',
            }
        });
        lines.push(format!("\x1b[38;5;16;48;5;231m{}\x1b[0m", row.collect::<String>()));
    }
    Some(lines.join("\n"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_holds_an_address_with_light_around_it() {
        let text = render_qr_code("http://192.168.1.20:8080/").unwrap();
        let lines: Vec<&str> = text.lines().collect();
        assert!(lines.len() > 10 && lines.iter().all(|line| line.ends_with("\x1b[0m")));
        let squares = |line: &str| line.chars().filter(|c| " █▀▄".contains(*c)).count();
        assert!(lines.iter().all(|line| squares(line) == squares(lines[0])));
        assert_eq!(lines[0].chars().filter(|c| "█▀▄".contains(*c)).count(), 0, "nothing but light above");
        assert!(render_qr_code(&"x".repeat(5_000)).is_none(), "too long for any code");
    }

    #[test]
    fn a_teachers_file_in_the_web_apps_folder_is_served_without_its_secrets() {
        let folder = tempfile::tempdir().unwrap();
        let text = "---\ntitle: T\nlab: raft\ngoal: down(n2)\nsolution: 2s crash n2\n---\nStop n2.\n";
        let text = window::files::teachers_key::with_new_key(text).unwrap();
        let respond = build_response_generator(StaticFiles::in_folder(folder.path()), Vec::new(), false);

        for (name, saved, expected) in [
            ("a.md", text.clone(), "key-id: "),
            ("B.MD", format!("\u{feff}<!-- Week 1 -->\n{text}").replace('\n', "\r\n"), "key-id: "),
            ("c.md", text.replace("goal", "gaol"), "has an error"),
        ] {
            std::fs::write(folder.path().join(name), saved).unwrap();
            let response = respond(PageRequest { path: &format!("/{name}"), query: "", host: "" }).unwrap();
            let served = String::from_utf8(response.bytes).unwrap();
            assert!(
                served.contains(expected) && !served.contains("secret") && !served.contains("crash"),
                "{served}"
            );
        }
    }

    #[test]
    fn a_folder_without_a_page_is_told() {
        let told = find_web_app(Some(Path::new("src"))).unwrap_err().to_string();
        assert!(told.contains("index.html is missing"), "{told}");
    }
}
