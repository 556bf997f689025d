//! Everything that moves files into or out of the window.
//!
//! | module | files |
//! |-|-|
//! | `dropped` | those that are dropped on the window or chosen in a file picker |
//! | `local_lessons` | an author's lessons on disk, which are reloaded when they change |
//! | `program_folder` | a learner's program on disk, which is rerun when it changes |
//! | `hosted` | those beside the web page, and the submissions that go back to its server |
//! | `export` | pictures and logs of a run |
//! | `saving` | any file that the user saves or downloads |
//! | `persistence` | the state that is kept between visits |
//! | `eviction` | the backup that is offered if a browser may delete that state |
//! | `web_app` | the web app and the manual that come with the program |

pub(crate) mod dropped;
pub(crate) mod eviction;
pub mod export;
pub mod hosted;
#[cfg(not(target_arch = "wasm32"))]
pub mod local_lessons;
pub mod persistence;
#[cfg(not(target_arch = "wasm32"))]
pub mod program_folder;
mod saving;
pub mod teachers_key;
pub mod web_app;

pub use saving::{PlatformCapabilities, download_folder, platform_capabilities, save_user_file};
