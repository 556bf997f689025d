//! The map built-ins.

use super::callbacks::is_true;
use super::error::Outcome;
use super::machine::Machine;
use super::meter::check_length;
use super::scalars;
use super::value::{Function, Map, SCALAR_BYTES, Value};
use rhai::ImmutableString;
use std::sync::Arc;

impl Machine<'_> {
    /// Calls a built-in on a map, or returns `None` if there is none that takes these arguments.
    pub(super) fn map_builtin(
        &mut self,
        name: &str,
        receiver: &mut Value,
        arguments: &[Value],
    ) -> Outcome<Option<Value>> {
        let bytes = receiver.size().bytes;
        let Value::Map(map) = receiver else { return Ok(None) };
        if let [Value::Str(key), ..] = arguments {
            self.meter.scanned(key)?;
        }
        let length = map.keys().len();
        let result = match (name, arguments) {
            ("len", []) => Value::count(length),
            ("is_empty", []) => Value::Bool(length == 0),
            ("contains", [Value::Str(key)]) => Value::Bool(map.find(key).is_ok()),
            ("get", [Value::Str(key)]) => map.get(key).cloned().unwrap_or_default(),
            ("keys", []) => {
                self.meter.step(length as u64 / 2)?;
                map.keys().iter().cloned().map(Value::Str).collect::<Vec<_>>().into()
            }
            ("values", []) => {
                self.meter.step(length as u64 / 2)?;
                map.values().to_vec().into()
            }
            ("set", [Value::Str(key), value]) => {
                self.set_entry(map, key, value, true)?;
                Value::Unit
            }
            ("mixin" | "fill_with", [Value::Map(other)]) => {
                for (key, value) in other.iter() {
                    self.meter.scanned(key)?;
                    self.set_entry(map, key, value, name == "mixin")?;
                }
                Value::Unit
            }
            ("remove", [Value::Str(key)]) => match map.find(key) {
                Ok(index) => {
                    self.meter.moved(length - index)?;
                    Arc::make_mut(map).remove_at(index)
                }
                Err(_) => Value::Unit,
            },
            ("clear", []) => {
                *map = Arc::default();
                Value::Unit
            }
            ("map" | "filter" | "drain" | "retain", [Value::Function(callback)]) => {
                self.meter.allocate(bytes)?;
                self.map_callback(name, map, callback)?
            }
            ("to_json", []) => {
                self.meter.step(bytes / 4)?;
                let converted = scalars::to_dynamic(receiver).try_cast::<rhai::Map>().unwrap_or_default();
                let text = rhai::format_map_as_json(&converted);
                check_length(text.len())?;
                self.meter.created(text.as_str().into())?
            }
            _ => return Ok(None),
        };
        Ok(Some(result))
    }

    fn set_entry(
        &mut self,
        map: &mut Arc<Map>,
        key: &ImmutableString,
        value: &Value,
        overwrites: bool,
    ) -> Outcome<()> {
        self.meter.step(3)?;
        match map.find(key) {
            Ok(index) if overwrites => Arc::make_mut(map).update(index, |old| *old = value.clone()),
            Ok(_) => {}
            Err(index) => {
                self.meter.moved(map.keys().len() - index)?;
                self.meter.allocate(2 * SCALAR_BYTES)?;
                Arc::make_mut(map).insert_at(index, key.clone(), value.clone());
            }
        }
        Ok(())
    }

    fn map_callback(&mut self, name: &str, map: &mut Arc<Map>, callback: &Function) -> Outcome {
        let (mut accepted, mut rejected, mut bytes) = (Vec::new(), Vec::new(), 0);
        for index in 0..map.keys().len() {
            let key = map.keys()[index].clone();
            let leading = Some(Value::Str(key.clone()));
            let result = Arc::make_mut(map)
                .update(index, |value| self.call_on_item(callback, value, leading, None))?;
            if name == "map" {
                bytes += result.size().bytes;
                self.meter.check_bytes(bytes)?;
                accepted.push((key, result));
            } else {
                if is_true(&result) { &mut accepted } else { &mut rejected }
                    .push((key, map.values()[index].clone()));
            }
        }
        let (result, remaining) = if name == "retain" { (rejected, accepted) } else { (accepted, rejected) };
        if matches!(name, "drain" | "retain") {
            *map = Arc::new(remaining.into_iter().collect());
        }
        Ok(result.into_iter().collect::<Map>().into())
    }
}
