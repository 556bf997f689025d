//! The fault menu: every action available on a node, client, link or message, with default parameters.
//!
//! [`menu_rows`] builds the menu as data and [`show_fault_menu`] paints it. Any fault takes just two steps: open the menu and choose.
//! Hovering over a choice previews it.

use std::sync::Arc;

use eframe::egui::{Align, Button, Layout, Popup, PopupCloseBehavior, Pos2, ScrollArea, Ui, vec2};
use sim::command::{
    ActorSelector, ClockChange, Command, DiskFaultOrRepair, LinkQualityOverrides, LinkSelector,
    MessageSelector,
};
use sim::kit::capitalized;
use sim::names::{DisplayNames, NameKind};
use sim::view::{ActorStatus, ActorView, InFlightMessageView};
use sim::{ActorId, ClusterView, MessageId, Span};

use super::partition;
use crate::action::UiAction;
use crate::icons::{self, Icon};
use crate::theme::{self, FontWeight, TextSize, spacing};

/// The actor, link or message that the fault injection menu acts on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FaultMenuTarget {
    /// A node or client.
    Actor(ActorId),
    /// The link between two actors. If the user dragged between them, the order is the direction of the drag.
    Link(ActorId, ActorId),
    /// A message in flight.
    Message(MessageId),
}

/// A button in the menu.
#[derive(Debug, Clone, PartialEq)]
pub struct MenuButton {
    /// The text on the button, such as "slow" in the "Disk" row.
    pub words: String,
    /// The button's name for screen readers. It includes the row's label, as in "Disk: slow", so that it makes sense on its own.
    pub name: String,
    /// The command that the button issues.
    pub command: Command,
}

/// A row of the fault menu. It is either a single action, or a label such as "Disk" followed by a button for each option.
#[derive(Debug, Clone, PartialEq)]
pub struct MenuRow {
    /// The icon at the start of the row.
    pub icon: Option<Icon>,
    /// The label in front of the row's buttons, such as "Disk". It is empty if the row is a single action.
    pub word: &'static str,
    pub choices: Vec<MenuButton>,
}

impl MenuRow {
    fn single_action(icon: Icon, label: impl Into<String>, command: Command) -> Self {
        let label = label.into();
        Self {
            icon: Some(icon),
            word: "",
            choices: vec![MenuButton { name: label.clone(), words: label, command }],
        }
    }

    fn with_choices(
        icon: Icon,
        label: &'static str,
        choices: impl IntoIterator<Item = (String, Command)>,
    ) -> Self {
        let choice = |(words, command): (String, Command)| MenuButton {
            name: format!("{label}: {words}"),
            words,
            command,
        };
        Self { icon: Some(icon), word: label, choices: choices.into_iter().map(choice).collect() }
    }
}

/// The lab-specific choices in the fault menu: Byzantine behaviours to enable and timers to fire.
#[derive(Debug, Clone, Copy, Default)]
pub struct LabMenuEntries<'a> {
    /// The IDs of the lab's Byzantine behaviours.
    pub lies: &'a [&'static str],
    /// The IDs of the timers that can be fired manually.
    pub timers: &'a [&'static str],
}

/// The maximum width of the fault menu, in points. Longer rows wrap.
const MAX_MENU_WIDTH: f32 = 400.0;
const NODE_PAUSE_DURATION: Span = Span::millis(300);
const INJECTED_MESSAGE_DELAY: Span = Span::millis(50);
const NODE_SLOWDOWN_FACTOR: u32 = 10;
const INJECTED_CLOCK_STEP_NANOS: i64 = 200_000_000;
const INJECTED_CLOCK_DRIFT_PPB: i64 = 200_000;
const INJECTED_LOSS_BASIS_POINTS: u32 = 1_000;
const INJECTED_DUPLICATION_BASIS_POINTS: u32 = 500;

/// Builds the menu for `target`. It is empty if the target no longer exists.
pub fn menu_rows(
    target: FaultMenuTarget,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
) -> Vec<MenuRow> {
    menu_rows_in_lab_terms(target, view, lab_entries, DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES)
}

