//! Finding what people type: everything there is at this moment, and which of it answers a few words.
//!
//! The names that people have for a failure stand in its text (`app/gallery`, the line `also:`); those of the window's own
//! commands in [`also`]. A new lab brings its words, settings and mistakes with it.

use sim::{ActorId, Lab, Parameters};

use super::{State, faults, gallery};
use crate::action::{Action, Edit, Lesson, Selection, Tab};
use crate::command::Command as Key;
use crate::words::capital;

/// What kind of thing was found. Of two that fit alike the kind that stands first here comes first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    Link,
    Command,
    Failure,
    Window,
    Lab,
    Lesson,
    Word,
    Select,
    Fault,
    Mistake,
    Setting,
}

impl Kind {
    /// What stands beside an entry.
    pub const fn name(self) -> &'static str {
        match self {
            Kind::Link => "Link",
            Kind::Command | Kind::Window => "Command",
            Kind::Failure => "Failure",
            Kind::Lab => "Lab",
            Kind::Lesson => "Lesson",
            Kind::Word => "Word",
            Kind::Select => "Select",
            Kind::Fault => "Fault",
            Kind::Mistake => "Mistake",
            Kind::Setting => "Setting",
        }
    }
}

/// What choosing an entry does.
#[derive(Clone, Debug, PartialEq)]
pub enum Chosen {
    Does(Vec<Action>),
    /// Opens this link or run text.
    Opens(String),
    /// Nothing more: what it says is the answer.
    Explains,
}

/// Something that can be found.
#[derive(Clone, Debug, PartialEq)]
pub struct Entry {
    pub kind: Kind,
    pub label: String,
    /// A sentence about it: what a word means, what a failure does.
    pub told: String,
    /// Other names for it, with commas between.
    pub also: &'static str,
    /// The lab it belongs to, where that is not the one that is open.
    pub of: &'static str,
    /// The window's command that it is, which may have a key.
    pub key: Option<Key>,
    pub chosen: Chosen,
}

impl Entry {
    fn new(kind: Kind, label: impl Into<String>, actions: Vec<Action>) -> Self {
        let chosen = Chosen::Does(actions);
        Self { kind, label: label.into(), told: String::new(), also: "", of: "", key: None, chosen }
    }

    fn told(self, told: impl Into<String>) -> Self {
        Self { told: told.into(), ..self }
    }
}

/// Entries shown at once; more are found by typing on.
const AT_MOST: usize = 40;

/// What people also call a command of the window.
const fn also(key: Key) -> &'static str {
    match key {
        Key::Crash => "kill, power failure, reboot",
        Key::PauseNode => "gc pause, stop the world, freeze",
        Key::CutOff => "partition, network partition, isolate",
        Key::Slow => "gray failure, straggler",
        Key::Clock => "ntp, set the clock",
        Key::Disk => "disk full, wipe",
        Key::BreakIt => "break something, fuzz, find a bug",
        Key::Program => "code, editor, write your own, rhai",
        Key::Beside => "compare",
        Key::Export => "download, svg, shiviz, perfetto",
        Key::Figures => "benchmark, plot, chart",
        Key::Models => "consistency models, isolation levels, cap",
        Key::Gallery => "outages, incidents, postmortems",
        Key::Words => "glossary, dictionary",
        Key::Settings => "shortcuts, theme, text size",
        Key::First => "start over",
        _ => "",
    }
}

/// Everything that can be found at this moment.
pub fn entries(state: &State) -> Vec<Entry> {
    let mut all = Vec::new();
    for key in Key::ALL.iter().filter(|key| **key != Key::Palette) {
        if key.needs_somebody() && state.selection.actors().is_empty() {
            continue;
        }
        let entry = Entry::new(Kind::Window, key.entry().label, vec![Action::Window(*key)]);
        all.push(Entry { also: also(*key), key: Some(*key), ..entry }.told(key.entry().tooltip));
    }
    all.extend(gallery::all().map(|failure| {
        let entry = Entry::new(Kind::Failure, failure.title, vec![Action::PlayFailure(failure.title)]);
        Entry { also: failure.also, ..entry }.told(failure.told)
    }));
    let own =
        state.saved.folder.iter().flat_map(|folder| folder.files.iter().map(move |file| (folder, file)));
    all.extend(own.map(|(folder, file)| {
        let begin = Action::Lesson(Lesson::Begin(file.name.clone()));
        Entry::new(Kind::Lesson, file.title.as_str(), vec![begin]).told(folder.title.as_str())
    }));
    all.extend(lessons::all().iter().map(lesson));
    all.extend(catalog::LABS.iter().map(|lab| opens(*lab)));
    actors_of(state, &mut all);
    // What this lab has comes before what others have.
    let here = state.lab().about().id;
    of_lab(state.lab(), true, &mut all);
    for lab in catalog::LABS.iter().filter(|lab| lab.about().id != here) {
        of_lab(*lab, false, &mut all);
    }
    all
}

