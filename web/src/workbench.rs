//! Connects the page to the concrete Potholes app and to headless runs.

use crate::shell::Workbench;

/// The app that runs in the page.
pub type PotholesApp = window::App;

/// Creates the app. `link` is the URL fragment that the page was opened with, if any.
pub fn create_app(cc: &eframe::CreationContext<'_>, link: Option<&str>) -> PotholesApp {
    window::App::new(cc, link)
}

/// Simulates the run that the JSON `request` describes, without showing it in the app. Returns the result, or an error, as JSON.
pub fn simulate_json_request(request: &str) -> String {
    run::run_json_request(request, catalog::labs())
}

impl Workbench for window::App {
    fn link(&self) -> String {
        window::App::link_to_current_run(self)
    }

    fn state_json(&self) -> String {
        window::App::state_json(self)
    }

    fn address(&mut self) -> Option<String> {
        self.state_mut().remember_url_fragment()
    }

    fn open(&mut self, link: &str) {
        if let Err(error) = self.open_link(link) {
            self.state_mut().toasts.show_message(error);
        }
    }

    fn place(&self) -> u32 {
        self.state().browser_entry_index()
    }

    fn left_link(&self) -> Option<String> {
        self.state().previous_browser_entry_link()
    }

    fn go_to(&mut self, index: u32) -> bool {
        self.state_mut().go_to_browser_entry(index)
    }
}
