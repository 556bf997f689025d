//! The map built-ins.

use super::callbacks::is_true;
use super::error::{BuiltinResult, EvalResult};
use super::evaluator::Evaluator;
use super::meter::check_string_length;
use super::rhai_builtins;
use super::value::{FnPointer, Map, SCALAR_SIZE_BYTES, Value};
use rhai::ImmutableString;
use std::sync::Arc;

impl Evaluator<'_> {
    /// Calls a built-in on a map, or returns `None` if there is none that takes these arguments.
    pub(super) fn call_map_builtin(
        &mut self,
        name: &str,
        receiver: &mut Value,
        args: &[Value],
    ) -> BuiltinResult {
        let bytes = receiver.size().bytes;
        let Value::Map(map) = receiver else { return Ok(None) };
        if let [Value::Str(key), ..] = args {
            self.meter.charge_string_scan(key)?;
        }
        let length = map.keys().len();
        let result = match (name, args) {
            ("len", []) => Value::from_usize(length),
            ("is_empty", []) => Value::Bool(length == 0),
            ("contains", [Value::Str(key)]) => Value::Bool(map.find_index(key).is_ok()),
            ("get", [Value::Str(key)]) => map.get(key).cloned().unwrap_or_default(),
            ("keys", []) => {
                self.meter.charge_steps(length as u64 / 2)?;
                map.keys().iter().cloned().map(Value::Str).collect::<Vec<_>>().into()
            }
            ("values", []) => {
                self.meter.charge_steps(length as u64 / 2)?;
                map.values().to_vec().into()
            }
            ("set", [Value::Str(key), value]) => {
                self.set_map_entry(map, key, value, true)?;
                Value::Unit
            }
            ("mixin" | "fill_with", [Value::Map(other)]) => {
                for (key, value) in other.iter() {
                    self.meter.charge_string_scan(key)?;
                    self.set_map_entry(map, key, value, name == "mixin")?;
                }
                Value::Unit
            }
            ("remove", [Value::Str(key)]) => match map.find_index(key) {
                Ok(index) => {
                    self.meter.charge_item_moves(length - index)?;
                    Arc::make_mut(map).remove_at(index)
                }
                Err(_) => Value::Unit,
            },
            ("clear", []) => {
                *map = Arc::default();
                Value::Unit
            }
            ("map" | "filter" | "drain" | "retain", [Value::Function(callback)]) => {
                self.meter.charge_allocation(bytes)?;
                self.call_map_callback(name, map, callback)?
            }
            ("to_json", []) => {
                self.meter.charge_steps(bytes / 4)?;
                let converted = rhai_builtins::to_dynamic(receiver).try_cast::<rhai::Map>();
                let text = rhai::format_map_as_json(&converted.unwrap_or_default());
                check_string_length(text.len())?;
                self.meter.charge_new_value(text.as_str().into())?
            }
            _ => return Ok(None),
        };
        Ok(Some(result))
    }

    fn set_map_entry(
        &mut self,
        map: &mut Arc<Map>,
        key: &ImmutableString,
        value: &Value,
        overwrites: bool,
    ) -> EvalResult<()> {
        self.meter.charge_steps(3)?;
        match map.find_index(key) {
            Ok(index) if overwrites => Arc::make_mut(map).update_value_at(index, |old| *old = value.clone()),
            Ok(_) => {}
            Err(index) => {
                self.meter.charge_item_moves(map.keys().len() - index)?;
                self.meter.charge_allocation(2 * SCALAR_SIZE_BYTES)?;
                Arc::make_mut(map).insert_at(index, key.clone(), value.clone());
            }
        }
        Ok(())
    }

    fn call_map_callback(&mut self, name: &str, map: &mut Arc<Map>, callback: &FnPointer) -> EvalResult {
        let (mut accepted, mut rejected, mut bytes) = (Vec::new(), Vec::new(), 0);
        for index in 0..map.keys().len() {
            let key = map.keys()[index].clone();
            let leading = Some(Value::Str(key.clone()));
            let result = Arc::make_mut(map).update_value_at(index, |value| {
                self.invoke_callback_on_item(callback, value, leading, None)
            })?;
            if name == "map" {
                bytes += result.size().bytes;
                self.meter.check_value_bytes(bytes)?;
                accepted.push((key, result));
            } else {
                let entries = if is_true(&result) { &mut accepted } else { &mut rejected };
                entries.push((key, map.values()[index].clone()));
            }
        }
        let (result, remaining) = if name == "retain" { (rejected, accepted) } else { (accepted, rejected) };
        if matches!(name, "drain" | "retain") {
            *map = Arc::new(remaining.into_iter().collect());
        }
        Ok(result.into_iter().collect::<Map>().into())
    }
}
