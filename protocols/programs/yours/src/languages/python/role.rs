//! Finds the role and the term that a program declares, in `self`, in nested objects or in properties.
//!
//! Looking never changes a run. A property that does more than return an attribute runs on a copy of the machine.
//!
//! The path to the role is cached, so reading it after an event takes a few lookups.

use super::host::{new_node_list, node_name};
use super::tree::TASK_CLASSES;
use crate::actors::fact::{DEFAULT_NODE_ROLE, role_from_name};
use crate::languages::rhai as lang;
use python::{Error, Host, Key, Limits, Location, Machine, Outside, Value, View};
use sim::prelude::{ActorId, Arc, Role};
use text::shorten;

/// The lab's names, followed by those of the Raft paper.
const ROLE: [Key; 2] = [Key::new("role"), Key::new("state")];
const TERM: [Key; 3] = [Key::new("term"), Key::new("current_term"), Key::new("currentTerm")];
/// Log entries and messages have a `term` too. One that is next to a vote is the node's own.
const VOTE: [Key; 3] = [Key::new("voted_for"), Key::new("votedFor"), Key::new("vote")];

const MAX_DEPTH: usize = 3;
const MAX_OBJECTS: usize = 32;
const MAX_ATTRIBUTES: usize = 200;
/// Until the role and the term are found, they are looked for after each of the first events, and then only now and then.
const EAGER_SEARCHES: u32 = 4;
const EVENTS_BETWEEN_SEARCHES: u32 = 32;
const PROPERTY_LIMITS: Limits = Limits { max_steps: 2_000, max_allocated_bytes: 64 << 10, max_live_bytes: 0 };

/// The attributes that lead from the node to an object.
pub(crate) type Path = Vec<Arc<str>>;

/// Keeps track of one node's role.
#[derive(Clone, Debug, Default)]
pub(super) struct RoleReader {
    /// The declared role and term after the latest event.
    pub role: Option<Role>,
    /// The object that has the role, once it has had one that the lab knows.
    role_owner: Option<Path>,
    term_owner: Option<Path>,
    event_count: u32,
    /// The interned string from which the role was last read, and that role. Most changes of state keep the role, and
    /// parsing it again would allocate.
    last_role: Option<(Value, Role)>,
}

impl RoleReader {
    /// Call this after each event, before [`Machine::end_event`]. Returns what else the role depends on, with a line or 0.
    pub fn update(&mut self, machine: &Machine, node: Value, host: PropertyHost) -> Option<(Outside, u32)> {
        self.event_count = self.event_count.wrapping_add(1);
        let must_search = self.term_owner.is_none()
            && (self.event_count <= EAGER_SEARCHES
                || self.event_count.is_multiple_of(EVENTS_BETWEEN_SEARCHES));
        if !must_search && !machine.is_dirty() {
            return None;
        }
        let mut attributes = Attributes::new(machine, host);
        if must_search {
            self.search(&mut attributes, node);
        }
        // A property called `state` may be slow, and have nothing to do with roles.
        attributes.may_run_code = self.role_owner.is_some();
        self.role = self.read(&mut attributes, node);

        let property = attributes.copy.and_then(|copy| copy.dependence().first);
        property.or(attributes.has_unknown_term.then_some((Outside::Randomness, 0)))
    }

    fn search(&mut self, attributes: &mut Attributes<'_>, node: Value) {
        let machine = attributes.machine;
        let objects = objects_within(machine, node);
        if self.role_owner.is_none() {
            let owner = objects.iter().find(|(_, object)| {
                self.role_of(attributes, *object).is_some_and(|role| role != DEFAULT_NODE_ROLE)
            });
            self.role_owner = owner.map(|(path, _)| path.clone());
        }
        let Some(role_owner) = &self.role_owner else { return };
        let has = |object: Value, names: &[Key]| machine.first_attribute(object, names).is_some();
        // The role's own object comes first, then the objects within it.
        let (near, far): (Vec<_>, Vec<_>) =
            objects.iter().partition(|(path, _)| path.starts_with(role_owner));
        let owner = near.into_iter().chain(far).find(|(path, object)| {
            let is_trusted = role_owner.starts_with(path) || has(*object, &TERM[1..]) || has(*object, &VOTE);
            is_trusted && has(*object, &TERM)
        });
        self.term_owner = owner.map(|(path, _)| path.clone());
    }

    fn read(&mut self, attributes: &mut Attributes<'_>, node: Value) -> Option<Role> {
        let machine = attributes.machine;
        let follow =
            |path: &[Arc<str>]| path.iter().try_fold(node, |object, name| machine.attribute(object, name));
        let role_owner = follow(self.role_owner.as_deref().unwrap_or_default())?;
        let role = self.role_of(attributes, role_owner)?;
        // A role that the lab does not know has no term.
        if role == DEFAULT_NODE_ROLE {
            return Some(role);
        }
        self.role_owner.get_or_insert_default();
        attributes.may_run_code = true;
        let term_owner = self.term_owner.as_deref().map_or(Some(role_owner), follow);
        let version = match term_owner.and_then(|owner| attributes.first(owner, &TERM)) {
            Some((_, Value::Int(term))) => term.unsigned_abs(),
            other => {
                attributes.has_unknown_term = other.is_some_and(|(machine, term)| machine.is_unknown(term));
                0
            }
        };
        Some(Role { version, ..role })
    }

