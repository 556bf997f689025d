//! Tests a class that loads the app from the teacher's machine without HTTPS, and so has no clipboard and no service worker.

use std::io::{self, BufRead, BufReader};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::rc::Rc;
use std::sync::{Arc, Mutex, PoisonError};
use std::{env, fs};

use serde_json::{Value, json};
use server::{GeneratedResponse, PageRequest, Server, StaticFiles, SubmissionRequest, Website};

use super::{BrowserTestScenario, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, UI_RESPONSE_TIMEOUT};
use crate::error::{Error, Result};
use crate::workspace;

// Use another name for this machine, because browsers treat `localhost` as a secure context.
pub(super) const CHROMIUM_FLAGS: &[&str] = &["--host-resolver-rules=MAP class.test 127.0.0.1"];
const HOMEWORK_FILE: &str = "homework.md";
const COLLECTED_FOLDER: &str = "handed-in";

pub const SCENARIOS: [BrowserTestScenario; 3] = [
    BrowserTestScenario {
        name: "class",
        description: "without https a learner opens the assignment, is interrupted, hands in, and copies the link by hand",
        chromium_flags: CHROMIUM_FLAGS,
        run: submits_assignment_without_https,
    },
    BrowserTestScenario {
        name: "hand-in",
        description: "two learners hand in to `potholes serve --collect`, and `potholes grade` reads both",
        chromium_flags: CHROMIUM_FLAGS,
        run: submissions_are_graded,
    },
    BrowserTestScenario {
        name: "variant",
        description: "a student enters their ID, solves their own variant and sends it, and `potholes grade` gives full marks",
        chromium_flags: CHROMIUM_FLAGS,
        run: variant_is_sent_and_graded,
    },
];

const SAMPLE_ASSIGNMENT_MARKDOWN: &str = "---\ntitle: Stop #2 & nobody else\nlab: raft seed=7 nodes=3\nfor: 10s\nfaults: 1\ngoal: down(n2)\n---\nCrash **n2**.\n";

fn submits_assignment_without_https(env: &TestEnvironment<'_>) -> Result<()> {
    let (server, handed_in) = start_teacher_server(env)?;
    let url = format!("http://class.test:{}/", env.retain_server_until_teardown(server).port());
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&format!("{url}#assignment=homework.md"))?;
    page.wait_until_app_started()?;
    page.find_element("Stop #2 & nobody else")?;
    page.click_on("Start")?;
    let named = "location.hash.includes('assignment=2')";
    page.wait_until(named, UI_RESPONSE_TIMEOUT, "the address to bring the assignment with it")?;
    page.reload()?;
    page.wait_until_app_started()?;
    page.find_element("To do")?;
    page.find_element("Stop #2 & nobody else")?;
    solve_assignment(&page, "Ada")?;
    env.save_screenshot(&page, "hand-in")?;
    page.click_on("Send to your teacher")?;
    page.find_element("Taken")?;
    let sent = handed_in.lock().unwrap_or_else(PoisonError::into_inner).clone();
    let sent: Value = serde_json::from_slice(&sent).unwrap_or_default();
    let link = sent["link"].as_str().unwrap_or_default().to_owned();
    ensure(sent["name"] == json!("Ada") && link.starts_with('2'), || format!("handed in: {sent}"))?;
    page.click_on("Copy submission link")?;
    let shown = "document.getElementById('copy').hidden ? null : document.getElementById('copy-text').value";
    let shown = page.wait_until(shown, UI_RESPONSE_TIMEOUT, "the link to copy by hand")?;
    ensure(shown == json!(format!("{url}#{link}")), || format!("to copy by hand: {shown}"))?;
    env.save_screenshot(&page, "by-hand")
}

/// Solves the sample assignment by crashing node n2. Then opens the submission form and enters `student_name`.
fn solve_assignment(page: &Page, student_name: &str) -> Result<()> {
    page.click_on("Node n2")?;
    page.press_key("c", 0)?;
    page.find_element("Done")?;
    page.click_on("Submit")?;
    page.click_on("Your name")?;
    page.type_text(student_name)?;
    page.wait_two_frames()
}

fn submissions_are_graded(env: &TestEnvironment<'_>) -> Result<()> {
    let class = Class::start(env, SAMPLE_ASSIGNMENT_MARKDOWN)?;
    for name in ["Ada", "Ben"] {
        let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
        page.navigate_to(&class.url)?;
        page.wait_until_app_started()?;
        page.click_on("Start")?;
        solve_assignment(&page, name)?;
        page.click_on("Send to your teacher")?;
        page.find_element(&format!("Submitted as {name}. Your teacher has received it"))?;
    }
    let marks = class.grade()?;
    let of = |name: &str| {
        marks.iter().any(|mark| mark["done"] == json!(true) && mark["name"].to_string().contains(name))
    };
    ensure(of("Ada") && of("Ben"), || format!("grade says {marks:?}"))
}

