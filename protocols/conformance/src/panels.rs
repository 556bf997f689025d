//! Checks that a scene can ask for each of a lab's panels, and that their arrows agree with the trace.

use run::pictures::scene::PanelSpec;
use run::search::randomize::randomized_run;
use run::{Playback, Run};
use sim::lab::Lab;
use sim::trace::timeline_data::MessageOutcome;
use sim::whiteboard::{Diagram, ItemStyle, LaneArrow, Panel, Swimlanes};
use sim::{RunPosition, Time};

use crate::run_helpers::high_chaos_run;
use crate::test_depth::select_by_test_depth;

/// Checks a lab's panels at several moments of seeded runs under random faults.
pub fn check_panels(lab: &'static dyn Lab) {
    for seed in 0..select_by_test_depth(3, 40) {
        let mut run = high_chaos_run(lab).with_seed(seed);
        run.end = Time::millis(select_by_test_depth(4_000, 20_000));
        // Random settings may make a lab idle, so the first run keeps the defaults.
        check_run(if seed == 0 { run } else { randomized_run(&run, seed) });
    }
}

fn check_run(run: Run) {
    let times = [1, 2, 3, 4, 5, 6, 7].map(|seventh| Time(run.end.0 / 7 * seventh));
    let mut playback = Playback::new(run);
    // The way back shows whether a picture takes a message's fate from the future.
    for time in times.into_iter().chain([times[3], times[0]]) {
        playback.jump_to(RunPosition::end_of(time));
        while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
        if let Err(problem) = check_moment(&playback) {
            panic!("{problem}\n{}", playback.run().to_text(Some(playback.shown_moment()), None));
        }
    }
}

fn check_moment(playback: &Playback) -> Result<(), String> {
    let mut panels = playback.overview_diagrams().map_or(Vec::new(), |picture| picture.panels.clone());
    for (index, panel) in panels.iter().enumerate() {
        if panel.id.is_empty() || panels[..index].iter().any(|other| other.id == panel.id) {
            return Err(format!("the panel “{}” has no ID of its own", panel.title));
        }
    }
    for Panel { id, .. } in playback.panels() {
        panels.push(playback.panel(&PanelSpec { id, ..PanelSpec::default() })?);
    }
    panels.iter().try_for_each(|panel| check_arrows(playback, panel))
}

/// Checks that each arrow of a panel is either a mere line, or a traced message with its ends, times and fate.
fn check_arrows(playback: &Playback, panel: &Panel) -> Result<(), String> {
    let Diagram::Lanes(lanes) = &panel.diagram else { return Ok(()) };
    for arrow in lanes.arrows.iter().filter(|arrow| !arrow.item.is_bare) {
        if let Some(fault) = find_fault(playback, lanes, arrow) {
            return Err(format!("an arrow in the panel “{}” {fault}: {arrow:?}", panel.id));
        }
    }
    Ok(())
}

fn find_fault(playback: &Playback, lanes: &Swimlanes, arrow: &LaneArrow) -> Option<&'static str> {
    let now = playback.shown_moment().at;
    let traced = arrow.item.message.and_then(|id| playback.trace().timeline.arrow(id));
    let Some(message) = traced.filter(|message| message.sent <= now) else {
        return Some("is no traced message");
    };

    // A lane without an actor stands for several clients.
    let is_lane_of = |lane: usize, actor: sim::ActorId| {
        lanes
            .lanes
            .get(lane)
            .is_some_and(|lane| lane.heading.actor().map_or(actor.is_client(), |own| own == actor))
    };
    let fate = if message.ended > now { MessageOutcome::InFlight } else { message.end };
    let is_fate_shown = match arrow.item.style {
        ItemStyle::Pending => fate == MessageOutcome::InFlight,
        ItemStyle::Down => fate.is_lost(),
        _ => fate == MessageOutcome::Delivered,
    };
    if !is_lane_of(arrow.from.0, message.from) || !is_lane_of(arrow.to.0, message.to) {
        Some("has the wrong ends")
    } else if (arrow.from.1, arrow.to.1) != (message.sent, message.ended.min(now)) {
        Some("has the wrong times")
    } else {
        (!is_fate_shown).then_some("has the wrong fate")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_arrow_that_disagrees_with_the_trace_is_noticed() {
        let lab = *catalog::LABS.iter().find(|lab| lab.about().id == "pbft").unwrap();
        let mut playback = Playback::new(Run::new(lab));
        playback.jump_to(RunPosition::end_of(Time::millis(1_000)));
        while playback.advance_seek_and_checks(100_000) != run::PlaybackProgress::Done {}
        let panel = playback.panel(&PanelSpec { id: "phases".to_owned(), ..PanelSpec::default() }).unwrap();
        let Diagram::Lanes(lanes) = &panel.diagram else { panic!("the phases have no lanes") };
        let fault_after = |falsify: fn(&mut LaneArrow)| {
            let mut arrow = lanes.arrows[0].clone();
            falsify(&mut arrow);
            find_fault(&playback, lanes, &arrow)
        };

        assert_eq!(fault_after(|_| {}), None);
        assert_eq!(fault_after(|arrow| arrow.item.message = None), Some("is no traced message"));
        assert_eq!(fault_after(|arrow| arrow.from.0 = arrow.to.0), Some("has the wrong ends"));
        assert_eq!(fault_after(|arrow| arrow.from.1 = Time::ZERO), Some("has the wrong times"));
        assert_eq!(fault_after(|arrow| arrow.item.style = ItemStyle::Down), Some("has the wrong fate"));
    }
}