fn menu_rows_in_lab_terms(
    target: FaultMenuTarget,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
) -> Vec<MenuRow> {
    match target {
        FaultMenuTarget::Actor(actor) => view
            .actor(actor)
            .map(|actor| actor_menu_rows(actor, view, lab_entries, names))
            .unwrap_or_default(),
        FaultMenuTarget::Link(a, b) => link_menu_rows(a, b),
        FaultMenuTarget::Message(id) => {
            let flight = view.flights.iter().find(|flight| flight.id == id);
            flight.map(|flight| message_menu_rows(flight, lab_entries, names)).unwrap_or_default()
        }
    }
}

/// Returns the heading of the menu for `target`.
pub fn menu_title(target: FaultMenuTarget, view: &ClusterView) -> String {
    menu_title_in_lab_terms(target, view, DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES)
}

/// The heading for a message: "Vote request from n1 to n2".
pub(crate) fn message_title(names: DisplayNames, kind: &str, from: ActorId, to: ActorId) -> String {
    format!("{} from {from} to {to}", capitalized(&names.title(NameKind::Message, kind)))
}

fn menu_title_in_lab_terms(target: FaultMenuTarget, view: &ClusterView, names: DisplayNames) -> String {
    match target {
        FaultMenuTarget::Actor(actor) => actor.to_string(),
        FaultMenuTarget::Link(a, b) => format!("Link between {a} and {b}"),
        FaultMenuTarget::Message(id) => view
            .flights
            .iter()
            .find(|flight| flight.id == id)
            .map(|flight| message_title(names, flight.kind, flight.from, flight.to))
            .unwrap_or_default(),
    }
}

fn actor_menu_rows(
    actor: &ActorView,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
) -> Vec<MenuRow> {
    let who = || ActorSelector::Actor(actor.id);
    let mut rows = Vec::new();
    if matches!(actor.status, ActorStatus::Down | ActorStatus::NotStarted) {
        let word = if actor.status == ActorStatus::NotStarted { "Start" } else { "Restart" };
        rows.push(MenuRow::single_action(Icon::Restart, word, Command::Restart(who())));
        if actor.id.is_node() && actor.status == ActorStatus::Down {
            let wipe = Command::Disk { who: who(), change: DiskFaultOrRepair::Wipe, span: None };
            rows.push(MenuRow::single_action(Icon::Disk, "Wipe disk", wipe));
        }
        return rows;
    }
    if actor.id.is_node() {
        let crash = |keep, torn| Command::Crash { who: who(), keep, torn };
        rows.push(MenuRow::single_action(Icon::Lightning, "Crash", crash(None, false)));
        if actor.unsynced > 0 {
            let variants = [
                ("lose unsynced writes".to_owned(), crash(Some(0), false)),
                ("leave a torn write".to_owned(), crash(None, true)),
            ];
            rows.push(MenuRow::with_choices(Icon::Lightning, "Crash", variants));
        }
    }
    if actor.status == ActorStatus::Paused {
        rows.push(MenuRow::single_action(Icon::Play, "Resume", Command::Resume(who())));
    } else {
        let pause = |span| Command::Pause { who: who(), span };
        let variants = [
            (format!("for {NODE_PAUSE_DURATION}"), pause(Some(NODE_PAUSE_DURATION))),
            ("until resumed".to_owned(), pause(None)),
        ];
        rows.push(MenuRow::with_choices(Icon::Pause, "Pause", variants));
    }
    let slow = |factor| Command::Slow { who: who(), factor, span: None };
    rows.push(if actor.slow > 1 {
        MenuRow::single_action(Icon::Snail, "Restore normal speed", slow(1))
    } else {
        MenuRow::single_action(
            Icon::Snail,
            format!("Slow down {NODE_SLOWDOWN_FACTOR}×"),
            slow(NODE_SLOWDOWN_FACTOR),
        )
    });
    let all_actors: Vec<ActorId> = view.actors.iter().map(|actor| actor.id).collect();
    if let Some(command) = partition::isolate_command(&[actor.id], &all_actors) {
        rows.push(MenuRow::single_action(Icon::Scissors, "Isolate", command));
    }
    if let Some(site) = &actor.site {
        let all = || ActorSelector::Site(Arc::clone(&site.name));
        let variants = [
            ("isolate".to_owned(), Command::Cut { groups: vec![vec![all()]], span: None }),
            ("crash".to_owned(), Command::Crash { who: all(), keep: None, torn: false }),
        ];
        rows.push(MenuRow::with_choices(Icon::Scissors, "All nodes at this site", variants));
    }
    let clock = |change| Command::Clock { who: who(), change, span: None };
    rows.push(MenuRow::with_choices(
        Icon::Clock,
        "Clock",
        [
            ("+200 ms".to_owned(), clock(ClockChange::Step(INJECTED_CLOCK_STEP_NANOS))),
            ("−200 ms".to_owned(), clock(ClockChange::Step(-INJECTED_CLOCK_STEP_NANOS))),
            ("runs fast".to_owned(), clock(ClockChange::Drift(INJECTED_CLOCK_DRIFT_PPB))),
            ("runs slow".to_owned(), clock(ClockChange::Drift(-INJECTED_CLOCK_DRIFT_PPB))),
        ],
    ));
    if actor.id.is_node() {
        rows.push(disk_fault_row(actor));
        rows.extend(lab_specific_fault_rows(actor, lab_entries, names));
    }
    rows
}

