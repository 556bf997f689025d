//! Values. Cloning one takes constant time; arrays and maps are copied when a shared one is changed.

pub use super::chunked_array::Array;
use rhai::{Dynamic, ImmutableString};
use std::sync::Arc;

/// The size of a number, in bytes, as the memory limits count it. A string or a map key counts as this much plus its text. The
/// figure approximates real memory use, but is the same on every platform.
pub const SCALAR_SIZE_BYTES: u64 = 32;
const ARRAY_OVERHEAD_BYTES: u64 = 64;
const MAP_OVERHEAD_BYTES: u64 = 128;
/// [`Value::deduplicate_against`] shares parts of a changed value with its earlier version only if the value is larger than this
/// many bytes.
const DEDUPLICATION_THRESHOLD_BYTES: u64 = 2_048;

/// A dynamically typed value in the learner's program.
#[derive(Clone, Debug, Default)]
pub enum Value {
    #[default]
    Unit,
    Bool(bool),
    Int(i64),
    /// Only a Python node's disk and state have floats. A Rhai program never sees one.
    Float(f64),
    Char(char),
    Str(ImmutableString),
    Array(Arc<Array>),
    Map(Arc<Map>),
    Function(Arc<FnPointer>),
    /// A reference to a variable that a closure has captured, as an index into the evaluator's `captured_values`. It replaces the
    /// variable's own value and is stored in the closure's bound arguments, so that both share one value. It occurs nowhere else.
    CapturedVariable(usize),
    /// A range, a blob or an iterator, which only Rhai's built-ins look into.
    Opaque(Arc<OpaqueRhaiValue>),
}

/// A value's memory footprint and nesting depth, counted as if none of its parts were shared.
#[derive(Clone, Copy, Debug, Default)]
pub struct ValueSize {
    pub bytes: u64,
    /// An upper bound on how deeply containers are nested in the value. Removing an item does not lower it, but
    /// [`Value::recompute_depth`] makes it exact.
    pub depth: u32,
    /// How many functions and opaque values it contains. These cannot be stored or sent.
    pub unserializable_count: u64,
    /// How many [`Value::Char`] values this value contains. The characters inside strings do not count. A `Char` turns into a
    /// string when it is stored or sent.
    pub char_typed_value_count: u64,
}

impl ValueSize {
    pub(super) fn sum_of(items: &[Value]) -> ValueSize {
        let mut total = ValueSize::default();
        items.iter().for_each(|item| total.add_item(item.size()));
        total
    }

    /// Applies `change` to one of the items counted in this total, and updates the total.
    pub(super) fn mutate_item_tracking_size<T>(
        &mut self,
        item: &mut Value,
        change: impl FnOnce(&mut Value) -> T,
    ) -> T {
        self.remove_item(item.size());
        let result = change(item);
        self.add_item(item.size());
        result
    }

    pub(super) fn add_item(&mut self, item_size: ValueSize) {
        self.bytes += item_size.bytes;
        self.unserializable_count += item_size.unserializable_count;
        self.char_typed_value_count += item_size.char_typed_value_count;
        self.depth = self.depth.max(item_size.depth);
    }

    pub(super) fn remove_item(&mut self, item_size: ValueSize) {
        self.bytes -= item_size.bytes;
        self.unserializable_count -= item_size.unserializable_count;
        self.char_typed_value_count -= item_size.char_typed_value_count;
    }

    /// Given the total size of a container's items, returns the size of the container: `overhead` bytes larger and one level
    /// deeper.
    fn with_overhead(self, overhead: u64) -> ValueSize {
        ValueSize { bytes: self.bytes + overhead, depth: self.depth + 1, ..self }
    }
}

