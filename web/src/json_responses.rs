//! The JSON responses of `window.potholes`. Each is one document with `"schema": 2`, including errors.
//!
//! Nothing here panics on input from a page or a teacher's script. An invalid request gets an error response.

use serde_json::{Value, json};

use crate::accessibility::{AccessibleNodes, CssRect};

/// The version of the JSON format in which the page's `window.potholes` API responds. Every response carries it as `"schema"`.
pub const JSON_SCHEMA_VERSION: u32 = 2;

/// An error response: `{"schema":1,"error":message}`.
pub fn error_json(message: &str) -> String {
    json!({ "schema": JSON_SCHEMA_VERSION, "error": message }).to_string()
}

/// A rectangle as `{"x","y","w","h"}` in CSS pixels, or `null`.
pub fn optional_rect_json(rect: Option<CssRect>) -> String {
    rect.map_or(Value::Null, rect_json).to_string()
}

fn rect_json(rect: CssRect) -> Value {
    json!({ "x": rect.x, "y": rect.y, "w": rect.width, "h": rect.height })
}

/// Encodes the accessibility nodes as JSON for `mirror.js`, which turns them into DOM elements for screen readers. IDs are
/// strings, because they have 64 bits and JavaScript's integers have 53. Positions are rounded to whole pixels, so that sub-pixel
/// movement does not update the DOM.
pub fn accessible_nodes_json(nodes: &AccessibleNodes, revision: u64) -> String {
    let all: Vec<Value> = nodes
        .in_reading_order
        .iter()
        .map(|node| {
            let at = node.bounds;
            let place = CssRect {
                x: at.x.round(),
                y: at.y.round(),
                width: at.width.round(),
                height: at.height.round(),
            };
            json!({
                "id": node.id.to_string(),
                "role": node.role,
                "name": node.name,
                "description": node.description,
                "value": node.value,
                "on": node.is_toggled_on,
                "enabled": node.enabled,
                "clickable": node.clickable,
                "focusable": node.focusable,
                "place": rect_json(place),
            })
        })
        .collect();
    let focus = nodes.focused_id.map(|id| id.to_string());
    json!({ "revision": revision, "nodes": all, "focus": focus, "live": nodes.live_region_text, "title": nodes.title }).to_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_one_document_whatever_it_quotes() {
        let answer: Value = serde_json::from_str(&error_json("no lab \"a\\\n\"")).unwrap();
        assert_eq!(answer, json!({ "schema": 2, "error": "no lab \"a\\\n\"" }));
    }

    #[test]
    fn a_place_is_four_numbers_and_nowhere_is_null() {
        let at = CssRect { x: 1.0, y: 2.5, width: 44.0, height: 20.0 };
        assert_eq!(optional_rect_json(Some(at)), r#"{"h":20.0,"w":44.0,"x":1.0,"y":2.5}"#);
        assert_eq!(optional_rect_json(None), "null");
    }

    #[test]
    fn numbers_of_nodes_survive_javascript() {
        let nodes_read = AccessibleNodes { focused_id: Some(u64::MAX), ..AccessibleNodes::default() };
        let answer: Value = serde_json::from_str(&accessible_nodes_json(&nodes_read, 7)).unwrap();
        assert_eq!(answer["focus"], json!("18446744073709551615"));
        assert_eq!(answer["revision"], json!(7));
    }
}
