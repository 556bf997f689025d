//! A deterministic, metered and cloneable interpreter for a subset of Python.