fn opens(lab: &dyn Lab) -> Entry {
    let about = lab.about();
    let entry = Entry::new(Kind::Lab, about.title, vec![Action::OpenLab(about.id)]);
    Entry { also: about.subtitle, ..entry }.told(about.summary)
}

/// The labs that answer a query, the best first; all of them for an empty one. A paper's title names its lab too.
pub fn labs(query: &str) -> Vec<&'static dyn Lab> {
    let asked = Asked::new(query);
    let told = |lab: &dyn Lab| format!("{} {}", lab.about().summary, lab.about().source);
    let fits = |lab: &'static dyn Lab| Some((asked.fit(&opens(lab).told(told(lab)))?, lab));
    let mut fitting: Vec<_> = catalog::LABS.iter().copied().filter_map(fits).collect();
    fitting.sort_by_key(|(fit, _)| *fit);
    fitting.into_iter().map(|(_, lab)| lab).collect()
}

fn lesson(lesson: &'static lessons::Lesson) -> Entry {
    let begin = Action::Lesson(Lesson::Begin(lesson.id.clone()));
    let entry = Entry::new(Kind::Lesson, lesson.title.as_str(), vec![begin]);
    Entry { also: lesson.path.as_str(), ..entry }.told(lesson.say.as_str())
}

/// The words, mistakes and settings of a lab: those of another one open it first.
fn of_lab(lab: &'static dyn Lab, here: bool, all: &mut Vec<Entry>) {
    let about = lab.about();
    let of = if here { "" } else { about.title };
    let open = |then: Vec<Action>| {
        let mut actions = if here { Vec::new() } else { vec![Action::OpenLab(about.id)] };
        actions.extend(then);
        actions
    };
    for (word, meaning) in lab.glossary() {
        if all.iter().any(|entry| entry.kind == Kind::Word && entry.label == *word && entry.told == *meaning)
        {
            continue;
        }
        let word = Entry { chosen: Chosen::Explains, of, ..Entry::new(Kind::Word, *word, Vec::new()) };
        all.push(word.told(*meaning));
    }
    // A program of one's own has its own mistakes.
    let runs_code = lab.code(&Parameters::defaults(lab.parameters())).is_some();
    for pothole in lab.potholes() {
        let set = Action::Edit(Edit::Parameter(pothole.set.to_owned()));
        let mut actions = open(vec![set, Action::ShowTab(Tab::Break)]);
        if runs_code && !here {
            actions[0] =
                Action::OpenText(format!("potholes 1\nlab {} {}\nshown 0s\n", about.id, about.revision));
        }
        let entry = Entry::new(Kind::Mistake, capital(pothole.title), actions);
        all.push(Entry { of, ..entry }.told(format!("Breaks: {}", pothole.breaks.join(", "))));
    }
    for parameter in lab.parameters().iter().filter(|parameter| !parameter.pothole) {
        let actions = open(vec![Action::ShowTab(Tab::Settings)]);
        let entry = Entry::new(Kind::Setting, capital(&parameter.id.replace('_', " ")), actions);
        all.push(Entry { of, ..entry }.told(parameter.doc));
    }
}

/// Every node and client, and what can be done to it.
fn actors_of(state: &State, all: &mut Vec<Entry>) {
    let fault = |label: String, command| Entry::new(Kind::Fault, label, vec![Action::Do(command)]);
    for actor in &state.playback.view().actors {
        let name = state.name_of(actor.id);
        let select = Action::Select(Selection::Actor(actor.id));
        all.push(Entry::new(Kind::Select, name.as_str(), vec![select]).told(actor.headline.as_str()));
        for key in [Key::Crash, Key::PauseNode, Key::Slow] {
            if let Some(command) = faults::one(key, actor, state.lab()) {
                let label = format!("{} {name}", faults::label(key, actor));
                all.push(Entry { also: also(key), ..fault(label, command) });
            }
        }
        if actor.id.is_node() {
            let cut = faults::cut_off(&[actor.id], state.playback.view());
            let verb = if matches!(cut, sim::Command::Mend(_)) { "Mend" } else { "Cut off" };
            all.push(Entry { also: also(Key::CutOff), ..fault(format!("{verb} {name}"), cut) });
            more_of(state, actor.id, &name, all);
        }
    }
}

fn more_of(state: &State, actor: ActorId, name: &str, all: &mut Vec<Entry>) {
    let groups = [
        faults::clock_choices(actor).into_iter().map(|choice| ("clock: ", choice)).collect::<Vec<_>>(),
        faults::disk_choices(actor).into_iter().map(|choice| ("disk: ", choice)).collect(),
        faults::more_choices(actor, state.lab()).into_iter().map(|choice| ("", choice)).collect(),
    ];
    for (group, choice) in groups.into_iter().flatten() {
        let label = format!("{name}, {group}{}", choice.label.to_lowercase());
        all.push(Entry::new(Kind::Fault, label, vec![Action::Do(choice.command)]));
    }
}

