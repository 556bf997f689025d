//! A node: a program, what it remembers, and what it waits for.

use super::data::{self, State};
use super::fact::{self, Fact};
use super::message::Message;
use super::program::Program;
use super::turn::{Deed, Done, Turn};
use super::{Context, Disk, Event, Timer, Write};
use rhai::{Dynamic, ImmutableString, Map};
use serde::Serialize;
use serde_json::Value as Json;
use sim::code::BadCode;
use sim::story::Role;
use sim::{ActorId, SyncId};
use std::sync::Arc;

/// Timers with names of their own.
const TIMERS: usize = 100;
/// Keys on a disk.
const KEYS: usize = 10_000;
/// So many steps of a program take about as long to compute as an event without one.
const STEPS_AN_EVENT: u64 = 20;

#[derive(Clone, Debug, Serialize)]
pub struct Node {
    pub state: State,
    /// The names of its timers: a timer is a place here.
    timers: Vec<Arc<str>>,
    /// What it says after this sync was asked for waits until it is done.
    syncing: Option<SyncId>,
    role: Role,
}

impl Node {
    pub fn start(disk: &Disk, time: u32, context: &mut Context<'_>) -> Self {
        let mut node =
            Self { state: State(Map::new().into()), timers: Vec::new(), syncing: None, role: fact::NODE };
        context.fact(Fact::Starts { time });
        let kept: Map = disk.iter().map(|(key, value)| ((&**key).into(), data::from_json(value))).collect();
        node.run("start", kept.into(), context);
        node
    }

    pub fn handle(&mut self, event: Event, context: &mut Context<'_>) {
        match event {
            Event::Message { from, message } => {
                let mut body = data::from_json(&Json::Object((*message.body).clone()));
                if let Ok(mut body) = body.as_map_mut() {
                    body.insert("src".into(), from.to_string().into());
                }
                self.run(if from.is_client() { "request" } else { "message" }, body, context);
            }
            Event::Timer(Timer::Own(place)) => {
                let name = self.timers.get(usize::from(place)).map(|name| ImmutableString::from(&**name));
                self.run("timer", name.unwrap_or_default().into(), context);
            }
            Event::Synced(sync) => {
                self.syncing.take_if(|last| *last == sync);
            }
            Event::DiskFailed { full } => sim::kit::disk_failed(full, context),
            Event::Timer(_) | Event::Verb { .. } => {}
        }
    }

    /// One event of the program: what it did, then what went wrong.
    fn run(&mut self, handler: &'static str, given: Dynamic, context: &mut Context<'_>) {
        context.work(context.settings().work);
        let ready = context.settings().program.clone();
        let outcome = ready.get().and_then(|program| self.run_program(program, handler, given, context));
        self.tell_role(context);
        if let Err(wrong) = outcome {
            context.fail(wrong.clone());
            context.fact(Fact::Fails { line: wrong.line, text: wrong.text.into() });
        }
    }

    fn run_program(
        &mut self,
        program: &Program,
        handler: &'static str,
        given: Dynamic,
        context: &mut Context<'_>,
    ) -> Result<(), BadCode> {
        let turn = Turn {
            me: context.me(),
            nodes: context.nodes(),
            now: i64::try_from(context.monotonic().0 / 1_000_000).unwrap_or(i64::MAX),
            draw: context.draw(),
            done: Vec::new(),
            was_used: false,
        };
        let (done, outcome) = program.run(handler, given, &mut self.state.0, turn);
        context.took(program.steps() / STEPS_AN_EVENT);
        done.into_iter().try_for_each(|done| self.act(done, program, context)).and(outcome)
    }

    fn act(
        &mut self,
        Done { line, deed }: Done,
        program: &Program,
        context: &mut Context<'_>,
    ) -> Result<(), BadCode> {
        let wrong = |text: String| Err(BadCode { line, column: 0, text });
        match deed {
            Deed::Send { to, body } => {
                let message = Message::of(body, program);
                context.note(|| format!("line {line} sends {} to {to}", sim::Message::label(&message)));
                self.send(to, message, context);
            }
            Deed::Set { name, after } => match self.timer(&name) {
                Some(timer) => context.set_timer(timer, after),
                None => {
                    return wrong(format!(
                        "a node has at most {TIMERS} timers: is there one with a new name each time?"
                    ));
                }
            },
            Deed::Cancel { name } => {
                if let Some(timer) = self.timer(&name) {
                    context.cancel_timer(timer);
                }
            }
            Deed::Write { key, value } => {
                if context.stored().len() >= KEYS && !context.stored().contains_key(&key) {
                    return wrong(format!("a disk has room for {KEYS} keys, and this would be one more"));
                }
                context.write(Write { key, value: Arc::new(value) });
            }
            Deed::Sync => self.syncing = Some(context.sync()),
            Deed::Say { text } => context.fact(Fact::Says { text: text.into(), line }),
        }
        Ok(())
    }

    fn send(&self, to: ActorId, message: Message, context: &mut Context<'_>) {
        match self.syncing {
            Some(sync) => context.send_after(sync, to, message),
            None => context.send(to, message),
        }
    }

    fn timer(&mut self, name: &Arc<str>) -> Option<Timer> {
        let place = self.timers.iter().position(|known| known == name).or_else(|| {
            let is_room = self.timers.len() < TIMERS;
            is_room.then(|| {
                self.timers.push(Arc::clone(name));
                self.timers.len() - 1
            })
        })?;
        u16::try_from(place).ok().map(Timer::Own)
    }

    /// A program that keeps `this.role`, and perhaps `this.term`, has it shown.
    fn tell_role(&mut self, context: &mut Context<'_>) {
        let now = {
            let Ok(state) = self.state.0.as_map_ref() else { return };
            let Some(role) = state.get("role").and_then(|role| role.clone().into_immutable_string().ok())
            else {
                return;
            };
            let term = state.get("term").and_then(|term| term.as_int().ok()).unwrap_or_default();
            fact::role(&role, term.unsigned_abs())
        };
        if now != self.role {
            self.role = now;
            context.fact(Fact::Becomes { role: now });
        }
    }

    pub fn role(&self) -> Role {
        self.role
    }
}
