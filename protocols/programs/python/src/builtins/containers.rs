//! The methods of lists, tuples, deques, dictionaries and sets.

use super::native::{Args, Native, native, none};
use crate::fault::{Outcome, raise, type_error, value_error};
use crate::heap::{Deque, Dict, DictPart, Object, Set, Value};
use crate::limits::ITEM_BYTES;
use crate::syntax::ast::{BinaryOp, Relation};
use crate::types;
use crate::vm::Vm;

pub const SEARCHABLE: &[Native] = &[
    native("count(item)", |vm, args| {
        let mut count = 0;
        vm.for_each(args.this, |vm, item| {
            vm.equals(item, args[0]).map(|is_equal| count += i64::from(is_equal))
        })?;
        Ok(Value::Int(count))
    }),
    native("index(item, start?, stop?)", |vm, args| {
        let within = vm.fit_slice([args[1], args[2], Value::None], args.this)?;
        match vm.find_item(args.this, args[0], within.start as usize..within.stop as usize)? {
            Some(index) => Ok(index.into()),
            None if vm.heap.class_of(args.this) == types::TUPLE => {
                value_error("tuple.index(x): x not in tuple")
            }
            None => {
                value_error(format!("{} is not in {}", vm.repr_text(args[0])?, vm.heap.type_name(args.this)))
            }
        }
    }),
];

const COPY: Native = native("copy()", |vm, args| Ok(vm.heap.shallow_copy(args.this)));
const CLEAR: Native = native("clear()", clear);

fn clear(vm: &mut Vm, args: &Args) -> Outcome {
    match vm.heap.get_mut(args.this) {
        Some(Object::List(items)) => *items = Vec::new(),
        Some(Object::Deque(deque)) => {
            deque.changes = deque.changes.wrapping_add(std::mem::take(&mut deque.items).len());
        }
        Some(Object::Dict(dict)) => *dict = Dict::default(),
        Some(Object::Set(set)) => set.take_table(Set::new(false)),
        _ => unreachable!("the receiver has been checked"),
    }
    Ok(Value::None)
}

pub const LIST: &[Native] = &[
    COPY,
    CLEAR,
    native("__init__(iterable?)", |vm, args| {
        clear(vm, args).and_then(|_| vm.extend(args.this, args[0])).map(none)
    }),
    native("append(item)", |vm, args| {
        vm.append(args.this, args[0]);
        Ok(Value::None)
    }),
    native("extend(iterable)", |vm, args| vm.extend(args.this, args[0]).map(none)),
    native("__iadd__(iterable)", |vm, args| vm.extend(args.this, args[0]).map(|()| args.receiver)),
    native("insert(index, item)", |vm, args| {
        let index = vm.integer(args[0])?;
        let index = vm.fit_slice([index, Value::None, Value::None], args.this)?.start;
        vm.splice(args.this, index as usize, 0, &[args[1]]).map(none)
    }),
    native("pop(index?)", |vm, args| {
        let (index, length) = (vm.index_or(args[0], -1)?, vm.length(args.this)?);
        if !(-length..length).contains(&index) {
            return raise(
                types::INDEX_ERROR,
                if length == 0 { "pop from empty list" } else { "pop index out of range" },
            );
        }
        let index = index.rem_euclid(length) as usize;
        let item = vm.heap.list(args.this)[index];
        vm.splice(args.this, index, 1, &[]).map(|()| item)
    }),
    native("remove(item)", |vm, args| match vm.find_item(args.this, args[0], 0..usize::MAX)? {
        Some(index) => vm.delete_item(args.this, index.into()).map(none),
        None => value_error("list.remove(x): x not in list"),
    }),
    native("reverse()", |vm, args| {
        vm.heap.list_mut(args.this).reverse();
        vm.charge_scan(vm.heap.list(args.this).len()).map(none)
    }),
    native("sort(**)", |vm, args| {
        if args[0].is_set() {
            return type_error("sort() takes no positional arguments");
        }
        *vm.heap.list_mut(args.this) = sort(vm, args.this, args)?;
        Ok(Value::None)
    }),
];