fn disk_fault_row(actor: &ActorView) -> MenuRow {
    let disk = |change| Command::Disk { who: ActorSelector::Actor(actor.id), change, span: None };
    let mut variants = vec![
        ("slow".to_owned(), disk(DiskFaultOrRepair::Slow(NODE_SLOWDOWN_FACTOR))),
        ("fail".to_owned(), disk(DiskFaultOrRepair::FailWritesAndSyncs)),
        ("full".to_owned(), disk(DiskFaultOrRepair::Full)),
        ("corrupt".to_owned(), disk(DiskFaultOrRepair::CorruptLatestDurableWrite)),
        ("wipe".to_owned(), disk(DiskFaultOrRepair::Wipe)),
    ];
    if !actor.disk.is_empty() {
        variants.insert(0, ("repair".to_owned(), disk(DiskFaultOrRepair::Healthy)));
    }
    MenuRow::with_choices(Icon::Disk, "Disk", variants)
}

fn lab_specific_fault_rows(
    actor: &ActorView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
) -> Vec<MenuRow> {
    let mut rows = Vec::new();
    if !lab_entries.timers.is_empty() {
        let fire =
            |timer: &&str| Command::Fire { who: ActorSelector::Actor(actor.id), timer: Arc::from(*timer) };
        let variants = lab_entries
            .timers
            .iter()
            .map(|timer| (names.title(NameKind::Timer, timer).into_owned(), fire(timer)));
        rows.push(MenuRow::with_choices(Icon::NextEvent, "Fire timer now", variants));
    }
    if !lab_entries.lies.is_empty() {
        let lie = |how: &str| Command::Lie {
            who: ActorSelector::Actor(actor.id),
            how: how.into(),
            to: vec![],
            span: None,
        };
        let off = (!actor.lies.is_empty()).then(|| ("off".to_owned(), lie("off")));
        let variants = off.into_iter().chain(
            lab_entries
                .lies
                .iter()
                .map(|how| (names.title(NameKind::ByzantineBehaviour, how).into_owned(), lie(how))),
        );
        rows.push(MenuRow::with_choices(Icon::Question, "Byzantine", variants));
    }
    rows
}