    fn role_of(&mut self, attributes: &mut Attributes<'_>, object: Value) -> Option<Role> {
        let (machine, value) = attributes.first(object, &ROLE)?;
        let role = match self.last_role {
            Some((last, role)) if last == value => role,
            _ if matches!(machine.type_name(value), "dict" | "set") => return None,
            _ => match machine.view(value) {
                View::Str(name) | View::Enum { name, .. } => {
                    role_from_name(&shorten::to_fit(name, 16).to_ascii_lowercase(), 1)
                }
                _ => return None,
            },
        };
        self.last_role = machine.is_interned(value).then_some((value, role));
        Some(role)
    }
}

/// The node and the objects in its attributes, nearest first. Objects in containers do not count.
fn objects_within(machine: &Machine, node: Value) -> Vec<(Path, Value)> {
    let (mut found, mut next) = (vec![(Path::new(), node)], 0);
    while let Some((path, object)) = found.get(next).filter(|(path, _)| path.len() < MAX_DEPTH).cloned() {
        next += 1;
        let View::Instance { fields, .. } = machine.view(object) else { continue };
        for (name, value) in fields.into_iter().take(MAX_ATTRIBUTES) {
            if found.len() < MAX_OBJECTS
                && machine.is_plain_object(value)
                && !TASK_CLASSES.contains(&machine.type_name(value))
                && found.iter().all(|(_, known)| *known != value)
            {
                found.push(([&path[..], &[Arc::<str>::from(name)]].concat(), value));
            }
        }
    }
    found
}

impl super::PythonNode {
    /// The paths of the objects within the node, nearest first.
    pub fn nested_objects(&self) -> Vec<Path> {
        objects_within(&self.machine, self.instance).into_iter().skip(1).map(|(path, _)| path).collect()
    }

    /// The value of the nearest property with this name, if it is a number, a flag or a word.
    pub fn property(&self, name: &str, host: PropertyHost) -> Option<lang::Value> {
        let (machine, key) = (&self.machine, [Key::new(name)]);
        let (owner, member) = (objects_within(machine, self.instance).into_iter())
            .find_map(|(_, object)| Some((object, machine.first_attribute(object, &key)?)))?;
        machine.property_getter(member)?;
        let mut attributes = Attributes::new(machine, host);
        let (machine, value) = attributes.first(owner, &key)?;
        match machine.view(value) {
            View::Int(number) => Some(lang::Value::Int(number)),
            View::Bool(flag) => Some(lang::Value::Bool(flag)),
            View::Str(text) | View::Enum { name: text, .. } => Some(shorten::prefix(text, 100).into()),
            _ => None,
        }
    }
}

/// Reads attributes, including properties.
struct Attributes<'a> {
    machine: &'a Machine,
    host: PropertyHost,
    copy: Option<Machine>,
    may_run_code: bool,
    has_unknown_term: bool,
}

impl<'a> Attributes<'a> {
    fn new(machine: &'a Machine, host: PropertyHost) -> Self {
        Self { machine, host, copy: None, may_run_code: true, has_unknown_term: false }
    }

    /// The first of these attributes that `object` has, with the machine in which its value is valid. A property that raises an
    /// exception or takes too long has no value.
    fn first(&mut self, object: Value, names: &[Key]) -> Option<(&Machine, Value)> {
        let machine = self.machine;
        let member = machine.first_attribute(object, names)?;
        let Some(getter) = machine.property_getter(member) else { return Some((machine, member)) };
        if let Some(value) = machine.forwarded_value(getter, object) {
            return Some((machine, value));
        }
        if !self.may_run_code {
            return None;
        }
        let copy = self.copy.get_or_insert_with(|| machine.clone());
        copy.begin_event(PROPERTY_LIMITS);
        let value = copy.call(&mut self.host, getter, &[object]).ok()?;
        Some((&*copy, value))
    }
}

/// Tells a property which node it is on and what time it is, and allows nothing else.
#[derive(Clone, Copy)]
pub(crate) struct PropertyHost {
    pub me: ActorId,
    pub node_count: u16,
    pub monotonic_ns: i64,
}

impl Host for PropertyHost {
    fn print(&mut self, _: &str, _: Location<'_>) -> Result<(), Error> {
        Ok(())
    }

    fn random(&mut self) -> u64 {
        0
    }

    fn call(
        &mut self,
        machine: &mut Machine,
        name: &str,
        _: &[Value],
        at: Location<'_>,
    ) -> Result<Value, Error> {
        match name {
            "me" => node_name(machine, &[], self.me),
            "nodes" => new_node_list(machine, &[], self.node_count, None),
            "others" => new_node_list(machine, &[], self.node_count, Some(self.me)),
            "monotonic_ns" => {
                machine.note_dependence(Outside::Clock, at.line);
                Ok(Value::Int(self.monotonic_ns))
            }
            _ => Err(Error::unsupported("a property that Potholes reads cannot have effects")),
        }
    }
}