/// Sorts by the `key` and `reverse` options in `args`.
pub fn sort(vm: &mut Vm, iterable: Value, args: &Args) -> Outcome<Vec<Value>> {
    let [key, reverse] = args.options(vm, "sort", ["key", "reverse"])?;
    let mut items = vm.collect(iterable)?;
    let as_int = |item: &Value| if let Value::Int(number) = *item { Some(number) } else { None };
    // Equal integers are indistinguishable, so any sort will do.
    if items.len() <= INSERTION_SORT_ITEMS
        && !key.is_set()
        && !reverse.is_set()
        && items.iter().all(|item| as_int(item).is_some())
    {
        vm.charge(items.len() as u64)?;
        items.sort_unstable_by_key(as_int);
        return Ok(items);
    }
    let mut ranked = Vec::new();
    for item in items {
        vm.heap.meter.record_bytes(2 * ITEM_BYTES);
        ranked.push((vm.apply_key(key, item)?, item));
    }
    // Reversing before and after keeps equal items in their order.
    let orient = if vm.is_true(reverse)? { <[_]>::reverse } else { |_: &mut [_]| {} };
    orient(&mut ranked);
    merge_sort(vm, &mut ranked)?;
    orient(&mut ranked);
    Ok(ranked.iter().map(|&(_, item)| item).collect())
}

const INSERTION_SORT_ITEMS: usize = 64;

/// A stable bottom-up merge sort. The standard library's sort cannot fail, and its comparisons may change between releases.
fn merge_sort(vm: &mut Vm, ranked: &mut [(Value, Value)]) -> Outcome<()> {
    let mut precedes = |a: Value, b: Value| vm.charge(1).and_then(|()| vm.holds(Relation::Lt, a, b));
    let (mut width, mut left) = (INSERTION_SORT_ITEMS, Vec::new());
    ranked.chunks_mut(width).try_for_each(|run| insertion_sort(run, &mut precedes))?;
    while width < ranked.len() {
        for run in ranked.chunks_mut(2 * width).filter(|run| run.len() > width) {
            if !precedes(run[width].0, run[width - 1].0)? {
                continue;
            }
            run[..width].clone_into(&mut left);
            let (mut next, mut right) = (0, width);
            for &entry in &left {
                while right < run.len() && precedes(run[right].0, entry.0)? {
                    run[next] = run[right];
                    (next, right) = (next + 1, right + 1);
                }
                run[next] = entry;
                next += 1;
            }
        }
        width *= 2;
    }
    Ok(())
}

/// Makes the same comparisons as CPython does on a short list: it finds the leading run, and inserts the rest by binary search.
fn insertion_sort(
    run: &mut [(Value, Value)],
    precedes: &mut dyn FnMut(Value, Value) -> Outcome<bool>,
) -> Outcome<()> {
    let [first, second, ..] = *run else { return Ok(()) };
    let (descends, mut sorted) = (precedes(second.0, first.0)?, 2);
    while sorted < run.len() && precedes(run[sorted].0, run[sorted - 1].0)? == descends {
        sorted += 1;
    }
    if descends {
        run[..sorted].reverse();
    }
    for next in sorted..run.len() {
        let (entry, mut low, mut high) = (run[next], 0, next);
        while low < high {
            let middle = low.midpoint(high);
            if precedes(entry.0, run[middle].0)? { high = middle } else { low = middle + 1 }
        }
        run.copy_within(low..next, low + 1);
        run[low] = entry;
    }
    Ok(())
}

#[derive(Clone, Copy)]
enum End {
    Left,
    Right,
}

