//! Distances, radii and line widths, in points. Spacing follows a 4-point grid.

/// The gap between closely related items.
pub const TIGHT_GAP: f32 = 4.0;
/// The standard gap between neighbouring items.
pub const STANDARD_GAP: f32 = 8.0;
/// The gap between groups, and the padding inside a card.
pub const WIDE_GAP: f32 = 16.0;
/// The gap between the sections of a panel.
pub const SECTION_GAP: f32 = 24.0;
/// The padding inside a side panel.
pub const PANEL_MARGIN: i8 = 16;

/// The height of the top bar.
pub const TOP_BAR_HEIGHT: f32 = 44.0;
/// The height of a list row.
pub const ROW_HEIGHT: f32 = 26.0;
/// The height of a control for mouse input.
pub const CONTROL_HEIGHT: f32 = 30.0;
/// The height of a control for touch input. No touch target is smaller than 40 points.
pub const TOUCH_CONTROL_HEIGHT: f32 = 44.0;
/// The height of an extra-tall button, such as the main button on the welcome screen.
pub const LARGE_CONTROL_HEIGHT: f32 = 44.0;

/// The corner radius of a control.
pub const CONTROL_CORNER_RADIUS: u8 = 6;
/// The corner radius of a card.
pub const CARD_CORNER_RADIUS: u8 = 10;

/// The width of a divider or other thin line.
pub const HAIRLINE_WIDTH: f32 = 1.0;
/// The standard stroke width for lines that convey information, such as an operation's outline, as opposed to dividers.
pub const LINE_WIDTH: f32 = 1.5;
/// The stroke width, in points, of the ring around a leader node, and of the outline of a selected or focused element.
pub const HIGHLIGHT_RING_STROKE_WIDTH: f32 = 2.5;
/// The stroke width of the ring that shows a node's role, for nodes drawn with a radius of 30 points or more.
pub const LARGE_ROLE_RING_STROKE_WIDTH: f32 = 3.5;

/// The size of an icon within a line of text.
pub const SMALL_ICON_SIZE: f32 = 14.0;
/// The standard icon size.
pub const ICON_SIZE: f32 = 16.0;
/// The size of an icon that is a button by itself.
pub const LARGE_ICON_SIZE: f32 = 20.0;

/// The preferred width of a column of text.
pub const TEXT_COLUMN_WIDTH: f32 = 288.0;
/// The inspector's width.
pub const INSPECTOR_WIDTH: f32 = 288.0;
/// The smallest width, in points, that the program editor is given by default. The user can still drag the editor narrower.
pub const MIN_EDITOR_WIDTH: f32 = 460.0;