fn variant_is_sent_and_graded(env: &TestEnvironment<'_>) -> Result<()> {
    let class = Class::start(env, include_str!("../../../../app/tests/scripts/variants.md"))?;
    let page = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    page.navigate_to(&class.url)?;
    page.wait_until_app_started()?;
    let fill_in = |label: &str, text: &str| {
        page.click_on(label)?;
        page.type_text(text)?;
        page.wait_two_frames()
    };

    fill_in("Username or email address", "ada")?;
    page.click_on("Open my variant")?;
    page.find_element("This is the variant for ada.")?;

    // Ada's exercise has 13 nodes, and her task is to crash n2.
    page.scroll_to("Your answer: q=… f=…")?;
    fill_in("Your answer: q=… f=…", "q=7 f=6")?;
    page.click_on("Close")?;
    page.click_on("Node n2")?;
    page.press_key("c", 0)?;
    page.find_element("Done")?;

    page.click_on("Submit")?;
    env.save_screenshot(&page, "submit")?;
    page.click_on("Send to your teacher")?;
    page.find_element("Submitted as ada. Your teacher has received it")?;
    let graded = class.grade()?.pop().unwrap_or_default();
    ensure(graded["points"] == json!(5), || format!("grade says {graded}"))
}

/// A teacher's `potholes serve --collect`, which serves one assignment.
pub(super) struct Class {
    /// The address that opens the assignment. It needs [`CHROMIUM_FLAGS`].
    pub url: String,
    program: PathBuf,
    _server: KillOnDropServerProcess,
    /// The server exits when its output is closed.
    _output: Option<BufReader<ChildStdout>>,
    folder: tempfile::TempDir,
}

impl Class {
    pub fn start(env: &TestEnvironment<'_>, assignment: &str) -> Result<Rc<Self>> {
        let program = build_desktop_executable(env.workspace_root())?;
        let folder = workspace::temporary_folder("class")?;
        let (homework, collected) = (folder.path().join(HOMEWORK_FILE), folder.path().join(COLLECTED_FOLDER));
        fs::write(&homework, assignment).map_err(Error::for_file_operation("writing", &homework))?;
        let failed = |error: io::Error| Error::BrowserTestFailed(format!("{}: {error}", program.display()));
        let mut command = Command::new(&program);
        command.arg("serve").arg("--folder").arg(env.dist_dir()).arg("--collect").arg(&collected);
        command.arg("--open").arg(&homework).args(["--host", "127.0.0.1", "--port", "0"]);
        let mut server = KillOnDropServerProcess(command.stdout(Stdio::piped()).spawn().map_err(failed)?);
        let mut output = server.0.stdout.take().map(BufReader::new);
        let mut url = String::new();
        output.as_mut().map_or(Ok(0), |output| output.read_line(&mut url)).map_err(failed)?;
        let url = url.trim().replace("127.0.0.1", "class.test");
        ensure(url.starts_with("http://class.test:"), || format!("serve says {url:?}"))?;
        Ok(env.retain_server_until_teardown(Self { url, program, _server: server, _output: output, folder }))
    }

    /// What `potholes grade --json` says about each submission.
    pub fn grade(&self) -> Result<Vec<Value>> {
        let mut grading = Command::new(&self.program);
        grading.arg("grade").arg("--assignment").arg(self.folder.path().join(HOMEWORK_FILE));
        grading.arg(self.folder.path().join(COLLECTED_FOLDER)).arg("--json");
        let marks = grading.output().map_err(Error::for_file_operation("running", &self.program))?.stdout;
        Ok(String::from_utf8_lossy(&marks)
            .lines()
            .filter_map(|line| serde_json::from_str(line).ok())
            .collect())
    }
}

/// A server process that is killed when this is dropped.
struct KillOnDropServerProcess(Child);

impl Drop for KillOnDropServerProcess {
    fn drop(&mut self) {
        drop(self.0.kill());
        drop(self.0.wait());
    }
}

/// Builds the desktop executable as the quick tests do, so that their build is reused, and returns its path.
fn build_desktop_executable(root: &Path) -> Result<PathBuf> {
    let built = workspace::cargo_command()
        .args(["build", "--quiet", "--profile", "test", "--bin", "potholes"])
        .current_dir(root)
        .status();
    ensure(built.is_ok_and(|status| status.success()), || {
        "the program could not be built: see `cargo build`".to_owned()
    })?;
    Ok(root.join("target/debug").join(format!("potholes{}", env::consts::EXE_SUFFIX)))
}

type LatestSubmission = Arc<Mutex<Vec<u8>>>;

/// Starts a localhost server that serves the app and the sample assignment. Returns the server and a shared buffer in which it
/// stores the body of the latest submission.
fn start_teacher_server(env: &TestEnvironment<'_>) -> Result<(Server, LatestSubmission)> {
    let files = StaticFiles::in_folder(env.dist_dir());
    let page = files.clone();
    let maker = move |asked: PageRequest<'_>| match asked.path {
        "/homework.md" => Some(GeneratedResponse {
            name: "homework.md".to_owned(),
            bytes: SAMPLE_ASSIGNMENT_MARKDOWN.into(),
        }),
        "/" => {
            let index = String::from_utf8_lossy(&page.read("index.html")?).into_owned();
            let index = index.replacen("</head>", "<meta name=\"potholes-collects\" content=\"\"></head>", 1);
            Some(GeneratedResponse { name: "index.html".to_owned(), bytes: index.into_bytes() })
        }
        _ => None,
    };
    let handed_in = LatestSubmission::default();
    let kept = Arc::clone(&handed_in);
    let taker = move |one: SubmissionRequest<'_>| {
        *kept.lock().unwrap_or_else(PoisonError::into_inner) = one.body.to_vec();
        Ok("Taken".to_owned())
    };
    let site = Website { files, maker: Box::new(maker), taker: Some(Box::new(taker)) };
    let server = Server::start_on_address(site, Ipv4Addr::LOCALHOST, 0);
    Ok((server.map_err(|error| Error::BrowserTestFailed(format!("cannot serve: {error}")))?, handed_in))
}