/// The entries that answer a query, the best first. A command in the run's own words, or a link, is an entry too.
pub fn found(state: &State, query: &str, all: &[Entry]) -> Vec<Entry> {
    let query = query.trim();
    let mut first = Vec::new();
    if looks_like_a_link(query) {
        let chosen = Chosen::Opens(query.to_owned());
        first.push(Entry { chosen, ..Entry::new(Kind::Link, "Open this run", Vec::new()) });
    } else if let Ok(command) = sim::command::parse(query)
        && state.playback.check(&command).is_ok()
    {
        first.push(Entry::new(Kind::Command, format!("Do: {command}"), vec![Action::Do(command)]));
    }
    let asked = Asked::new(query);
    let mut fitting: Vec<(Fit, &Entry)> =
        all.iter().filter_map(|entry| Some((asked.fit(entry)?, entry))).collect();
    if fitting.is_empty() && first.is_empty() {
        fitting.extend(all.iter().filter(|entry| asked.is_meant(entry)).map(|entry| (Fit::Meant, entry)));
    }
    if !query.is_empty() {
        fitting.sort_by_key(|(fit, entry)| (*fit, entry.kind, !entry.of.is_empty()));
    }
    first.extend(fitting.into_iter().map(|(_, entry)| entry.clone()));
    first.truncate(AT_MOST);
    first
}

fn looks_like_a_link(text: &str) -> bool {
    let holds_a_link = || run::pasted::link(text) != Err(run::pasted::NoLink::Missing);
    text.starts_with('#') || text.starts_with("http") || text.starts_with("potholes ") || holds_a_link()
}

/// How well an entry answers, the best first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fit {
    /// It is called so.
    Name,
    /// A name of it begins so.
    Begins,
    /// Each word begins one of its names' words.
    Words,
    /// Or one of what is told of it.
    Told,
    /// The letters are those its words begin with: `cl` is "Copy link".
    Initials,
    /// Something that is written almost so.
    Meant,
}

/// A query, taken apart.
struct Asked {
    words: Vec<String>,
    /// Its letters and figures without what stands between them: "split-brain" is "split brain".
    whole: String,
}