impl Value {
    pub fn size(&self) -> ValueSize {
        let flat = |extra: usize, unserializable_count| ValueSize {
            bytes: SCALAR_SIZE_BYTES + extra as u64,
            unserializable_count,
            ..ValueSize::default()
        };
        match self {
            Value::Str(text) => flat(text.len(), 0),
            Value::Char(_) => ValueSize { char_typed_value_count: 1, ..flat(0, 0) },
            Value::Array(array) => array.contents_size().with_overhead(ARRAY_OVERHEAD_BYTES),
            Value::Map(map) => map.contents_size.with_overhead(MAP_OVERHEAD_BYTES + map.total_key_bytes),
            Value::Function(function) => {
                let overhead = ARRAY_OVERHEAD_BYTES + function.name.len() as u64;
                let size = function.bound_arguments.contents_size().with_overhead(overhead);
                ValueSize { unserializable_count: size.unserializable_count + 1, ..size }
            }
            Value::Opaque(value) => flat(value.heap_bytes, 1),
            _ => flat(0, 0),
        }
    }

    /// Recomputes the cached nesting depth, which can be too high after items were removed. This is expensive, because it copies
    /// every nested container that is shared with another value.
    pub fn recompute_depth(&mut self) {
        let array = match self {
            Value::Array(array) => Arc::make_mut(array),
            Value::Function(function) => &mut Arc::make_mut(function).bound_arguments,
            Value::Map(map) => {
                let map = Arc::make_mut(map);
                map.values.iter_mut().for_each(Value::recompute_depth);
                map.contents_size = ValueSize::sum_of(&map.values);
                return;
            }
            _ => return,
        };
        let mut items = array.splice(0..array.len(), Vec::new());
        items.iter_mut().for_each(Value::recompute_depth);
        *array = items.into();
    }

    /// Returns a copy of `self` that shares its unchanged parts with `older`, an earlier version of it. Returns `None` if the two
    /// are equal. The copy comes with the bytes that it needs in addition to `older`, a count that does not depend on what the
    /// two already shared.
    pub fn deduplicate_against(&self, older: &Value) -> Option<(Value, u64)> {
        let (mut added, mut replaced) = (0, Vec::new());
        let mut rebase_item = |index: usize, item: &Value, older: Option<&Value>| {
            let (rebased, bytes) = match older {
                Some(older) if item.is_identical(older) => return,
                Some(older) => item.deduplicate_against(older).unwrap_or_else(|| (older.clone(), 0)),
                None => (item.clone(), item.size().bytes),
            };
            added += bytes;
            replaced.extend((!rebased.is_identical(item)).then_some((index, rebased)));
        };
        let (length, has_same_shape, new_key_bytes) = match (self, older) {
            _ if self.is_identical(older) => return None,
            (Value::Str(new), Value::Str(old)) if new == old => return None,
            (Value::Array(new), Value::Array(old)) => {
                new.possibly_differing_indices(old)
                    .for_each(|index| rebase_item(index, &new[index], old.get(index)));
                (new.len(), new.len() == old.len(), 0)
            }
            (Value::Map(new), Value::Map(old)) => {
                for (index, item) in new.values.iter().enumerate() {
                    rebase_item(index, item, old.values.get(index));
                }
                let has_same_keys = new.keys == old.keys;
                (new.values.len(), has_same_keys, if has_same_keys { 0 } else { new.total_key_bytes })
            }
            _ => return Some((self.clone(), self.size().bytes)),
        };
        if added == 0 && has_same_shape {
            return None;
        }
        let mut rebased = self.clone();
        if self.size().bytes <= DEDUPLICATION_THRESHOLD_BYTES {
            return Some((rebased, self.size().bytes));
        }
        for (index, item) in replaced {
            match &mut rebased {
                Value::Array(array) => Arc::make_mut(array).update_item_at(index, |old| *old = item),
                Value::Map(map) => Arc::make_mut(map).update_value_at(index, |old| *old = item),
                _ => {}
            }
        }
        if let (Value::Map(new), Value::Map(old)) = (&mut rebased, older)
            && has_same_shape
            && !Arc::ptr_eq(&new.keys, &old.keys)
        {
            Arc::make_mut(new).keys = Arc::clone(&old.keys);
        }
        Some((rebased, added + new_key_bytes + ARRAY_OVERHEAD_BYTES + SCALAR_SIZE_BYTES / 2 * length as u64))
    }