fn link_menu_rows(a: ActorId, b: ActorId) -> Vec<MenuRow> {
    let who = ActorSelector::Actor;
    let one_way = |from, to| Command::CutOneWay { from: vec![who(from)], to: vec![who(to)], span: None };
    let both = || LinkSelector::Both(who(a), who(b));
    let quality = |quality| Command::Link { links: both(), quality, span: None };
    vec![
        MenuRow::single_action(
            Icon::Scissors,
            "Block both directions",
            partition::partition_command(vec![vec![a], vec![b]]),
        ),
        MenuRow::single_action(Icon::Scissors, format!("Block {a}→{b} only"), one_way(a, b)),
        MenuRow::single_action(Icon::Scissors, format!("Block {b}→{a} only"), one_way(b, a)),
        MenuRow::with_choices(
            Icon::Lightning,
            "Link quality",
            [
                (
                    "10 % loss".to_owned(),
                    quality(Some(LinkQualityOverrides {
                        loss: Some(INJECTED_LOSS_BASIS_POINTS),
                        ..LinkQualityOverrides::default()
                    })),
                ),
                (
                    "50 ms delay".to_owned(),
                    quality(Some(LinkQualityOverrides {
                        delay: Some(INJECTED_MESSAGE_DELAY),
                        ..LinkQualityOverrides::default()
                    })),
                ),
                (
                    "5 % duplicates".to_owned(),
                    quality(Some(LinkQualityOverrides {
                        duplicate: Some(INJECTED_DUPLICATION_BASIS_POINTS),
                        ..LinkQualityOverrides::default()
                    })),
                ),
                ("normal".to_owned(), quality(None)),
            ],
        ),
        MenuRow::with_choices(
            Icon::Hand,
            "Messages",
            [("hold".to_owned(), Command::Hold(both())), ("release".to_owned(), Command::Release(both()))],
        ),
    ]
}

/// Returns the selector that identifies this in-flight message in a command.
pub fn message_selector(flight: &InFlightMessageView) -> MessageSelector {
    MessageSelector {
        from: Some(ActorSelector::Actor(flight.from)),
        to: Some(ActorSelector::Actor(flight.to)),
        kind: Some(flight.kind.into()),
        number: flight.number,
    }
}

fn message_menu_rows(
    flight: &InFlightMessageView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
) -> Vec<MenuRow> {
    let which = || message_selector(flight);
    let mut rows = vec![
        MenuRow::single_action(Icon::Close, "Drop", Command::Drop(which())),
        MenuRow::single_action(
            Icon::Clock,
            format!("Delay by {INJECTED_MESSAGE_DELAY}"),
            Command::Delay { which: which(), by: INJECTED_MESSAGE_DELAY },
        ),
        MenuRow::single_action(Icon::NextEvent, "Deliver now", Command::Deliver(which())),
        MenuRow::single_action(Icon::Copy, "Duplicate", Command::Duplicate(which())),
    ];
    if !lab_entries.lies.is_empty() {
        let bend = |how: &&str| {
            (
                names.title(NameKind::ByzantineBehaviour, how).into_owned(),
                Command::Bend { which: which(), how: Arc::from(*how) },
            )
        };
        rows.push(MenuRow::with_choices(Icon::Question, "Tamper", lab_entries.lies.iter().map(bend)));
    }
    rows
}

/// An open fault menu: what it acts on and where it is on the screen.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct OpenFaultMenu {
    pub target: FaultMenuTarget,
    /// The screen position at which the menu was opened.
    pub at: Pos2,
}

/// Shows an open fault menu, and appends the command that the user chooses or previews to `actions`. Returns whether the menu
/// stays open.
pub fn show_fault_menu(
    ui: &mut Ui,
    menu: OpenFaultMenu,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
    actions: &mut Vec<UiAction>,
) -> bool {
    show_menu_in_lab_terms(ui, menu, view, lab_entries, DisplayNames::WITHOUT_LAB_SPECIFIC_NAMES, actions)
}

