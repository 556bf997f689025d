//! The accessibility nodes of the last frame.
//!
//! egui describes every frame as an AccessKit tree, but its web backend discards that tree. [`AccessibilityPlugin`] is an egui plugin that
//! keeps it ([`AccessibleNodes`]) and feeds activations back as events. The page uses it to build DOM elements for screen readers and to
//! implement `window.potholes.locate`. Each frame's tree is complete, so no merging is needed.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use eframe::egui;
use egui::accesskit::{self, Role, Toggled};

/// A rectangle in CSS pixels, relative to the canvas's top-left corner.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CssRect {
    /// The position of the left edge, in CSS pixels from the left of the canvas.
    pub x: f64,
    /// The position of the top edge, in CSS pixels from the top of the canvas.
    pub y: f64,
    /// The width in CSS pixels.
    pub width: f64,
    /// The height in CSS pixels.
    pub height: f64,
}

/// An element on screen that has an accessible name.
#[derive(Clone, Debug, PartialEq)]
pub struct AccessibleNode {
    /// The AccessKit node ID, which is stable across frames.
    pub id: u64,
    /// The ARIA role. Empty for plain text.
    pub role: &'static str,
    /// The accessible name.
    pub name: String,
    /// The accessible description. May be empty.
    pub description: String,
    /// The value as text, or a heading's level. May be empty.
    pub value: String,
    /// Whether it is pressed or checked. `None` if it cannot be toggled.
    pub is_toggled_on: Option<bool>,
    /// Whether the element accepts input, as opposed to being disabled or read-only.
    pub enabled: bool,
    /// Whether a screen reader can click this element.
    pub clickable: bool,
    /// Whether the element can take the keyboard focus.
    pub focusable: bool,
    /// The element's bounding rectangle on the canvas.
    pub bounds: CssRect,
}

/// The accessibility nodes of one frame.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct AccessibleNodes {
    /// Every element on screen that has an accessible name, in the order in which a screen reader reads them.
    pub in_reading_order: Vec<AccessibleNode>,
    /// The ID of the node with the keyboard focus, if that node has a name.
    pub focused_id: Option<u64>,
    /// The text of all live regions, one per line. Screen readers announce each new line.
    pub live_region_text: String,
    /// The title of the page.
    pub title: String,
}

impl AccessibleNodes {
    /// Collects the named nodes from one frame's AccessKit tree. `zoom` is egui's zoom factor, in CSS pixels per point.
    pub fn from_tree_update(update: &accesskit::TreeUpdate, zoom: f64) -> Self {
        let by_id: BTreeMap<u64, &accesskit::Node> = update.nodes.iter().map(|(id, n)| (id.0, n)).collect();
        let mut nodes = Self::default();
        let mut live = Vec::new();
        // Reading order is a depth-first walk. Children are pushed in reverse so that the first is popped first.
        let mut stack: Vec<u64> = update.tree.iter().map(|tree| tree.root.0).collect();
        let mut seen = std::collections::BTreeSet::new();
        while let Some(id) = stack.pop() {
            let Some(node) = by_id.get(&id) else { continue };
            if !seen.insert(id) {
                continue;
            }
            stack.extend(node.children().iter().rev().map(|child| child.0));
            // A lesson's announcement repeats text that is on screen, so it is only spoken. It comes before any other.
            if node.role() == Role::Status && node.live().is_some() {
                live.insert(0, node.label().unwrap_or_default().to_owned());
                continue;
            }
            let Some(read) = to_accessible_node(id, node, &by_id, zoom) else { continue };
            if node.live().is_some_and(|live| live != accesskit::Live::Off) {
                live.push(match read.role {
                    "heading" => format!("{}: {}", read.description, read.name),
                    _ => read.name.clone(),
                });
            }
            nodes.in_reading_order.push(read);
        }
        nodes.focused_id =
            Some(update.focus.0).filter(|id| nodes.in_reading_order.iter().any(|node| node.id == *id));
        nodes.live_region_text = live.join("\n");
        let root = update.tree.as_ref().and_then(|tree| by_id.get(&tree.root.0));
        root.and_then(|root| root.label()).unwrap_or_default().clone_into(&mut nodes.title);
        nodes
    }

