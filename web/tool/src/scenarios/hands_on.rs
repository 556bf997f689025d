//! Being the network by mouse and by keyboard, and dragging handles and operations by touch.

use serde_json::json;

use super::accessibility::press;
use super::deferred_text::{follow_link, wait_for_text_on_screen};
use super::faulty_host::{DownloadBehaviour, FaultyStaticHost};
use super::window::pause_playback;
use super::{BrowserTestScenario, ErrorMonitoredPage, TestEnvironment, ensure};
use crate::browser::EmulatedScreen;
use crate::browser::page::{Page, UI_RESPONSE_TIMEOUT};
use crate::dist::DEFERRED_WASM_FILE;
use crate::error::Result;

pub const SCENARIOS: [BrowserTestScenario; 5] = [
    BrowserTestScenario {
        name: "moves-mouse",
        description: "a Raft vote is split and a leader is then elected, in at most twelve clicks",
        chromium_flags: &[],
        run: elects_by_mouse,
    },
    BrowserTestScenario {
        name: "moves-keys",
        description: "a Raft vote is split and a leader is then elected, with only the keyboard",
        chromium_flags: &[],
        run: elects_by_keyboard,
    },
    BrowserTestScenario {
        name: "moves-touch",
        description: "a link opens on the board on a phone, where a tap previews a move and a button makes it",
        chromium_flags: &[],
        run: moves_by_touch,
    },
    BrowserTestScenario {
        name: "moves-late",
        description: "“Be the network”, a link to the board and the history editor wait for a late download",
        chromium_flags: &[],
        run: waits_for_download,
    },
    BrowserTestScenario {
        name: "drag-touch",
        description: "a finger drags each kind of handle and an operation of a history, and each verdict changes",
        chromium_flags: &[],
        run: drags_by_touch,
    },
];

const MAX_CLICKS: u64 = 12;
const ENTER: &str = "Be the network";
const FIRE_N1: &str = "Fire n1's election timer";

/// Every node becomes a candidate in term 1, and then n1 and n3 deny each other their votes.
const SPLIT_VOTE: [&str; 5] = [
    FIRE_N1,
    "Fire n2's election timer",
    "Fire n3's election timer",
    "Deliver n1's RequestVote to n3",
    "Deliver n3's RequestVote to n1",
];
/// n1 tries again in term 2. Its request from term 1 is still in n2's inbox.
const ELECTION: [&str; 3] =
    [FIRE_N1, "Deliver n1's second RequestVote to n2", "Deliver n2's RequestVoteReply to n1"];

/// A lesson's step with handles, and what its picture says before and after the drags.
struct DragTask {
    lesson: &'static str,
    step: &'static str,
    before: &'static str,
    /// Each grip's name, and how far it is dragged in CSS pixels.
    drags: &'static [(&'static str, (f64, f64))],
    after: &'static str,
}

const DRAG_TASKS: [DragTask; 5] = [
    DragTask {
        lesson: "the-ring",
        step: "balance",
        before: "24 shards on 4 servers",
        drags: &[("Token of n4", (100.0, 100.0))],
        after: "change owner",
    },
    DragTask {
        lesson: "quorum-overlap",
        step: "tune",
        before: "Stale read",
        drags: &[("Read quorum R", (-80.0, 0.0))],
        after: "Fresh read",
    },
    DragTask {
        lesson: "slow-or-dead",
        step: "tune",
        before: "1 false positive",
        drags: &[("Heartbeat timeout", (46.0, 0.0))],
        after: "No false positive",
    },
    DragTask {
        lesson: "no-now",
        step: "skew",
        before: "has the higher timestamp",
        drags: &[("Clock of n2", (-100.0, 0.0))],
        after: "Lost write",
    },
    DragTask {
        lesson: "moving-picture",
        step: "drag",
        before: "Inconsistent cut",
        drags: &[("Cut at n3", (80.0, 0.0)), ("Cut at n1", (55.0, 0.0))],
        after: "Consistent cut",
    },
];

/// Returns a link to three Raft nodes that have just started. Without pre-vote, a timeout makes a node a candidate at once.
fn raft_link(page: &Page, commands: &[&str]) -> Result<String> {
    let settings = json!({ "nodes": 3, "load": "off", "prevote": "off" });
    let request = json!({ "lab": "raft", "for": "10ms", "set": settings, "at": commands });
    let response = page.eval_js(&format!("potholes.run({request})"))?;

    let link = response["link"].as_str().unwrap_or_default();
    ensure(!link.is_empty(), || format!("the run has no link: {response}"))?;
    Ok(link.to_owned())
}

fn open_raft(
    env: &TestEnvironment<'_>,
    screen: EmulatedScreen,
    commands: &[&str],
) -> Result<ErrorMonitoredPage> {
    let page = env.open_app(screen, "")?;
    follow_link(&page, &raft_link(&page, commands)?)?;
    page.wait_until_app_state_satisfies("s.run.for_ns === 1e7 && s.actors[0].role")?;
    Ok(page)
}