/// Like [`show_fault_menu`], but takes the titles of messages, timers and Byzantine behaviours from the lab's `names`.
pub(super) fn show_menu_in_lab_terms(
    ui: &mut Ui,
    menu: OpenFaultMenu,
    view: &ClusterView,
    lab_entries: LabMenuEntries<'_>,
    names: DisplayNames,
    actions: &mut Vec<UiAction>,
) -> bool {
    let rows = menu_rows_in_lab_terms(menu.target, view, lab_entries, names);
    let title = menu_title_in_lab_terms(menu.target, view, names);
    if rows.is_empty() {
        return false;
    }
    let mut stays_open = true;
    let mut hovered_command: Option<Command> = None;
    let id = ui.scope_id().with("faults");
    Popup::new(id, ui.ctx().clone(), menu.at, ui.layer_id())
        .kind(eframe::egui::PopupKind::Menu)
        .layout(Layout::top_down_justified(Align::Min))
        .close_behavior(PopupCloseBehavior::CloseOnClickOutside)
        .open_bool(&mut stays_open)
        .accessible_name(format!("Actions: {title}"))
        .show(|ui| {
            ui.set_min_width(220.0);
            ui.set_max_width(
                MAX_MENU_WIDTH.min(ui.content_rect().width() - 2.0 * spacing::WIDE_GAP).max(220.0),
            );
            ui.label(theme::secondary_text(ui, title.as_str()));
            let height = (ui.content_rect().height() - 2.0 * spacing::TOUCH_CONTROL_HEIGHT)
                .max(spacing::TOUCH_CONTROL_HEIGHT);
            ScrollArea::vertical().max_height(height).min_scrolled_height(height).show(ui, |ui| {
                for row in &rows {
                    show_menu_row(ui, row, &mut hovered_command, actions);
                }
            });
        });
    let chosen = actions.iter().any(|action| matches!(action, UiAction::Do(_)));
    if chosen || ui.input(|input| input.key_pressed(eframe::egui::Key::Escape)) {
        stays_open = false;
    }
    // Report the preview only when it changes, not in every frame.
    let hovered_command = hovered_command.filter(|_| stays_open);
    let preview_id = id.with("preview");
    let before: Option<Command> = ui.data(|data| data.get_temp(preview_id).unwrap_or_default());
    if hovered_command != before {
        ui.data_mut(|data| data.insert_temp(preview_id, hovered_command.clone()));
        actions.push(UiAction::Preview(hovered_command));
    }
    stays_open
}

fn show_menu_row(
    ui: &mut Ui,
    row: &MenuRow,
    hovered_command: &mut Option<Command>,
    actions: &mut Vec<UiAction>,
) {
    let height = theme::control_height(ui);
    let mut choice_ui = |ui: &mut Ui, choice: &MenuButton, wide: bool| {
        let words = eframe::egui::RichText::new(&choice.words)
            .font(theme::text_font(TextSize::Secondary, FontWeight::Medium));
        let button = Button::new(words).frame(!wide).min_size(vec2(0.0, height));
        let response = ui.add(button);
        let response = if choice.words == choice.name {
            response
        } else {
            response.accessible_name(choice.name.clone())
        };
        if response.hovered() || response.has_focus() {
            *hovered_command = Some(choice.command.clone());
        }
        if response.clicked() {
            actions.push(UiAction::Do(choice.command.clone()));
        }
    };
    ui.horizontal_wrapped(|ui| {
        ui.style_mut().wrap_mode = Some(eframe::egui::TextWrapMode::Extend);
        ui.spacing_mut().item_spacing.x = spacing::TIGHT_GAP;
        ui.spacing_mut().button_padding.x = 7.0;
        if let Some(icon) = row.icon {
            icons::show_icon(ui, icon, spacing::SMALL_ICON_SIZE, theme::palette(ui).soft);
        }
        if let ("", [only]) = (row.word, row.choices.as_slice()) {
            choice_ui(ui, only, true);
            return;
        }
        ui.add_space(7.0);
        ui.label(
            eframe::egui::RichText::new(row.word)
                .font(theme::text_font(TextSize::Secondary, FontWeight::Medium)),
        );
        for choice in &row.choices {
            choice_ui(ui, choice, false);
        }
    });
}