    /// Returns the rectangle of the element that `name` identifies. Looks first for an exact accessible name, then for a name
    /// that starts with `name` and a comma or colon (`Node n1` finds "Node n1, leader, term 3"), then for an element whose value
    /// is `name`. Among several matches, a clickable control wins over plain text, and then the first in reading order.
    pub fn rect_by_name(&self, name: &str) -> Option<CssRect> {
        if name.is_empty() {
            return None;
        }
        let has_prefix = |node: &AccessibleNode| {
            node.name.strip_prefix(name).is_some_and(|rest| rest.starts_with([',', ':']))
        };
        self.first_matching_rect(|node| node.name == name)
            .or_else(|| self.first_matching_rect(has_prefix))
            .or_else(|| self.first_matching_rect(|node| node.value == name))
    }

    fn first_matching_rect(&self, predicate: impl Fn(&AccessibleNode) -> bool) -> Option<CssRect> {
        let found = || {
            self.in_reading_order
                .iter()
                .filter(|node| node.bounds.width > 0.0 && node.bounds.height > 0.0 && predicate(node))
        };
        // Selectable text also accepts clicks, but has no role.
        found()
            .find(|node| node.clickable && !node.role.is_empty())
            .or_else(|| found().next())
            .map(|node| node.bounds)
    }
}

fn to_accessible_node(
    id: u64,
    node: &accesskit::Node,
    by_id: &BTreeMap<u64, &accesskit::Node>,
    zoom: f64,
) -> Option<AccessibleNode> {
    if node.is_hidden() || node.role() == Role::TextRun {
        return None;
    }
    let bounds = node.bounds()?;
    let value = node.value().unwrap_or_default();
    // A label's text is in its value. Other nodes are named by their own label or by the nodes that label them.
    let name = match (node.label(), node.role()) {
        (Some(label), _) => label.to_owned(),
        (None, Role::Label) => value.to_owned(),
        (None, _) => {
            let beside = node.labelled_by().iter().filter_map(|label| by_id.get(&label.0));
            beside.filter_map(|label| label.label().or(label.value())).collect::<Vec<_>>().join(" ")
        }
    };
    if name.trim().is_empty() {
        return None;
    }
    let numeric = || node.numeric_value().map(|number| number.to_string()).unwrap_or_default();
    let value = match node.role() {
        Role::Label => String::new(),
        Role::Heading => node.level().unwrap_or(2).to_string(),
        _ => value.to_owned(),
    };
    Some(AccessibleNode {
        id,
        role: aria_role(node.role()),
        name,
        description: node.description().unwrap_or_default().to_owned(),
        value: if value.is_empty() { numeric() } else { value },
        is_toggled_on: node.toggled().map(|toggled| toggled == Toggled::True),
        enabled: !node.is_disabled() && !node.is_read_only(),
        clickable: node.supports_action(accesskit::Action::Click),
        focusable: node.supports_action(accesskit::Action::Focus),
        bounds: CssRect {
            x: bounds.x0 * zoom,
            y: bounds.y0 * zoom,
            width: (bounds.x1 - bounds.x0) * zoom,
            height: (bounds.y1 - bounds.y0) * zoom,
        },
    })
}

/// The ARIA role for an AccessKit role. It is empty for plain text, and `textarea` for an editor, which gets a real text field.
fn aria_role(role: Role) -> &'static str {
    match role {
        Role::Button | Role::DefaultButton => "button",
        Role::CheckBox => "checkbox",
        Role::RadioButton => "radio",
        Role::Switch => "switch",
        Role::Slider | Role::SpinButton => "slider",
        Role::Tab => "tab",
        Role::Splitter => "separator",
        Role::Link => "link",
        Role::Heading => "heading",
        Role::TextInput | Role::SearchInput => "textbox",
        Role::MultilineTextInput => "textarea",
        Role::ComboBox => "combobox",
        Role::MenuItem => "menuitem",
        Role::ProgressIndicator => "progressbar",
        Role::Canvas | Role::Image => "img",
        Role::Dialog | Role::Window => "dialog",
        Role::Table => "table",
        Role::Row => "row",
        Role::Cell => "cell",
        Role::Label | Role::Paragraph | Role::Status => "",
        _ => "group",
    }
}

