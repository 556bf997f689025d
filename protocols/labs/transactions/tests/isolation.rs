//! Tests the isolation lab.

use transactions::isolation::LAB;

tests::conformance!(LAB, scan_fires_with = (&["script=lost-update"], &[]));
