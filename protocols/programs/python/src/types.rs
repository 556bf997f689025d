//! The built-in classes that native code refers to. They are the first objects of every heap, so their handles are constants.

use crate::heap::Handle;

macro_rules! builtin_classes {
    ($($constant:ident = $name:literal($base:ident),)*) => {
        #[allow(non_camel_case_types, clippy::upper_case_acronyms, reason = "the variants only number the constants")]
        enum Position { $($constant),* }
        $(pub const $constant: Handle = Handle(Position::$constant as u32);)*
        /// Each class with its name and its base class.
        pub const ALL: &[(Handle, &str, Handle)] = &[$(($constant, $name, $base)),*];
    };
}

builtin_classes! {
    OBJECT = "object"(OBJECT),
    TYPE = "type"(OBJECT),
    NONE = "NoneType"(OBJECT),
    NOT_IMPLEMENTED = "NotImplementedType"(OBJECT),
    ELLIPSIS = "ellipsis"(OBJECT),
    INT = "int"(OBJECT),
    BOOL = "bool"(INT),
    FLOAT = "float"(OBJECT),
    STR = "str"(OBJECT),
    BYTES = "bytes"(OBJECT),
    LIST = "list"(OBJECT),
    TUPLE = "tuple"(OBJECT),
    DEQUE = "deque"(OBJECT),
    DICT = "dict"(OBJECT),
    SET = "set"(OBJECT),
    FROZENSET = "frozenset"(OBJECT),
    RANGE = "range"(OBJECT),
    SLICE = "slice"(OBJECT),
    FUNCTION = "function"(OBJECT),
    NATIVE = "builtin_function_or_method"(OBJECT),
    METHOD = "method"(OBJECT),
    MODULE = "module"(OBJECT),
    CELL = "cell"(OBJECT),
    GENERATOR = "generator"(OBJECT),
    COROUTINE = "coroutine"(OBJECT),
    DICT_KEYS = "dict_keys"(OBJECT),
    DICT_VALUES = "dict_values"(OBJECT),
    DICT_ITEMS = "dict_items"(OBJECT),
    ITERATOR = "iterator"(OBJECT),
    LIST_ITERATOR = "list_iterator"(OBJECT),
    ENUMERATE = "enumerate"(OBJECT),
    ZIP = "zip"(OBJECT),
    MAP = "map"(OBJECT),
    FILTER = "filter"(OBJECT),
    REVERSED = "reversed"(OBJECT),
    SUPER = "super"(OBJECT),
    PROPERTY = "property"(OBJECT),
    STATICMETHOD = "staticmethod"(OBJECT),
    CLASSMETHOD = "classmethod"(OBJECT),
    BASE_EXCEPTION = "BaseException"(OBJECT),
    GENERATOR_EXIT = "GeneratorExit"(BASE_EXCEPTION),
    EXCEPTION = "Exception"(BASE_EXCEPTION),
    ARITHMETIC_ERROR = "ArithmeticError"(EXCEPTION),
    OVERFLOW_ERROR = "OverflowError"(ARITHMETIC_ERROR),
    ZERO_DIVISION_ERROR = "ZeroDivisionError"(ARITHMETIC_ERROR),
    ASSERTION_ERROR = "AssertionError"(EXCEPTION),
    ATTRIBUTE_ERROR = "AttributeError"(EXCEPTION),
    IMPORT_ERROR = "ImportError"(EXCEPTION),
    MODULE_NOT_FOUND_ERROR = "ModuleNotFoundError"(IMPORT_ERROR),
    LOOKUP_ERROR = "LookupError"(EXCEPTION),
    INDEX_ERROR = "IndexError"(LOOKUP_ERROR),
    KEY_ERROR = "KeyError"(LOOKUP_ERROR),
    NAME_ERROR = "NameError"(EXCEPTION),
    UNBOUND_LOCAL_ERROR = "UnboundLocalError"(NAME_ERROR),
    OS_ERROR = "OSError"(EXCEPTION),
    TIMEOUT_ERROR = "TimeoutError"(OS_ERROR),
    RUNTIME_ERROR = "RuntimeError"(EXCEPTION),
    NOT_IMPLEMENTED_ERROR = "NotImplementedError"(RUNTIME_ERROR),
    RECURSION_ERROR = "RecursionError"(RUNTIME_ERROR),
    STOP_ITERATION = "StopIteration"(EXCEPTION),
    STOP_ASYNC_ITERATION = "StopAsyncIteration"(EXCEPTION),
    TYPE_ERROR = "TypeError"(EXCEPTION),
    VALUE_ERROR = "ValueError"(EXCEPTION),
}

pub fn named(name: &str) -> Option<Handle> {
    ALL.iter().find(|class| class.1 == name).map(|class| class.0)
}

pub fn is_builtin(class: Handle) -> bool {
    class.index() < ALL.len()
}
