//! Links that name what they open instead of containing it, such as `#lab=spanner` and `#lesson=undoing.2`.

use std::path::Path;

use console::{CliError, truncate_for_error_message};
use run::Run;
use state::State;
use state::links::link_params::ParsedLinkParams;

/// What such a link opens.
pub(super) enum Address {
    /// A lab, a built-in lesson's step or a problem, with the run that it starts from.
    Run(Box<Run>),
    /// The history editor, which has no run.
    HistoryEditor,
    /// A list, such as that of the labs, or a link of options alone, such as `#present`.
    Page,
    /// A lesson or an assignment in a file beside the web page.
    HostedFile(String),
}

impl Address {
    /// Returns `None` for a file, and for a link that contains a run, a lesson or an assignment. Fails if the link leads nowhere.
    pub fn parse(file_or_link: &str) -> Result<Option<Self>, CliError> {
        let payload = run::format::link::url_payload(file_or_link);
        let is_named = file_or_link.contains('#') && payload.starts_with(char::is_alphabetic);
        if !is_named
            || Path::new(file_or_link).exists()
            || Run::from_link(file_or_link, catalog::labs()).is_ok()
        {
            return Ok(None);
        }

        let linked = ParsedLinkParams::parse(file_or_link);
        if linked.text.is_some() || linked.assignment.is_some() || linked.wrong.is_some() {
            return Ok(None);
        }
        let lesson = linked.lesson.map(|(name, _)| name);
        if let Some(file) = linked.file.or(lesson.filter(|name| name.ends_with(".md"))) {
            return Ok(Some(Self::HostedFile(file)));
        }

        let mut state = State::at_welcome_screen(Default::default());
        (state.lesson, state.saved.layout.first) = (None, false);
        state.open_link_or_run_text(file_or_link).map_err(CliError::Other)?;
        Ok(match &state.assignment {
            _ if state.shown_history_page().is_some() => Some(Self::HistoryEditor),
            _ if state.shown_page().is_some() => Some(Self::Page),
            Some(open) => {
                open.definition().given.as_ref().map(|given| Self::Run(Box::new(given.run.clone())))
            }
            None if state.lesson.is_none() && state.run_navigation_index() == 0 => Some(Self::Page),
            None => Some(Self::Run(Box::new(state.playback.run().clone()))),
        })
    }

    /// Fails unless the desktop app can open it.
    pub fn check_is_local(&self) -> Result<(), CliError> {
        let Self::HostedFile(name) = self else { return Ok(()) };
        Err(CliError::Other(format!(
            "this link opens the file “{}” from a web server. Open the link in a browser, or download that file and pass it instead",
            truncate_for_error_message(name)
        )))
    }

    /// The run that it starts from, or what to do instead if it has none.
    pub fn into_run(self) -> Result<Run, CliError> {
        self.check_is_local()?;
        let subject = match self {
            Self::Run(run) => return Ok(*run),
            Self::HistoryEditor => "the history editor, which shows its verdicts,",
            Self::Page | Self::HostedFile(_) => "a page of the app",
        };
        Err(CliError::Other(format!(
            "this link opens {subject} and has no run. Open it with `potholes \"LINK\"`, or draw it with \
             `potholes picture --open \"LINK\" -o picture.png`"
        )))
    }
}