    /// Whether the two are the same scalar or the same allocation.
    fn is_identical(&self, other: &Value) -> bool {
        match (self, other) {
            (Value::Unit, Value::Unit) => true,
            (Value::Bool(a), Value::Bool(b)) => a == b,
            (Value::Int(a), Value::Int(b)) => a == b,
            (Value::Float(a), Value::Float(b)) => a.to_bits() == b.to_bits(),
            (Value::Str(a), Value::Str(b)) => a.ptr_eq(b),
            (Value::Array(a), Value::Array(b)) => Arc::ptr_eq(a, b),
            (Value::Map(a), Value::Map(b)) => Arc::ptr_eq(a, b),
            _ => false,
        }
    }

    /// Whether this is an array, a map or a function pointer, whose contents are copied on write.
    pub fn is_container(&self) -> bool {
        matches!(self, Value::Array(_) | Value::Map(_) | Value::Function(_))
    }

    /// The type's name, as Rhai's `type_of` gives it.
    pub fn type_name(&self) -> &'static str {
        match self {
            Value::Unit | Value::CapturedVariable(_) => "()",
            Value::Bool(_) => "bool",
            Value::Int(_) => "i64",
            Value::Float(_) => "float",
            Value::Char(_) => "char",
            Value::Str(_) => "string",
            Value::Array(_) => "array",
            Value::Map(_) => "map",
            Value::Function(_) => "Fn",
            Value::Opaque(value) => super::engine::type_name(value),
        }
    }

    pub fn as_map(&self) -> Option<&Map> {
        if let Value::Map(map) = self { Some(map) } else { None }
    }

    pub fn as_str(&self) -> Option<&str> {
        if let Value::Str(text) = self { Some(text) } else { None }
    }

    pub fn as_int(&self) -> Option<i64> {
        if let Value::Int(number) = self { Some(*number) } else { None }
    }

    /// Converts a length or an index to an integer value, saturating at `i64::MAX`.
    pub fn from_usize(count: usize) -> Value {
        Value::Int(i64::try_from(count).unwrap_or(i64::MAX))
    }
}

impl From<&str> for Value {
    fn from(text: &str) -> Self {
        Value::Str(text.into())
    }
}

impl From<Vec<Value>> for Value {
    fn from(items: Vec<Value>) -> Self {
        Value::Array(Arc::new(items.into()))
    }
}

impl From<Map> for Value {
    fn from(map: Map) -> Self {
        Value::Map(Arc::new(map))
    }
}

/// A range, blob or iterator, which only Rhai's built-ins can operate on.
#[derive(Debug)]
pub struct OpaqueRhaiValue {
    pub value: Dynamic,
    /// The heap memory that the wrapped Rhai value owns, in bytes.
    pub heap_bytes: usize,
}

impl std::ops::Deref for OpaqueRhaiValue {
    type Target = Dynamic;

    fn deref(&self) -> &Dynamic {
        &self.value
    }
}

/// A function pointer or a closure.
#[derive(Clone, Debug)]
pub struct FnPointer {
    pub name: ImmutableString,
    /// The arguments that every call passes ahead of the caller's own. A closure's captured variables come first, followed by any
    /// values bound with Rhai's `curry`.
    pub bound_arguments: Array,
}

impl FnPointer {
    pub fn new(name: ImmutableString, bound_arguments: Array) -> Arc<Self> {
        Arc::new(Self { name, bound_arguments })
    }
}

/// Shrinks a vector that is mostly spare capacity. Capacity is not metered, so a program must not be able to hoard it.
pub(super) fn release_spare_capacity<T>(items: &mut Vec<T>) {
    if items.capacity() > 3 * items.len() + 4 {
        items.shrink_to_fit();
    }
}

/// A map from strings to values, sorted by key. Maps created by the same literal in the source share one list of keys.
#[derive(Clone, Debug, Default)]
pub struct Map {
    keys: Arc<Vec<ImmutableString>>,
    total_key_bytes: u64,
    values: Vec<Value>,
    contents_size: ValueSize,
}

