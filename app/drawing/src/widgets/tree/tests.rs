//! Tests that the tree widget draws, compares and expands values.

use eframe::egui::{self, Event, OutputCommand};
use egui_kittest::Harness;
use egui_kittest::kittest::{NodeT, Queryable};

use super::*;

fn record(fields: &[(&str, Tree)]) -> Tree {
    let fields = fields.iter().map(|(name, value)| (Key::Field((*name).into()), value.clone()));
    Tree::Record { name: "".into(), fields: fields.collect() }
}

fn entry(term: i64, value: i64) -> Tree {
    let command =
        record(&[("key", Tree::Int(7)), ("type", Tree::Text("write".into())), ("value", Tree::Int(value))]);
    record(&[("command", command), ("term", Tree::Int(term))])
}

fn node(title: &str, fields: &[(&str, Tree)]) -> Column {
    Column { title: title.to_owned(), value: Some(record(fields)), ..Column::default() }
}

/// The columns, and what the user has done.
type Window = Harness<'static, (Vec<Column>, Vec<TableEvent>)>;

fn window(columns: Vec<Column>) -> Window {
    let mut has_theme = false;
    let show = move |ui: &mut Ui, (columns, events): &mut (Vec<Column>, Vec<TableEvent>)| {
        if std::mem::replace(&mut has_theme, true) {
            events.extend(Table { columns, ..Table::default() }.show(ui, "table"));
        } else {
            theme::install_theme(ui.ctx());
        }
    };
    let mut window =
        Harness::builder().with_size(vec2(680.0, 330.0)).build_ui_state(show, (columns, Vec::new()));
    window.run_steps(3);
    window
}

fn click(window: &mut Window, label: &str) {
    window.get_by_label_contains(label).click();
    window.run_steps(3);
}

/// Presses the keys, and returns the name of what has the focus.
fn press(window: &mut Window, keys: &[egui::Key]) -> String {
    for key in keys {
        window.key_press(*key);
        window.run_steps(3);
    }
    window.get_by(|node| node.is_focused()).accesskit_node().label().unwrap()
}

#[test]
fn only_the_columns_of_one_group_are_compared() {
    let with = |title, group, term| Column { group, ..node(title, &[("term", Tree::Int(term))]) };
    let window = window(vec![with("n1", 0, 1), with("n2", 0, 1), with("n3", 0, 2), with("n4", 1, 7)]);
    for label in ["n1: term = 1", "n3: term = 2, differs", "n4: term = 7"] {
        window.get_by_label(label);
    }
    let logs = [1, 2, 3].map(|term| Some(Tree::List([Tree::Int(term)].into_iter().collect())));
    assert_eq!(align::Alignment::of(&logs, &[vec![0, 1], vec![2]]).conflicting_columns, [[0, 1]]);
}

#[test]
fn the_odd_value_and_what_changed_are_marked() {
    let with = |title, term, vote| node(title, &[("term", Tree::Int(term)), ("vote", Tree::Int(vote))]);
    let changed = Column { before: with("", 1, 1).value, durable: with("", 2, 0).value, ..with("n1", 2, 1) };
    let down = Column { title: "n4".to_owned(), note: "down", ..Column::default() };
    let other_kind = node("n5", &[("keys", Tree::Int(0))]);
    let window = window(vec![changed, with("n2", 2, 2), with("n3", 1, 3), down, other_kind]);
    for label in [
        "n1: term = 2, changed",
        "n2: term = 2",
        "n3: term = 1, differs",
        "n1: vote = 1, differs, unsynced",
        "n2: vote = 2, differs",
        "n4 (down)",
        "n5: keys = 0",
    ] {
        window.get_by_label(label);
    }
}

