//! The panels around the canvas. Each paints the state it is given and reports user input as actions. None modifies the run.
//!
//! | module | shows |
//! |-|-|
//! | [`top_bar`] | the top bar: lab, playback controls, clock, verdict badges, search |
//! | [`chips`], [`branches`] | active faults and Undo; the run's branches |
//! | [`failure_forecast`] | the point of no return |
//! | [`lesson`], [`shopping_lists`] | the lesson; the items that each node has stored |
//! | [`inspector`], [`verdict`] | the selection; the verdict and its proof |
//! | `guarantees` | every guarantee with its definition and status; the coverage goals |
//! | [`commands`], [`settings`], [`client`] | the run's commands; its settings; manual requests |
//! | [`code`] | the program that the nodes run |
//! | [`source`] | the Rust code behind a rule or a pothole |
//! | [`violation_search`] | the search for a run that violates a guarantee |
//! | [`command_palette`], [`run_until`], [`export`], [`pages`] | modal dialogs and pages |
//! | [`comparison`] | the comparison with a second run |
//! | [`run_summary`], [`lecture`] | the story of a shared run; a lecture's captions |
//! | [`home`] | the home page |
//! | [`assignment`], [`submission`] | creating, reading and submitting assignments |
//! | `practice`, `problem` | a practice problem's clues and debrief; the page of a design brief or an incident |
//! | [`consistency_models`] | the map of consistency models |
//! | [`history`] | a history imported from a file |
//! | [`welcome`] | the welcome screen |
//! | [`toasts`] | notifications |
//! | [`loading`] | the notice for text that has not been downloaded yet |

pub mod assignment;
pub mod branches;
pub mod chips;
pub mod client;
pub mod code;
pub mod command_palette;
pub mod commands;
pub mod comparison;
pub mod consistency_models;
pub(crate) mod exercise;
pub mod export;
pub mod failure_forecast;
pub mod figures;
mod guarantees;
mod hints;
pub mod history;
pub mod home;
pub mod inspector;
mod keyboard_focus;
pub mod lecture;
pub mod lesson;
pub mod loading;
mod notes;
pub mod pages;
mod practice;
pub(crate) mod problem;
mod progress_file;
mod prose;
mod recap;
pub mod rules;
pub mod run_summary;
pub mod run_until;
pub(crate) mod selection_card;
pub mod settings;
pub mod shopping_lists;
pub mod source;
mod story;
pub mod submission;
pub(crate) mod things_to_try;
pub(crate) mod time_controls;
pub mod toasts;
pub mod top_bar;
pub mod verdict;
pub mod violation_search;
pub mod welcome;

crate::deprecated::aliases!(panels);
