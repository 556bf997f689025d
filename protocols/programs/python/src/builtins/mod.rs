//! The built-in functions and methods that are written in Rust, and the heap that a machine starts with.

mod binary;
mod constructors;
mod containers;
pub(crate) mod elementary;
mod functions;
mod internals;
mod json;
mod native;
mod objects;
mod protocols;
pub(crate) mod shortcuts;
mod strings;

use crate::heap::{Class, Handle, Heap, Object, Overrides, Text, Value};
use crate::names::{Interner, Name};
use crate::types::{self, *};
use native::Native;
pub use native::{Args, NativeId};

/// Where a table's functions are installed.
#[derive(Clone, Copy)]
enum Home {
    Builtins,
    /// Each function makes the class of the same name.
    Constructors,
    /// The functions are methods of these classes, and are only called with a receiver of one of them.
    Methods(&'static [Handle]),
}

static TABLES: &[(Home, &[Native])] = &[
    (Home::Builtins, functions::FUNCTIONS),
    (Home::Builtins, internals::FUNCTIONS),
    (Home::Builtins, binary::FUNCTIONS),
    (Home::Builtins, json::FUNCTIONS),
    (Home::Constructors, constructors::CONSTRUCTORS),
    (Home::Methods(&[OBJECT]), objects::OBJECT),
    (Home::Methods(&[TYPE]), objects::TYPE),
    (Home::Methods(&[FUNCTION]), objects::FUNCTION),
    (Home::Methods(&[NATIVE]), objects::NATIVE),
    (Home::Methods(&[METHOD]), objects::METHOD),
    (Home::Methods(&[CELL]), objects::CELL),
    (Home::Methods(&[BASE_EXCEPTION]), objects::EXCEPTION),
    (Home::Methods(&[GENERATOR, COROUTINE]), objects::GENERATOR),
    (Home::Methods(&[RANGE, SLICE]), objects::BOUNDS),
    (
        Home::Methods(&[
            INT, FLOAT, STR, BYTES, LIST, TUPLE, DEQUE, DICT, SET, FROZENSET, DICT_KEYS, DICT_ITEMS,
        ]),
        protocols::COMPARABLE,
    ),
    (Home::Methods(&[INT, FLOAT, STR, BYTES, LIST, TUPLE, DICT, NONE]), protocols::PRINTABLE),
    (Home::Methods(&[INT, FLOAT]), protocols::NUMERIC),
    (Home::Methods(&[INT]), protocols::INTEGRAL),
    (Home::Methods(&[INT, FLOAT, STR, BYTES, LIST, TUPLE]), protocols::ADDABLE),
    (Home::Methods(&[INT, FLOAT, SET, FROZENSET]), protocols::SUBTRACTABLE),
    (Home::Methods(&[INT, FLOAT, STR]), protocols::MODULO),
    (Home::Methods(&[INT, SET, FROZENSET]), protocols::BITWISE),
    (Home::Methods(&[INT, SET, FROZENSET, DICT]), protocols::UNION),
    (
        Home::Methods(&[
            STR,
            BYTES,
            LIST,
            TUPLE,
            DEQUE,
            DICT,
            SET,
            FROZENSET,
            RANGE,
            DICT_KEYS,
            DICT_VALUES,
            DICT_ITEMS,
        ]),
        protocols::COLLECTION,
    ),
    (Home::Methods(&[STR, BYTES, LIST, TUPLE, DEQUE, DICT, RANGE]), protocols::INDEXABLE),
    (Home::Methods(&[LIST, DEQUE, DICT]), protocols::ASSIGNABLE),
    (
        Home::Methods(&[ITERATOR, LIST_ITERATOR, ENUMERATE, ZIP, MAP, FILTER, REVERSED, GENERATOR]),
        protocols::ITERATOR,
    ),
    (Home::Methods(&[STR]), strings::STR),
    (Home::Methods(&[LIST, TUPLE, DEQUE]), containers::SEARCHABLE),
    (Home::Methods(&[LIST]), containers::LIST),
    (Home::Methods(&[DEQUE]), containers::DEQUE),
    (Home::Methods(&[DICT]), containers::DICT),
    (Home::Methods(&[SET, FROZENSET]), containers::ANY_SET),
    (Home::Methods(&[SET]), containers::SET),
];

/// Returns a heap with the built-in classes and the program's strings, and the `builtins` module in it.
pub fn initial_heap(names: &Interner) -> (Heap, Value) {
    let mut heap = Heap::default();
    for &(class, name, base) in types::ALL {
        add_class(&mut heap, class, name, base);
    }
    for text in &names.texts {
        heap.add(Object::Str(Text::new(text.clone())));
    }
    let store = |heap: &mut Heap, owner: Value, text: &str, value| {
        let name = names.get(text).unwrap_or_else(|| {
            let text = Text::new(text.into());
            Name { hash: text.hash, handle: heap.allocate(Object::Str(text)) }
        });
        heap.store(heap.attributes(owner), name, value);
    };
    let module = heap.new_instance(MODULE, Value::Unset);
    store(&mut heap, module, "NotImplemented", Value::NotImplemented);
    for &(class, name, _) in types::ALL {
        heap.class_mut(class).attributes = heap.new_dict();
        let is_hidden = matches!(class, NONE | NOT_IMPLEMENTED | ELLIPSIS | DEQUE)
            || (FUNCTION..=LIST_ITERATOR).contains(&class);
        store(&mut heap, module, &[if is_hidden { "_" } else { "" }, name].concat(), class.into());
    }
    heap.class_mut(OBJECT).slots = heap.new_dict();
    for id in NativeId::all() {
        match id.home() {
            Home::Builtins => store(&mut heap, module, id.name(), Value::Native(id)),
            Home::Methods(classes) => {
                classes.iter().for_each(|&class| store(&mut heap, class.into(), id.name(), Value::Native(id)))
            }
            Home::Constructors => {
                heap.class_mut(types::named(id.name()).expect("a constructor is named after its class"))
                    .constructor = Some(id)
            }
        }
    }
    (heap, module)
}

fn add_class(heap: &mut Heap, class: Handle, name: &str, base: Handle) {
    let bases = if class == OBJECT { Vec::new() } else { vec![base] };
    let mro: Vec<_> =
        [class].into_iter().chain(bases.iter().flat_map(|&base| heap.class(base).mro.clone())).collect();
    let layout = match class {
        MODULE | PROPERTY | STATICMETHOD | CLASSMETHOD => OBJECT,
        _ if mro.contains(&BASE_EXCEPTION) => BASE_EXCEPTION,
        _ => class,
    };
    heap.add(Object::Class(Box::new(Class {
        name: name.to_owned(),
        qualified_name: name.to_owned(),
        metaclass: TYPE,
        bases,
        mro,
        subclasses: Vec::new(),
        attributes: Value::Unset,
        layout,
        constructor: None,
        slots: Value::Unset,
        overrides: Overrides::default(),
        members: None,
    })));
}
