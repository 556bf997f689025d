//! Turns a copied link into a full URL. The app itself knows only the part after `#`, because the desktop has no page URL.

use std::sync::{Arc, Mutex, PoisonError};

use eframe::egui;

/// An egui plugin that turns a copied run link into a full URL. The app copies only the encoded run, so the plugin puts the
/// page's address in front.
pub struct FullUrlPlugin {
    /// The text that turns a run link into a full URL: the page's URL followed by `#`, or by `?r=` if the server generates link
    /// previews for chat apps.
    pub link_prefix: String,
    /// The slot in which copied text is left for the user to copy manually. `Some` only on pages without HTTPS, which have no
    /// clipboard access.
    pub clipboard_fallback_text: Option<SharedClipboardFallbackText>,
}

/// A shared slot for text that the page should show for the user to copy manually because the clipboard is unavailable.
pub type SharedClipboardFallbackText = Arc<Mutex<Option<String>>>;

impl FullUrlPlugin {
    /// Returns the full URL if `text` is a bare run link, that is, an encoded run without the page's address in front. Returns
    /// `None` for any other text, including a URL.
    fn expand_bare_link_to_url(&self, text: &str) -> Option<String> {
        let bare = !text.is_empty() && !text.contains(['#', '/', ' ', '\n']);
        // Options such as an assignment or `&embed` may follow the run.
        let link = text.split('&').next().unwrap_or_default();
        (bare && run::Run::from_link(link, catalog::labs()).is_ok())
            .then(|| format!("{}{text}", self.link_prefix))
    }
}

impl egui::Plugin for FullUrlPlugin {
    fn debug_name(&self) -> &'static str {
        "full URLs"
    }

    fn output_hook(&mut self, _: &egui::Context, output: &mut egui::FullOutput) {
        for command in &mut output.platform_output.commands {
            if let egui::OutputCommand::CopyText(text) = command
                && let Some(url) = self.expand_bare_link_to_url(text)
            {
                *text = url;
            }
        }
        if let Some(manual_copy) = &self.clipboard_fallback_text {
            output.platform_output.commands.retain(|command| match command {
                egui::OutputCommand::CopyText(text) => {
                    *manual_copy.lock().unwrap_or_else(PoisonError::into_inner) = Some(text.clone());
                    false
                }
                _ => true,
            });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const PAGE: &str = "https://example.org/potholes/";

    /// The clipboard's contents after the app copies `text`.
    fn copied(text: &str) -> String {
        copied_to(text, None)
    }

    fn copied_to(text: &str, clipboard_fallback_text: Option<SharedClipboardFallbackText>) -> String {
        let ctx = egui::Context::default();
        ctx.add_plugin(FullUrlPlugin { link_prefix: format!("{PAGE}#"), clipboard_fallback_text });
        let mut arrived = String::new();
        for _ in 0..2 {
            let output = ctx.run_ui(egui::RawInput::default(), |ui| ui.ctx().copy_text(text.to_owned()));
            for command in &output.platform_output.commands {
                if let egui::OutputCommand::CopyText(text) = command {
                    arrived.clone_from(text);
                }
            }
            output.drop_without_applying_deltas();
        }
        arrived
    }

    #[test]
    fn a_link_becomes_an_address_that_opens() {
        let request = run::format::api::parse_request(r#"{"lab":"raft","seed":7}"#).unwrap();
        let playback = run::Playback::new(request.build_run(catalog::LABS).unwrap());
        let link = playback.shareable_link();
        let whole = copied(&link);
        assert_eq!(whole, format!("{PAGE}#{link}"));
        assert!(run::Run::from_link(&whole, catalog::LABS).is_ok());
        assert_eq!(copied(&whole), whole, "an address stays as it is");
        let given = format!("{link}&task=Stop%20it&goal=down%28n2%29");
        assert_eq!(copied(&given), format!("{PAGE}#{given}"), "an assignment");
    }

    #[test]
    fn without_a_clipboard_the_page_shows_it() {
        let by_hand = SharedClipboardFallbackText::default();
        assert_eq!(copied_to("n1 was elected", Some(Arc::clone(&by_hand))), "");
        assert_eq!(by_hand.lock().unwrap().take().as_deref(), Some("n1 was elected"));
    }

    #[test]
    fn other_text_is_copied_as_it_is() {
        for text in ["n1 was elected", "raft", "", "0", "potholes run raft --seed 7"] {
            assert_eq!(copied(text), text);
        }
    }
}
