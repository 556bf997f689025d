//! Tells a run file from a link.

use super::{ExtractLinkError, extract_link};
use crate::{ParsedRun, Run};
use sim::LabList;

/// The result of parsing user input: either a complete run, or a link that has yet to be decoded.
pub enum RunOrLink {
    Run(Box<ParsedRun>),
    /// A link that encodes a run, reduced to its URL fragment. It starts with `#`.
    Link(String),
}

/// Parses the text as a run, or else extracts a link from it. The text is a file's contents or a command-line argument.
pub fn parse_run_or_link(text: &str, labs: &LabList) -> Result<RunOrLink, String> {
    let parse = || match Run::parse_checking_truncation(text, labs) {
        Ok(opened) => Ok(RunOrLink::Run(Box::new(opened))),
        Err(error) => Err(error.to_string()),
    };
    if crate::format::text_format::has_run_header(text) {
        return parse();
    }
    let trimmed = text.trim();
    match extract_link(text) {
        Ok(link) => Ok(RunOrLink::Link(link)),
        Err(ExtractLinkError::NoLinkFound) if trimmed.is_empty() => Err("the input is empty".to_owned()),
        Err(ExtractLinkError::NoLinkFound) if trimmed.starts_with("potholes") => parse(),
        // Opening a single word as a link gives the more precise error.
        Err(ExtractLinkError::NoLinkFound) if !trimmed.contains(char::is_whitespace) => {
            Ok(RunOrLink::Link(format!("#{}", crate::format::link::url_payload(trimmed))))
        }
        Err(ExtractLinkError::NoLinkFound) => {
            Err(format!("{}. A run file must start with “potholes 1”", ExtractLinkError::NoLinkFound))
        }
        Err(error) => Err(error.to_string()),
    }
}
