//! “One fault, many systems”: the page's choices and address, and the rows that it or a lesson's figure shows.

use actions::Page;
use run::pictures::lineup::{LineupRow, LineupSpec, MAX_SYSTEMS, SharedFault, System};
use run::pictures::scene::FigureContent;
use sim::Command;

use crate::State;
use crate::links::percent_encoding::{percent_decode, percent_encode};

const DEFAULT_ROWS: &str =
    "raft,chain,chain:topology=primary:sync_standbys=none,log,log:acks=1,dynamo,documents";
/// The number of computed rows that are remembered.
const MAX_CACHED_ROWS: usize = 4 * MAX_SYSTEMS;

pub struct Lineups {
    /// What the page compares.
    pub spec: LineupSpec,
    rows: Vec<(System, SharedFault, Result<LineupRow, String>)>,
}

fn default_spec() -> LineupSpec {
    let mut spec = LineupSpec::default();
    spec.set_option("rows", DEFAULT_ROWS).expect("the default rows are within the limit");
    spec
}

impl Default for Lineups {
    fn default() -> Self {
        Self { spec: default_spec(), rows: Vec::new() }
    }
}

impl Lineups {
    /// The row of `system`, once it has been computed.
    pub fn row(&self, system: &System, fault: SharedFault) -> Option<&Result<LineupRow, String>> {
        let known = self.rows.iter().find(|(other, other_fault, _)| (other, *other_fault) == (system, fault));
        known.map(|(.., row)| row)
    }

    /// The options that follow the page's name in its address.
    pub(crate) fn address_options(&self) -> String {
        if self.spec == default_spec() {
            return String::new();
        }
        format!("&fault={}&rows={}", self.spec.fault.id(), percent_encode(&self.spec.rows()))
    }

    /// Takes the page's choices from `link`.
    ///
    /// # Errors
    /// If an option has an invalid value. The others still apply.
    pub(crate) fn read_address(&mut self, link: &str) -> Result<(), String> {
        self.spec = default_spec();
        let options =
            run::format::link::url_payload(link).split('&').filter_map(|option| option.split_once('='));
        let mut own = options.filter(|(name, _)| matches!(*name, "fault" | "rows"));
        own.try_for_each(|(name, value)| self.spec.set_option(name, &percent_decode(value)))
    }
}

impl State {
    /// Opens the page with the open run's system first, and with the kind of fault that is nearest to its latest one.
    pub(crate) fn try_fault_on_other_systems(&mut self) {
        let mut spec = default_spec();
        let faults =
            self.outcome().into_iter().flat_map(|outcome| &outcome.steps).flat_map(|step| &step.faults);
        spec.fault = match faults.map(|timed| &timed.command).next() {
            Some(Command::Crash { .. }) => SharedFault::Crash,
            Some(Command::Pause { .. }) => SharedFault::Pause,
            Some(Command::Partition { groups, .. })
                if groups.iter().flatten().any(|who| who.actor().is_some_and(sim::ActorId::is_client)) =>
            {
                SharedFault::Split
            }
            _ => SharedFault::Partition,
        };

        // An address cannot hold a program, or a lab that an assignment defines.
        let run = self.playback.run();
        if run.parameters.code().is_none() && run.lab().definition().is_none() {
            let own = System::of(run);
            spec.systems.retain(|system| *system != own);
            spec.systems.insert(0, own);
        }
        self.lineups.spec = spec;
        self.show_page(Page::OneFault);
    }

    /// Computes one of the rows that are on screen and missing. Returns whether there was one.
    pub(crate) fn poll_lineups(&mut self) -> bool {
        let figures = self.scene().into_iter().flat_map(|scene| &scene.figures);
        let in_scene = figures.filter_map(|figure| match &figure.content {
            FigureContent::Systems(spec) => Some(spec),
            _ => None,
        });
        let shown = in_scene.chain((self.shown_page() == Some(Page::OneFault)).then_some(&self.lineups.spec));
        let mut wanted = shown.flat_map(|spec| spec.systems.iter().map(|system| (system, spec.fault)));
        let missing = wanted.find(|(system, fault)| self.lineups.row(system, *fault).is_none());
        let Some((system, fault)) = missing.filter(|_| crate::downloads::are_downloaded_texts_ready()) else {
            return false;
        };

        let system = system.clone();
        let row = run::on_demand::call(|| LineupRow::new(&system, fault, catalog::labs()));
        if self.lineups.rows.len() == MAX_CACHED_ROWS {
            self.lineups.rows.drain(..1);
        }
        self.lineups.rows.push((system, fault, row));
        true
    }
}