fn words_of(text: &str) -> impl Iterator<Item = String> {
    text.split(|character: char| !character.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}

impl Asked {
    fn new(query: &str) -> Self {
        let words: Vec<String> = words_of(query).collect();
        Self { whole: words.concat(), words }
    }

    fn fit(&self, entry: &Entry) -> Option<Fit> {
        if self.whole.is_empty() {
            return Some(Fit::Name);
        }
        let names = || std::iter::once(entry.label.as_str()).chain(entry.also.split(", "));
        let wholes: Vec<String> = names().map(|name| words_of(name).collect()).collect();
        if wholes.contains(&self.whole) {
            return Some(Fit::Name);
        }
        if wholes.iter().any(|name| name.starts_with(&self.whole)) {
            return Some(Fit::Begins);
        }
        let mut words: Vec<String> = names().flat_map(words_of).collect();
        if self.begin(&words) {
            return Some(Fit::Words);
        }
        words.extend(words_of(&entry.told).chain(words_of(entry.of)));
        if self.whole.len() > 2 && self.begin(&words) {
            return Some(Fit::Told);
        }
        is_initials(&self.whole, &entry.label).then_some(Fit::Initials)
    }

    /// Whether each word of the query begins one of these. A number may stand for a node: `2` for `n2`.
    fn begin(&self, words: &[String]) -> bool {
        let number = |word: &str, asked: &str| {
            asked.parse::<u16>().is_ok() && word.strip_prefix(['n', 'c']).is_some_and(|rest| rest == asked)
        };
        let begins = |asked: &String| words.iter().any(|word| word.starts_with(asked) || number(word, asked));
        self.words.iter().all(begins)
    }

    /// Whether each word of the query is one of its names' words but for a slip or two.
    fn is_meant(&self, entry: &Entry) -> bool {
        let names: Vec<String> = words_of(&entry.label).chain(words_of(entry.also)).collect();
        let slips = |asked: &str| usize::from(asked.len() > 3) + usize::from(asked.len() > 7);
        let near = |asked: &String| {
            names.iter().any(|name| strsim::osa_distance(name, asked) <= slips(asked) && !name.is_empty())
        };
        self.whole.len() > 3 && self.words.iter().all(near)
    }
}

/// Whether the letters are the beginnings of a label's words, in order.
fn is_initials(letters: &str, label: &str) -> bool {
    let mut left = letters;
    for word in words_of(label) {
        let same = left.chars().zip(word.chars()).take_while(|(asked, letter)| asked == letter);
        let taken: usize = same.map(|(asked, _)| asked.len_utf8()).sum();
        left = &left[taken..];
    }
    left.is_empty()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::state::store::Saved;

    fn state() -> State {
        let mut state = State::first(Saved::default());
        state.apply(Action::OpenLab("raft"));
        state.playback.show(sim::Moment::end_of(sim::Time::millis(1_000)));
        state
    }

    /// The labels and kinds that a query finds.
    fn ask(query: &str) -> Vec<(Kind, String)> {
        let state = state();
        found(&state, query, &entries(&state)).into_iter().map(|entry| (entry.kind, entry.label)).collect()
    }

    #[test]
    fn what_people_call_a_failure_opens_a_run_that_shows_it() {
        const NAMES: &[&str] = &[
            "failover",
            "split brain",
            "stale read",
            "lost update",
            "retry storm",
            "metastable",
            "thundering herd",
            "double charge",
            "clock skew",
            "distributed lock",
            "redlock",
            "fencing token",
            "zookeeper lock",
            "etcd lock",
            "redis",
            "postgres",
            "cassandra",
            "dynamodb",
            "etcd",
            "kafka",
            "acks=all",
            "min.insync.replicas",
            "unclean leader election",
            "exactly once",
            "github",
            "cloudflare",
        ];
        for name in NAMES {
            let mut state = state();
            let first = found(&state, name, &entries(&state)).into_iter().next();
            let first = first.unwrap_or_else(|| panic!("{name} finds nothing"));
            assert_eq!(first.kind, Kind::Failure, "{name} finds {} first", first.label);
            assert!(first.told.len() > 40, "{name}: {}", first.told);
            let Chosen::Does(actions) = first.chosen else { panic!("{name} opens nothing") };
            actions.into_iter().for_each(|action| state.apply(action));
            assert!(state.pace.moves(), "{name}: {} does not play", first.label);
        }
    }

    #[test]
    fn each_kind_of_thing_is_found_by_its_name() {
        for (query, kind, label) in [
            ("quorum", Kind::Word, "quorum"),
            ("siblings", Kind::Word, "siblings"),
            ("dynamo", Kind::Lab, "Dynamo"),
            ("two phase", Kind::Lab, "Two-phase commit"),
            ("undoing is not", Kind::Lesson, "Undoing is not rolling back"),
            ("crash 2", Kind::Fault, "Crash n2"),
            ("isolate n3", Kind::Fault, "Cut off n3"),
            ("election max", Kind::Setting, "Election max"),
            ("acknowledge before fsync", Kind::Mistake, "Acknowledge before fsync"),
            ("undo", Kind::Window, "Undo"),
            ("glossary", Kind::Window, "Words"),
            ("cassandar", Kind::Failure, "cassandra"),
        ] {
            let found = ask(query);
            let first = found.first().unwrap_or_else(|| panic!("{query} finds nothing"));
            if kind == Kind::Failure {
                assert_eq!(first.0, kind, "{query}: {first:?}");
            } else {
                assert_eq!(*first, (kind, label.to_owned()), "{query}");
            }
        }
        assert!(ask("zzzz nothing like it").is_empty());
        assert!(is_initials("coli", "Copy link") && !is_initials("colx", "Copy link"));
    }

    #[test]
    fn a_word_says_what_it_means_here_first() {
        let state = state();
        let found = found(&state, "quorum", &entries(&state));
        assert_eq!((found[0].of, &found[0].chosen), ("", &Chosen::Explains));
        assert!(found[0].told.contains("majority"), "{}", found[0].told);
        assert!(found.iter().any(|entry| entry.kind == Kind::Word && entry.of == "Dynamo"));
    }

    #[test]
    fn a_link_and_a_command_are_entries_of_their_own() {
        let state = state();
        assert_eq!(found(&state, "#1abc", &[])[0].chosen, Chosen::Opens("#1abc".to_owned()));
        assert_eq!(found(&state, "crash n2", &[])[0].kind, Kind::Command);
        for none in ["nothing like it", "isolate n3", "crash n33"] {
            assert!(found(&state, none, &[]).is_empty(), "{none}");
        }
    }

    #[test]
    fn what_another_lab_has_opens_that_lab() {
        let mut state = state();
        let found = found(&state, "sloppy quorum taken", &entries(&state));
        assert_eq!((found[0].kind, found[0].of), (Kind::Mistake, "Dynamo"));
        let Chosen::Does(actions) = found[0].chosen.clone() else { panic!("it does something") };
        actions.into_iter().for_each(|action| state.apply(action));
        assert_eq!(state.playback.run().lab_id(), "dynamo");
        assert_eq!(state.playback.run().parameters.changed(), ["fallbacks_count=on"]);
    }
}