#[test]
fn sets_are_compared_by_member_and_asked_about_by_index() {
    let with = |title, members: &[i64]| {
        node(title, &[("seen", Tree::Set(members.iter().copied().map(Tree::Int).collect()))])
    };
    let grown = Column { before: with("", &[7, 8]).value, ..with("n1", &[5, 7, 8]) };
    let mut window = window(vec![grown, with("n2", &[7, 8]), with("n3", &[7, 8])]);
    click(&mut window, "Expand seen");
    window.get_by_label("n1: seen[5] = 5, differs, changed");
    let rows = ["n1: seen[8] = 8", "n2: seen[8] = 8"].map(|label| window.get_by_label(label).rect().top());
    assert_eq!(rows[0], rows[1]);

    click(&mut window, "n2: seen[8]");
    let seen = Key::Field("seen".into());
    let asked = vec![seen.clone(), Key::Index(1)];
    let root = window.state().0[1].value.as_ref().unwrap();
    assert_eq!(members::table_path(root, &asked), Some(vec![seen, Key::Entry("8".into())]));
    assert_eq!(window.state().1, [TableEvent::Ask(1, asked)]);
}

#[test]
fn long_logs_open_at_their_first_difference_and_a_click_shows_the_entry() {
    let log = |title, from: i64| {
        let entries = (0..500).map(|index| entry(if index < from { 1 } else { 2 }, index));
        node(title, &[("commit", Tree::Int(0)), ("log", Tree::List(entries.collect()))])
    };
    let mut window = window(vec![log("n1", 300), log("n2", 500)]);
    let label =
        |window: &Window, start| window.get_by_label_contains(start).accesskit_node().label().unwrap();
    assert!(!label(&window, "Entry n1: log[299]").ends_with("differs"));
    assert!(label(&window, "Entry n1: log[300]").ends_with("differs"));
    click(&mut window, "Entry n2: log[300]");
    window.get_by_label("n1: log[300].term = 2, differs");
    window.get_by_label("n2: log[300].command.value = 300");
    assert_eq!(window.state().1, [TableEvent::Ask(1, vec![Key::Field("log".into()), Key::Index(300)])]);
    click(&mut window, "Earlier entries of log");
    assert!(window.query_by_label_contains("Entry n1: log[300]").is_none());
    window.get_by_label_contains("Entry n1: log[297]");
}

/// Aligns lists with one entry for each letter. Returns their first slots and the first difference.
fn align(lists: &[&str]) -> (Vec<usize>, Option<usize>) {
    let list = |text: &&str| Some(Tree::List(text.bytes().map(|it| entry(1, it.into())).collect()));
    let alignment =
        align::Alignment::of(&Vec::from_iter(lists.iter().map(list)), &[Vec::from_iter(0..lists.len())]);
    (alignment.slots.iter().map(|it| it.start).collect(), alignment.first_difference)
}

#[test]
fn compacted_logs_are_aligned_by_their_entries() {
    assert_eq!(align(&["abcdef", "def", "", "f"]), (vec![0, 3, 0, 5], None));
    assert_eq!(align(&["cdefgh", "abc"]), (vec![2, 0], None));
    assert_eq!(align(&["abcdef", "cdxy"]), (vec![0, 2], Some(4)));
    assert_eq!(align(&["ab", "efghij", "bcde"]), (vec![0, 4, 1], None), "through a third log");
    assert_eq!(align(&["0abcdef", "1dex"]), (vec![0, 3], Some(6)), "after a placeholder");
    assert_eq!(align(&["abacabad", "cabad"]), (vec![0, 3], None), "with repeated entries");
}

#[test]
fn alignment_hides_no_lost_reordered_or_replaced_entry() {
    for (lists, first) in [
        (["abcdefgh", "abdefgh"], 2),
        (["ab", "ba"], 0),
        (["abc", "bca"], 0),
        (["0ab", "0ba"], 1),
        (["0abc", "0bc"], 1),
        (["abcd", "xbcd"], 0),
        (["abc", "xyz"], 0),
        (["aaab", "aab"], 2),
    ] {
        assert_eq!(align(&lists), (vec![0, 0], Some(first)), "{lists:?}");
    }
}

