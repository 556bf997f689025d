//! QR codes, which let another device read a link from the screen.

use eframe::egui::{Color32, Rect, Role, Sense, Ui, pos2, vec2};
use qrcodegen::{QrCode, QrCodeEcc};

/// The width of the blank quiet zone around a QR code, in modules.
pub const QUIET_ZONE_MODULES: i32 = 4;

/// Encodes `text` as a QR code. Returns `None` if it is too long.
pub fn encode_qr(text: &str) -> Option<QrCode> {
    QrCode::encode_text(text, QrCodeEcc::Low).ok()
}

/// Paints a QR code at most `max_side` points wide, in black on white regardless of the theme.
pub fn show_qr_code(ui: &mut Ui, code: &QrCode, max_side: f32, accessible_name: &str) {
    let squares = code.size() + 2 * QUIET_ZONE_MODULES;
    // Use a whole number of points per module, because a camera needs sharp edges.
    let module_size = (max_side / squares as f32).floor().max(1.0);
    let (rect, response) =
        ui.allocate_exact_size(vec2(1.0, 1.0) * module_size * squares as f32, Sense::hover());
    super::set_accessible_name(ui, &response, Role::Image, accessible_name);
    ui.painter().rect_filled(rect, 0.0, Color32::WHITE);
    for y in 0..code.size() {
        for x in (0..code.size()).filter(|x| code.get_module(*x, y)) {
            let corner = pos2((x + QUIET_ZONE_MODULES) as f32, (y + QUIET_ZONE_MODULES) as f32) * module_size;
            let square = Rect::from_min_size(rect.min + corner.to_vec2(), vec2(module_size, module_size));
            ui.painter().rect_filled(square, 0.0, Color32::BLACK);
        }
    }
}