pub const DEQUE: &[Native] = &[
    CLEAR,
    native("__init__(iterable=, maxlen=)", |vm, args| {
        let max_length = args[1].if_given().map(|length| vm.index(length)).transpose()?;
        if max_length.is_some_and(i64::is_negative) {
            return value_error("maxlen must be non-negative");
        }
        let deque = vm.heap.deque_mut(args.this);
        (deque.max_length, deque.changes) = (max_length, deque.changes.wrapping_add(1));
        deque.items = Default::default();
        push_all(vm, args, End::Right)
    }),
    native("maxlen", |vm, args| Ok(vm.heap.deque(args.this).max_length.map_or(Value::None, Value::Int))),
    native("append(item)", |vm, args| push(vm, args.this, args.all, End::Right)),
    native("appendleft(item)", |vm, args| push(vm, args.this, args.all, End::Left)),
    native("extend(iterable)", |vm, args| push_all(vm, args, End::Right)),
    native("extendleft(iterable)", |vm, args| push_all(vm, args, End::Left)),
    native("pop()", |vm, args| pop(vm.heap.deque_mut(args.this), End::Right)),
    native("popleft()", |vm, args| pop(vm.heap.deque_mut(args.this), End::Left)),
];

fn push_all(vm: &mut Vm, args: &Args, end: End) -> Outcome {
    vm.collect(args[0]).and_then(|items| push(vm, args.this, &items, end))
}

fn push(vm: &mut Vm, deque: Value, items: &[Value], end: End) -> Outcome {
    vm.heap.meter.record_bytes(items.len() as u64 * ITEM_BYTES);
    let deque = vm.heap.deque_mut(deque);
    deque.changes = deque.changes.wrapping_add(items.len());
    for &item in items {
        let is_full = deque.max_length == Some(deque.items.len() as i64);
        match end {
            End::Left => {
                deque.items.push_front(item);
                deque.items.pop_back_if(|_| is_full);
            }
            End::Right => {
                deque.items.push_back(item);
                deque.items.pop_front_if(|_| is_full);
            }
        }
    }
    Ok(Value::None)
}

fn pop(deque: &mut Deque, end: End) -> Outcome {
    let index = match end {
        End::Left => 0,
        End::Right => deque.items.len().saturating_sub(1),
    };
    deque.remove(index).map_or_else(|| raise(types::INDEX_ERROR, "pop from an empty deque"), Ok)
}

pub const DICT: &[Native] = &[
    COPY,
    CLEAR,
    native("__init__(**)", update_dict),
    native("update(**)", update_dict),
    native("__ior__(other)", |vm, args| update_dict(vm, args).map(|_| args.receiver)),
    native("get(key, default?)", |vm, args| {
        Ok(vm.dict_get(args.this, args[0])?.unwrap_or(args[1].or(Value::None)))
    }),
    native("keys()", |vm, args| Ok(vm.heap.add(Object::DictView(DictPart::Keys, args.this)))),
    native("values()", |vm, args| Ok(vm.heap.add(Object::DictView(DictPart::Values, args.this)))),
    native("items()", |vm, args| Ok(vm.heap.add(Object::DictView(DictPart::Items, args.this)))),
    native("setdefault(key, default?)", |vm, args| {
        match (vm.dict_get(args.this, args[0])?, args[1].or(Value::None)) {
            (Some(value), _) => Ok(value),
            (None, default) => vm.dict_insert(args.this, args[0], default).map(|()| default),
        }
    }),
    native("pop(key, default?)", |vm, args| {
        vm.dict_remove(args.this, args[0])?
            .or(args[1].if_set())
            .map_or_else(|| vm.raise_with(types::KEY_ERROR, args.all), Ok)
    }),
    native("popitem()", |vm, args| {
        match vm
            .heap
            .edit_dict(args.this, |dict, meter| Some(dict.remove(dict.entries.len().checked_sub(1)?, meter)))
        {
            Some(entry) => Ok(vm.heap.new_tuple(vec![entry.key, entry.value])),
            None => raise(types::KEY_ERROR, "popitem(): dictionary is empty"),
        }
    }),
];