/// Waits until the nodes have these roles and terms, such as `leader 2`.
fn wait_for_roles(page: &Page, roles: [&str; 3]) -> Result<()> {
    let actual = "s.actors.slice(0, 3).map((node) => `${node.role} ${node.version}`).join()";
    page.wait_until_app_state_satisfies(&format!("{actual} === {}", json!(roles.join(",")))).map(drop)
}

/// Plays the whole election. `activate` presses the control with the given name.
fn split_vote_and_elect(page: &Page, mut activate: impl FnMut(&str) -> Result<()>) -> Result<()> {
    activate(ENTER)?;
    SPLIT_VOTE.into_iter().try_for_each(&mut activate)?;

    // Each node has spent its one vote of term 1 on itself, so nobody can win that term.
    wait_for_roles(page, ["candidate 1"; 3])?;
    for node in ["n1", "n2", "n3"] {
        let card = format!("document.querySelector('[aria-label=\"Card of {node}\"]')");
        let has_voted = format!("{card}.getAttribute('aria-description').includes('Voted for {node}')");
        page.wait_until(&has_voted, UI_RESPONSE_TIMEOUT, &format!("{node}'s vote for itself"))?;
    }

    ELECTION.into_iter().try_for_each(&mut activate)?;
    wait_for_roles(page, ["leader 2", "follower 2", "candidate 1"])
}

fn elects_by_mouse(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_raft(env, EmulatedScreen::DESKTOP, &[])?;
    page.eval_js("window.clicks = 0; addEventListener('pointerdown', () => { clicks += 1; }, true)")?;
    split_vote_and_elect(&page, |name| page.click_on(name))?;

    let clicks = page.eval_js("clicks")?;
    let is_few = clicks.as_u64().is_some_and(|count| (1..=MAX_CLICKS).contains(&count));
    ensure(is_few, || format!("it took {clicks} clicks"))
}

fn elects_by_keyboard(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_raft(env, EmulatedScreen::DESKTOP, &[])?;
    split_vote_and_elect(&page, |name| press(&page, &[name]))
}

fn moves_by_touch(env: &TestEnvironment<'_>) -> Result<()> {
    let page = open_raft(env, EmulatedScreen::PHONE, &["0s moves on"])?;
    page.click_on(FIRE_N1)?;
    page.click_on(FIRE_N1)?;
    page.click_on("Deliver n1's RequestVote to n2")?;
    page.find_element("Drop")?;
    wait_for_roles(&page, ["candidate 1", "follower 0", "follower 0"])?;
    env.save_screenshot(&page, "preview")?;

    page.click_on("Deliver")?;
    wait_for_roles(&page, ["candidate 1", "follower 1", "follower 0"])
}

fn waits_for_download(env: &TestEnvironment<'_>) -> Result<()> {
    let board_link = raft_link(&*env.open_app(EmulatedScreen::DESKTOP, "")?, &["0s moves on"])?;

    // While the download stalls, a call into the deferred module would freeze the page.
    let host = FaultyStaticHost::start_for_file(env, DEFERRED_WASM_FILE, DownloadBehaviour::Stall)?;
    let player = host.open_app(env, "")?;
    player.click_on("Break something")?;
    player.wait_until_app_state_satisfies("!s.first && s.moment.time_ns > 0")?;
    pause_playback(&player)?;
    player.click_on(ENTER)?;
    player.find_element("Loading the board…")?;

    let reader = host.open_app(env, "")?;
    follow_link(&reader, "history")?;
    reader.find_element("Loading the editor…")?;
    follow_link(&reader, &board_link)?;
    reader.find_element("Loading the lab…")?;

    // A visitor who starts from a link stays on the loading screen.
    let visitor = env.open_blank_page(EmulatedScreen::DESKTOP)?;
    visitor.navigate_to(&format!("{}#history", host.server.url()))?;

    host.set_behaviour(DownloadBehaviour::ServeNormally);
    player.find_element("Card of n1")?;
    reader.find_element(FIRE_N1)?;
    visitor.wait_until_app_started()?;
    wait_for_text_on_screen(&visitor, "Linearizable: ")
}

fn drags_by_touch(env: &TestEnvironment<'_>) -> Result<()> {
    // On a phone, a history's time runs downwards. The read moves to after the write.
    let page = env.open_app(EmulatedScreen::PHONE, "history=c1:write_x=soup_2-6;c2:read_x=nothing_4-8")?;
    page.find_element("Linearizable: holds")?;
    page.drag_element("c2 reads x = nothing, from 4 to 8", (0.0, 88.0))?;
    page.find_element("Linearizable: violated")?;
    env.save_screenshot(&page, "history")?;

    for task in DRAG_TASKS {
        follow_link(&page, &format!("step={}&lesson={}.1", task.step, task.lesson))?;
        wait_for_text_on_screen(&page, task.before)?;
        let is_shown = format!("document.getElementById('mirror').innerHTML.includes({})", json!(task.after));
        ensure(page.eval_js(&is_shown)? == false, || format!("“{}” is shown before the drag", task.after))?;

        for (grip, offset) in task.drags {
            page.drag_element(grip, *offset)?;
        }
        wait_for_text_on_screen(&page, task.after)?;
        env.save_screenshot(&page, task.lesson)?;
    }
    Ok(())
}