crate::deprecated::aliases!(canvas::menu);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::sample;

    fn menu_text(target: FaultMenuTarget, view: &ClusterView, extras: LabMenuEntries<'_>) -> String {
        let rows = menu_rows(target, view, extras);
        let row = |row: &MenuRow| {
            row.choices.iter().map(|choice| choice.name.clone()).collect::<Vec<_>>().join(", ")
        };
        rows.iter().map(row).collect::<Vec<_>>().join("\n")
    }

    #[test]
    fn a_node_offers_every_fault_at_once() {
        let (view, _) = sample::desk();
        let extras = LabMenuEntries { lies: &["equivocate"], timers: &["election"] };
        assert_eq!(
            menu_text(FaultMenuTarget::Actor(sample::n(2)), &view, extras),
            "Crash\nPause: for 300 ms, Pause: until resumed\nSlow down 10×\nIsolate\n\
             Clock: +200 ms, Clock: −200 ms, Clock: runs fast, Clock: runs slow\n\
             Disk: slow, Disk: fail, Disk: full, Disk: corrupt, Disk: wipe\nFire timer now: election\nByzantine: equivocate"
        );
    }

    #[test]
    fn a_menu_shows_titles_and_issues_ids() {
        const NAMES: &[sim::names::Name] = &[sim::names::Name::timer("stand", "election")];
        let (view, _) = sample::desk();
        let extras = LabMenuEntries { lies: &[], timers: &["stand"] };
        let rows = menu_rows_in_lab_terms(
            FaultMenuTarget::Actor(sample::n(2)),
            &view,
            extras,
            DisplayNames::new(NAMES),
        );
        let choice = &rows.last().unwrap().choices[0];
        assert_eq!(
            (choice.words.as_str(), choice.command.to_string().as_str()),
            ("election", "fire n2 stand")
        );
    }

    #[test]
    fn a_faulty_node_offers_recovery() {
        let (view, _) = sample::broken_desk();
        assert_eq!(
            menu_text(FaultMenuTarget::Actor(sample::n(2)), &view, LabMenuEntries::default()),
            "Restart\nWipe disk"
        );
        assert!(
            menu_text(FaultMenuTarget::Actor(sample::n(4)), &view, LabMenuEntries::default())
                .contains("Resume")
        );
        assert!(
            menu_text(FaultMenuTarget::Actor(sample::n(3)), &view, LabMenuEntries::default())
                .contains("Restore normal speed")
        );
        let troubled = menu_text(FaultMenuTarget::Actor(sample::n(5)), &view, LabMenuEntries::default());
        assert!(
            troubled.contains("Disk: repair") && troubled.contains("Crash: lose unsynced writes"),
            "{troubled}"
        );
    }

    #[test]
    fn clients_links_and_messages() {
        let (view, _) = sample::desk();
        let client = menu_text(
            FaultMenuTarget::Actor(sample::c(1)),
            &view,
            LabMenuEntries { timers: &["election"], lies: &[] },
        );
        assert!(
            client.contains("Isolate") && !client.contains("Crash") && !client.contains("election"),
            "{client}"
        );
        let link =
            menu_text(FaultMenuTarget::Link(sample::n(1), sample::n(3)), &view, LabMenuEntries::default());
        assert!(link.starts_with("Block both directions\nBlock n1→n3 only\nBlock n3→n1 only"), "{link}");
        let message =
            menu_text(FaultMenuTarget::Message(view.flights[0].id), &view, LabMenuEntries::default());
        assert_eq!(message, "Drop\nDelay by 50 ms\nDeliver now\nDuplicate");
        assert_eq!(
            menu_text(FaultMenuTarget::Message(MessageId(123_456)), &view, LabMenuEntries::default()),
            ""
        );
    }

    #[test]
    fn names_in_a_menu_are_unique() {
        let (view, _) = sample::broken_desk();
        let extras = LabMenuEntries { lies: &["equivocate", "forge"], timers: &["election", "heartbeat"] };
        for target in [
            FaultMenuTarget::Actor(sample::n(5)),
            FaultMenuTarget::Link(sample::n(1), sample::n(2)),
            FaultMenuTarget::Message(view.flights[0].id),
        ] {
            let names: Vec<String> = menu_rows(target, &view, extras)
                .into_iter()
                .flat_map(|row| row.choices)
                .map(|choice| choice.name)
                .collect();
            let once: std::collections::BTreeSet<&String> = names.iter().collect();
            assert_eq!(once.len(), names.len(), "{names:?}");
        }
    }
}