/// The state that the egui accessibility plugin shares with the page: the accessibility nodes of the last frame, and the input
/// events queued for the next one.
#[derive(Default)]
pub struct SharedAccessibilityState {
    /// The accessibility nodes of the most recently drawn frame.
    pub nodes: AccessibleNodes,
    /// Incremented whenever `nodes` changes.
    pub revision: u64,
    /// Input events to inject into egui's next frame: click and focus requests from screen readers, and shortcuts that the page
    /// caught outside the canvas.
    pub pending_events: Vec<egui::Event>,
}

impl SharedAccessibilityState {
    /// Queues a click on the node with this ID.
    pub fn queue_click(&mut self, id: u64) {
        self.queue_action(accesskit::Action::Click, id, None);
    }

    /// Queues a request to focus the node with this ID.
    pub fn queue_focus(&mut self, id: u64) {
        self.queue_action(accesskit::Action::Focus, id, None);
    }

    /// Queues a request to replace the text of the editor with this ID.
    pub fn queue_text(&mut self, id: u64, text: &str) {
        self.queue_action(accesskit::Action::SetValue, id, Some(accesskit::ActionData::Value(text.into())));
    }

    fn queue_action(&mut self, action: accesskit::Action, id: u64, data: Option<accesskit::ActionData>) {
        self.pending_events.push(egui::Event::AccessKitActionRequest(accesskit::ActionRequest {
            action,
            target_tree: accesskit::TreeId::ROOT,
            target_node: accesskit::NodeId(id),
            data,
        }));
    }
}

/// An egui plugin that stores each frame's accessibility nodes in a [`SharedAccessibilityState`] and feeds the events queued
/// there to egui.
#[derive(Clone, Default)]
pub struct AccessibilityPlugin(pub Arc<Mutex<SharedAccessibilityState>>);

