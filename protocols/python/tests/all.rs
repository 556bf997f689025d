//! The tests of the interpreter, built as one executable.