#[test]
fn an_entry_of_a_compacted_log_keeps_its_own_index() {
    use egui::Key::{ArrowDown, ArrowLeft, Tab};
    let log = |title, from: i64, last_term| {
        let entries = (from..10).map(|index| entry(if index < 9 { 1 } else { last_term }, index));
        node(title, &[("log", Tree::List(entries.collect()))])
    };
    let mut window = window(vec![log("n1", 0, 1), log("n2", 8, 2)]);
    let left = |window: &Window, label| window.get_by_label_contains(label).rect().left();
    assert_eq!(left(&window, "Entry n1: log[8]"), left(&window, "Entry n2: log[0]"));
    assert_eq!(window.query_all_by_label_contains("), differs").count(), 2);
    assert!(press(&mut window, &[Tab, ArrowDown, ArrowDown]).starts_with("Entry n2: log[1]"));
    assert!(press(&mut window, &[ArrowLeft; 3]).starts_with("Entry n2: log[0]"));

    click(&mut window, "Entry n2: log[1]");
    window.get_by_label("n1: log[9].command.value = 9");
    click(&mut window, "n2: log[1].term = 2, differs");
    let path = vec![Key::Field("log".into()), Key::Index(1), Key::Field("term".into())];
    assert_eq!(window.state().1.last(), Some(&TableEvent::Ask(1, path)));
    window.get_by_label("Collapse log[9]").click();
    window.run_steps(3);
    click(&mut window, "Expand log");
    window.get_by_label("n2: log[0] = (command=(key=7, type=\"write\", value=8), term=1)");
    window.get_by_label("n1: log[0] = (command=(key=7, type=\"write\", value=0), term=1)");
}

#[test]
fn the_cursor_on_the_name_of_a_log_does_not_scroll_its_cells() {
    let log = Tree::List((0..50).map(|index| entry(1, index)).collect());
    let mut window = window(vec![node("n1", &[("log", log)])]);
    assert_eq!(press(&mut window, &[egui::Key::Tab, egui::Key::ArrowUp]), "Expand log");
    window.get_by_label_contains("Entry n1: log[49]");
}

#[test]
fn equal_dictionaries_show_their_keys_in_the_same_order() {
    let with = |title, keys: [&str; 2]| {
        let inner = Tree::Map(keys.map(|key| (Key::text(key), Tree::Int(1))).into());
        node(title, &[("store", Tree::Map(keys.map(|key| (Key::text(key), inner.clone())).into()))])
    };
    let window = window(vec![with("n1", ["b", "a"]), with("n2", ["a", "b"])]);
    for title in ["n1", "n2"] {
        window.get_by_label(&format!(
            r#"{title}: store = {{"b": {{"b": 1, "a": 1}}, "a": {{"b": 1, "a": 1}}}}"#
        ));
    }
}

#[test]
fn a_cell_has_its_term_and_type_first_whatever_the_other_entries_are() {
    let numbered = |index| record(&[("index", Tree::Int(index)), ("term", Tree::Int(1))]);
    let lists = [Some(Tree::List((0..3).map(numbered).collect()))];
    let labels = labels::Labels::of(&lists);
    assert_eq!(labels.summarize(&entry(3, 8)), ("term=3 write key=7 value=8".to_owned(), 3));
    assert_eq!(
        labels.explain(&entry(3, 8)),
        "term = 3\ncommand.type = \"write\"\ncommand.key = 7\ncommand.value = 8"
    );
    let writes = [Some(Tree::List((0..3).map(|value| entry(1, value)).collect()))];
    assert_eq!(labels::Labels::of(&writes).summarize(&entry(1, 2)).0, "term=1 write key=7 value=2");

    let variants = ["Prepare", "Commit"].map(|name| Tree::Record {
        name: name.into(),
        fields: [(Key::Field("id".into()), Tree::Int(4))].into(),
    });
    let lists = [Some(Tree::List(variants.clone().into()))];
    let labels = labels::Labels::of(&lists);
    assert_eq!(variants.map(|it| labels.summarize(&it).0), ["Prepare id=4", "Commit id=4"]);

    let request = record(&[("msg_id", Tree::Int(1)), ("value", Tree::Int(8))]);
    assert_eq!(labels.summarize(&request).0, "value=8 msg_id=1");
    let pair = Tree::List([Tree::Int(2), Tree::Text("a".into())].into());
    assert_eq!(labels.summarize(&pair).0, "2 a");
    assert_eq!(labels.summarize(&record(&[("op", Tree::Null), ("stamp", pair)])).0, "op=None stamp=2,a");
}