impl egui::Plugin for AccessibilityPlugin {
    fn debug_name(&self) -> &'static str {
        "accessible nodes"
    }

    fn setup(&mut self, ctx: &egui::Context) {
        ctx.enable_accesskit();
    }

    fn input_hook(&mut self, _: &egui::Context, input: &mut egui::RawInput) {
        if let Ok(mut shared) = self.0.try_lock() {
            input.events.append(&mut shared.pending_events);
        }
    }

    fn output_hook(&mut self, ctx: &egui::Context, output: &mut egui::FullOutput) {
        let Some(update) = &output.platform_output.accesskit_update else { return };
        let nodes = AccessibleNodes::from_tree_update(update, f64::from(ctx.zoom_factor()));
        if let Ok(mut shared) = self.0.try_lock()
            && shared.nodes != nodes
        {
            shared.nodes = nodes;
            shared.revision += 1;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs two frames of `add` with the plugin and returns the nodes that it recorded.
    fn frames(
        events: Vec<egui::Event>,
        mut add: impl FnMut(&mut egui::Ui),
    ) -> (AccessibilityPlugin, AccessibleNodes) {
        let ctx = egui::Context::default();
        let watcher = AccessibilityPlugin::default();
        ctx.add_plugin(watcher.clone());
        let screen = egui::Rect::from_min_size(egui::Pos2::ZERO, egui::vec2(400.0, 300.0));
        for events in [Vec::new(), events] {
            let input = egui::RawInput { screen_rect: Some(screen), events, ..Default::default() };
            let output = ctx.run_ui(input, &mut add);
            output.drop_without_applying_deltas();
        }
        let nodes = watcher.0.lock().unwrap().nodes.clone();
        (watcher, nodes)
    }

    #[test]
    fn names_places_and_states_are_read() {
        let (_, nodes) = frames(Vec::new(), |ui| {
            ui.label("Three nodes, one client");
            let _ = ui.add(egui::Button::new("Crash").selected(true));
            ui.add_enabled(false, egui::Button::new("Undo"));
            let _ = ui.add(egui::Button::new("Line 7").sense(egui::Sense::CLICK));
        });
        let names: Vec<&str> = nodes.in_reading_order.iter().map(|node| node.name.as_str()).collect();
        assert!(names.contains(&"Three nodes, one client"), "{names:?}");
        let crash = nodes.in_reading_order.iter().find(|node| node.name == "Crash").unwrap();
        assert_eq!(
            (crash.role, crash.is_toggled_on, crash.enabled, crash.clickable),
            ("button", Some(true), true, true)
        );
        let undo = nodes.in_reading_order.iter().find(|node| node.name == "Undo").unwrap();
        assert!(!undo.enabled);
        let number = nodes.in_reading_order.iter().find(|node| node.name == "Line 7").unwrap();
        assert!(crash.focusable && number.clickable && !number.focusable);
        let place = nodes.rect_by_name("Crash").unwrap();
        assert!(place.width > 10.0 && place.height > 10.0 && place.y > 0.0, "{place:?}");
        assert_eq!(nodes.rect_by_name("Nobody"), None);
        assert_eq!(nodes.rect_by_name(""), None);
    }

    #[test]
    fn the_exact_name_wins_over_a_longer_one() {
        let (_, nodes) = frames(Vec::new(), |ui| {
            for name in ["Node n1, leader, term 3", "Node n11", "Node n1"] {
                let _ = ui.button(name);
            }
        });
        let rows: Vec<f64> =
            nodes.in_reading_order.iter().filter(|n| n.role == "button").map(|n| n.bounds.y).collect();
        assert_eq!(nodes.rect_by_name("Node n1").map(|at| at.y), Some(rows[2]));
        assert_eq!(nodes.rect_by_name("Node n11").map(|at| at.y), Some(rows[1]));
        assert_eq!(nodes.rect_by_name("Node n1, leader, term 3").map(|at| at.y), Some(rows[0]));
    }

    #[test]
    fn a_longer_name_is_found_by_its_first_part_alone() {
        let (_, nodes) = frames(Vec::new(), |ui| {
            for name in ["Node n11, follower", "Node n1, leader, term 3"] {
                let _ = ui.button(name);
            }
        });
        let second = nodes.rect_by_name("Node n1, leader, term 3");
        assert!(second.is_some());
        assert_eq!(nodes.rect_by_name("Node n1"), second);
        assert_eq!(nodes.rect_by_name("Node"), None);
    }

    #[test]
    fn a_button_comes_before_the_heading_of_the_same_words() {
        let (_, nodes) = frames(Vec::new(), |ui| {
            ui.label("Read the list");
            let _ = ui.button("Read the list");
        });
        let button = nodes.in_reading_order.iter().find(|node| node.role == "button").unwrap();
        assert_eq!(nodes.rect_by_name("Read the list"), Some(button.bounds));
    }

    #[test]
    fn live_text_is_gathered() {
        let (_, nodes) = frames(Vec::new(), |ui| {
            let response = ui.label("n1 was elected");
            ui.ctx().accesskit_node_builder(response.id, |node| node.set_live(accesskit::Live::Polite));
            ui.label("not read aloud");
        });
        assert_eq!(nodes.live_region_text, "n1 was elected");
    }

    #[test]
    fn an_announcement_comes_first_and_cannot_be_browsed() {
        let (_, nodes) = frames(Vec::new(), |ui| {
            for (text, role) in [("n1 was elected", Role::Label), ("Step 2 of 6.", Role::Status)] {
                let response = ui.label(text);
                ui.ctx().accesskit_node_builder(response.id, |node| {
                    node.set_role(role);
                    node.set_label(text);
                    node.set_live(accesskit::Live::Polite);
                });
            }
        });
        assert_eq!(nodes.live_region_text, "Step 2 of 6.\nn1 was elected");
        assert!(nodes.in_reading_order.iter().all(|node| node.name != "Step 2 of 6."));
    }

    #[test]
    fn an_activation_arrives_as_a_click() {
        let ctx = egui::Context::default();
        let watcher = AccessibilityPlugin::default();
        ctx.add_plugin(watcher.clone());
        let mut clicks = 0;
        for frame in 0..4 {
            if frame == 2 {
                let mut shared = watcher.0.lock().unwrap();
                let id = shared.nodes.in_reading_order.iter().find(|node| node.name == "Crash").unwrap().id;
                shared.queue_click(id);
            }
            let output = ctx.run_ui(egui::RawInput::default(), |ui| {
                if ui.button("Crash").clicked() {
                    clicks += 1;
                }
            });
            output.drop_without_applying_deltas();
        }
        assert_eq!(clicks, 1);
    }
}