pub fn update_dict(vm: &mut Vm, args: &Args) -> Outcome {
    match args.positional() {
        [] => {}
        &[source] => vm.dict_update(args.this, source)?,
        sources => return type_error(format!("dict expected at most 1 argument, got {}", sources.len())),
    }
    args.named().try_for_each(|(name, value)| vm.dict_insert(args.this, name.value(), value)).map(none)
}

pub const ANY_SET: &[Native] = &[
    native("copy()", |vm, args| combine(vm, args, BinaryOp::Or)),
    native("union(*)", |vm, args| combine(vm, args, BinaryOp::Or)),
    native("intersection(*)", |vm, args| combine(vm, args, BinaryOp::And)),
    native("difference(*)", |vm, args| combine(vm, args, BinaryOp::Sub)),
    native("symmetric_difference(other)", |vm, args| combine(vm, args, BinaryOp::Xor)),
    native("issubset(other)", |vm, args| {
        vm.set_from(args[0], false).and_then(|other| vm.compare(Relation::Le, args.this, other))
    }),
    native("issuperset(other)", |vm, args| {
        Ok(Value::Bool(!vm.any(args[0], &mut |vm, item| Ok(!vm.contains(args.this, item)?))?))
    }),
    native("isdisjoint(other)", |vm, args| {
        Ok(Value::Bool(!vm.any(args[0], &mut |vm, item| vm.contains(args.this, item))?))
    }),
];

pub const SET: &[Native] = &[
    CLEAR,
    native("__init__(iterable?)", |vm, args| {
        clear(vm, args).and_then(|_| update_set(vm, args, BinaryOp::Or))
    }),
    native("add(item)", |vm, args| vm.set_add(args.this, args[0]).map(none)),
    native("discard(item)", |vm, args| vm.set_discard(args.this, args[0]).map(none)),
    native("remove(item)", |vm, args| {
        if vm.set_discard(args.this, args[0])? {
            Ok(Value::None)
        } else {
            vm.raise_with(types::KEY_ERROR, args.all)
        }
    }),
    native("pop()", |vm, args| {
        vm.heap
            .edit_set(args.this, Set::pop)
            .map_or_else(|| raise(types::KEY_ERROR, "pop from an empty set"), Ok)
    }),
    native("update(*)", |vm, args| update_set(vm, args, BinaryOp::Or)),
    native("intersection_update(*)", |vm, args| update_set(vm, args, BinaryOp::And)),
    native("difference_update(*)", |vm, args| update_set(vm, args, BinaryOp::Sub)),
    native("symmetric_difference_update(other)", |vm, args| update_set(vm, args, BinaryOp::Xor)),
    native("__ior__(other)", |vm, args| assign_set(vm, args, BinaryOp::Or)),
    native("__iand__(other)", |vm, args| assign_set(vm, args, BinaryOp::And)),
    native("__isub__(other)", |vm, args| assign_set(vm, args, BinaryOp::Sub)),
    native("__ixor__(other)", |vm, args| assign_set(vm, args, BinaryOp::Xor)),
];

fn combine(vm: &mut Vm, args: &Args, op: BinaryOp) -> Outcome {
    let Some((&first, rest)) = args.all.split_first() else {
        return vm.set_from(args.this, vm.heap.set(args.this).is_frozen);
    };
    let this = vm.set_operation(op, args.this, first)?;
    update_set(vm, &Args { this, all: rest, ..*args }, op).map(|_| this)
}

fn update_set(vm: &mut Vm, args: &Args, op: BinaryOp) -> Outcome {
    args.all.iter().try_for_each(|&other| vm.set_operation_in_place(op, args.this, other)).map(none)
}

fn assign_set(vm: &mut Vm, args: &Args, op: BinaryOp) -> Outcome {
    match vm.heap.get(vm.heap.payload(args[0])) {
        Object::Set(_) => update_set(vm, args, op).map(|_| args.receiver),
        _ => Ok(Value::NotImplemented),
    }
}