fn key_size_bytes(key: &str) -> u64 {
    SCALAR_SIZE_BYTES + key.len() as u64
}

/// A later entry replaces an earlier one with the same key.
impl FromIterator<(ImmutableString, Value)> for Map {
    fn from_iter<T: IntoIterator<Item = (ImmutableString, Value)>>(entries: T) -> Self {
        let mut entries: Vec<_> = entries.into_iter().collect();
        if !entries.is_sorted_by(|a, b| a.0 < b.0) {
            entries.reverse();
            entries.sort_by(|a, b| a.0.cmp(&b.0));
            entries.dedup_by(|later, first| later.0 == first.0);
        }
        let (keys, values) = entries.into_iter().unzip();
        Self::with_keys(Arc::new(keys), values)
    }
}

impl Map {
    /// Makes a map from sorted, distinct keys and one value for each.
    pub fn with_keys(keys: Arc<Vec<ImmutableString>>, mut values: Vec<Value>) -> Self {
        release_spare_capacity(&mut values);
        let total_key_bytes = keys.iter().map(|key| key_size_bytes(key)).sum();
        Self { total_key_bytes, keys, contents_size: ValueSize::sum_of(&values), values }
    }

    /// Makes a map from field names and values, in any order.
    pub fn from_fields<'a>(fields: impl IntoIterator<Item = (&'a str, Value)>) -> Self {
        fields.into_iter().map(|(key, value)| (key.into(), value)).collect()
    }

    pub fn keys(&self) -> &[ImmutableString] {
        &self.keys
    }

    pub fn values(&self) -> &[Value] {
        &self.values
    }

    pub fn iter(&self) -> impl Iterator<Item = (&ImmutableString, &Value)> {
        self.keys.iter().zip(&self.values)
    }

    /// The index of a key, or the index at which it would be inserted.
    pub fn find_index(&self, key: &str) -> Result<usize, usize> {
        // Keys are short, so comparing them byte by byte beats calling `memcmp`.
        self.keys.binary_search_by(|known| known.bytes().cmp(key.bytes()))
    }

    pub fn get(&self, key: &str) -> Option<&Value> {
        self.find_index(key).ok().map(|index| &self.values[index])
    }

    /// Like [`Map::get`], but quicker for a key that comes from the program's source. The parser interns those strings, so
    /// comparing pointers usually finds the key.
    pub fn get_by_interned_key(&self, key: &ImmutableString) -> Option<&Value> {
        self.find_interned_key_index(key).ok().map(|index| &self.values[index])
    }

    /// Returns `Ok` with the index of `key`, or `Err` with the index at which to insert it. It tries pointer comparison before a
    /// binary search, which is quicker for keys from the program's source, because the parser interns those.
    pub fn find_interned_key_index(&self, key: &ImmutableString) -> Result<usize, usize> {
        self.keys.iter().take(24).position(|known| known.ptr_eq(key)).map_or_else(|| self.find_index(key), Ok)
    }

    /// Inserts an entry at the index that [`Map::find_index`] returned for its key.
    pub fn insert_at(&mut self, index: usize, key: ImmutableString, value: Value) {
        self.total_key_bytes += key_size_bytes(&key);
        Arc::make_mut(&mut self.keys).insert(index, key);
        self.contents_size.add_item(value.size());
        self.values.insert(index, value);
    }

    pub fn remove_at(&mut self, index: usize) -> Value {
        let keys = Arc::make_mut(&mut self.keys);
        self.total_key_bytes -= key_size_bytes(&keys.remove(index));
        release_spare_capacity(keys);
        let value = self.values.remove(index);
        self.contents_size.remove_item(value.size());
        release_spare_capacity(&mut self.values);
        value
    }

    /// Applies `change` to the value at `index`, updates the map's cached size, and returns the result of `change`. Panics if
    /// `index` is out of bounds.
    pub fn update_value_at<T>(&mut self, index: usize, change: impl FnOnce(&mut Value) -> T) -> T {
        self.contents_size.mutate_item_tracking_size(&mut self.values[index], change)
    }
}