#[test]
fn a_nested_log_is_shown_at_once_and_the_order_of_keys_is_no_difference() {
    let with = |title, keys: [&str; 2]| {
        let entry = Tree::Map(keys.map(|key| (Key::text(key), Tree::Text(key.into()))).into());
        node(title, &[("id", Tree::Int(1)), ("raft", record(&[("log", Tree::List([entry].into()))]))])
    };
    let window = window(vec![with("n1", ["a", "b"]), with("n2", ["b", "a"])]);
    window.get_by_label_contains("Entry n2: raft.log[0]");
    assert!(window.query_all_by_label_contains("differs").next().is_none());
}

#[test]
fn only_visible_rows_are_drawn_and_they_are_listed_once() {
    let mut window = window(vec![node("n1", &[("ids", Tree::List((0..20_000).map(Tree::Int).collect()))])]);
    click(&mut window, "Expand ids");
    assert!((10..20).contains(&window.query_all_by_label_contains("n1: ids[").count()));

    let (table, mut view) = (Table { columns: &window.state().0, ..Table::default() }, View::default());
    view.update_rows(&table, 600.0, 7.0);
    let rows = view.rows.clone();
    view.update_rows(&table, 600.0, 7.0);
    assert!(Arc::ptr_eq(&rows, &view.rows));
}

#[test]
fn many_columns_scroll_sideways_under_the_names() {
    let mut window = window((1..=20).map(|n| node(&format!("n{n}"), &[("term", Tree::Int(1))])).collect());
    let name = window.get_by_label("term").rect();
    assert!(window.query_by_label("n20: term = 1").is_none());
    press(&mut window, &[egui::Key::Tab]);
    assert_eq!(press(&mut window, &[egui::Key::ArrowRight; 20]), "n20: term = 1");
    let (title, value) = (window.get_by_label("n20").rect(), window.get_by_label("n20: term = 1").rect());
    assert!(value.right() <= 680.0 && value.x_range().contains(title.left()));
    assert_eq!(window.get_by_label("term").rect(), name);
}

#[test]
fn a_long_text_expands_to_all_of_it() {
    let text = format!("{}the end", "word ".repeat(60));
    let mut window = window(vec![node("n1", &[("note", Tree::Text(text.as_str().into()))])]);
    assert!(window.query_by_label_contains("end").is_none());
    click(&mut window, "Expand note");
    window.get_by_label_contains("end");
    assert_eq!(wrap(&text, 7).concat(), text);
    assert_eq!(wrap("日本語\nab", 1), ["日", "本", "語", "a", "b"]);
    assert_eq!([0, 3, 5].map(|chars| preview(&Tree::Int(12_345), chars)), ["…", "12…", "12345"]);
}

#[test]
fn arrows_move_and_expand_and_enter_asks() {
    use egui::Key::{ArrowDown, ArrowLeft, ArrowRight, Enter, Tab};
    let with =
        |title| node(title, &[("last", entry(1, 2)), ("log", Tree::List([entry(1, 2), entry(2, 3)].into()))]);
    let mut window = window(vec![with("n1"), with("n2")]);
    assert_eq!(press(&mut window, &[Tab]), "Expand log");
    assert!(press(&mut window, &[ArrowDown]).starts_with("Entry n1: log[1]"));
    assert!(press(&mut window, &[ArrowLeft, ArrowDown]).starts_with("Entry n2: log[0]"));
    assert_eq!(press(&mut window, &[ArrowDown, ArrowRight]), "Collapse last");
    assert_eq!(
        press(&mut window, &[ArrowDown, ArrowDown, ArrowRight, ArrowRight, Enter]),
        "n2: last.term = 1"
    );
    assert_eq!(
        window.state().1,
        [TableEvent::Ask(1, ["last", "term"].map(|it| Key::Field(it.into())).into())]
    );
    window.input_mut().events.push(Event::Copy);
    window.step();
    assert_eq!(window.output().platform_output.commands, [OutputCommand::CopyText("1".to_owned())]);
    assert_eq!(press(&mut window, &[ArrowLeft; 4]), "Expand last");
}
