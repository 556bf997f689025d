//! Collects the field values of a dataclass or a named tuple without allocating.

use super::{MAX_ARGUMENTS, items};
use crate::builtins::Args;
use crate::fault::Outcome;
use crate::heap::{Heap, Value};
use crate::limits::MAX_IDENTIFIER_BYTES;
use crate::names::{Name, name};
use crate::vm::Vm;

pub struct Fields {
    values: [Value; MAX_ARGUMENTS],
    count: usize,
}

impl Fields {
    fn unset(count: usize) -> Option<Self> {
        (count <= MAX_ARGUMENTS).then_some(Self { values: [Value::Unset; MAX_ARGUMENTS], count })
    }

    pub fn values(&self) -> &[Value] {
        &self.values[..self.count]
    }

    /// Reads the attributes with these names, unless there are too many.
    #[inline]
    pub fn read(vm: &mut Vm, object: Value, names: Value) -> Outcome<Option<Self>> {
        let Some(mut fields) = Self::unset(items(&vm.heap, names).len()) else { return Ok(None) };
        vm.charge(fields.count as u64)?;
        for (index, value) in fields.values[..fields.count].iter_mut().enumerate() {
            let name = vm.attribute_name(vm.heap.item(names, index).unwrap_or(Value::None))?;
            *value = vm.attribute(object, name)?;
        }
        Ok(Some(fields))
    }

    /// `_Signature.bind` for the arguments after the receiver. Returns `None` if they do not fit.
    #[inline]
    pub fn bind(heap: &mut Heap, signature: Value, args: &Args) -> Option<Self> {
        let (signature, given) = (heap.attributes(signature), args.positional().get(1..)?);
        let names = heap.lookup(signature, name!("names"))?;
        let positional = heap.lookup(signature, name!("positional"))?;
        let mut fields = Self::unset(items(heap, names).len())?;
        if given.len() > items(heap, positional).len().min(fields.count) {
            return None;
        }
        fields.values[..given.len()].copy_from_slice(given);
        let mut used = 0;
        for index in given.len()..fields.count {
            let name = heap.as_name(heap.item(names, index)?)?;
            fields.values[index] = match args.named().find(|&(keyword, _)| is_same(heap, keyword, name)) {
                Some((_, value)) => {
                    used += 1;
                    value
                }
                None => {
                    let defaults = heap.lookup(signature, name!("defaults"))?;
                    heap.lookup(defaults, name)?
                }
            };
        }
        (used == args.keywords.len()).then_some(fields)
    }
}

/// Whether a keyword is known to name a field. Very long names are not compared, because the comparison is not metered.
pub fn is_same(heap: &Heap, keyword: Name, field: Name) -> bool {
    keyword == field
        || keyword.hash == field.hash
            && heap.name_text(field).len() <= MAX_IDENTIFIER_BYTES
            && heap.name_text(keyword) == heap.name_text(field)
}
