//! The address of the history editor's page: `#history`, or `#history=HISTORY&model=MODEL`.

use lessons::history_editor::{History, Model};

const PAGE: &str = "history";
pub const TITLE: &str = "History editor";
pub const DESCRIPTION: &str = "Drag reads and writes, and see which consistency models still hold";

pub(crate) fn leads_to_editor(link: &str) -> bool {
    let rest = run::format::link::url_payload(link).strip_prefix(PAGE);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['=', '&']))
}

pub(super) fn format(history: &History, model: Model) -> String {
    format!("{PAGE}={}&model={}", history.to_link(), model.id())
}

/// The history and the model that a link names. As in other links, unknown options are ignored.
pub(super) fn parse(link: &str) -> Result<(Option<History>, Option<Model>), String> {
    let option = |name: &str| {
        let mut options = run::format::link::url_payload(link).split('&');
        options.find_map(|option| option.strip_prefix(name)?.strip_prefix('='))
    };
    let history = option(PAGE).map(History::from_link).transpose()?;
    let model = option("model").map(str::parse).transpose()?;
    Ok((history, model))
}
