//! Display titles for a figure's curves. A curve's name is a stable ID, which JSON and CSV exports use; charts show its title
//! instead.

use run::pictures::figure::{SimulatedCurve, compare};
use sim::Lab;
use sim::figure::{CurveDataSource, Figure};

use super::chart::{Chart, DataSourceByCurve};

/// The title of each curve of one figure.
pub struct CurveTitles {
    /// Pairs of a curve's stable name and its display title.
    titles_by_name: Vec<(String, String)>,
}

impl CurveTitles {
    /// Looks up the titles of a figure's reference curves and of the simulated curves in `simulated_curves`.
    pub fn new(lab: &dyn Lab, figure: &Figure, simulated_curves: &[SimulatedCurve]) -> Self {
        let with_title = |name: String| {
            let title = lab.names().current_wording(&name).into_owned();
            (name, title)
        };
        Self {
            titles_by_name: compare::curve_names(figure, simulated_curves)
                .into_iter()
                .map(with_title)
                .collect(),
        }
    }

    fn title_of<'a>(&'a self, name: &'a str) -> &'a str {
        self.titles_by_name.iter().find(|(known, _)| known == name).map_or(name, |(_, title)| title)
    }

    /// Returns `chart` and `sources` with each curve's stable name replaced by its display title. `sources` says where each
    /// reference curve's numbers come from.
    pub fn rename_curves_for_display<'a>(
        &'a self,
        mut chart: Chart<'a>,
        sources: DataSourceByCurve<'a>,
    ) -> (Chart<'a>, Vec<(&'a str, CurveDataSource)>) {
        for series in &mut chart.series {
            series.name = self.title_of(series.name);
        }
        (chart, sources.iter().map(|&(name, provenance)| (self.title_of(name), provenance)).collect())
    }
}
