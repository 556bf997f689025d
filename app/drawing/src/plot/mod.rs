//! Charts: time series of one run ([`time_series`]), and results aggregated over many runs ([`chart`]).
//!
//! They are painted here rather than by a plotting library for two reasons. A run's charts share the timeline's axis (even
//! when it is spaced by event), gestures and playhead, and every curve needs a name for screen readers.
//!
//! | module | contents |
//! |-|-|
//! | [`scale`] | linear and logarithmic axes with round ticks |
//! | [`line_style`] | solid, dashed and stepped lines, with gaps |
//! | [`time_series`] | a stack of time series charts for one run |
//! | [`chart`] | a standalone chart with axes, legend and tooltip |

pub mod chart;
pub(crate) mod chart_painter;
pub(crate) mod line_style;
pub(crate) mod scale;
pub mod time_series;
