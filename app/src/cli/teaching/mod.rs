//! The commands that check lessons, and hand out, collect and grade assignments.

pub(crate) mod card_content;
pub(crate) mod grade;
pub(crate) mod handout;
pub(crate) mod lessons;
pub(crate) mod link_previews;
pub(crate) mod serve;
pub(crate) mod worker;
